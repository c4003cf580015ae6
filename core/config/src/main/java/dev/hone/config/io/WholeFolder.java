package dev.hone.config.io;

import module java.base;

/**
 * A folder that appears and disappears as a whole. A mounted bucket cannot rename folders, so there the files move one
 * by one. Meanwhile, a file next to the folder marks it as incomplete.
 */
public record WholeFolder(Path path) {
    private static final Pattern MARK = Pattern.compile("\\.([^.].*)\\.incomplete");

    /** Deletes the incomplete folders that a killed process has left. No other process may write to the parent. */
    public static void clearIncomplete(Path parent) {
        AtomicFiles.names(parent).stream().map(MARK::matcher).filter(Matcher::matches)
                .map(name -> new WholeFolder(parent.resolve(name.group(1))))
                .forEach(folder -> AtomicFiles.writing(folder.path, folder::delete));
    }

    private Path mark() { return path.resolveSibling("." + path.getFileName() + ".incomplete"); }

    /** Whether the name is taken, and not by an incomplete folder. */
    public boolean exists() { return Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !Files.exists(mark()); }

    /**
     * Moves a complete folder here. Several processes may do this at once, if their folders have the same content.
     *
     * @throws IOException also if the folder {@linkplain #exists exists}
     */
    public void install(Path source) throws IOException { install(source, AtomicFiles::rename); }

    /** The operation that a file system may refuse for folders. */
    interface Rename {
        void run(Path from, Path to) throws IOException;
    }

    void install(Path source, Rename rename) throws IOException {
        try {
            rename.run(source, path);
        } catch (IOException refused) { // the errors differ; gcsfuse reports too many open files
            if (exists()) { throw refused; }
            markIncomplete();
            moveFiles(source, path, rename);
        }
        Files.deleteIfExists(mark());
    }

    private static void moveFiles(Path source, Path target, Rename rename) throws IOException {
        Files.createDirectories(target);
        for (String name : AtomicFiles.names(source)) {
            if (Files.isDirectory(source.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                moveFiles(source.resolve(name), target.resolve(name), rename);
            } else {
                rename.run(source.resolve(name), target.resolve(name));
            }
        }
        AtomicFiles.syncFolder(target);
        Files.delete(source);
    }

    /** Deletes the folder. Files that cannot be deleted now, such as open ones on Windows, stay marked as incomplete. */
    public void delete() throws IOException {
        try {
            markIncomplete();
        } catch (IOException full) { // a full disk must not prevent a deletion
            if (!AtomicFiles.tryDeleteTree(path)) { throw full; }
        }
        if (AtomicFiles.tryDeleteTree(path)) { Files.deleteIfExists(mark()); }
    }

    private void markIncomplete() throws IOException {
        Files.write(mark(), new byte[0]);
        AtomicFiles.syncFolder(AtomicFiles.folderOf(path));
    }
}
