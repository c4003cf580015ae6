package dev.hone.text.data.file;

import module java.base;

/** Recognises the files of the hub's cache, which strangers have written. */
public final class HubFiles {
    private static final Pattern REPOSITORY = Pattern.compile("(dataset|model)s--.+");
    private static final Set<String> CONTENT = Set.of("snapshots", "blobs");

    private HubFiles() {}

    /** The folder of the repository that a file belongs to, also if the file is a link into the cache. */
    public static Optional<Path> repository(Path file) {
        return named(file.toAbsolutePath().normalize()).or(() -> named(real(file)));
    }

    private static Optional<Path> named(Path file) {
        for (Path folder = file; folder.getParent() != null; folder = folder.getParent()) {
            if (CONTENT.contains(String.valueOf(folder.getFileName()))
                    && REPOSITORY.matcher(String.valueOf(folder.getParent().getFileName())).matches()) {
                return Optional.of(folder.getParent());
            }
        }
        return Optional.empty();
    }

    /** The path without links, if it exists. */
    static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path.toAbsolutePath().normalize();
        }
    }
}
