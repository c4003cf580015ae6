package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.AllowedTokens;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever runs beside it and however often it is broken off, a completion is the same. */
@Tag("slow")
class GenerationRunTest {
    private static Decoder model;

    @BeforeAll
    static void make() {
        model = SmallModel.make(3);
        SmallModel.engine(model, 1).generate(SmallModel.prompts(1),
                new GenerationConfig(150, 1, Sampling.GREEDY, StoppingCriteria.NEVER));
    }

    @AfterAll
    static void free() { model.close(); }

    static Stream<GenerationConfig> generations() {
        GenerationConfig plain = new GenerationConfig(90, 3, Sampling.of(0.9, 42), StoppingCriteria.at(Set.of(1, 2)));
        GenerationConfig filtered = new GenerationConfig(70, 3,
                Sampling.of(1.1, 7).withTopP(0.9).withRepetitionPenalty(1.2),
                StoppingCriteria.at(Set.of(1, 2))).with(AllowedTokens.WHOLE.withMinNewTokens(20).keeping());
        return Stream.of(plain, filtered);
    }

    @Test
    void everyNumberOfSlotsGivesTheSameTokens() {
        generations().forEach(generation -> {
            List<Rollout> wide = SmallModel.engine(model, 64).generate(SmallModel.prompts(7), generation);
            for (int slots : new int[]{1, 3}) {
                same(SmallModel.engine(model, slots).generate(SmallModel.prompts(7), generation), wide);
            }
            assertThat(wide.stream().map(rollout -> rollout.completionIds().length).distinct().count())
                    .isGreaterThan(8);
        });
    }

    @Test
    void theOrderOfPromptsDoesNotMatter() {
        GenerationConfig generation = generations().findFirst().orElseThrow();
        List<Rollout> forward = SmallModel.engine(model, 4).generate(SmallModel.prompts(7), generation);
        List<Rollout> backward = SmallModel.engine(model, 4).generate(SmallModel.prompts(7).reversed(), generation);
        for (Rollout rollout : forward) {
            Rollout other = backward.stream().filter(each -> each.prompt() == rollout.prompt()
                    && each.sample() == rollout.sample()).findFirst().orElseThrow();
            same(List.of(other), List.of(rollout));
        }
    }

    @Test
    void choosingOnTheDeviceGivesTheSameTokens() {
        Sampling sampling = Sampling.of(0.9, 42);
        for (Sampling each : List.of(Sampling.GREEDY, sampling, sampling.withTopK(8), sampling.withTopP(0.8),
                sampling.withMinP(0.1))) {
            GenerationConfig generation = new GenerationConfig(60, 5, each, StoppingCriteria.at(Set.of(1, 2)))
                    .with(AllowedTokens.WHOLE.withMinNewTokens(10));
            for (int slots : new int[]{3, 64}) { // fewer than a prompt has samples, and enough for all
                EngineLimits limits = new EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE);
                same(RolloutEngine.builder(model).limits(limits).onDevice().build().generate(SmallModel.prompts(7),
                        generation), SmallModel.engine(model, slots).generate(SmallModel.prompts(7), generation));
            }
        }
    }

    private static void same(List<Rollout> found, List<Rollout> expected) {
        assertThat(found).hasSameSizeAs(expected);
        for (int i = 0; i < found.size(); i++) {
            Rollout one = found.get(i);
            Rollout other = expected.get(i);
            assertThat(one.completionIds()).as(Arrays.toString(other.completionIds()))
                    .containsExactly(other.completionIds());
            assertThat(one.logProbs()).containsExactly(other.logProbs(), Offset.offset(1e-4f));
            assertThat(one.policyLogProbs()).containsExactly(other.policyLogProbs(), Offset.offset(1e-4f));
            assertThat(one.stop()).isEqualTo(other.stop());
            assertThat(one.supports()).isEqualTo(other.supports());
        }
    }
}
