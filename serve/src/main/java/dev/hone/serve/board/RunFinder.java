package dev.hone.serve.board;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.checkpoint.RunFolder;

/** Finds the runs in a folder and its subfolders, such as the runs of a pipeline or a sweep. */
final class RunFinder {
    /** Log of a run that was started from the board. */
    static final String LOG = "run-log.txt";
    private static final int DEPTH = 6;
    private static final int MOST = 20_000;
    private static final Duration REUSED = Duration.ofSeconds(1);
    private static final Pattern PARTS = Pattern
            .compile("\\..*|checkpoint-\\d+|tensorboard|reference|update-lengths|(model|critic"
                    + "|cost_critic)(-adapter)?");

    private final Path root;
    private final Map<String, ListedRun> runs = new TreeMap<>();
    private long next = System.nanoTime();

    RunFinder(Path root) { this.root = root; }

    /** Returns all runs by their paths below the folder. Requests of several browsers share a search. */
    synchronized Map<String, ListedRun> runs() {
        if (System.nanoTime() - next >= 0) {
            Map<String, Path> found = new TreeMap<>();
            search(root, "", DEPTH, found, new int[]{MOST});
            runs.keySet().retainAll(found.keySet());
            found.forEach((id, folder) -> runs.computeIfAbsent(id, _ -> new ListedRun(id, folder)));
            next = System.nanoTime() + REUSED.toNanos();
        }
        return new TreeMap<>(runs);
    }

    /** Searches again at the next call. */
    synchronized void refresh() { next = System.nanoTime(); }

    private static void search(Path folder, String id, int depth, Map<String, Path> found, int[] left) {
        if (left[0]-- <= 0) { return; }
        List<Path> inside = AtomicFiles.childrenIfReadable(folder);
        Optional<RatingFolder> rated = RatingFolder.latest(folder);
        if (rated.isPresent() || marks(folder).anyMatch(inside::contains) || JobProgress.read(folder).isPresent()) {
            found.put(id.isEmpty() ? "." : id, folder);
        }
        if (depth == 0) { return; }
        for (Path child : inside) {
            String name = String.valueOf(child.getFileName());
            if (rated.filter(each -> each.path().startsWith(child)).isPresent()) { continue; } // a part of this run
            if (!PARTS.matcher(name).matches()
                    && Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
                search(child, id.isEmpty() ? name : id + "/" + name, depth - 1, found, left);
            }
        }
    }

    /** The files of which a run, an evaluation or a finished pipeline has at least one. */
    static Stream<Path> marks(Path folder) {
        RunFolder run = new RunFolder(folder);
        return Stream.of(run.metrics(), folder.resolve(LOG), folder.resolve(ListedRun.EVALUATION), run.verdict());
    }
}
