package dev.hone.eval;

import dev.hone.reward.BatchReward;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.Measurement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The score of guidelines in an evaluation: 1 if an answer keeps all of them, and otherwise 0. */
record KeepsAll(GuidelineReward guidelines) implements BatchReward {
    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return guidelines.assess(inputs).stream().map(Assessment::keepsAll).toList();
    }

    @Override public Calling calling() { return guidelines.calling(); }

    /** The table of the questions that both models have answered, or of all without a second model. */
    static Optional<GuidelineTable> table(List<NamedReward> checks, Evaluation.Result result, List<Question> questions,
            Function<Answer, RewardInput> inputs) {
        boolean compares = result.others().stream().anyMatch(Optional::isPresent);
        List<Integer> rows = IntStream.range(0, questions.size())
                .filter(i -> !compares || result.others().get(i).isPresent()).boxed().toList();
        Map<PromptKey, Integer> prompts = new HashMap<>();
        return checks.stream().map(NamedReward::function).filter(KeepsAll.class::isInstance).findFirst()
                .map(check -> GuidelineTable.of(((KeepsAll) check).guidelines,
                        rows.stream().flatMap(i -> result.others().get(i).stream()).map(inputs).toList(),
                        rows.stream()
                                .map(i -> Measurement.Reply.of(
                                        prompts.computeIfAbsent(questions.get(i).key().normalised(), _ -> i),
                                        questions.get(i).prompt().prompt(), questions.get(i).text(),
                                        inputs.apply(result.answers().get(i))))
                                .toList()));
    }
}
