package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Described;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.LockFile;
import dev.hone.config.io.PrivateFolders;
import dev.hone.config.io.TryParse;
import dev.hone.text.annotation.AnnotationFolder;

/**
 * A command's claim to its {@code out}. The claim keeps other commands away, and is refused if the command could
 * replace a file that it has not written.
 *
 * <p>The folder's list has a line {@code KIND path} for each written file, and {@code KIND} for each {@link OutFiles}
 * that has used the folder. While a command runs, and after it was killed, {@code KIND *} covers all its names.
 */
public final class OutFolder implements AutoCloseable {
    /** It names the process that writes to the folder. */
    public static final String LOCK = ".hone-lock";
    private static final String LIST = ".hone-files";
    private static final String ALL = "*";
    private static final int MOST_NAMED = 3;
    /** The thread that has each folder. A pipeline on that thread runs within the claim of its job. */
    private static final Map<Path, Thread> OWNERS = new ConcurrentHashMap<>();

    private final Deque<Runnable> releases = new ArrayDeque<>();
    private boolean nested;

    private OutFolder() {}

    /** For a command without {@code out}. */
    public static OutFolder none() { return new OutFolder(); }

    /**
     * Creates and locks a folder.
     *
     * @param notes receives a warning if the disk has no locks
     * @throws ConfigException if another command writes there, or if the folder has another's file with such a name
     * @throws UncheckedIOException if the folder cannot be written
     */
    public static OutFolder claim(Path root, Consumer<String> notes, OutFiles... kinds) {
        require(root, kinds);
        OutFolder claim = new OutFolder();
        try {
            claim.lock(RunFolder.open(root).root(), notes, List.of(kinds).contains(OutFiles.PIPELINE));
            for (OutFiles kind : kinds) { claim.open(root, kind); }
            return claim;
        } catch (RuntimeException refused) {
            claim.close();
            throw refused;
        }
    }

    /** Like {@link #claim(Path, Consumer, OutFiles...)}, for a command that needs no folder. */
    public static OutFolder claim(Optional<Path> root, Consumer<String> notes, OutFiles kind) {
        return root.map(folder -> claim(folder, notes, kind)).orElseGet(OutFolder::none);
    }

    /** Refuses a folder as {@link #claim} does, but takes no lock and changes nothing. */
    public static void require(Path root, OutFiles... kinds) {
        Set<String> listed = lines(root.resolve(LIST));
        for (OutFiles kind : kinds) {
            List<String> others = kind.in(root).stream().filter(file -> !listed.contains(line(kind, file))).toList();
            if (others.isEmpty() || listed.contains(line(kind, ALL))
                    || !listed.contains(kind.name()) && kind.marks(root)) {
                continue;
            }
            refuse(root, others.stream().filter(file -> !kind.recognises(root, file)).toList());
        }
    }

    /** Creates a new folder only for its owner if an input has a recorder's texts, because the results quote them. */
    public static void keepPrivate(Path root, Collection<String> inputs) {
        if (!Files.exists(root) && inputs.stream()
                .flatMap(input -> TryParse.path(AnnotationFolder.withoutPart(Described.of(input).name())).stream())
                .anyMatch(path -> !AnnotationFolder.below(path).isEmpty())) {
            PrivateFolders.create(root);
        }
    }

    /** @throws ConfigException if another command writes to the folder */
    public static void requireIdle(Path root) {
        if (!Files.exists(root.resolve(LOCK))) { return; }
        try (OutFolder trial = new OutFolder()) {
            trial.lock(root, _ -> {}, false);
        }
    }

    /** @throws ConfigException unless the folder is new or empty */
    public static void requireEmpty(Path root) {
        new Checks().require(!Files.exists(root) || Files.isDirectory(root) && AtomicFiles.names(root).isEmpty(), "out",
                root, "an empty folder or a new one", "Existing files would be overwritten.").done();
    }

