package dev.hone.train.online.collect;

import module java.base;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Score;
import dev.hone.text.annotation.SyncedLog;

/** Stores all scores of a policy whose reward is a rater, and ends the run if that rater fails. */
public final class RatingLog implements AutoCloseable {
    private final Path file;
    private final SyncedLog log;

    private record Row(String prompt, String completion, Map<String, Double> scores) {}

    /** Each rank appends to its own file. */
    public RatingLog(Path folder, int rank, Consumer<String> notes) {
        this.file = folder.resolve("scores-" + rank + ".jsonl");
        this.log = SyncedLog.open(file, "ratings_folder", _ -> {}, notes);
    }

    /** @throws FatalRewardException after storing the scores, if a reward has thrown an exception or has scored nothing */
    void add(List<RewardInput> inputs, RewardScores scores) {
        for (int i = 0; i < inputs.size(); i++) {
            Map<String, Double> values = new LinkedHashMap<>();
            for (Map.Entry<String, List<Score>> reward : scores.byName().entrySet()) {
                Score score = reward.getValue().get(i);
                if (score.usable()) { values.put(reward.getKey(), score.total()); }
            }
            log.appendWithoutSync(new Row(inputs.get(i).prompt(), inputs.get(i).completion(), values));
        }
        log.sync();
        // A rater may be unable to score the answers to a single prompt.
        if (scores.hasException()
                || scores.usable() == 0 && inputs.stream().map(RewardInput::prompt).distinct().count() > 1) {
            throw new FatalRewardException("a reward gave no score: " + scores.firstReasons()
                    + ". The scores so far stay in " + file + ". Correct the reward, and continue with --resume");
        }
    }

    @Override public void close() { log.close(); }
}
