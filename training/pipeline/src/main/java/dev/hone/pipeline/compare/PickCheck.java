package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.eval.statistics.WinCount;
import dev.hone.model.ModelException;
import dev.hone.model.hub.MergedQlora;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.rollout.pick.BestOf;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.report.Verdict.Check;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.verdict.Witness;

/** Lets the rater compare the reward model's picks with the winner's usual answers. It does not affect the verdict. */
record PickCheck(ContestAnswers writer, Rater rater) {
    static final int PROMPTS = 64;
    private static final String CHECK = "best_of";
    private static final String KIND = "picks";

    private CompareSettings settings() { return writer.settings(); }

    private ModelSettings files(Path model) {
        return writer.config().get(ModelSettings.class).withModel(MergedQlora.unmerged(model));
    }

    /** Empty if the stage was stopped. */
    Optional<Check> measure(int winner, List<Draw> rated, double seconds) {
        Path scorer = settings().rewardModel().orElseThrow();
        if (Witness.knows(Rater.rewards(settings().rater()), scorer)) {
            return unmeasured("the reward model would judge its own choice");
        }
        if (seconds <= 0) { return unmeasured("the time limit has passed"); }
        List<Draw> usual = rated.stream().filter(draw -> draw.sample() == 0).limit(PROMPTS).toList();
        List<Draw> further = usual.stream().flatMap(draw -> IntStream.range(1, settings().bestOf())
                .mapToObj(sample -> Draw.delivered(draw.prompt(), sample))).toList();
        try {
            AnswerScorer.require(scorer);
            var answers = writer.write(winner, usual, writer.decoding(winner), Double.POSITIVE_INFINITY);
            var samples = writer.write(winner, further, BestOf.sampling(writer.decoding(winner), 1), seconds);
            if (answers.isEmpty() || samples.isEmpty()) { return Optional.empty(); }
            return rater.rate(pick(files(scorer), usual, answers.get(), samples.get()), settings().ratings(),
                    writer.context())
                    .map(rankings -> Check.of(CHECK, Status.REMARK, "the reward model's best of "
                            + settings().bestOf() + " answers against a single one, judged by " + rater.name() + ": "
                            + WinCount.of(rankings, KIND, "usual")));
        } catch (ConfigException | ModelException | FatalRewardException failure) {
            return unmeasured(String.valueOf(failure.getMessage()));
        }
    }

    private static Optional<Check> unmeasured(String cause) {
        return Optional.of(Check.of(CHECK, Status.DOUBTFUL, "not measured: " + cause));
    }

    private List<Rater.Group> pick(ModelSettings files, List<Draw> draws, List<RewardInput> usual,
            List<RewardInput> samples) {
        int each = settings().bestOf() - 1;
        List<Rater.Group> groups = new ArrayList<>();
        Set<String> warnings = new LinkedHashSet<>();
        try (AnswerScorer scorer = AnswerScorer.open(files.model(), files.computed(), files.place(), Map.of())) {
            BestOf bestOf = new BestOf(settings().bestOf(), scorer, warnings::add);
            for (int i = 0; i < samples.size() / each; i++) {
                List<RewardInput> candidates = new ArrayList<>(samples.subList(i * each, (i + 1) * each));
                candidates.addFirst(usual.get(i));
                Sample row = draws.get(i).prompt().prompt();
                int best = bestOf.pick(row.prompt() instanceof Passage.Dialogue turns
                        ? turns
                        : new Passage.Dialogue(row.messages()),
                        candidates.stream().map(answer -> new BestOf.Candidate(answer.parts().toMessage(0),
                                answer.stop() != StopReason.LENGTH && !answer.parts().isMalformed())).toList());
                groups.add(new Rater.Group(row, List.of(KIND, "usual"), List.of(candidates.get(best), usual.get(i))));
            }
        }
        warnings.stream().limit(1).forEach(Stage.notices(writer.context()));
        return groups;
    }
}
