package dev.hone.rollout.sampling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampler.Question;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What is chosen for all rows at once is what {@link Sampler} chooses row by row. */
@Tag("slow")
class DeviceSamplerTest {
    private static final int ROWS = 200;

    static Stream<Sampling> theTokensAreThoseOfTheHost() {
        Sampling plain = Sampling.of(1, 0);
        return Stream.of(Sampling.GREEDY, plain, Sampling.of(0.6, 0), Sampling.of(1.7, 0), plain.withTopK(1),
                plain.withTopK(20), plain.withTopK(100_000), plain.withTopP(0.9), plain.withTopP(0.3),
                plain.withTopP(1e-9), plain.withMinP(0.05), plain.withMinP(1),
                Sampling.of(0.8, 0).withTopK(30).withTopP(0.8).withMinP(0.1),
                Sampling.GREEDY.withRepetitionPenalty(1.5), plain.withRepetitionPenalty(1.3),
                Sampling.of(0.7, 0).withTopK(20).withTopP(0.95).withRepetitionPenalty(1.05));
    }

    @ParameterizedTest
    @MethodSource
    void theTokensAreThoseOfTheHost(Sampling sampling) {
        Random random = new Random(5);
        for (int vocabulary : new int[]{5, 300, 5000}) {
            for (boolean ties : new boolean[]{false, true}) {
                float[][] scores = new float[vocabulary > 1000 ? ROWS / 5 : ROWS][vocabulary];
                for (float[] row : scores) {
                    for (int id = 0; id < vocabulary; id++) {
                        double score = 4 * random.nextGaussian();
                        row[id] = (float) (ties ? Math.rint(score) : score);
                    }
                    row[3] += 30 * random.nextInt(2); // a banned one may have nearly all of the probability
                }
                List<Question> questions = IntStream.range(0, scores.length).mapToObj(row -> new Question(TokenSet.ALL,
                        row % 3 == 0 ? TokenSet.of(0, 3) : TokenSet.of(), random.ints(row % 9, 0, 5).toArray(),
                        random.nextDouble())).toList();
                compare(sampling, scores, questions);
            }
        }
    }

    private static void compare(Sampling sampling, float[][] scores, List<Question> questions) {
        Sampler host = new Sampler(sampling, true);
        List<Choice> found = choose(new DeviceSampler(sampling, true), scores, questions);
        assertThat(choose(new DeviceSampler(sampling, false), scores, questions)).extracting(Choice::support)
                .containsOnly(TokenSet.ALL);
        for (int row = 0; row < scores.length; row++) {
            Choice expected = host.choose(scores[row], questions.get(row));
            Choice choice = found.get(row);
            assertThat(choice.token()).as("row " + row + " of " + scores[row].length).isEqualTo(expected.token());
            assertThat(choice.logProb()).isCloseTo(expected.logProb(), within(1e-5f));
            assertThat(choice.policyLogProb()).isCloseTo(expected.policyLogProb(), within(1e-5f));
            assertThat(choice.support()).isEqualTo(expected.support());
            if (sampling.unfiltered() && !sampling.greedy() && !host.penalises()
                    && questions.get(row).isFree(scores[row].length)) {
                assertThat(choice.logProb()).isEqualTo(choice.policyLogProb()); // so that their ratio is exactly 1
            }
        }
    }

    private static List<Choice> choose(DeviceSampler sampler, float[][] scores, List<Question> questions) {
        try (Scope scope = Scope.open()) {
            Tensor all = Tensors.stack(Arrays.stream(scores).map(Tensors::of).toList(), 0);
            return choose(sampler, all, questions);
        }
    }

    private static List<Choice> choose(DeviceSampler sampler, Tensor scores, List<Question> questions) {
        return sampler.tryChoose(scores, questions, Collections.nCopies(questions.size(), Map.of())).stream()
                .map(each -> each.orElseThrow(Sampler::notFinite)).toList();
    }

    @Test
    void allTokensThatTieWithTheLastOfTopKStay() {
        float[][] scores = new float[2][400];
        scores[0][7] = 1;
        compare(Sampling.of(1, 0).withTopK(3).withTopP(0.9), scores,
                List.of(SamplerTest.free(0.8), SamplerTest.free(0.99)));
    }

    @ParameterizedTest
    @MethodSource("theTokensAreThoseOfTheHost")
    void penaltiesChangeTheDrawAsOnTheHost(Sampling sampling) {
        Random random = new Random(3);
        Penalties penalties = new Penalties(0.7, 0.4, Map.of(2, 5.0, 9, -3.0));
        for (int trial = 0; trial < 20; trial++) {
            float[] scores = new float[300];
            for (int id = 0; id < scores.length; id++) {
                scores[id] = (float) ((id < 12 ? 5 : 0) + random.nextGaussian());
            }
            int[] written = random.ints(trial, 0, 12).toArray();
            Question question = new Question(TokenSet.ALL, TokenSet.of(), written, random.nextDouble());
            Choice expected = new Sampler(sampling, false).choose(scores, penalties.with(LogitsProcessor.NONE)
                    .biased(scores, new LogitsProcessor.Written(0, 0, new int[0], written, Optional.empty())),
                    question);
            try (Scope scope = Scope.open()) {
                Choice found = new DeviceSampler(sampling, false).tryChoose(Tensors.of(scores, 1, scores.length),
                        List.of(question), List.of(penalties.offsets(written))).getFirst().orElseThrow();
                assertThat(found.token()).isEqualTo(expected.token());
                assertThat(found.logProb()).isCloseTo(expected.logProb(), within(1e-5f));
                assertThat(found.policyLogProb()).isCloseTo(expected.policyLogProb(), within(1e-5f));
            }
        }
    }

    @Test
    void narrowScoresAreReadAsTheyAre() {
        try (Scope scope = Scope.open()) {
            Tensor scores = Tensors.of(new float[]{1, 5, 2, 7, 0, 7}, 2, 3).to(DType.BFLOAT16);
            assertThat(choose(new DeviceSampler(Sampling.GREEDY, false), scores,
                    Collections.nCopies(2, SamplerTest.free(0))))
                    .extracting(Choice::token).containsExactly(1, 0);
        }
    }

    @Test
    void scoresThatAreNotFiniteAreReported() {
        for (Sampling sampling : List.of(Sampling.GREEDY, Sampling.of(1, 0), Sampling.of(1, 0).withTopP(0.5))) {
            for (float bad : new float[]{Float.NaN, Float.POSITIVE_INFINITY}) {
                assertThatThrownBy(
                        () -> choose(new DeviceSampler(sampling, true), new float[][]{{1, 2, 3}, {1, bad, 2}},
                                Collections.nCopies(2, SamplerTest.free(0.5))))
                        .isInstanceOf(ModelException.class)
                        .hasMessageContaining("not finite");
            }
        }
    }

    @Test
    void whatNeedsTheHostIsLeftToIt() {
        Sampling plain = Sampling.of(1, 0);
        assertThat(DeviceSampler.supports(AllowedTokens.WHOLE.withMinNewTokens(3))).isTrue();
        assertThat(DeviceSampler.supports(AllowedTokens.WHOLE)).isTrue();
        assertThat(DeviceSampler.supports(AllowedTokens.WHOLE.keeping())).isTrue();
        assertThat(DeviceSampler.supports(AllowedTokens.WHOLE.withConstraint(written -> TokenSet.of(1))))
                .isFalse();
    }
}
