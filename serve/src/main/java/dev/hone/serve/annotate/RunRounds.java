package dev.hone.serve.annotate;

import module java.base;

import dev.hone.config.ConfigException;
import dev.hone.config.io.AtomicFiles;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.board.JobProgress;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.RatingRules;

/** Serves the rounds of a run one after another. Between them, it reports the run's progress, and then its result. */
public final class RunRounds implements AnnotationService {
    /** An open page asks more often than this. */
    private static final Duration PRESENT = Duration.ofSeconds(10);

    private final Path run;
    private final Consumer<String> notes;
    /** The last request of each rater who has not seen the result. */
    private final Map<String, Instant> raters = new HashMap<>();
    private Optional<Annotation> current = Optional.empty();
    private Optional<String> result = Optional.empty();

    /** @param run the folder of a pipeline or of a comparison */
    public RunRounds(Path run, Consumer<String> notes) {
        this.run = run;
        this.notes = notes;
    }

    /** Opens a round while no request writes to its folder. */
    public synchronized Annotation begin(Supplier<Annotation> opener) {
        Annotation annotation = opener.get();
        current = Optional.of(annotation);
        return annotation;
    }

    /** Closes the current round. */
    public synchronized void pause() {
        Optional<Annotation> last = current;
        current = Optional.empty();
        last.ifPresent(Annotation::close);
    }

    public synchronized void end(String text) { result = Optional.of(text); }

    /** Whether all open pages have received the result. */
    public synchronized boolean isDelivered() {
        return raters.values().stream().allMatch(Instant.now().minus(PRESENT)::isAfter);
    }

    private Optional<Annotation> open() { return current.filter(annotation -> !annotation.isOver()); }

    @Override public synchronized Map<String, Object> about() {
        return current.map(Annotation::about).orElseGet(() -> Json.object("task", Task.RANK.text(), "guidelines",
                RatingRules.read(run.resolve(AnnotationFolder.ROUNDS)).guidelines()));
    }

    @Override public synchronized Map<String, Object> status(String annotator) {
        attend(annotator);
        return open().map(each -> each.status(annotator)).orElseGet(() -> Json.object("between_rounds", true, "job",
                Json.orNull(JobProgress.read(run).map(job -> job.json(result.isEmpty() ? "running" : "stopped"))),
                "result", Json.orNull(result)));
    }

    private void attend(String annotator) {
        if (result.isPresent()) {
            raters.remove(annotator);
        } else {
            raters.put(annotator, Instant.now());
        }
    }

    @Override public synchronized Map<String, Object> latest(String annotator) {
        return open().map(each -> each.latest(annotator)).orElseGet(() -> Json.object("latest", List.of()));
    }

    @Override public synchronized Map<String, Object> next(String annotator, Optional<String> queue) {
        return open().map(each -> each.next(annotator, queue)).orElseGet(() -> Json.object("item",
                Json.orNull(Optional.empty()), "waiting", result.isEmpty(), "complete", result.isPresent(), "status",
                status(annotator)));
    }

    /** A rating can arrive after its round, or before a restarted run has opened the round again. It is stored too. */
    @Override public synchronized Optional<String> judge(String annotator, Fields form) {
        String item = form.requiredText("item");
        if (current.isPresent() && current.get().has(item)) { return current.get().judge(annotator, form); }
        RatingFolder folder = Stream
                .concat(Stream.of(run), AtomicFiles.childrenIfReadable(run.resolve(AnnotationFolder.ROUNDS)).stream())
                .map(RatingFolder::new)
                .filter(each -> each.asked().stream().anyMatch(set -> !set.isEqual() && set.item().id().equals(item)))
                .findFirst().orElseThrow(() -> Annotations.missing(item));
        boolean ended = folder.open() == 0 && form.requiredText("state").equals("done");
        try (Annotation other = Annotation.of(folder, notes)) {
            return other.judge(annotator, form)
                    .or(() -> Optional.of(Round.late(folder.isComparison())).filter(_ -> ended));
        } catch (ConfigException inUse) {
            throw ApiException.of(503, "the annotation could not be stored: " + inUse.getMessage());
        }
    }

    @Override public synchronized Map<String, Object> undo(String annotator, Optional<String> request) {
        return open().orElseThrow(Round::ended).undo(annotator, request);
    }

    @Override public synchronized void finish(String annotator, Optional<String> round) {
        open().orElseThrow(Round::ended).finish(annotator, round);
    }
}
