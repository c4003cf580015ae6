package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.objective.MetricTotals;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.ParameterGroups;
import org.junit.jupiter.api.Test;

class StepCallbackTest {
    private static final Batch BATCH = new Batch(List.of(List.of()), 0, List.of(), Map.of());

    private final List<String> calls = new ArrayList<>();

    private final class Noting implements StepCallback {
        private final String name;
        private boolean learns = true;

        Noting(String name) { this.name = name; }

        @Override public boolean learns(long step) { return learns; }

        @Override public TrainStep.Result after(Batch batch, long step, TrainStep.Result result) {
            calls.add(name + " after " + step);
            return result.plus(MetricTotals.mean(name, step, 1));
        }

        @Override public void stepped(long steps) { calls.add(name + " stepped " + steps); }

        @Override public Optional<Notice> warning(Map<String, Double> metrics) {
            return Optional.of(Notice.warning("test", name + " of " + new TreeSet<>(metrics.keySet())));
        }

        @Override public StateDict stateDict() { return StateDict.ofValues(Map.of(name, 1)); }
    }

    /** The gradient of its only parameter is 1. */
    private TrainStep step(Parameter parameter) {
        return new TrainStep() {
            @Override public Result train(Batch batch, long seed, long step) {
                calls.add("train " + step);
                try (Scope scope = Scope.open()) {
                    parameter.accumulate(Tensors.of(new float[]{1}, 1));
                }
                return new Result(2, MetricTotals.NONE);
            }

            @Override public Result evaluate(Batch batch) { return Result.NONE; }

            @Override public StateDict stateDict() { return StateDict.ofValues(Map.of("step", 1)); }
        };
    }

    @Test
    void callbacksAreCalledInTheirOrderAndCanLeaveAStepOut() {
        Noting first = new Noting("first");
        Noting second = new Noting("second");
        try (Parameter parameter = new Parameter("p", Scope.owned(() -> Tensors.of(new float[]{5}, 1)));
                Optimizer optimizer = ConfigReader
                        .record(LearningSettings.class, Map.of("optim", "sgd", "learning_rate", 0.5))
                        .optimizer(ParameterGroups.of(List.of(parameter)))) {
            Trainer trainer = new Trainer(List.of(parameter), step(parameter), List.of(first, second), optimizer,
                    new Trainer.Plan(step -> 1, 0.5, 0, 1, 3, GradientSum.NONE), Optional.empty(), Optional.empty(),
                    Optional.empty(), new MemoryFallback(false, _ -> {}));
            Trainer.Outcome outcome = trainer.step(BATCH);
            assertThat(calls).containsExactly("train 0", "first after 0", "second after 0", "first stepped 1",
                    "second stepped 1");
            assertThat(outcome.report().more()).containsEntry("first", 0.0).containsEntry("second", 0.0);
            assertThat(outcome.warnings()).map(Notice::text).containsExactly("first of [first, second]",
                    "second of [first, second]");
            float changed = parameter.value().toFloats()[0];
            assertThat(changed).isEqualTo(4.5f);
            second.learns = false;
            calls.clear();
            trainer.step(BATCH);
            assertThat(calls).containsExactly("first after 1", "second after 1", "first stepped 2", "second stepped 2");
            assertThat(parameter.value().toFloats()).containsExactly(changed);
        }
    }

    @Test
    void theStatesOfStepAndCallbacksLieSideBySide() {
        BatchSource none = new BatchSource() {
            @Override public Batch batch(long step) { return BATCH; }

            @Override public long stepsPerEpoch() { return 1; }
        };
        try (Parameter parameter = new Parameter("p", Scope.owned(() -> Tensors.of(new float[]{5}, 1)))) {
            Training training = new Training(none, step(parameter), Optional.empty(),
                    new Subject() {
                    }).with(new Noting("first")).with(Optional.empty())
                    .with(Optional.of(new Noting("second")));
            assertThat(training.stateDict().values()).containsOnlyKeys("step", "first", "second");
        }
    }
}