    /**
     * Claims single files. A hidden file beside the first one has their sizes and dates, so that the next command
     * notices an edit.
     *
     * @throws ConfigException if one of them has content that Hone has not written
     */
    public static OutFolder claimFiles(List<Path> files) {
        OutFolder claim = new OutFolder();
        if (files.isEmpty() || AtomicFiles.isDevice(files.getFirst())
                || Files.exists(files.getFirst()) && !Files.isRegularFile(files.getFirst())) {
            return claim;
        }
        Path folder = AtomicFiles.folderOf(files.getFirst());
        Path list = folder.resolve("." + files.getFirst().getFileName() + LIST);
        Set<String> listed = lines(list);
        if (!listed.contains(ALL)) {
            refuse(folder, files.stream().filter(file -> !stamp(file).allMatch(listed::contains))
                    .map(file -> String.valueOf(file.getFileName())).toList());
        }
        AtomicFiles.createFolder(folder);
        writeIfPossible(list, Set.of(ALL));
        claim.releases.push(() -> writeIfPossible(list, files.stream().flatMap(OutFolder::stamp).toList()));
        return claim;
    }

    /** Like {@link #claimFiles}, for a command that can print its result instead. */
    public static OutFolder claimFile(Optional<Path> file) { return claimFiles(file.stream().toList()); }

    private static Stream<String> stamp(Path path) {
        File file = path.toFile();
        return Stream.of(file.length() + " " + file.lastModified() + " " + file.getName())
                .filter(_ -> file.length() > 0);
    }

    private static void refuse(Path folder, List<String> files) {
        if (files.isEmpty()) { return; }
        String named = String.join(", ", files.subList(0, Math.min(MOST_NAMED, files.size())))
                + (files.size() > MOST_NAMED ? " and " + (files.size() - MOST_NAMED) + " more" : "");
        throw new ConfigException(new Problem("out", named + ", which this command has not written",
                "no file that it would replace", folder.toString(),
                "Nothing was changed. Choose another --out, or move " + (files.size() > 1 ? "these files" : "this file")
                        + " away."));
    }

    private void lock(Path root, Consumer<String> notes, boolean nests) {
        Path file = root.resolve(LOCK);
        AtomicFiles.writing(file, () -> {
            Path real = root.toRealPath();
            nested = nests && Thread.currentThread().equals(OWNERS.get(real));
            if (nested) { return; }
            boolean first = !Files.exists(file);
            LockFile lock = LockFile.take(file, notes).orElseThrow(() -> new ConfigException(new Problem("out",
                    LockFile.holder(file).map(id -> "process " + id).orElse("another process") + " at work",
                    "no other run that writes to this folder", root.toString(),
                    "Wait for it or stop it, or choose another --out.")));
            OWNERS.put(real, Thread.currentThread());
            releases.push(() -> {
                OWNERS.remove(real);
                lock.close();
                if (first && !Files.exists(root.resolve(LIST))) { writeIfPossible(file, List.of()); }
            });
        });
    }

    /** A command that adds no file leaves the list as it was. */
    private void open(Path root, OutFiles kind) {
        Path list = root.resolve(LIST);
        Set<String> before = lines(list);
        if (nested && before.contains(line(kind, ALL))) { return; } // the outer claim lists the files
        Set<String> found = kind.in(root);
        AtomicFiles.replace(list, bytes(Stream.concat(before.stream(), Stream.of(line(kind, ALL))).toList()));
        releases.push(() -> {
            Set<String> lines = lines(list);
            Set<String> files = kind.in(root);
            lines.removeIf(line -> line.startsWith(line(kind, "")));
            if (!files.equals(found) || before.contains(kind.name()) || before.contains(line(kind, ALL))) {
                lines.add(kind.name());
                files.forEach(file -> lines.add(line(kind, file)));
            }
            writeIfPossible(list, lines);
        });
    }

    private static String line(OutFiles kind, String file) { return kind.name() + " " + file; }

    private static Set<String> lines(Path list) {
        return Files.isRegularFile(list)
                ? new String(AtomicFiles.read(list), StandardCharsets.UTF_8).lines()
                        .collect(Collectors.toCollection(TreeSet::new))
                : new TreeSet<>();
    }

    private static byte[] bytes(Collection<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Deletes the file if there are no lines. */
    private static void writeIfPossible(Path file, Collection<String> lines) {
        try {
            if (lines.isEmpty()) {
                RunFiles.remove(file);
            } else {
                AtomicFiles.replace(file, bytes(lines));
            }
        } catch (UncheckedIOException fullDisk) {
            // The command reports its own files. The list stays as after a kill.
        }
    }

    /** Lists the written files, and releases the folder. */
    @Override public synchronized void close() { while (!releases.isEmpty()) { releases.pop().run(); } }
}
