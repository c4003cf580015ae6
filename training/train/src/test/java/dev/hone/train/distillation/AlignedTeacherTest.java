package dev.hone.train.distillation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.distillation.Gold;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.TokenAlignment;
import dev.hone.train.data.Batch;
import dev.hone.train.distillation.AlignedTeacher.CommonTokens;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.offline.ReferenceModel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlignedTeacherTest {
    private static final Example SHORT = Example.of(new int[]{5, 6, 7}, List.of(new int[]{8, 9}));
    private static final Example LONG = Example.of(new int[]{5, 6}, List.of(new int[]{9, 10, 11, 12, 13, 14, 15, 16}));

    /** Both models cut alike, so that each token of an answer is a stretch: 2 of one row and 8 of the other. */
    private static TokenAlignment alignment(int[] ids) {
        return new TokenAlignment(ids,
                IntStream.range(0, ids.length).mapToObj(i -> new TokenAlignment.Span(i, i + 1, i, i + 1)).toList());
    }

    /** X-Token takes the mean over the stretches of the step, ULD that over its rows, however the step is cut. */
    @ParameterizedTest
    @CsvSource({"H_KL,0.2", "NONE,0.5"})
    void weighsRowsAsTrl(Gold.XToken type, double share) {
        Gold gold = new Gold(false, Gold.Merge.BAYESIAN, 1, 0, 0.5, Optional.empty(), Optional.empty(), type, 0);
        try (Decoder student = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                ReferenceModel teacher = ReferenceModel.of(
                        Models.decoder(Golden.path("distill", "runs", "teacher"), DType.FLOAT32, Device.CPU))) {
            int[] all = IntStream.range(0, student.vocabulary()).toArray();
            AlignedTeacher beside = new AlignedTeacher(teacher,
                    new CommonTokens(all, all, new int[0], new int[0], Set.of(), Optional.empty()),
                    AlignedTeacherTest::alignment,
                    gold.joining());
            TokenStep step = new TokenStep(student, new TeacherLoss<>(beside, gold), ForwardOptions.PLAIN);
            double expected = share * loss(step, List.of(SHORT)) + (1 - share) * loss(step, List.of(LONG));
            assertThat(loss(step, List.of(SHORT)) / loss(step, List.of(LONG))).isNotCloseTo(1, within(0.01));
            assertThat(loss(step, List.of(SHORT, LONG))).isCloseTo(expected, within(1e-6));
            assertThat(loss(step, List.of(LONG), List.of(SHORT))).isCloseTo(expected, within(1e-6));
        }
    }

    @SafeVarargs
    private static double loss(TokenStep step, List<Example>... microbatches) {
        return step.evaluate(new Batch(List.of(microbatches), 0, List.of(), Map.of())).loss();
    }
}
