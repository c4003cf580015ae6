package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.TestDevice;
import dev.hone.testkit.Golden;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a request gets depends on the request alone, in every family of models. */
@Tag("golden")
@Tag("slow")
class EngineLawsTest {
    private static final int REQUESTS = 4;
    private static int threads;

    @BeforeAll
    static void oneThread() { // the products here are too small to share
        threads = Engine.threads();
        Engine.threads(1);
    }

    @AfterAll
    static void restore() { Engine.threads(threads); }

    static Stream<Path> models() {
        return Golden.folders("models").stream()
                .filter(folder -> Files.exists(folder.resolve("generation_config.json")));
    }

    private static RolloutEngine engine(Decoder model, int slots, int readTokens) {
        return new RolloutEngine(model,
                new EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE, 99, readTokens, 0, true, false),
                Optional.empty());
    }

    private static Request request(Decoder model, int number) {
        Random random = new Random(number);
        OptionalInt start = start(model);
        int length = 3 + 5 * number;
        int[] ids = random.ints(length, 2, model.vocabulary()).toArray();
        start.ifPresent(id -> ids[length - 1] = id);
        return new Request(ids, new GenerationConfig(5 + 2 * number, 1,
                number % 2 == 0 ? Sampling.of(0.8 + 0.1 * number, number) : Sampling.GREEDY, StoppingCriteria.NEVER),
                new DrawKey(number, 1, 0));
    }

    /** The token behind which an encoder-decoder writes. */
    private static OptionalInt start(Decoder model) {
        return model.extendsSequences()
                ? OptionalInt.empty()
                : OptionalInt.of(model.config().tokenIds("decoder_start_token_id").getFirst());
    }

    private static Rollout alone(Decoder model, Request request) {
        RolloutEngine engine = engine(model, 1, 4096);
        CompletableFuture<Rollout> future = engine.submit(request, TokenListener.NONE);
        engine.drive(future::isDone);
        return future.join();
    }

    private static void same(Rollout found, Rollout expected, String law) {
        assertThat(found.completionIds()).as(law).containsExactly(expected.completionIds());
        assertThat(found.logProbs()).as(law).containsExactly(expected.logProbs(), Offset.offset(1e-3f));
    }

    @ParameterizedTest
    @MethodSource("models")
    void aRequestGetsTheSameWhateverHappensAroundIt(Path folder) {
        assumeTrue(
                Families.decoders().contains(Golden.json(folder.resolve("config.json")).get("model_type").asString()),
                "a family that does not write");
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, TestDevice.HERE)) {
            List<Rollout> expected = IntStream.range(0, REQUESTS).mapToObj(i -> alone(model, request(model, i)))
                    .toList();
            amongOthers(model, expected, false);
            afterAConversationWithTheSamePrompt(model);
            // where angles depend on the length, tokens that are read again get others than they had
            if (model.sharesPrefixes(false) || !model.extendsSequences()) {
                amongOthers(model, expected, true);
                turnsOfAConversation(model);
            }
        }
    }

    /**
     * Requests join one after the other, some are cancelled, and prompts are read in pieces.
     *
     * @param leaves whether the driver leaves before each new request, so that what runs is read again
     */
    private static void amongOthers(Decoder model, List<Rollout> expected, boolean leaves) {
        RolloutEngine engine = engine(model, 3, leaves ? 6 : 4096);
        AtomicInteger tokens = new AtomicInteger();
        TokenListener counting = token -> tokens.incrementAndGet();
        List<CompletableFuture<Rollout>> answers = new ArrayList<>(
                List.of(engine.submit(request(model, 0), counting)));
        List<CompletableFuture<Rollout>> others = new ArrayList<>();
        Runnable join = () -> {
            others.forEach(other -> other.cancel(true));
            others.add(engine.submit(request(model, REQUESTS), TokenListener.NONE));
            answers.add(engine.submit(request(model, answers.size()), counting));
        };
        BooleanSupplier allDone = () -> answers.stream().allMatch(Future::isDone);
        engine.drive(() -> {
            if (answers.size() == REQUESTS) { return allDone.getAsBoolean(); }
            boolean next = tokens.get() >= 2 * answers.size() || allDone.getAsBoolean();
            if (next && !leaves) { join.run(); }
            return next && leaves;
        });
        while (answers.size() < REQUESTS) {
            join.run();
            int goal = tokens.get() + 2;
            engine.drive(() -> tokens.get() >= goal || allDone.getAsBoolean());
        }
        engine.drive(allDone);
        for (int i = 0; i < REQUESTS; i++) { same(answers.get(i).join(), expected.get(i), "request " + i); }
        others.forEach(other -> other.cancel(true));
    }

    /** Episodes start in any order. Their results must be equal to the last bit, or a resumed run would differ. */
    private static void afterAConversationWithTheSamePrompt(Decoder model) {
        Request request = request(model, 2);
        EngineLimits limits = new EngineLimits(2, Long.MAX_VALUE, Long.MAX_VALUE).readingAlone();
        RolloutEngine engine = new RolloutEngine(model, limits, Optional.empty());
        try (Conversation early = engine.converse(request.ids(), request.key());
                Conversation late = engine.converse(request.ids(), request.key())) {
            for (Conversation conversation : List.of(early, late)) {
                engine.drive(conversation.reply(request.generation(), TokenListener.NONE)::isDone);
            }
            assertThat(late.rollout().logProbs()).containsExactly(early.rollout().logProbs());
        }
    }

    /** What the caches kept of earlier turns gives what reading everything again gives. */
    private static void turnsOfAConversation(Decoder model) {
        RolloutEngine engine = engine(model, 2, 4096);
        Request first = request(model, 1);
        GenerationConfig generation = first.generation().withMaxNewTokens(6);
        try (Conversation conversation = engine.converse(first.ids(), first.key())) {
            for (int turn = 0; turn < 3; turn++) {
                int[] before = conversation.ids();
                CompletableFuture<Rollout> reply = conversation.reply(generation, TokenListener.NONE);
                engine.drive(reply::isDone);
                same(reply.join(), alone(model, new Request(before, generation, first.key().after(6 * turn))),
                        "turn " + turn);
                if (turn == 1) { engine.weightsChanged(); }
                conversation.append(request(model, 0).ids());
            }
        }
    }
}
