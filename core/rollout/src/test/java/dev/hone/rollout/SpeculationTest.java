package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.SpeculativeDecoding;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Speculative decoding, compared with probabilities from the policy's plain forward pass. */
@Tag("slow")
class SpeculationTest {
    private static final int[] PROMPT = {3, 1, 4, 1, 5};
    private static final List<PromptTokens> ONE = PromptTokens.of(List.of(PROMPT));

    private static RolloutEngine drafting(Decoder policy, int slots, SpeculativeDecoding decoding) {
        return RolloutEngine.builder(policy).decoding(decoding)
                .limits(new RolloutEngine.EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE)).build();
    }

    private static List<String> texts(List<Rollout> rollouts) {
        return rollouts.stream().map(rollout -> Arrays.toString(rollout.completionIds())).toList();
    }

    /** The policy with noise, so that many of its proposals are accepted and many are not. */
    private static Decoder similar() {
        Decoder draft = SmallModel.make(1);
        try (Decoder other = SmallModel.make(2)) {
            for (int i = 0; i < draft.parameters().size(); i++) {
                draft.parameters().get(i).value().addInPlace(other.parameters().get(i).value(), 0.15);
            }
        }
        return draft;
    }

    /** The probabilities of all continuations of a length, if each token is one of the k most probable. */
    private static Map<String, Double> exact(Decoder model, int length, double temperature, int k) {
        Map<int[], Double> known = Map.of(new int[0], 1.0);
        for (int position = 0; position < length; position++) {
            Map<int[], Double> longer = new HashMap<>();
            for (Map.Entry<int[], Double> before : known.entrySet()) {
                int[] ids = Arrays.copyOf(before.getKey(), position + 1);
                double[] logProbs = SmallModel.logProbs(model,
                        new Rollout(0, 0, PROMPT, ids, new float[0], new float[0],
                                List.of(), StopReason.LENGTH, Optional.empty()),
                        temperature)[position];
                List<Integer> best = IntStream.range(0, logProbs.length).boxed()
                        .sorted(Comparator.comparingDouble(id -> -logProbs[id])).limit(k).toList();
                double total = best.stream().mapToDouble(id -> Math.exp(logProbs[id])).sum();
                for (int id : best) {
                    ids[position] = id;
                    longer.put(ids.clone(), before.getValue() * Math.exp(logProbs[id]) / total);
                }
            }
            known = longer;
        }
        return known.entrySet().stream()
                .collect(Collectors.toMap(each -> Arrays.toString(each.getKey()), Map.Entry::getValue));
    }

    /** Pearson's χ² in standard deviations above its mean (Wilson and Hilferty). Rare outcomes are pooled. */
    private static double deviation(List<String> drawn, Map<String, Double> probabilities) {
        Map<String, Long> counts = drawn.stream().collect(Collectors.groupingBy(text -> text, Collectors.counting()));
        double sum = 0;
        int freedom = 0;
        double restExpected = drawn.size();
        double restFound = drawn.size();
        for (Map.Entry<String, Double> outcome : probabilities.entrySet()) {
            double expected = drawn.size() * outcome.getValue();
            if (expected < 10) { continue; }
            long found = counts.getOrDefault(outcome.getKey(), 0L);
            sum += (found - expected) * (found - expected) / expected;
            restExpected -= expected;
            restFound -= found;
            freedom++;
        }
        sum += (restFound - restExpected) * (restFound - restExpected) / Math.max(1, restExpected);
        assertThat(freedom).isGreaterThan(15);
        return (Math.cbrt(sum / freedom) - 1 + 2.0 / (9 * freedom)) / Math.sqrt(2.0 / (9 * freedom));
    }

    /** One slot, so that every completion is speculated: after the first token come two proposals and a further token. */
    @Test
    void completionsHaveTheDistributionOfThePolicyAndNotThatOfTheDraft() {
        try (Decoder policy = SmallModel.make(1); Decoder draft = similar()) {
            GenerationConfig config = new GenerationConfig(4, 1000, Sampling.of(1.5, 7).withTopK(3),
                    StoppingCriteria.NEVER);
            SpeculativeDecoding decoding = new SpeculativeDecoding(policy, draft, 2);
            List<Rollout> rollouts = drafting(policy, 1, decoding).generate(ONE, config);
            Map<String, Double> exact = exact(policy, 4, 1.5, 3);
            assertThat(texts(rollouts)).isSubsetOf(exact.keySet());
            assertThat(deviation(texts(rollouts), exact)).as("p above 0.001").isLessThan(3.09);
            assertThat(deviation(texts(rollouts), exact(draft, 4, 1.5, 3))).as("the test's power").isGreaterThan(10);
            assertThat(decoding.acceptance().orElseThrow()).isBetween(0.2, 0.9);
            for (Rollout rollout : rollouts.subList(0, 20)) {
                double sum = IntStream.range(0, 4).mapToDouble(i -> rollout.logProbs()[i]).sum();
                assertThat(sum).isCloseTo(Math.log(exact.get(Arrays.toString(rollout.completionIds()))), within(1e-3));
            }
        }
    }

    @Test
    void withoutFiltersTheDistributionIsExactToo() {
        try (Decoder policy = SmallModel.make(1); Decoder draft = similar()) {
            GenerationConfig config = new GenerationConfig(2, 2000, Sampling.of(2, 3), StoppingCriteria.NEVER);
            List<String> drawn = texts(
                    drafting(policy, 64, new SpeculativeDecoding(policy, draft, 2)).generate(ONE, config));
            assertThat(deviation(drawn, exact(policy, 2, 2, SmallModel.VOCABULARY))).isLessThan(3.09);
        }
    }

    @Test
    void greedyTextStaysTheSameAcrossTilesOfTheCacheWithPenaltyAndEndTokens() {
        try (Decoder policy = SmallModel.make(1); Decoder draft = similar()) {
            GenerationConfig plain = new GenerationConfig(90, 1, Sampling.GREEDY.withRepetitionPenalty(1.3),
                    StoppingCriteria.at(Set.of(2))).with(AllowedTokens.WHOLE.withMinNewTokens(70));
            List<PromptTokens> prompts = SmallModel.prompts(3);
            assertThat(texts(drafting(policy, 1, new SpeculativeDecoding(policy, draft, 5)).generate(prompts, plain)))
                    .isEqualTo(texts(SmallModel.engine(policy, 1).generate(prompts, plain)));
        }
    }

    @Test
    void samplesDependNeitherOnTheNumberOfProposalsNorOnOtherRequests() {
        try (Decoder policy = SmallModel.make(1); Decoder draft = similar()) {
            GenerationConfig plain = new GenerationConfig(20, 2,
                    Sampling.of(1, 5).withTopP(0.9).withRepetitionPenalty(1.2),
                    StoppingCriteria.at(Set.of(2)));
            List<PromptTokens> prompts = SmallModel.prompts(3);
            List<String> together = texts(
                    drafting(policy, 8, new SpeculativeDecoding(policy, draft, 3)).generate(prompts, plain));
            for (int tokens : List.of(1, 6)) {
                assertThat(texts(
                        drafting(policy, 1, new SpeculativeDecoding(policy, draft, tokens)).generate(prompts, plain)))
                        .isEqualTo(together);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 32})
    void theDraftMayHaveAnotherNumberOfRows(int rows) {
        try (Decoder policy = SmallModel.make(1);
                Decoder draft = Decoder.random(
                        HubConfig.parse(policy.config().json().put("vocab_size", rows).toString()),
                        1, DType.FLOAT32, Device.CPU)) {
            GenerationConfig plain = new GenerationConfig(12, 1, Sampling.GREEDY, StoppingCriteria.NEVER);
            List<PromptTokens> prompts = SmallModel.prompts(4);
            assertThat(texts(drafting(policy, 1, new SpeculativeDecoding(policy, draft, 3)).generate(prompts, plain)))
                    .isEqualTo(texts(SmallModel.engine(policy, 1).generate(prompts, plain)));
        }
    }

    @Test
    void aRecurrentModelIsRefused() {
        try (Decoder policy = Decoder.load(Golden.path("models", "rwkv7"), DType.FLOAT32, Device.CPU)) {
            assertThatThrownBy(() -> new SpeculativeDecoding(policy, policy, 2))
                    .isInstanceOf(ModelException.class).hasMessageContainingAll("rwkv7", "recurrent layers");
        }
    }

    @Test
    void anEngineWithADraftEqualsRequestsWithOne() {
        GenerationConfig plain = new GenerationConfig(20, 1, Sampling.of(1, 7),
                new StoppingCriteria(Set.of(), List.of()));
        try (Decoder policy = SmallModel.make(1); Decoder draft = similar()) {
            SpeculativeDecoding decoding = new SpeculativeDecoding(policy, draft, 3);
            assertThat(texts(RolloutEngine.builder(policy).decoding(decoding).build().generate(ONE, plain)))
                    .isEqualTo(
                            texts(drafting(policy, 1, new SpeculativeDecoding(policy, draft, 3)).generate(ONE, plain)));
            assertThat(decoding.acceptance().orElseThrow()).isPositive();
        }
    }
}
