package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.UrlKeys;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.run.InputDigests;

/**
 * The earlier results of a comparison. If it continues after a result, an ordinary interval would err too often.
 *
 * @param models a digest; other models begin a new comparison
 * @param rater as in the settings; another one begins a new comparison too
 * @param limit the most answers that the user has asked for
 * @param extended whether the limit has risen after a result
 * @param counted a digest of the answers in the last result; empty before the first one
 * @param repeated whether the number of ratings can depend on a result
 */
record Looks(String models, Optional<String> rater, int limit, boolean extended, String counted, boolean repeated) {
    private static final String FILE = "looks.json";

    static Looks read(CompareSettings settings, String models, int limit) {
        String rater = UrlKeys.masked(settings.rater());
        RatingFolder ratings = new RatingFolder(settings.ratings());
        Looks last = Results.read(settings.out().resolve(FILE), Looks.class)
                .filter(each -> each.models.equals(models) && each.rater.orElse(rater).equals(rater))
                .orElseGet(() -> new Looks(models, Optional.of(rater), limit, false, "", false));
        boolean raised = limit > last.limit && !last.counted.isEmpty();
        if (raised && ratings.isAsked()) { ratings.reopen(); }
        return new Looks(models, Optional.of(rater), limit, last.extended || raised, last.counted, last.repeated);
    }

    /** People who leave answers open may have stopped because of the count. */
    Looks after(List<Ranking> rankings, boolean incomplete) {
        List<Ranking> done = rankings.stream().filter(each -> each.state() != Ranking.State.OPEN).toList();
        String now = InputDigests.sha256(done.stream().map(each -> each.set().item().id()));
        boolean again = !counted.isEmpty() && !counted.equals(now);
        return new Looks(models, rater, limit, extended, now, repeated || again || incomplete);
    }

    void write(Path folder) { Results.replace(folder.resolve(FILE), this); }
}
