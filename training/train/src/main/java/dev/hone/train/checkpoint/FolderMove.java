package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.ModelFolder;

/**
 * Replaces or deletes a folder file by file, because a mounted bucket cannot rename folders. A journal next to the
 * folder marks it as incomplete, and lets the next start finish the work of a killed process.
 *
 * <p>The journal's lines are the name of the source folder, the names of its files, and a dot. For a deletion it has
 * only the dot.
 */
record FolderMove(Path target) {
    private static final Pattern JOURNAL = Pattern.compile("\\.([a-z][a-z0-9_-]*)\\.moving");
    private static final String END = ".";
    /** Other programs recognise a model by these files. So they are deleted first, and arrive last. */
    private static final List<String> INDEXES = List.of("config.json", AdapterFolder.CONFIG, Checkpoint.MANIFEST);
    private static final Comparator<String> INDEXES_LAST = Comparator.comparingInt(INDEXES::indexOf);

    /** The moves that have a journal in a folder. */
    static List<FolderMove> pendingIn(Path folder) {
        return AtomicFiles.names(folder).stream().map(JOURNAL::matcher).filter(Matcher::matches)
                .map(name -> new FolderMove(folder.resolve(name.group(1)))).toList();
    }

    private Path journal() { return target.resolveSibling("." + target.getFileName() + ".moving"); }

    boolean isPending() { return Files.exists(journal()); }

    /** Moves the files of a complete folder next to the target into the target. The user's files there stay. */
    void replaceWith(Path source) throws IOException {
        begin(Stream.concat(Stream.of(String.valueOf(source.getFileName())), AtomicFiles.names(source).stream()));
        finish();
    }

    void delete() throws IOException {
        begin(Stream.empty());
        finish();
    }

    private void begin(Stream<String> lines) throws IOException {
        Files.write(journal(), Stream.concat(lines, Stream.of(END)).toList());
        AtomicFiles.sync(journal());
        AtomicFiles.syncFolder(AtomicFiles.folderOf(target));
    }

    /** Does the remaining work. A journal without its last line has changed nothing yet. */
    void finish() throws IOException {
        List<String> lines = new String(Files.readAllBytes(journal()), StandardCharsets.UTF_8).lines().toList();
        if (lines.equals(List.of(END))) {
            if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) { remove(_ -> true); }
            Files.deleteIfExists(target);
        } else if (lines.contains(END) && RunFiles.aside(lines.getFirst())) {
            Path source = target.resolveSibling(lines.getFirst());
            if (Files.isDirectory(source)) { moveFiles(source, lines); }
        }
        Files.delete(journal());
    }

    private void moveFiles(Path source, List<String> all) throws IOException {
        List<String> remaining = AtomicFiles.names(source).stream().sorted(INDEXES_LAST).toList();
        Files.createDirectories(target);
        remove(name -> remaining.contains(name) || ModelFolder.isPart(name) && !all.contains(name));
        for (String name : remaining) { AtomicFiles.rename(source.resolve(name), target.resolve(name)); }
        AtomicFiles.syncFolder(target);
        Files.delete(source);
    }

    private void remove(Predicate<String> selected) throws IOException {
        for (String name : AtomicFiles.names(target).stream().filter(selected).sorted(INDEXES_LAST.reversed())
                .toList()) {
            RunFiles.removeTree(target.resolve(name));
        }
    }
}
