package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.GradientSum;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenStepTest {
    private static final Sft LIKELIHOOD = new Sft(Sft.LossType.NLL, 0);

    private Decoder policy;
    private TokenStep step;
    private TokenStep other;
    private Batch batch;
    /** Its first row begins like those of the other batch, also in trained tokens. */
    private Batch others;

    @BeforeEach
    void open() {
        policy = Decoder.load(RecipeRuns.POLICY, DType.FLOAT64, Device.CPU);
        step = new TokenStep(policy, LIKELIHOOD, ForwardOptions.PLAIN);
        other = new TokenStep(policy, inputs -> LIKELIHOOD.compute(inputs).mul(0.3), ForwardOptions.PLAIN);
        batch = batch(List.of(List.of(row(5, 6, 7, 8, 9), row(5, 6, 10, 11))));
        others = batch(List.of(List.of(row(5, 6, 7, 12), row(4, 13, 14, 15, 16, 17))));
    }

    @AfterEach
    void close() { policy.close(); }

    private static Example row(int... ids) {
        return new Example(Example.of(Arrays.copyOf(ids, 2), List.of(Arrays.copyOfRange(ids, 2, ids.length))).packed());
    }

    private Batch batch(List<List<Example>> microbatches) {
        return new Batch(microbatches, 0, List.of(), Map.of(), Collective.ALONE, Collective.ALONE, GradientSum.NONE,
                PrefixSharing.training(policy));
    }

    private double[] takeGradients() {
        try (Scope scope = Scope.open()) {
            double[] all = policy.parameters().stream()
                    .flatMapToDouble(parameter -> DoubleStream.of(parameter.gradient().orElseThrow().toDoubles()))
                    .toArray();
            policy.parameters().forEach(Parameter::clearGradient);
            return all;
        }
    }

    @Test
    void onePassGivesTheResultsAndGradientsOfTwo() {
        List<TrainStep.Result> separate = List.of(step.train(batch, 1, 0), other.train(others, 1, 0));
        double[] gradients = takeGradients();
        List<TrainStep.Result> joined = step.trainWith(batch, other, others, 100, 1, 0).orElseThrow();
        assertThat(takeGradients()).containsExactly(gradients, within(1e-6));
        assertThat(DoubleStream.of(gradients).max().orElseThrow()).isGreaterThan(0.01);
        for (int i = 0; i < 2; i++) {
            assertThat(joined.get(i).loss()).isCloseTo(separate.get(i).loss(), within(1e-6));
            assertThat(joined.get(i).metrics().reported().get("entropy"))
                    .isCloseTo(separate.get(i).metrics().reported().get("entropy"), within(1e-6));
        }
    }

    @Test
    void rowsBeyondThePlannedMemoryNeedTheirOwnPass() {
        assertThat(step.trainWith(batch, other, others, (int) batch.load(batch.rows()), 1, 0)).isEmpty();
        assertThat(step.trainWith(batch(batch.rows().stream().map(List::of).toList()), other, others, 100, 1, 0))
                .isEmpty();
    }
}
