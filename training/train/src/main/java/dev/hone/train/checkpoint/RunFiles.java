package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.hub.ModelFolder;

/**
 * Writes the files and folders of a run atomically: each is written under a temporary name, synced and renamed. Error
 * messages contain a remedy.
 */
public final class RunFiles {
    static final String CHECKPOINT = "checkpoint-";
    private static final Pattern STEP = Pattern.compile(CHECKPOINT + "(0|[1-9][0-9]{0,17})");
    /**
     * Names of temporary folders: {@code tmp} while a folder is written or deleted, {@code old} for a folder that is
     * being replaced.
     */
    private static final Pattern ASIDE = Pattern
            .compile("(" + STEP.pattern() + "|[a-z_-]+)\\.(tmp|old)-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private RunFiles() {}

    /** Returns the folder name of a checkpoint. */
    static String checkpoint(long step) { return CHECKPOINT + step; }

    /** Returns the step in the name of a checkpoint folder; empty for any other name. */
    static OptionalLong step(String name) {
        Matcher matcher = STEP.matcher(name);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }

    /**
     * Returns a new temporary name for a folder that is written or deleted. A killed process can leave such a folder
     * behind.
     */
    static Path temporary(Path folder) {
        return folder.resolveSibling(folder.getFileName() + ".tmp-" + UUID.randomUUID());
    }

    /** Returns a new temporary name for a complete folder that is being replaced. */
    static Path old(Path folder) {
        return folder.resolveSibling(folder.getFileName() + ".old-" + UUID.randomUUID());
    }

    /** Returns whether a name was made by {@link #temporary} or {@link #old}. */
    static boolean aside(String name) { return ASIDE.matcher(name).matches(); }

    /** Returns the original name of an {@link #old} folder; empty for any other name. */
    static Optional<String> formerly(String name) {
        Matcher matcher = ASIDE.matcher(name);
        return matcher.matches() && matcher.group(3).equals("old") ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Deletes a file if it exists. */
    public static void remove(Path file) { AtomicFiles.writing(file, () -> Files.deleteIfExists(file)); }

    /** Writes and syncs a new file. */
    static void write(Path file, byte[] content) {
        AtomicFiles.writing(file, () -> {
            Files.write(file, content, StandardOpenOption.CREATE_NEW);
            AtomicFiles.sync(file);
        });
    }

    /**
     * Writes a folder under a temporary name and renames it, so that the target is always complete. A complete folder
     * that cannot get its name is kept.
     */
    static void replace(Path target, Consumer<Path> writer) throws IOException {
        Path staging = temporary(target);
        try {
            Files.createDirectory(staging);
            writer.accept(staging);
            AtomicFiles.syncFolder(staging);
        } catch (IOException | RuntimeException | Error e) {
            try {
                if (Files.exists(staging)) { removeTree(staging); }
            } catch (IOException further) {
                e.addSuppressed(further);
            }
            throw e;
        }
        FolderMove move = new FolderMove(target);
        try {
            if (move.isPending() || !tryRename(() -> install(staging, target, old(target)))) {
                move.replaceWith(staging);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the files in " + staging + " cannot be moved to " + target + " ("
                    + AtomicFiles.reason(e) + "). They are kept: copy both folders into one on another disk.", e);
        }
    }

    /** File systems refuse to rename folders with many different errors; gcsfuse reports too many open files. */
    private static boolean tryRename(AtomicFiles.Change rename) {
        try {
            rename.run();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /**
     * Renames an existing target first. If the process is killed between the two renames, {@link #settle} restores the
     * previous folder.
     */
    private static void install(Path staging, Path target, Path former) throws IOException {
        boolean replaces = Files.exists(target);
        if (replaces) { AtomicFiles.rename(target, former); }
        try {
            AtomicFiles.rename(staging, target);
        } catch (IOException e) {
            if (replaces) { AtomicFiles.rename(former, target); }
            throw e;
        }
        AtomicFiles.syncFolder(AtomicFiles.folderOf(target));
        try {
            if (replaces) { settle(former); }
        } catch (IOException ignored) {
            // The new folder is in place. The next store that opens the run tries again.
        }
    }

    /**
     * Completes an interrupted {@link #replace(Path, Consumer)}. If the new folder is missing, the previous one gets
     * its name back. Otherwise the user's files move from the previous folder to the new one, and the rest is deleted.
     */
    static void settle(Path aside) throws IOException {
        Optional<String> formerly = formerly(String.valueOf(aside.getFileName()));
        if (formerly.isPresent()) {
            Path target = aside.resolveSibling(formerly.get());
            if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
                AtomicFiles.rename(aside, target);
                return;
            }
            for (String name : AtomicFiles.names(aside)) {
                if (!ModelFolder.isPart(name) && !Files.exists(target.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                    AtomicFiles.rename(aside.resolve(name), target.resolve(name));
                }
            }
        }
        removeTree(aside);
    }

    /**
     * Deletes a checkpoint. Renames it first, so that a killed process never leaves a partial checkpoint under its
     * name.
     */
    static void removeCheckpoint(Path folder) throws IOException {
        Path aside = temporary(folder);
        if (tryRename(() -> AtomicFiles.rename(folder, aside))) {
            removeTree(aside);
        } else {
            new FolderMove(folder).delete();
        }
    }

    /** Deletes a folder with its content; links are deleted, not followed. */
    static void removeTree(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.toList().reversed()) { Files.delete(each); }
        }
    }

    /**
     * Returns the free bytes on the folder's disk, or {@code Long.MAX_VALUE} if the file system does not report them.
     */
    public static long free(Path folder) {
        try {
            long free = Files.getFileStore(folder).getUsableSpace();
            return free > 0 || Files.getFileStore(folder).getTotalSpace() > 0 ? free : Long.MAX_VALUE;
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }
}
