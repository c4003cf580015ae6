package dev.hone.reward.code;

import module java.base;

/** Closes processes and folders of programs that still run when Hone ends. */
final class AtExit {
    private static final Set<AutoCloseable> OPEN = Collections.synchronizedSet(new LinkedHashSet<>());

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(AtExit::closeAll, "end programs"));
    }

    private AtExit() {}

    static void add(AutoCloseable resource) { OPEN.add(resource); }

    static void remove(AutoCloseable resource) { OPEN.remove(resource); }

    /** The newest first, so that a program ends before its folder is deleted. */
    private static void closeAll() {
        for (AutoCloseable resource : List.copyOf(OPEN).reversed()) {
            try {
                resource.close();
            } catch (Exception e) {
                System.err.println("cannot end a program: " + e.getMessage());
            }
        }
    }
}
