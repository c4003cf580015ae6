package dev.hone.train.loop;

import module java.base;

/** Closes several resources together, in reverse order. A failure of one does not keep the others open. */
public final class Resources implements AutoCloseable {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    @Override public void close() {
        RuntimeException failure = null;
        while (!open.isEmpty()) {
            try {
                close(open.pop());
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) { throw failure; }
    }

    public static void close(List<AutoCloseable> resources) { resources.reversed().forEach(Resources::close); }

    private static void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("cannot close " + resource, e);
        }
    }

    /**
     * Opens an object that consists of several resources. If this fails, the resources that were already opened are
     * closed.
     */
    public static <T> T opening(Function<Resources, T> open) {
        Resources resources = new Resources();
        try {
            return open.apply(resources);
        } catch (RuntimeException e) {
            resources.close();
            throw e;
        }
    }
}
