package dev.hone.train.online;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.XpoInputs;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.registry.Objectives;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensors;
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
import dev.hone.train.online.collect.Given;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutCollectors;
import dev.hone.train.online.experience.ComparisonMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;

/** Trains a policy on comparisons of its completions. */
public final class OnlinePreferenceRecipe extends OnlineRecipe<Decoder> {
    private static final double TEMPERATURE = 0.9;

    private final Objective<?> objective;
    private final boolean rivals;

    /**
     * @param objective for pairs of two completions of the policy, or one of the policy and one of the reference
     * @param given rewards and episodes defined by the program
     */
    public OnlinePreferenceRecipe(JobSettings settings, Objective<?> objective, Given given) {
        super(settings, settings.own(RolloutSettings.class).usually(TEMPERATURE), given,
                () -> require(objective));
        this.objective = objective;
        this.rivals = Objectives.inputs(objective.getClass()) == XpoInputs.class;
    }

    private static void require(Objective<?> objective) {
        new Checks().require(!objective.needs().contains(Need.WHOLE_STEP), "loss_type",
                "a loss that ranks the pairs of a step", "another",
                "The number of pairs in a step is not known until the completions are scored.").done();
    }

    @Override public String title() { return "Learning from comparisons of its own answers"; }

    @Override public Decoder open(DType dtype, Device device) { return policy(dtype, device); }

    @Override public Training prepare(Run run, Decoder policy) {
        boolean shared = sharesPrompt(run, policy);
        boolean near = objective.needs().contains(Need.REFERENCE);
        Optional<Decoder> reference = near
                ? Optional.of(run.frozen(() -> reference(policy, true)).decoder())
                : Optional.empty();
        RolloutCollectors collectors = collectors(run, policy);
        StepPlan plan = run.plan(size(shared, 2, rivals ? samples() : 1, List.of()));
        RolloutCollector collector = collectors.of(policy);
        ExperienceMaker maker = new ComparisonMaker(settings.own(MissingEosPenalty.class),
                rollouts.maskTruncatedCompletions(),
                rivals
                        ? Optional.of(collectors.rival(reference.orElseThrow(), LogitsProcessor.NONE))
                        : Optional.empty(),
                Optional.empty(), shared,
                rows -> reference.isEmpty() || rows.isEmpty()
                        ? rows
                        : new CompletionReader(reference.get(), rollouts.drawnAt()).withReference(rows,
                                plan.microbatches()));
        TrainStep step = step(new CompletionReader(policy, plan.options(), Optional.empty(), rollouts.drawnAt())
                .serving(objective));
        return new Training(batches(policy, order(), collector, List.of(), maker, plan, run), step,
                evaluation(collector), samples(policy)).with(near ? Optional.of(new ChosenAlarm()) : Optional.empty());
    }

    @SuppressWarnings("unchecked") // the input class is the type argument of the objective
    private TrainStep step(CompletionReader reader) {
        PairInputBuilder pairs = new PairInputBuilder(reader);
        return rivals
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
