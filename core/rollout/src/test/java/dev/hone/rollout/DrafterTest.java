package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.rollout.DecodingRules.BatchKey;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.constraint.GrammarConstraint;
import dev.hone.rollout.constraint.JsonSchema;
import dev.hone.rollout.constraint.TokenTexts;
import dev.hone.rollout.draft.EarlierAnswers;
import dev.hone.rollout.draft.PassCosts;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Drafts without a draft model change no answer. The clock stands still, so that they always seem to pay. */
@Tag("slow")
class DrafterTest {
    private static final int[] PROMPT = {3, 1, 4, 1, 5, 9, 2, 6};
    private static final String SIZES = "'hidden_size': 64, 'num_hidden_layers': 2, 'num_attention_heads': 4,"
            + " 'num_key_value_heads': 2, 'intermediate_size': 48, 'max_position_embeddings': 200";
    private static final GenerationConfig GREEDY = new GenerationConfig(90, 1, Sampling.GREEDY, StoppingCriteria.NEVER);

    private static RolloutEngine.Builder builder(Decoder model) {
        return RolloutEngine.builder(model).limits(new EngineLimits(4, Long.MAX_VALUE, Long.MAX_VALUE).serving(9))
                .text(Arrays::toString);
    }

    private static RolloutEngine drafting(Decoder model) { return builder(model).drafts(true).clock(() -> 0).build(); }

    /** @return the rollout, and the best log-probs at each token */
    private static Map.Entry<Rollout, List<Token>> answer(RolloutEngine engine, Request request, String salt) {
        List<Token> tokens = new ArrayList<>();
        CompletableFuture<Rollout> future = engine.submit(request.reporting(new ReportedLogProbs(false, 2)), salt,
                new TokenListener() {
                    @Override
                    public void onToken(Token token) { tokens.add(token); }
                });
        engine.drive(future::isDone);
        return Map.entry(future.join(), tokens);
    }

    /** Asks each request twice, so that the second answer has drafts. Returns the share of drafted tokens. */
    private static double requireSameAnswers(Decoder model, List<Request> requests) {
        RolloutEngine plain = builder(model).build();
        RolloutEngine drafting = drafting(model);
        int tokens = 0;
        for (Request request : Stream.concat(requests.stream(), requests.stream()).toList()) {
            var expected = answer(plain, request, "");
            var found = answer(drafting, request, "");
            assertThat(found.getKey().completionIds()).containsExactly(expected.getKey().completionIds());
            assertThat(found.getKey().logProbs()).containsExactly(expected.getKey().logProbs(), within(1e-4f));
            assertThat(found.getKey().stop()).isEqualTo(expected.getKey().stop());
            assertThat(found.getKey().text()).isEqualTo(expected.getKey().text());
            assertThat(found.getValue()).zipSatisfy(expected.getValue(),
                    (ours, theirs) -> assertThat(ours.topLogProbs()).containsExactly(theirs.topLogProbs(),
                            within(1e-4f)));
            tokens += found.getValue().size();
        }
        assertThat(plain.draftedTokens()).isZero();
        return (double) drafting.draftedTokens() / tokens;
    }

    private static List<Request> requests(GenerationConfig config) {
        return SmallModel.prompts(3).stream()
                .map(prompt -> new Request(prompt.ids(), config, DrawKey.of(prompt.index())))
                .toList();
    }

    static Stream<GenerationConfig> configs() {
        return Stream.of(GREEDY, GREEDY.withSampling(Sampling.of(0.8, 5)),
                GREEDY.withSampling(Sampling.of(1, 6).withTopP(0.8).withRepetitionPenalty(1.3)),
                new GenerationConfig(90, 1, Sampling.of(1, 7),
                        new StoppingCriteria(Set.of(2), List.of("7, 7", "11, 2")))
                        .with(AllowedTokens.WHOLE.withMinNewTokens(10)));
    }

