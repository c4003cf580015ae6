package dev.hone.train.online.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.TaughtObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.offline.ReferenceModel;
import org.junit.jupiter.api.Test;

/** Each token meets what the teacher says of the same token behind its own prompt. */
class HintedTeacherTest {
    private static final double TEMPERATURE = 0.8;
    private static final int[][] PROMPTS = {{5, 6, 7}, {9, 4}};
    private static final int[][][] ANSWERS = {{{11, 12, 13}, {14}, {15, 16}}, {{17, 18}}};
    /** What the teacher reads before each answer; nothing of those for which nobody was right. */
    private static final int[][][] HINTS = {{{1, 2, 3, 4, 5}, {}, {8, 8}}, {{}}};

    private static List<Example> rows() {
        List<Example> rows = new ArrayList<>();
        for (int g = 0; g < PROMPTS.length; g++) {
            int[][] hints = HINTS[g];
            int[][] answers = ANSWERS[g];
            List<Packed> longer = IntStream.range(0, answers.length).filter(i -> hints[i].length > 0)
                    .mapToObj(i -> Example.of(hints[i], List.of(answers[i])).packed()).toList();
            Example row = Example.of(PROMPTS[g], List.of(answers)).with(Column.TAUGHT,
                    IntStream.range(0, answers.length).mapToObj(i -> {
                        float[] known = new float[answers[i].length];
                        Arrays.fill(known, hints[i].length > 0 ? 0 : Float.NEGATIVE_INFINITY);
                        return known;
                    }).toList());
            rows.add(longer.isEmpty() ? row : row.withMismatched(new Example(Packer.join(longer))));
        }
        return rows;
    }

    /** [T, V] log-probs behind a prompt. */
    private static Tensor said(Decoder model, int[] prompt, int[] answer) {
        TokenBatch row = TokenBatch.of(Example.of(prompt, List.of(answer)).packed(), model.vocabulary(), Device.CPU);
        return model.head().logits(model.hidden(Tape.inference(), row)).narrow(0, prompt.length - 1, answer.length)
                .div(TEMPERATURE).logSoftmax(-1);
    }

    @Test
    void tokensMeetTheSameTokensBehindAnotherPrompt() {
        TaughtObjective objective = (TaughtObjective) Objectives.find("sdpo").orElseThrow()
                .make(Map.of("distillation_mode", "full_logits", "distillation_alpha", 0.3));
        try (Decoder policy = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                Decoder other = Models.decoder(Golden.path("distill", "runs", "teacher"), DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            HintedTeacher teacher = new HintedTeacher(ReferenceModel.itself(other), objective, TEMPERATURE);
            List<Example> rows = rows();
            TokenBatch batch = TokenBatch.rounded(Packer.join(rows.stream().map(Example::packed).toList()),
                    policy.vocabulary(), Device.CPU);
            float[] distances = teacher.distances(Tape.inference(), policy, policy.hidden(Tape.inference(), batch),
                    batch, rows).toFloats();
            int next = 0;
            for (int g = 0; g < PROMPTS.length; g++) {
                for (int i = 0; i < ANSWERS[g].length; i++) {
                    int[] answer = ANSWERS[g][i];
                    if (HINTS[g][i].length > 0) {
                        float[] expected = objective.distance(said(policy, PROMPTS[g], answer),
                                said(other, HINTS[g][i], answer)).toFloats();
                        assertThat(Arrays.copyOfRange(distances, next, next + answer.length))
                                .containsExactly(expected, within(1e-5f));
                        assertThat(expected[0]).isPositive();
                    }
                    next += answer.length;
                }
            }
        }
    }
}
