package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Engine;
import dev.hone.tensor.collective.RankThreads;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two ranks that have half of each layer answer what one model answers. */
@Tag("slow")
class JointEngineTest {
    private static int threads;

    @BeforeAll
    static void oneThread() {
        threads = Engine.threads();
        Engine.threads(1);
    }

    @AfterAll
    static void restore() { Engine.threads(threads); }

    private static final EngineLimits LIMITS = new EngineLimits(3, Long.MAX_VALUE, Long.MAX_VALUE).serving(20);

    /** With a constraint that only the first rank knows, and a prompt that is reported. */
    private static List<Request> requests() {
        List<PromptTokens> prompts = SmallModel.prompts(6);
        return IntStream.range(0, 6).mapToObj(i -> {
            GenerationConfig plain = new GenerationConfig(8 + 3 * i, 1, Sampling.of(1, i), StoppingCriteria.NEVER);
            return new Request(prompts.get(i).ids(), i % 2 == 0 ? plain : plain.with(AllowedTokens.WHOLE.keeping()),
                    DrawKey.of(i)).reporting(new ReportedLogProbs(i == 2, i));
        }).toList();
    }

    private static List<String> answers(RolloutEngine engine) {
        List<CompletableFuture<Rollout>> all = requests().stream()
                .map(request -> engine.submit(request, TokenListener.NONE)).toList();
        CompletableFuture<Rollout> cancelled = engine.submit(requests().getFirst(), TokenListener.NONE);
        engine.drive(() -> all.getFirst().isDone());
        cancelled.cancel(true);
        engine.drive(() -> all.stream().allMatch(Future::isDone));
        return all.stream().map(answer -> Arrays.toString(answer.join().completionIds())).toList();
    }

    @Test
    void halvesOfAModelAnswerAsTheWhole() throws Exception {
        try (Decoder model = SmallModel.make(3)) {
            List<String> expected = answers(new RolloutEngine(model, LIMITS, Optional.empty()));
            List<List<String>> found = RankThreads.run(2, ranks -> {
                try (Decoder whole = SmallModel.make(3)) {
                    RolloutEngine engine = RolloutEngine.builder(whole).limits(LIMITS).ranks(ranks).build();
                    if (ranks.isFirst()) { return answers(engine); }
                    assertThatThrownBy(() -> engine.submit(requests().getFirst(), TokenListener.NONE))
                            .hasMessageContaining("rank 1");
                    engine.drive(() -> false);
                    AtomicInteger asked = new AtomicInteger();
                    engine.drive(() -> asked.getAndIncrement() > 0);
                    return List.of();
                }
            });
            assertThat(found.getFirst()).isEqualTo(expected);
        }
    }
}
