package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RemoteRunTest {
    private static final List<PromptTokens> PROMPT = PromptTokens.of(List.of(new int[]{'a'}));

    private Decoder model;

    @BeforeEach
    void open() { model = Decoder.load(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU); }

    @AfterEach
    void close() { model.close(); }

    private RolloutEngine engine(RemoteSampler sampler) {
        return RolloutEngine.builder(model).text(ids -> new String(ids, 0, ids.length)).remote(sampler).build();
    }

    private static GenerationConfig until(String... strings) {
        return new GenerationConfig(10, 1, Sampling.of(1, 0), new StoppingCriteria(Set.of(), List.of(strings)));
    }

    @Test
    void theEngineDecidesWhereACompletionEnds() {
        List<Request> requests = new CopyOnWriteArrayList<>();
        Rollout rollout = engine(request -> { // the next three letters
            requests.add(request);
            int last = request.ids()[request.ids().length - 1];
            return new RemoteSampler.Tokens(new int[]{last + 1, last + 2, last + 3}, new float[]{-1, -2, -3},
                    requests.size());
        }).generate(PROMPT, until("de")).getFirst();
        assertThat(rollout.text()).contains("bc");
        assertThat(rollout.completionIds()).containsExactly('b', 'c', 'd', 'e');
        assertThat(rollout.policyLogProbs()).containsExactly(-1, -2, -3, -1);
        assertThat(rollout.versions()).containsExactly(1, 1, 1, 2);
        assertThat(requests.getLast().generation().maxNewTokens()).isEqualTo(7);
        assertThat(requests.getLast().key().drawn()).isEqualTo(3);
    }

    @Test
    void aFailureOfTheSamplerIsThrownOnTheDrivingThread() {
        RolloutEngine engine = engine(request -> { throw new IllegalStateException("gone"); });
        CompletableFuture<Rollout> reply = engine.converse(new int[]{1}, DrawKey.of(0)).reply(until(),
                TokenListener.NONE);
        assertThatThrownBy(() -> engine.drive(() -> false)).hasMessage("gone");
        assertThat(reply).isCompletedExceptionally();
    }

    @Test
    void anInterruptCancelsTheRequests() throws InterruptedException {
        Thread caller = Thread.currentThread();
        CountDownLatch cancelled = new CountDownLatch(1);
        RolloutEngine engine = engine(request -> {
            caller.interrupt();
            try {
                Thread.sleep(Duration.ofHours(1));
                throw new AssertionError();
            } finally {
                cancelled.countDown();
            }
        });
        assertThatThrownBy(() -> engine.generate(PROMPT, until())).isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();
        cancelled.await();
    }

    @Test
    void constraintsAreRefused() {
        GenerationConfig constrained = until().with(AllowedTokens.WHOLE.withConstraint(written -> TokenSet.of(1)));
        assertThatThrownBy(() -> engine(request -> { throw new AssertionError(); }).generate(PROMPT, constrained))
                .hasMessageContaining("leave out schemas");
    }
}