    @ParameterizedTest
    @MethodSource("configs")
    void answersAndLogProbsStayTheSame(GenerationConfig config) {
        try (Decoder model = SmallModel.make(3)) {
            assertThat(requireSameAnswers(model, requests(config))).isGreaterThan(0.15);
        }
    }

    private static List<Rollout> samples(RolloutEngine engine, int prompts, GenerationConfig config) {
        return Stream.of(1, 2).flatMap(_ -> engine.generate(SmallModel.prompts(prompts), config).stream()).toList();
    }

    /** At a low temperature, the samples of a prompt begin alike, and differ later. */
    @ParameterizedTest
    @ValueSource(strings = {"'model_type': 'qwen2', " + SIZES, "'model_type': 'mistral', 'sliding_window': 8, " + SIZES,
            "'model_type': 'qwen3_moe', 'num_experts': 4, 'num_experts_per_tok': 2, 'moe_intermediate_size': 32, "
                    + SIZES,
            "'model_type': 'gpt2', 'n_embd': 64, 'n_head': 4, 'n_layer': 2, 'n_positions': 200"})
    void severalRowsKeepTheirAnswers(String keys) {
        HubConfig sizes = HubConfig
                .parse(("{'vocab_size': 26, 'initializer_range': 0.3, " + keys + "}").replace('\'', '"'));
        GenerationConfig config = new GenerationConfig(30, 3, Sampling.of(0.3, 5),
                new StoppingCriteria(Set.of(), List.of()));
        try (Decoder model = Decoder.random(sizes, 1, DType.FLOAT32, Device.CPU)) {
            RolloutEngine engine = RolloutEngine.builder(model).drafts(true).clock(() -> 0).build();
            assertThat(samples(engine, 2, config)).zipSatisfy(samples(new RolloutEngine(model), 2, config),
                    (found, expected) -> {
                        assertThat(found.completionIds()).containsExactly(expected.completionIds());
                        assertThat(found.logProbs()).containsExactly(expected.logProbs(), within(1e-4f));
                    });
            assertThat(engine.draftedTokens()).isPositive();
        }
    }

    /** With 6 prompts, requests wait for a slot. libtorch computes DoRA, which would change bits. */
    @ParameterizedTest
    @CsvSource({"2, none", "2, lora", "2, dora", "6, none"})
    void theDefaultDraftsChangeNoBit(int prompts, String adapter) {
        boolean dora = adapter.equals("dora");
        assumeTrue(NativeKernels.isLoaded(), "the native kernels are not built");
        GenerationConfig config = new GenerationConfig(50, 4, Sampling.of(0.4, 5),
                new StoppingCriteria(Set.of(2), List.of()));
        EngineLimits limits = new EngineLimits(16, Long.MAX_VALUE, Long.MAX_VALUE);
        try (Decoder small = SmallModel.make(3);
                Decoder model = Decoder.random(HubConfig.parse(small.config().json().put("hidden_size", 256)
                        .put("initializer_range", 0.1).toString()), 1, DType.FLOAT32, Device.CPU);
                Adapter lora = AdapterRequestsTest.adapter(model, LoraSpec.allLinear(2, 4).withDora(dora), 1)) {
            if (adapter.equals("none")) {
                lora.off();
            } else {
                lora.on();
            }
            RolloutEngine engine = RolloutEngine.builder(model).limits(limits).clock(() -> 0).build();
            RolloutEngine plain = RolloutEngine.builder(model).limits(limits).drafts(false).build();
            assertThat(samples(engine, prompts, config)).zipSatisfy(samples(plain, prompts, config),
                    (found, expected) -> assertThat(found.logProbs()).containsExactly(expected.logProbs()));
            assertThat(engine.draftedTokens() == 0).isEqualTo(dora);
            assertThat(plain.draftedTokens()).isZero();
        }
    }

