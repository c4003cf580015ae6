package dev.hone.serve.board;

import module java.base;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.annotation.AnnotationFolder;

/** The ratings that a pipeline or a blind comparison waits for. They are read again only after a change. */
final class RunRatings {
    private final Path run;
    private List<Object> stamp = List.of();
    private int open;
    private Optional<Object> comparison = Optional.empty();

    RunRatings(Path run) { this.run = run; }

    /** The entries that replace the usual ones in the list of runs; empty if ratings do not decide the state. */
    synchronized Map<String, Object> json(Function<RatingFolder, Object> counter) {
        Optional<RatingFolder> latest = RatingFolder.latest(run);
        if (latest.isEmpty()) { return Map.of(); }
        RatingFolder folder = latest.get();
        File log = new AnnotationFolder(folder.path()).judgements().toFile();
        long changed = folder.path().toFile().lastModified(); // also when raters end the round early
        List<Object> now = List.of(folder, folder.askedAt(), log.length(), changed);
        if (!now.equals(stamp)) {
            open = folder.open();
            // A count that changed with each rating would reveal the authors.
            comparison = latest.filter(_ -> open == 0 && folder.path().equals(run)).map(counter);
            stamp = now;
        }
        String asked = Instant.ofEpochMilli(folder.askedAt()).toString(); // the list is sorted by this time
        if (open > 0) { return Map.of("state", "waits_for_ratings", "open", open, "started", asked); }
        if (comparison.isPresent()) { return Map.of("state", "finished", "blind", comparison.get(), "started", asked); }
        boolean continued = Stream.of(RunFinder.LOG, "pipeline.json")
                .anyMatch(name -> run.resolve(name).toFile().lastModified() > log.lastModified());
        return continued ? Map.of() : Map.of("state", "rated", "started", asked);
    }
}
