package dev.hone.rollout.sampling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.QValueHeads;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.SmallModel;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What is drawn by a policy whose scores are perturbed by the advantages that its Q heads see. */
class PerturbedTest {
    private static Decoder policy;
    private static QValueHeads heads;

    @BeforeAll
    static void make() {
        policy = SmallModel.make(3);
        heads = QValueHeads.fresh(policy, 2, 8);
        SmallModel.logProbs(policy, generate(LogitsProcessor.NONE).getFirst(), 1); // tables of positions grow once
    }

    @AfterAll
    static void free() {
        heads.close();
        policy.close();
    }

    private static List<Rollout> generate(LogitsProcessor constraint) {
        GenerationConfig generation = new GenerationConfig(12, 2, Sampling.of(0.8, 5), StoppingCriteria.NEVER)
                .with(AllowedTokens.WHOLE.withConstraint(constraint));
        return SmallModel.engine(policy, 5).generate(SmallModel.prompts(6), generation);
    }

    @Test
    void logProbsAreThoseOfScoresPlusAdvantages() {
        double beta = 3;
        for (Rollout rollout : generate(Perturbed.by(heads, beta))) {
            double[][] policyLogProbs = SmallModel.logProbs(policy, rollout, 1);
            float[][] advantages = advantages(rollout);
            for (int i = 0; i < policyLogProbs.length; i++) {
                double sum = 0;
                for (int v = 0; v < policyLogProbs[i].length; v++) {
                    sum += Math.exp((policyLogProbs[i][v] + beta * advantages[i][v]) / 0.8);
                }
                int token = rollout.completionIds()[i];
                assertThat((double) rollout.logProbs()[i]).isCloseTo(
                        (policyLogProbs[i][token] + beta * advantages[i][token]) / 0.8 - Math.log(sum), within(2e-4));
            }
        }
    }

    /** [completion tokens][V], read anew in one pass. */
    private static float[][] advantages(Rollout rollout) {
        int[] ids = IntStream.concat(IntStream.of(rollout.promptIds()), IntStream.of(rollout.completionIds()))
                .toArray();
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, new float[ids.length]),
                    policy.vocabulary(),
                    Device.CPU);
            Tensor hidden = policy.hidden(Tape.inference(), rows)
                    .narrow(0, rollout.promptIds().length - 1, rollout.completionIds().length);
            Tensor all = heads.advantages(hidden);
            return IntStream.range(0, rollout.completionIds().length).mapToObj(i -> all.select(0, i).toFloats())
                    .toArray(float[][]::new);
        }
    }

    @Test
    void withoutWeightItIsThePolicy() {
        List<Rollout> unperturbed = generate(LogitsProcessor.NONE);
        List<Rollout> none = generate(Perturbed.by(heads, 0));
        List<Rollout> much = generate(Perturbed.by(heads, 5));
        for (int i = 0; i < unperturbed.size(); i++) {
            assertThat(none.get(i).completionIds()).isEqualTo(unperturbed.get(i).completionIds());
            assertThat(none.get(i).logProbs()).containsExactly(unperturbed.get(i).logProbs(), within(1e-4f));
        }
        assertThat(much.getFirst().completionIds()).isNotEqualTo(unperturbed.getFirst().completionIds());
    }

    @Test
    void whatElseHoldsHoldsToo() {
        Choices two = new Choices(List.of(new int[]{3, 4}, new int[]{5}), Set.of());
        for (Rollout rollout : generate(new Perturbed(heads, 2, two))) {
            assertThat(rollout.completionIds()[0]).isIn(3, 5);
        }
        assertThatThrownBy(() -> new Perturbed(heads, 1, new GuideTopP(policy, 0.9, 1, TokenSet.of(), 0)))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("uses its own model");
        assertThatThrownBy(() -> Perturbed.by(heads, -1)).hasMessageContaining("at least 0");
        assertThatThrownBy(() -> Perturbed.by(heads, Double.NaN)).hasMessageContaining("at least 0");
    }
}
