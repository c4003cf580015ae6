package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.Scorer;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.ProcessGroup;
import dev.hone.tensor.collective.Rank;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.encode.Encoded;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.tokenizer.Tokenizer;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The images of a prompt reach the model on every path through the engine. */
@Tag("slow")
class ImagePromptsTest {
    private static final Path MODEL = Golden.path("vision", "qwen3_vl");
    private static final GenerationConfig GREEDY = new GenerationConfig(4, 1, Sampling.GREEDY, StoppingCriteria.NEVER);
    private static final Duration ARRIVAL = Duration.ofMinutes(1);
    /** Sums in float32 have another order if ranks or passes divide them. */
    private static final Offset<Double> ROUNDING = Offset.offset(1e-4);

    @TempDir
    Path folder;

    private static Decoder model(Path files) { return Decoder.load(files, DType.FLOAT32, Device.CPU); }

    /** It has a setting that the model's folder lacks. */
    private static Tokenizer tokenizer(Path files) {
        return ModelText.open(files, "", Map.of(), Map.of("rescale_factor", "0.003")).tokenizer();
    }

    private static Image image(int colour) { return Image.temporary(Pixels.filled(40, 24, colour).png()); }

    private static List<Request> requests(Path files, String... texts) {
        Tokenizer tokenizer = tokenizer(files);
        return IntStream.range(0, texts.length)
                .mapToObj(i -> new Request(tokenizer.encode(texts[i]), GREEDY, DrawKey.of(i))).toList();
    }

    private static List<CompletableFuture<Rollout>> answers(RolloutEngine engine, List<Request> requests) {
        List<CompletableFuture<Rollout>> all = requests.stream()
                .map(request -> engine.submit(request, TokenListener.NONE)).toList();
        engine.drive(() -> all.stream().allMatch(Future::isDone));
        return all;
    }

    /** Compares with a plain forward pass. */
    private static void assertAnswers(List<CompletableFuture<Rollout>> answers, Decoder model) {
        for (CompletableFuture<Rollout> answer : answers) {
            Rollout rollout = answer.join();
            double[][] expected = SmallModel.logProbs(model, rollout, 1);
            for (int i = 0; i < GREEDY.maxNewTokens(); i++) {
                assertThat(expected[i][rollout.completionIds()[i]]).isCloseTo(rollout.policyLogProbs()[i], ROUNDING);
            }
        }
    }

    /** SmolVLM with each head cut in two, because each rank needs a key head. */
    private Path withTwoKeyHeads() throws IOException {
        Path source = Golden.path("vision", "smolvlm");
        Path copy = folder.resolve("model");
        HubFolder.copyCompanions(source, copy);
        HubFolder.copy(source, copy, "model.safetensors");
        JsonNode config = Golden.json(source.resolve("config.json")).deepCopy();
        ObjectNode text = config.withObject("/text_config");
        text.put("num_key_value_heads", 2).put("num_attention_heads", 2 * text.get("num_attention_heads").asInt())
                .put("head_dim", text.get("head_dim").asInt() / 2);
        Files.writeString(copy.resolve("config.json"), config.toString());
        return copy;
    }

    /** A process that opens no image and no tokenizer. */
    static final class SecondRank {
        static void main(String[] arguments) {
            try (Collective ranks = ProcessGroup.join(Rank.local(1, 2, Integer.parseInt(arguments[0])), ARRIVAL, 1);
                    Decoder model = model(Path.of(arguments[1]))) {
                RolloutEngine.builder(model).ranks(ranks).build().drive(() -> false);
            }
        }
    }

    @Test
    void aRankInAnotherProcessGetsTheImages() throws IOException, InterruptedException {
        Path files = withTwoKeyHeads();
        List<Request> requests = requests(files, image(0xFF0000) + "Which?", "No image",
                image(0x0000FF) + " or " + image(0xFF0000) + "?").stream()
                .map(request -> request.reporting(new ReportedLogProbs(true, 0))).toList();
        int port = RankThreads.freePort();
        List<String> command = ChildJvm.command(SecondRank.class, "-Dhone.threads=1");
        command.addAll(List.of(String.valueOf(port), files.toString()));
        Path log = folder.resolve("second.log");
        Process second = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try (Collective ranks = ProcessGroup.join(Rank.local(0, 2, port), ARRIVAL, 1); Decoder model = model(files)) {
            assertAnswers(answers(RolloutEngine.builder(model).ranks(ranks).build(), requests), model);
        } finally {
            if (!second.waitFor(ARRIVAL)) { second.destroyForcibly(); }
            if (second.waitFor() != 0) { IO.println(Files.readString(log)); }
        }
        assertThat(second.exitValue()).isZero();
    }

