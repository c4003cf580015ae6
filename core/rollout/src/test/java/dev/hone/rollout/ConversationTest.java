package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Engine;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An episode with a tool, as an agent plays it. */
class ConversationTest {
    private static final GenerationConfig TURN = new GenerationConfig(6, 1, Sampling.of(1, 4), StoppingCriteria.NEVER)
            .with(AllowedTokens.WHOLE.keeping());
    private static Decoder model;
    private static int threads;

    @BeforeAll
    static void make() {
        threads = Engine.threads();
        Engine.threads(1);
        model = SmallModel.make(3);
        SmallModel.engine(model, 1).generate(SmallModel.prompts(1), TURN.withMaxNewTokens(170));
    }

    @AfterAll
    static void free() {
        model.close();
        Engine.threads(threads);
    }

    private static Rollout reply(RolloutEngine engine, Conversation conversation) {
        CompletableFuture<Rollout> reply = conversation.reply(TURN, TokenListener.NONE);
        engine.drive(reply::isDone);
        return reply.join();
    }

    /** Equal conversations share cached tokens, which disappear when their owner closes. */
    @Test
    void conversationsCanCloseWhileOthersUseTheirTokens() throws Exception {
        RolloutEngine engine = SmallModel.engine(model, 4);
        GenerationConfig turn = new GenerationConfig(2, 1, Sampling.GREEDY, StoppingCriteria.NEVER);
        int players = 40;
        AtomicInteger left = new AtomicInteger(players);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<int[]>> played = IntStream.range(0, players).mapToObj(player -> threads.submit(() -> {
                try (Conversation conversation = engine.converse(new int[]{4, 5, 6}, DrawKey.of(player))) {
                    for (int i = 0; i < 2 + player % 4; i++) {
                        conversation.reply(turn, TokenListener.NONE).join();
                        conversation.append(new int[]{9, 8, 7});
                    }
                    return conversation.ids();
                } finally {
                    left.decrementAndGet();
                    engine.wake();
                }
            })).toList();
            engine.drive(() -> left.get() == 0);
            int[] longest = played.get(3).get();
            for (Future<int[]> each : played) {
                assertThat(each.get()).containsExactly(Arrays.copyOf(longest, each.get().length));
            }
        }
    }

    @Test
    void theWholeHoldsSampledTokensWithLogProbsAndAppendedOnesWithout() {
        RolloutEngine engine = SmallModel.engine(model, 2);
        try (Conversation conversation = engine.converse(new int[]{4, 5, 6}, DrawKey.of(7))) {
            Rollout first = reply(engine, conversation);
            conversation.append(new int[]{9, 9});
            conversation.append(new int[]{8});
            engine.weightsChanged();
            Rollout second = reply(engine, conversation);
            conversation.append(new int[]{2});

            Rollout whole = conversation.rollout();
            assertThat(whole.prompt()).isEqualTo(7);
            assertThat(whole.promptIds()).containsExactly(4, 5, 6);
            assertThat(whole.completionIds()).hasSize(16).startsWith(first.completionIds())
                    .containsSequence(9, 9, 8).endsWith(2);
            assertThat(Arrays.copyOfRange(whole.completionIds(), 9, 15)).containsExactly(second.completionIds());
            assertThat(whole.observed()).containsExactly(6, 9, 15, 16);
            assertThat(whole.weights()).containsExactly(1, 1, 1, 1, 1, 1, 0, 0, 0, 1, 1, 1, 1, 1, 1, 0);
            assertThat(whole.versions()).containsExactly(0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1);
            assertThat(whole.supports()).hasSize(12);
            assertThat(second.promptIds()).hasSize(12);
            double[][] expected = SmallModel.logProbs(model, whole, 1);
            float[] weights = whole.weights();
            int sampled = 0;
            for (int i = 0; i < weights.length; i++) {
                if (weights[i] == 0) { continue; }
                assertThat(whole.logProbs()[sampled++]).isCloseTo((float) expected[i][whole.completionIds()[i]],
                        Offset.offset(1e-4f));
            }
        }
    }

    /** Else every turn of an episode would repeat the random numbers of the first. */
    @Test
    void eachTurnDrawsItsOwnNumbers() {
        RolloutEngine engine = SmallModel.engine(model, 2);
        Request request = new Request(new int[]{4, 5, 6}, TURN, DrawKey.of(7));
        CompletableFuture<Rollout> again = engine.submit(
                new Request(request.ids(), TURN, new DrawKey(7, 0, 6)), TokenListener.NONE);
        engine.drive(again::isDone);
        try (Conversation conversation = engine.converse(request.ids(), request.key())) {
            assertThat(reply(engine, conversation).completionIds()).isNotEqualTo(again.join().completionIds());
        }
    }

    @Test
    void aTurnThatIsCancelledOrFailsLeavesTheConversationAsItWas() {
        RolloutEngine engine = SmallModel.engine(model, 2);
        try (Conversation conversation = engine.converse(new int[]{4, 5, 6}, DrawKey.of(7));
                Conversation other = engine.converse(new int[]{4, 5, 6}, DrawKey.of(7))) {
            reply(engine, conversation);
            reply(engine, other);
            CompletableFuture<Rollout> failing = conversation.reply(TURN, token -> {
                throw new IllegalStateException("a listener that fails");
            });
            assertThatThrownBy(() -> conversation.append(new int[]{1}))
                    .hasMessageContaining("is still being generated");
            engine.drive(failing::isDone);
            assertThat(failing.exceptionNow()).hasMessage("a listener that fails");
            conversation.reply(TURN, TokenListener.NONE).cancel(true);
            assertThat(reply(engine, conversation).completionIds())
                    .containsExactly(reply(engine, other).completionIds());
        }
    }

    @Test
    void wrongUseIsRefused() {
        RolloutEngine engine = SmallModel.engine(model, 2);
        Conversation conversation = engine.converse(new int[]{4}, DrawKey.of(0));
        assertThatThrownBy(conversation::rollout).hasMessageContaining("has no reply yet");
        assertThatThrownBy(() -> conversation.append(new int[]{99})).isInstanceOf(ModelException.class)
                .hasMessageContaining("token id 99");
        conversation.close();
        assertThatThrownBy(() -> conversation.reply(TURN, TokenListener.NONE)).hasMessageContaining("closed");
    }
}
