package dev.hone.train.online;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.XpoInputs;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.offline.ChosenAlarm;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.PairInputBuilder;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.experience.ComparisonMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.plan.RunPlan;

/** Trains a policy on comparisons of its completions. */
public final class OnlinePreferenceRecipe extends OnlineRecipe<Decoder> {
    private final Objective<?> objective;

    /** @param objective for pairs of two completions of the policy, or one of the policy and one of the reference */
    public OnlinePreferenceRecipe(RunPlan plan, Objective<?> objective) {
        super(plan);
        this.objective = objective;
    }

    @Override public String title() { return "Learning from comparisons of its own answers"; }

    @Override public Decoder open(DType dtype, Device device) { return policy(dtype, device); }

    @Override public Training prepare(Run run, Decoder policy) {
        boolean shared = sharesPrompt(run, policy);
        Optional<ReferenceModel> reference = reference(run, policy);
        Optional<ReferenceModel> inLoss = reference.filter(_ -> objective.needs().contains(Need.REFERENCE));
        Sources sources = sources(run, policy);
        StepPlan steps = run.plan(size(shared, List.of()));
        Optional<RolloutCollector> rival = reference.filter(model -> online.rival())
                .map(model -> sources.rival(model.decoder(), LogitsProcessor.NONE));
        ExperienceMaker maker = new ComparisonMaker(online.penalty(),
                rollouts.maskTruncatedCompletions(), rival,
                Optional.empty(), shared,
                rows -> inLoss.isEmpty() || rows.isEmpty() ? rows : withReference(rows, inLoss.get(), steps));
        maker = withKlMetric(maker, reference, shared && online.samples() <= plan.completionsPerRow(), run, steps);
        TrainStep step = step(
                new CompletionReader(policy, steps.options(), Optional.empty(), rollouts.drawnAt(), TokenStatistic.ALL)
                        .serving(objective));
        return new Training(batches(run, sources, maker, steps), step, evaluation(sources, policy),
                subject(sources, policy))
                .with(inLoss.map(model -> new ChosenAlarm())).with(klLimit(policy));
    }

    @SuppressWarnings("unchecked") // the input class is the type argument of the objective
    private TrainStep step(CompletionReader reader) {
        PairInputBuilder pairs = new PairInputBuilder(reader);
        return online.rival()
                ? new SequenceStep<>(new XpoInputBuilder(pairs), (Objective<XpoInputs>) objective)
                : new SequenceStep<>(pairs, (Objective<PairInputs>) objective);
    }

    /** Marks the rival's completion in each pair. */
    private record XpoInputBuilder(PairInputBuilder pairs) implements LossInputBuilder<XpoInputs> {
        @Override
        public Outputs outputs(Tape tape, List<Example> microbatch) { return pairs.outputs(tape, microbatch); }

        @Override
        public XpoInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
            return new XpoInputs(pairs.inputs(outputs, rows, totals, history),
                    Tensors.of(rows.stream().map(row -> row.numbers(Label.RIVAL).getFirst()).toList())
                            .to(outputs.device()));
        }

        @Override public LossDivisors counts(Example row) { return pairs.counts(row); }

        @Override public Metrics metrics(Outputs outputs, List<Example> rows) { return pairs.metrics(outputs, rows); }
    }
}
