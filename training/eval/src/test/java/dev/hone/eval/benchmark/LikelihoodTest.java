package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.eval.benchmark.Likelihood.Found;
import dev.hone.eval.benchmark.Likelihood.Request;
import dev.hone.eval.benchmark.Likelihood.Tokens;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.TestDevice;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against lm-evaluation-harness on a small model. */
@Tag("golden")
class LikelihoodTest {
    private static final Path MODEL = Golden.path("runs", "init");

    @Test
    void likelihoodsOfTheHarness() {
        Optional<Path> file = Shared.path("golden/evaluation/likelihood_tiny.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow());
        Tokenizer tokenizer = Tokenizer.load(MODEL);
        try (Decoder model = Decoder.load(MODEL, DType.FLOAT32, TestDevice.HERE)) {
            Likelihood likelihood = new Likelihood(model, tokenizer);
            assertThat(likelihood.start()).isEqualTo(golden.get("begin_token").intValue());
            List<Request> requests = new ArrayList<>();
            List<UsedJson> expected = new ArrayList<>();
            golden.get("tasks").forEach(task -> task.get("samples").forEach(sample -> {
                if (sample.has("requests")) {
                    sample.get("requests").forEach(request -> {
                        requests.add(new Request((request.has("context") ? request : sample).get("context")
                                .stringValue(), request.get("continuation").stringValue()));
                        expected.add(request);
                    });
                }
            }));
            List<Found> found = likelihood.score(requests);
            for (int i = 0; i < found.size(); i++) {
                Tokens tokens = likelihood.tokens(requests.get(i));
                assertThat(tokens.ids()).containsExactly(expected.get(i).get("continuation_ids").ints());
                assertThat(tokens.context()).hasSize(expected.get(i).get("context_tokens").intValue());
                assertThat(found.get(i).logProb()).as("%s", requests.get(i))
                        .isCloseTo(expected.get(i).get("log_likelihood").doubleValue(), within(1e-3));
                assertThat(found.get(i).greedy()).isEqualTo(expected.get(i).get("greedy").booleanValue());
            }
            assertThat(found).hasSizeGreaterThan(60);
            perplexities(golden, likelihood, tokenizer, model.longest());
            positions(golden.get("loss_by_position"), likelihood);
            assertThat(model.longest()).isEqualTo(golden.get("max_length").intValue());
        }
        golden.requireUsed(Map.of("\\.(versions\\..*|model|dtype)", "how the file was made",
                "\\.tasks\\.[^.]*\\.(results|samples\\[]\\.(document|target|metrics)).*",
                "read by BenchmarkTest, from a larger model"));
    }

    /** Random requests of few different tokens have common prefixes of all lengths, and some are equal. */
    @ParameterizedTest
    @ValueSource(strings = {"llama", "mistral_sliding", "bloom", "rwkv6", "phi3_longrope"})
    void sharedPrefixesChangeNoScore(String family) {
        Random random = new Random(7);
        int[] examples = random.ints(9, 3, 40).toArray();
        List<Tokens> requests = IntStream.range(0, 24).mapToObj(i -> new Tokens(
                IntStream.concat(IntStream.of(examples).limit(i % 3 * 4L + 1), random.ints(i % 2, 3, 5)).toArray(),
                random.ints(random.nextInt(4), 3, 5).toArray())).toList();
        try (Decoder model = Decoder.load(Golden.path("models", family), DType.FLOAT32, TestDevice.HERE)) {
            Likelihood likelihood = new Likelihood(model, Tokenizer.load(MODEL));
            List<Found> together = likelihood.scoreTokens(requests);
            for (int i = 0; i < requests.size(); i++) {
                Found alone = likelihood.scoreTokens(List.of(requests.get(i))).getFirst();
                assertThat(together.get(i).logProb()).isCloseTo(alone.logProb(), within(1e-4));
                assertThat(together.get(i).greedy()).isEqualTo(alone.greedy());
            }
        }
    }

    private static void positions(UsedJson expected, Likelihood likelihood) {
        PositionLoss positions = new PositionLoss();
        for (UsedJson row : expected.get("rows")) {
            int[] ids = row.get("ids").ints();
            double[] found = likelihood.each(List.of(new Tokens(new int[]{ids[0]},
                    Arrays.copyOfRange(ids, 1, ids.length)))).getFirst().logProbs();
            assertThat(found).hasSize(row.get("losses").size());
            for (int i = 0; i < found.length; i++) {
                assertThat(-found[i]).as(row.get("text").stringValue())
                        .isCloseTo(row.get("losses").get(i).doubleValue(), within(1e-3));
            }
            positions.add(found);
        }
        assertThat(positions.texts()).containsExactlyElementsOf(
                Arrays.stream(expected.get("count").ints()).boxed().toList());
        for (int i = 0; i < positions.texts().size(); i++) {
            assertThat(positions.means().get(i)).isCloseTo(expected.get("mean").get(i).doubleValue(), within(1e-3));
        }
    }

    private static void perplexities(UsedJson golden, Likelihood likelihood, Tokenizer tokenizer, int window) {
        UsedJson rolling = golden.get("tasks").get("rolling");
        List<String> texts = new ArrayList<>();
        for (UsedJson sample : rolling.get("samples")) {
            String text = sample.get("document").get("text").stringValue();
            texts.add(text);
            assertThat(tokenizer.encode(text)).containsExactly(sample.get("ids").ints());
            Perplexity alone = Perplexity.of(List.of(text), likelihood, tokenizer, window, new PositionLoss());
            near(-alone.logProb(), -sample.get("log_likelihood").doubleValue());
            assertThat(Perplexity.windows(tokenizer.encode(text), likelihood.start(), window).stream()
                    .map(each -> List.of(each.context().length, each.ids().length)))
                    .isEqualTo(sample.get("windows").valueStream()
                            .map(each -> List.of(each.get(0).intValue(), each.get(1).intValue())).toList());
        }
        Perplexity found = Perplexity.of(texts, likelihood, tokenizer, window, new PositionLoss());
        near(Math.exp(-found.logProb() / found.words()), rolling.get("results").get("word_perplexity").doubleValue());
        near(Math.exp(-found.logProb() / found.bytes()), rolling.get("results").get("byte_perplexity").doubleValue());
        near(-found.logProb() / found.bytes() / Math.log(2), rolling.get("results").get("bits_per_byte").doubleValue());
        UsedJson sliding = golden.get("sliding_window");
        int[] ids = sliding.get("ids").ints();
        List<Tokens> windows = sliding(ids, sliding.get("length").intValue(),
                sliding.get("stride").intValue());
        int predicted = windows.stream().mapToInt(each -> each.ids().length).sum();
        assertThat(predicted).isEqualTo(sliding.get("predicted_tokens").intValue());
        double loss = -likelihood.scoreTokens(windows).stream().mapToDouble(Found::logProb).sum();
        near(loss, sliding.get("negative_log_likelihood").doubleValue());
        near(Math.exp(loss / predicted), sliding.get("perplexity").doubleValue());
    }

    private static void near(double found, double expected) {
        assertThat(found).isCloseTo(expected, within(1e-3 * expected));
    }

    /**
     * Creates overlapping windows, as often used in model cards. Tokens after the first window have a longer context,
     * which lowers the perplexity. The first token is not predicted.
     *
     * @param stride distance between the starts of two windows
     */
    private static List<Tokens> sliding(int[] ids, int window, int stride) {
        List<Tokens> windows = new ArrayList<>();
        int done = 1;
        for (int from = 0; done < ids.length; from += stride) {
            int end = Math.min(from + window, ids.length);
            if (end > done) {
                windows.add(new Tokens(Arrays.copyOfRange(ids, from, done), Arrays.copyOfRange(ids, done, end)));
            }
            done = end;
        }
        return windows;
    }
}
