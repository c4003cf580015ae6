package dev.hone.config.io;

import module java.base;

/** Replaces files so that a reader never sees half of one. Error messages contain a remedy. */
public final class AtomicFiles {
    private AtomicFiles() {}

    /** Replaces a file atomically: readers see either the old or the new content. */
    public static void replace(Path path, byte[] content) {
        Path target = path.toAbsolutePath();
        createFolder(folderOf(target));
        Path aside = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            Files.write(aside, content);
            install(aside, target);
        } catch (IOException failure) {
            try {
                Files.deleteIfExists(aside);
            } catch (IOException further) {
                failure.addSuppressed(further);
            }
            throw unwritable(path, failure);
        }
    }

    /** Like {@link #replace}, for a file that only its owner can read. A temporary file has these rights. */
    public static void replaceSecret(Path path, byte[] content) {
        writing(path, () -> install(
                Files.write(Files.createTempFile(folderOf(path), String.valueOf(path.getFileName()), ".tmp"), content),
                path));
    }

    /** Syncs a complete temporary file and renames it to the target. */
    public static void install(Path aside, Path target) throws IOException {
        sync(aside);
        rename(aside, target);
    }

    /** Writes the content of a file to the disk. */
    public static void sync(Path file) throws IOException { force(file, StandardOpenOption.WRITE); }

    private static void force(Path path, OpenOption option) throws IOException {
        try (FileChannel channel = FileChannel.open(path, option)) {
            channel.force(true);
        }
    }

    /** Syncs the folder's entries, so that they survive a power failure. */
    public static void syncFolder(Path folder) {
        try {
            force(folder, StandardOpenOption.READ);
        } catch (IOException ignored) {
            // Windows cannot open folders, but it journals renames.
        }
    }

    /** Deletes a file, or a folder with its content. Links are not followed. Returns false if something remains. */
    public static boolean tryDeleteTree(Path tree) {
        if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) { return true; }
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path each : all.toList().reversed()) { Files.deleteIfExists(each); }
            return true;
        } catch (IOException | UncheckedIOException remaining) {
            return false;
        }
    }

    /** Creates a temporary folder, which is deleted when the JVM ends. */
    public static Path temporaryFolder(String prefix) throws IOException {
        Path folder = Files.createTempDirectory(prefix);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { var _ = tryDeleteTree(folder); }));
        return folder;
    }

    /** Renames a file in one step, and replaces an existing one. Buckets refuse folders: see {@link WholeFolder}. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    public static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException failure) {
            throw unreadable(file, failure);
        }
    }

    /** Returns the names of the files and folders in a folder. */
    public static List<String> names(Path folder) {
        try (Stream<Path> children = Files.list(folder)) {
            return children.map(child -> String.valueOf(child.getFileName())).toList();
        } catch (IOException failure) {
            throw unreadable(folder, failure);
        } catch (UncheckedIOException failure) {
            throw unreadable(folder, Objects.requireNonNull(failure.getCause()));
        }
    }

    /** Returns the sorted files and folders in a folder; empty if it cannot be read. */
    public static List<Path> childrenIfReadable(Path folder) {
        try (Stream<Path> children = Files.list(folder)) {
            return children.sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    public static void createFolder(Path folder) { writing(folder, () -> Files.createDirectories(folder)); }

    /** Whether a path names a device or an open stream, such as {@code /dev/stdout}. {@code /dev/shm} has ordinary files. */
    public static boolean isDevice(Path path) {
        return path.startsWith("/dev") && !path.startsWith("/dev/shm") || path.startsWith("/proc");
    }

    public static Path folderOf(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null ? path.toAbsolutePath() : parent;
    }

    /** An operation that changes files. */
    public interface Change {
        void run() throws IOException;
    }

    /** Runs a change, and reports its failure as an {@link #unwritable} path. */
    public static void writing(Path path, Change change) {
        try {
            change.run();
        } catch (IOException failure) {
            throw unwritable(path, failure);
        }
    }

    public static UncheckedIOException unwritable(Path path, IOException cause) {
        String found = reason(cause);
        return new UncheckedIOException("found that " + path + " cannot be written (" + found
                + "), expected a file in a folder that this user may write to; "
                + (found.toLowerCase(Locale.ROOT).contains("space")
                        ? "free some space on that disk or give a folder on another one with --out"
                        : "make the folder writable or give another one with --out"),
                cause);
    }

    public static UncheckedIOException unreadable(Path path, IOException cause) {
        return new UncheckedIOException("found that " + path + " cannot be read (" + reason(cause)
                + "), expected a readable file; check the path and its permissions", cause);
    }

    /** The cause of a failure, without its path. */
    public static String reason(IOException cause) {
        return switch (cause) {
            case AccessDeniedException denied -> "permission denied";
            case NoSuchFileException missing -> "no such file or folder";
            case FileAlreadyExistsException taken -> "a file has the name of the folder";
            case FileSystemException system when system.getReason() != null -> system.getReason();
            default -> String.valueOf(cause.getMessage());
        };
    }

    /** Gives a file a second name. If the file system cannot do that, it copies the file. */
    public static void linkOrCopy(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException noLinks) {
            Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
