package dev.hone.serve.annotate;

import module java.base;

import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.Json;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.train.report.RunVerdict;

/** Decides when the rating of a {@link RatingFolder} ends: at a rater's request, or some time after the last rating. */
final class Round {
    /** The time in which a rater can undo the last rating. */
    private static final Duration GRACE = Duration.ofMinutes(1);
    /** The time for raters who come back to their ratings. */
    private static final Duration REVISION = Duration.ofMinutes(10);

    private final RatingFolder folder;
    private final Annotations annotations;
    private final InstantSource clock;
    private final boolean compares;
    private final String id;
    private Duration patience;
    private Instant active;
    private boolean finished;

    Round(RatingFolder folder, Annotations annotations, InstantSource clock) {
        this.folder = folder;
        this.annotations = annotations;
        this.clock = clock;
        this.compares = folder.isComparison();
        this.id = String.valueOf(folder.askedAt());
        this.patience = annotations.isSettled() ? REVISION : GRACE;
        this.active = clock.instant();
    }

    /** A rater changes a rating. */
    synchronized void touch() { active = clock.instant(); }

    /** A rater reads earlier ratings. */
    synchronized void revise() {
        touch();
        if (annotations.isSettled()) { patience = REVISION; }
    }

    synchronized boolean isOver() {
        return finished || clock.instant().isAfter(active.plus(patience)) && annotations.isSettled()
                && !annotations.isBeingRated();
    }

    /** @param shown the id of the round on the rater's page */
    synchronized void finish(Optional<String> shown) {
        if (!shown.orElse(id).equals(id)) { throw ended(); }
        if (!annotations.isSettled()) {
            Optional<String> tooFew = folder.tooFew();
            if (tooFew.isPresent()) { throw ApiException.of(409, tooFew.get()); }
            folder.finish();
        }
        finished = true;
    }

    /** A sentence for a rater if the run has already used the ratings of this round. */
    synchronized Optional<String> lateness() {
        return Optional.of(late(compares)).filter(_ -> finished || folder.usedAt().isPresent());
    }

    static String late(boolean compares) {
        return "This round had ended before your rating arrived. The rating is stored, "
                + (compares
                        ? "but the result counts it only after the run is resumed."
                        : "but only a further run with --previous will learn it.");
    }

    /** The headline of the run, once it has used this comparison. */
    Optional<String> result() {
        return folder.usedAt().filter(_ -> compares).flatMap(_ -> new AnnotationFolder(folder.path()).run())
                .flatMap(RunVerdict::read).map(RunVerdict::headline);
    }

    static ApiException ended() { return ApiException.of(409, "This round of ratings has already ended."); }

    /** The name of a comparison's folder is left out, because it could name a model. */
    Map<String, Object> json() {
        return Json.object("id", id, "compares", compares, "complete", annotations.isSettled(), "stage",
                compares ? "compare" : String.valueOf(folder.path().toAbsolutePath().normalize().getFileName()));
    }
}