    @Tag("rounding")
    @ParameterizedTest
    @CsvSource({"BFLOAT16", "FLOAT16"})
    void aSeedRepeatsItsAnswerIn16Bits(DType dtype) {
        try (Decoder model = SmallModel.make(3, dtype)) {
            Request request = requests(GREEDY.withSampling(Sampling.of(0.8, 5)).withMaxNewTokens(40)).getFirst();
            Rollout expected = answer(builder(model).build(), request, "").getKey();
            RolloutEngine engine = drafting(model);
            // The second request comes in the same call of drive, so the prompt is still cached.
            CompletableFuture<Rollout> first = engine.submit(request, TokenListener.NONE);
            CompletableFuture<Rollout> second = first.thenCompose(_ -> engine.submit(request, TokenListener.NONE));
            engine.drive(second::isDone);
            assertThat(List.of(first.join(), second.join())).allSatisfy(found -> {
                assertThat(found.completionIds()).containsExactly(expected.completionIds());
                assertThat(found.logProbs()).containsExactly(expected.logProbs());
            });
            assertThat(engine.draftedTokens()).isZero();

            engine.drive(engine.submit(request, new Reuse("", false), TokenListener.NONE)::isDone);
            assertThat(engine.draftedTokens()).as("drafts without a seed").isPositive();
        }
    }

    @Test
    void adaptersKeepTheirAnswers() {
        try (Decoder model = SmallModel.make(3);
                Adapter lora = AdapterRequestsTest.adapter(model, LoraSpec.allLinear(2, 4), 1);
                Adapter prefix = AdapterRequestsTest.adapter(model, new PrefixSpec(3, OptionalInt.empty(), List.of()),
                        3)) {
            prefix.off();
            Request request = requests(GREEDY.withMaxNewTokens(30)).getFirst();
            assertThat(requireSameAnswers(model, List.of(request, request.with(lora), request.with(prefix))))
                    .isGreaterThan(0.15);
        }
    }

    /** Recurrent layers cannot take back tokens, and dynamic rotary positions would see them. */
    @ParameterizedTest
    @CsvSource({"mistral_sliding, true", "gpt2, true", "bloom, true", "qwen3_moe, true", "deepseek_v3, true",
            "rwkv7, false", "llama_rope_dynamic, false"})
    void onlyModelsThatCanTakeBackTokensUseDrafts(String family, boolean drafts) {
        try (Decoder model = Decoder.load(Golden.path("models", family), DType.FLOAT32, Device.CPU)) {
            Request request = new Request(PROMPT, GREEDY.withMaxNewTokens(20), DrawKey.of(0));
            assertThat(requireSameAnswers(model, List.of(request)) > 0).isEqualTo(drafts);
        }
    }

    @Test
    void aSchemaProposesItsKeysInTheFirstAnswer() {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", "gpt2_bytelevel"));
        GrammarConstraint.Compiled grammar = new GrammarConstraint.Compiled(
                JsonSchema.grammar(JsonMapper.shared().readTree(
                        """
                                {"type": "object", "required": ["department", "urgently"],
                                 "properties": {"department": {"enum": ["billing", "shipping"]}, "urgently": {"type": "boolean"}}}""")),
                TokenTexts.of(tokenizer), Set.of(0));
        Supplier<Request> request = () -> new Request(PROMPT,
                GREEDY.with(AllowedTokens.WHOLE.withConstraint(new GrammarConstraint(grammar))), DrawKey.of(0));
        try (Decoder small = SmallModel.make(3);
                Decoder model = Decoder.random(
                        HubConfig.parse(
                                small.config().json().put("vocab_size", tokenizer.vocabulary().size()).toString()),
                        1,
                        DType.FLOAT32, Device.CPU)) {
            RolloutEngine engine = drafting(model);
            int[] ids = answer(engine, request.get(), "").getKey().completionIds();
            assertThat(tokenizer.decode(ids)).contains("\"department\"", "\"urgently\"");
            assertThat(engine.draftedTokens()).isGreaterThan(3);
            requireSameAnswers(model, List.of(request.get()));
        }
    }

