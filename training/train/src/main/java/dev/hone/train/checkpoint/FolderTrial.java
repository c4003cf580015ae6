package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/** Tries the file operations that every run needs. Runs work without renaming folders, hard links and locks. */
record FolderTrial(Path root) {
    private static final String PREFIX = ".probe-";

    /** @throws UncheckedIOException with the first operation that fails */
    void run() {
        try {
            runOnce();
        } catch (UncheckedIOException disturbed) {
            runOnce(); // the first rank may have taken this trial for a leftover
        }
    }

    /** Removes the trials of killed processes. */
    void clearLeftovers() {
        for (String name : AtomicFiles.names(root)) {
            try {
                if (name.matches("\\" + PREFIX + "[0-9a-f-]{36}")) { RunFiles.removeTree(root.resolve(name)); }
            } catch (IOException | UncheckedIOException inUse) {
                // another rank is running this trial, and removes it
            }
        }
    }

    private void runOnce() {
        Path folder = root.resolve(PREFIX + UUID.randomUUID());
        AtomicFiles.writing(root, () -> Files.createDirectory(folder));
        try {
            tryFiles(folder.resolve("first"), folder.resolve("second"));
        } catch (UncheckedIOException refusal) {
            try {
                RunFiles.removeTree(folder);
            } catch (IOException further) {
                refusal.addSuppressed(further);
            }
            throw refusal;
        }
        require("deleting a folder with a file", () -> RunFiles.removeTree(folder));
    }

    private void tryFiles(Path file, Path other) {
        AtomicFiles.writing(root, () -> {
            Files.write(file, new byte[1]);
            Files.createFile(other);
        });
        require("appending to a file", () -> Files.write(file, new byte[1], StandardOpenOption.APPEND));
        require("changing a file", () -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                channel.truncate(1).write(ByteBuffer.allocate(1), 0);
            }
        });
        require("syncing a file", () -> AtomicFiles.sync(file));
        require("renaming a file", () -> AtomicFiles.rename(file, other));
        require("mapping a file into memory", () -> {
            try (FileChannel channel = FileChannel.open(other); Arena arena = Arena.ofConfined()) {
                channel.map(FileChannel.MapMode.READ_ONLY, 0, 1, arena);
            }
        });
    }

    private void require(String operation, AtomicFiles.Change trial) {
        try {
            trial.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(root + " cannot hold a run, because " + operation + " fails there ("
                    + AtomicFiles.reason(failure) + "). Set --out to a folder on another disk, and copy the result"
                    + " afterwards.", failure);
        }
    }
}