    @Test
    void aLostImageEndsOnlyItsRequest() throws IOException {
        Path file = Files.write(folder.resolve("lost.png"), Pixels.filled(40, 24, 0x123456).png());
        List<Request> requests = requests(MODEL, Image.of(file) + "Lost?", "No image", "No image",
                image(0x00FF00) + "Which?");
        Files.delete(file);
        try (Decoder model = model(MODEL)) {
            RolloutEngine engine = RolloutEngine.builder(model).limits(EngineLimits.of(Device.CPU).serving(4)).build();
            List<CompletableFuture<Rollout>> found = answers(engine, requests);
            assertThat(found.getFirst().exceptionNow()).hasMessageContainingAll("lost.png", "restore it");
            assertAnswers(found.subList(1, 4), model);
            assertThat(engine.load().waiting()).isZero();
        }
    }

    @Test
    void onSeveralRanksALostImageEndsOnlyItsRequest() throws Exception {
        Path files = withTwoKeyHeads();
        Path file = Files.write(folder.resolve("gone.png"), Pixels.filled(40, 24, 0x654321).png());
        List<Request> requests = requests(files, "No image", Image.of(file) + "Lost?", image(0x00FF00) + "Which?");
        Files.delete(file);
        RankThreads.run(2, ranks -> {
            try (Decoder model = model(files)) {
                RolloutEngine engine = RolloutEngine.builder(model).ranks(ranks).build();
                if (!ranks.isFirst()) {
                    engine.drive(() -> false);
                    return 0;
                }
                List<CompletableFuture<Rollout>> found = answers(engine, requests);
                assertThat(found.get(1).exceptionNow()).hasMessageContainingAll("gone.png", "restore it");
                assertAnswers(List.of(found.getFirst(), found.getLast()), model);
                return 0;
            }
        });
    }

    @Test
    void aPromptInPiecesEqualsTheWholeOne() {
        List<Request> requests = requests(MODEL, "Hi", image(0x0000FF) + " or " + image(0xFF0000) + "?");
        try (Decoder model = model(MODEL)) {
            for (int tokens = 1; tokens < requests.getLast().ids().length; tokens++) {
                EngineLimits limits = new EngineLimits(2, Long.MAX_VALUE, 0, 2, tokens, 0, true, false);
                assertAnswers(answers(RolloutEngine.builder(model).limits(limits).build(), requests), model);
            }
        }
    }

    @Test
    void aConversationKeepsTheImagesOfAllTurns() {
        Tokenizer tokenizer = tokenizer(MODEL);
        try (Decoder model = model(MODEL)) {
            RolloutEngine engine = new RolloutEngine(model);
            try (Conversation conversation = engine.converse(tokenizer.encode(image(0) + "Hi"), DrawKey.of(0))) {
                for (int turn = 0; turn < 3; turn++) {
                    if (turn == 2) { engine.weightsChanged(); } // all turns are read again
                    conversation.append(tokenizer.encode(image(0xFF << 8 * turn) + "And this?"));
                    CompletableFuture<Rollout> reply = conversation.reply(GREEDY, TokenListener.NONE);
                    engine.drive(reply::isDone);
                    assertAnswers(List.of(reply), model);
                }
            }
        }
    }

    @Test
    void imageTokensHaveNoLogProbInAReportedPrompt() {
        Request request = requests(MODEL, image(0xFF0000) + "Which?").getFirst();
        List<Token> reported = new ArrayList<>();
        try (Decoder model = model(MODEL)) {
            RolloutEngine engine = new RolloutEngine(model);
            CompletableFuture<Rollout> answer = engine.submit(request.reporting(new ReportedLogProbs(true, 2)),
                    new TokenListener() {
                        @Override
                        public void onToken(Token token) {}

                        @Override
                        public void onPrompt(List<Token> tokens) { reported.addAll(tokens); }
                    });
            engine.drive(answer::isDone);
            assertAnswers(List.of(answer), model);

            int[] ids = request.ids();
            assertThat(reported).hasSize(ids.length).allMatch(token -> token.id() >= 0);
            float[] weight = new float[ids.length];
            Arrays.fill(weight, 1, ids.length, 1);
            ImageTokens.clearWeights(ids, weight);
            Scorer.Score text = new Scorer(model, ids.length).score(List.of(new Encoded(ids, weight))).getFirst();
            assertThat(IntStream.range(0, ids.length).filter(i -> !Float.isNaN(reported.get(i).logProb())).toArray())
                    .containsExactly(text.positions());
            assertThat(IntStream.of(text.positions()).mapToDouble(i -> reported.get(i).logProb()).sum())
                    .isCloseTo(text.total(), ROUNDING);
        }
    }
}