    @Test
    void requestsWithDifferentSaltsShareNoDrafts() {
        try (Decoder model = SmallModel.make(3)) {
            Request request = new Request(PROMPT, GREEDY.withSampling(Sampling.of(50, 1)).withMaxNewTokens(40),
                    DrawKey.of(0));
            RolloutEngine engine = drafting(model);
            for (String salt : List.of("", "one", "two")) { answer(engine, request, salt); }
            assertThat(engine.draftedTokens()).as("by chance").isLessThan(10);
            answer(engine, request, "one");
            assertThat(engine.draftedTokens()).isGreaterThan(20);
        }
    }

    @Test
    void earlierAnswersAreNeverWritten(@TempDir Path folder) throws IOException {
        try (Decoder made = SmallModel.make(3)) {
            ModelFolder.save(made, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
        Map<Path, FileTime> before = changeTimes(folder);
        Request request = new Request(PROMPT, GREEDY.withSampling(Sampling.of(50, 1)).withMaxNewTokens(40),
                DrawKey.of(0));
        for (int start = 0; start < 2; start++) {
            try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU)) {
                RolloutEngine engine = drafting(model);
                answer(engine, request, "");
                assertThat(engine.draftedTokens()).as("a new engine knows no answer").isLessThan(10);
                answer(engine, request, "");
                assertThat(engine.draftedTokens()).isGreaterThan(20);
            }
        }
        assertThat(changeTimes(folder)).isEqualTo(before);
    }

    private static Map<Path, FileTime> changeTimes(Path folder) throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) { times.put(file, Files.getLastModifiedTime(file)); }
        }
        return times;
    }

    @Test
    void earlierAnswersTakeBoundedMemoryAndKeepTheLatest() {
        EarlierAnswers<CacheKey> answers = new EarlierAnswers<>();
        CacheKey key = new CacheKey(BatchKey.PLAIN, "");
        Random random = new Random(1);
        List<int[]> sequences = Stream.generate(() -> random.ints(500, 0, 1 << 20).toArray()).limit(40).toList();
        sequences.forEach(sequence -> answers.add(key, sequence, 10));
        assertThat(answers.size()).isEqualTo(EarlierAnswers.MOST_CONTEXTS);
        assertThat(answers.after(key, sequences.getFirst(), 100, 3)).isEmpty();
        assertThat(answers.after(key, sequences.getLast(), 100, 3).orElseThrow().token())
                .isEqualTo(sequences.getLast()[100]);
        assertThat(answers.after(key, sequences.getLast(), 9, 3)).as("the prompt").isEmpty();
    }

    /** The share of passes with proposals, on a machine with these costs. Its speed changes by a factor of four. */
    private static double draftingShare(double fixed, double perRow, double chance) {
        PassCosts costs = new PassCosts(16);
        Random random = new Random(2);
        double[] chances = DoubleStream.iterate(chance, each -> each * chance).limit(15).toArray();
        int drafting = 0;
        for (int pass = 0; pass < 3000; pass++) {
            int proposals = pass % 8 == 0 ? 0 : costs.best(1, chances);
            double cost = proposals == 0 ? 1 : 1 + fixed + perRow * proposals;
            int tokens = 1;
            while (tokens <= proposals && random.nextDouble() < chance) { tokens++; }
            costs.add(1, proposals, Math.round(1e7 * cost * (pass < 50 ? 4 : 1) * (1 + 0.2 * random.nextDouble())),
                    tokens);
            drafting += pass >= 1000 && proposals > 0 ? 1 : 0;
        }
        return drafting / 2000.0;
    }

    @Test
    void draftsPauseWhereTheyDoNotPay() {
        assertThat(draftingShare(0, 0.1, 0.7)).isGreaterThan(0.8);
        assertThat(draftingShare(0, 0.2, 0.05)).as("rarely right").isLessThan(0.05);
        assertThat(draftingShare(3, 0.1, 0.5)).as("slow passes").isLessThan(0.1);
    }
}
