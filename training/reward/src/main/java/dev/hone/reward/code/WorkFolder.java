package dev.hone.reward.code;

import module java.base;

/** A temporary folder for a program. It is deleted when it is closed, at the latest when Hone ends. */
record WorkFolder(Path root) implements AutoCloseable {
    /** Files and folders without content need space on the disk, too. */
    private static final long SMALLEST = 4096;

    static WorkFolder create() {
        try {
            Path root = Files.createTempDirectory("hone-code");
            Files.createDirectory(root.resolve("program"));
            WorkFolder folder = new WorkFolder(root);
            AtExit.add(folder);
            return folder;
        } catch (IOException e) {
            throw new UnavailableException("no temporary folder can be created in "
                    + System.getProperty("java.io.tmpdir"), e);
        }
    }

    /** The folder in which the program runs. */
    Path program() { return root.resolve("program"); }

    /** File with the standard output of the last run. */
    Path output() { return root.resolve("output"); }

    /** File with the standard error of the last run. */
    Path errors() { return root.resolve("errors"); }

    /** Writes text to a file next to the program's folder. */
    Path write(String name, String text) {
        try {
            return Files.write(root.resolve(name), text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UnavailableException("the temporary folder " + root + " cannot be written", e);
        }
    }

    /** Writes a file into the program's folder. */
    void add(String name, byte[] content) {
        try {
            Path file = program().resolve(name);
            Files.createDirectories(file.getParent());
            Files.write(file, content);
        } catch (IOException e) {
            throw new UnavailableException("the temporary folder " + root + " cannot be written", e);
        }
    }

    /** Lets the owner run the files in the program's folder. Links are not followed. */
    void makeExecutable() {
        try (Stream<Path> files = Files.find(program(), Integer.MAX_VALUE, (_, file) -> file.isRegularFile())) {
            files.forEach(file -> file.toFile().setExecutable(true));
        } catch (IOException | UncheckedIOException e) {
            throw new UnavailableException("the temporary folder " + root + " cannot be read", e);
        }
    }

    /** Whether the files in a folder need more space than this. */
    static boolean isLarger(Path folder, long bytes) {
        long[] size = {0};
        try {
            Files.walkFileTree(folder, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) { return count(0); }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    return count(attributes.size());
                }

                private FileVisitResult count(long more) {
                    size[0] += Math.max(SMALLEST, more);
                    return size[0] > bytes ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
                }

                /** The program may delete files at the same time. */
                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path each, @org.jspecify.annotations.Nullable IOException e) { return FileVisitResult.CONTINUE; }
            });
        } catch (IOException e) {
            return false;
        }
        return size[0] > bytes;
    }

    @Override public void close() {
        AtExit.remove(this);
        if (!delete() && Files.isExecutable(Path.of("/bin/rm"))) {
            removeByCommand(); // paths can be longer than Java can open
        }
    }

    /** Whether everything could be deleted. */
    private boolean delete() {
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) {
                    each.toFile().setWritable(true);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path each, @org.jspecify.annotations.Nullable IOException e)
                        throws IOException {
                    Files.delete(each);
                    return FileVisitResult.CONTINUE;
                }
            });
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void removeByCommand() {
        try {
            new ProcessBuilder("/bin/sh", "-c", "chmod -R u+rwx \"$1\"; rm -rf \"$1\"", "sh", root.toString())
                    .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start()
                    .waitFor(1, TimeUnit.MINUTES);
        } catch (IOException e) {
            throw new UncheckedIOException("the temporary folder " + root + " cannot be deleted", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
