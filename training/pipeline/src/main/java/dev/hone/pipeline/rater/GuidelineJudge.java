package dev.hone.pipeline.rater;

import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.loop.Resources;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.Measurement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Gatherers;

/** Ranks answers by the guidelines that they keep. It remembers its rulings for their table. */
public final class GuidelineJudge implements Rater {
    private static final int BATCH = 32;

    private final RewardRules.Chosen guidelines;
    private final Map<RewardInput, Assessment> assessed = new IdentityHashMap<>();

    public GuidelineJudge(Path file, String rater) {
        this.guidelines = new GuidelineReward.Settings(file, rater).chosen();
    }

    @Override public String name() { return "the guidelines"; }

    @Override
    public Optional<List<Ranking>> rate(List<Group> groups, Path folder, TrainingJob.RunContext context) {
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            GuidelineReward reward = (GuidelineReward) Judges.in(folder, Stage.notices(context))
                    .open(guidelines, owned, Optional.empty()).function();
            for (List<RewardInput> batch : groups.stream().flatMap(group -> group.answers().stream())
                    .gather(Gatherers.windowFixed(BATCH)).toList()) {
                if (context.stop().getAsBoolean()) { return Optional.empty(); }
                List<Assessment> rulings = reward.assess(batch);
                JudgeException.requireScore(
                        rulings.stream().map(Assessment::reward).limit(assessed.isEmpty() ? BATCH : 0).toList());
                for (int i = 0; i < batch.size(); i++) { assessed.put(batch.get(i), rulings.get(i)); }
            }
        } finally {
            Resources.close(owned);
        }
        return Optional.of(groups.stream().map(group -> Ranking.of(group.set(),
                group.answers().stream().map(answer -> of(answer).reward().totalOrNaN()).toList())).toList());
    }

    private Assessment of(RewardInput answer) { return Objects.requireNonNull(assessed.get(answer)); }

    /** The table of two models whose answers it has rated. */
    public GuidelineTable table(List<Measurement.Reply> before, List<Measurement.Reply> after) {
        return new GuidelineTable(after, before.stream().map(reply -> of(reply.input())).toList(),
                after.stream().map(reply -> of(reply.input())).toList());
    }
}
