package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Choices;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Engine;
import dev.hone.text.tokenizer.TokenSet;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Requests from several threads, each with its own settings, share a running batch without changing each other. */
@Tag("slow")
class SubmittedRequestsTest {
    private static Decoder model;
    private static int threads;

    @BeforeAll
    static void make() {
        // each driving thread has a pool of its own, and two of them would fight for the cores
        threads = Engine.threads();
        Engine.threads(1);
        model = SmallModel.make(3);
        SmallModel.engine(model, 1).generate(SmallModel.prompts(1), config(150, 1)); // makes the table of positions
    }

    @AfterAll
    static void free() {
        model.close();
        Engine.threads(threads);
    }

    private static GenerationConfig config(int tokens, long seed) {
        return new GenerationConfig(tokens, 1, Sampling.of(0.9, seed), StoppingCriteria.at(Set.of(1)));
    }

    private static RolloutEngine engine(int slots, int waiting) {
        return new RolloutEngine(model, new EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE).serving(waiting),
                Optional.of(ids -> Arrays.toString(ids)));
    }

    /** Of different lengths, samplers, seeds, stop rules and constraints. */
    private static List<Request> requests() {
        List<PromptTokens> prompts = SmallModel.prompts(8);
        List<GenerationConfig> configs = List.of(config(40, 1), config(12, 2),
                new GenerationConfig(30, 1, Sampling.GREEDY, StoppingCriteria.NEVER),
                new GenerationConfig(25, 1, Sampling.of(1.2, 5).withTopP(0.8).withRepetitionPenalty(1.3),
                        new StoppingCriteria(Set.of(), List.of("7, 7"))),
                config(9, 7).with(AllowedTokens.WHOLE.withMinNewTokens(9).keeping()),
                config(20, 8).with(AllowedTokens.WHOLE.withConstraint(
                        new Choices(List.of(new int[]{3, 4, 5}, new int[]{3, 9}, new int[]{6}), Set.of(1)))));
        return IntStream.range(0, 12).mapToObj(i -> new Request(prompts.get(i % 8).ids(), configs.get(i % 6),
                new DrawKey(i % 8, i / 8, 0))).toList();
    }

    private static Rollout alone(Request request) {
        RolloutEngine engine = engine(1, 1);
        CompletableFuture<Rollout> future = engine.submit(request, TokenListener.NONE);
        engine.drive(future::isDone);
        return future.join();
    }

    private static void same(Rollout found, Rollout expected) {
        assertThat(found.completionIds()).containsExactly(expected.completionIds());
        assertThat(found.logProbs()).containsExactly(expected.logProbs(), Offset.offset(1e-4f));
        assertThat(found.policyLogProbs()).containsExactly(expected.policyLogProbs(), Offset.offset(1e-4f));
        assertThat(found.supports()).isEqualTo(expected.supports());
        assertThat(found.stop()).isEqualTo(expected.stop());
        assertThat(found.text()).isEqualTo(expected.text());
    }

    /** Runs a test while a thread drives the engine, as a server does. */
    private static void driven(RolloutEngine engine, Executable test) throws Throwable {
        AtomicBoolean closed = new AtomicBoolean();
        Thread driver = Thread.ofPlatform().start(() -> engine.drive(closed::get));
        try {
            test.execute();
        } finally {
            closed.set(true);
            driver.join();
        }
    }

    private static Rollout result(CompletableFuture<Rollout> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    @Test
    void requestsThatJoinGetWhatTheyGetAlone() throws Throwable {
        List<Request> requests = requests();
        RolloutEngine engine = engine(5, 100);
        driven(engine, () -> {
            try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<Rollout>> answers = requests.stream().map(
                        request -> clients.submit(() -> result(engine.submit(request, TokenListener.NONE)))).toList();
                for (int i = 0; i < answers.size(); i++) { same(answers.get(i).get(), alone(requests.get(i))); }
            }
        });
        assertThat(engine.load()).returns(0, EngineLoad::waiting).returns(0, EngineLoad::running);
    }

    @Test
    void cancelledNeighboursChangeNothing() {
        List<Request> requests = requests();
        RolloutEngine engine = engine(12, 100);
        List<CompletableFuture<Rollout>> answers = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            int place = i;
            AtomicInteger heard = new AtomicInteger();
            answers.add(engine.submit(requests.get(i), token -> {
                assertThat(heard.incrementAndGet()).as("tokens after the cancellation").isLessThanOrEqualTo(3);
                if (place % 2 == 0 && heard.get() == 3) { answers.get(place).cancel(true); }
                if (place % 2 != 0) { heard.set(0); }
            }));
        }
        answers.get(4).cancel(true); // before it runs
        engine.drive(() -> answers.stream().allMatch(Future::isDone));
        for (int i = 1; i < requests.size(); i += 2) { same(answers.get(i).join(), alone(requests.get(i))); }
        assertThat(IntStream.range(0, 6).filter(i -> answers.get(2 * i).isCancelled()).count()).isGreaterThan(3);
    }

    @Test
    void aListenerOrConstraintThatThrowsEndsItsRequestAlone() {
        List<Request> requests = requests();
        RolloutEngine engine = engine(4, 100);
        GenerationConfig refusing = config(20, 1).with(AllowedTokens.WHOLE.withConstraint(written -> {
            if (written.ids().length == 5) { throw new IllegalStateException("a constraint that fails"); }
            return TokenSet.ALL;
        }));
        List<CompletableFuture<Rollout>> bad = List.of(
                engine.submit(requests.getFirst(), token -> {
                    throw new IllegalStateException("a listener that fails");
                }), engine.submit(new Request(new int[]{3}, refusing, DrawKey.of(0)), TokenListener.NONE));
        CompletableFuture<Rollout> good = engine.submit(requests.get(1), TokenListener.NONE);
        engine.drive(() -> good.isDone() && bad.stream().allMatch(Future::isDone));
        assertThat(bad.get(0).exceptionNow()).hasMessage("a listener that fails");
        assertThat(bad.get(1).exceptionNow()).hasMessage("a constraint that fails");
        same(good.join(), alone(requests.get(1)));
    }

    @Test
    void aFullQueueRefusesAtOnceAndACancelledRequestMakesRoom() {
        RolloutEngine engine = engine(4, 2);
        Request request = requests().getFirst();
        CompletableFuture<Rollout> first = engine.submit(request, TokenListener.NONE);
        engine.submit(request, TokenListener.NONE);
        assertThatThrownBy(() -> engine.submit(request, TokenListener.NONE)).isInstanceOf(QueueFullException.class)
                .hasMessageContaining("2 requests are waiting");
        first.cancel(false);
        assertThat(engine.load().waiting()).isEqualTo(1);
        CompletableFuture<Rollout> third = engine.submit(request, TokenListener.NONE);
        engine.drive(third::isDone);
        same(third.join(), alone(request));
    }

    @Test
    void whoWaitsOnTheDrivingThreadGetsAnErrorInsteadOfAHang() {
        RolloutEngine engine = engine(4, 9);
        List<Request> requests = requests();
        CompletableFuture<Rollout> other = engine.submit(requests.get(1), TokenListener.NONE);
        Map<String, Runnable> actions = Map.of("generate",
                () -> engine.generate(SmallModel.prompts(1), config(3, 1)), "drive", () -> engine.drive(() -> true),
                "waiting", other::join);
        actions.forEach((name, action) -> {
            CompletableFuture<Rollout> future = engine.submit(requests.get(2), token -> action.run());
            engine.drive(future::isDone);
            assertThat(future.exceptionNow()).isInstanceOf(IllegalStateException.class).hasMessageStartingWith(name)
                    .hasMessageContaining("on the thread that drives the engine");
        });
    }

    @Test
    void generateJoinsADrivenEngineAndTakesOverWhenTheDriverLeaves() throws Throwable {
        RolloutEngine engine = engine(8, 9);
        GenerationConfig config = new GenerationConfig(30, 1, Sampling.of(0.9, 3), StoppingCriteria.NEVER);
        List<Rollout> expected = SmallModel.engine(model, 64).generate(SmallModel.prompts(5), config);
        List<Rollout> joined = new ArrayList<>();
        driven(engine, () -> joined.addAll(engine.generate(SmallModel.prompts(5), config)));
        // a driver that leaves in the middle: what it has begun is read again
        AtomicInteger tokens = new AtomicInteger();
        Thread driver = Thread.ofPlatform().start(() -> engine.drive(() -> tokens.get() > 20));
        List<Rollout> taken = engine.generate(SmallModel.prompts(5), config,
                (prompt, sample, token) -> tokens.incrementAndGet());
        driver.join();
        for (int i = 0; i < expected.size(); i++) {
            same(new Rollout(0, 0, expected.get(i).promptIds(), joined.get(i).completionIds(),
                    joined.get(i).logProbs(), joined.get(i).policyLogProbs(), List.of(), joined.get(i).stop(),
                    expected.get(i).text()), expected.get(i));
            assertThat(taken.get(i).completionIds()).containsExactly(expected.get(i).completionIds());
        }
    }

    @Test
    void logProbsOfThePromptAndOfTheBestTokensAreThoseOfTheWholeSequence() {
        int[] prompt = {3, 9, 4, 25, 0, 7};
        List<Token> read = new ArrayList<>();
        List<Token> written = new ArrayList<>();
        RolloutEngine engine = engine(4, 9);
        CompletableFuture<Rollout> future = engine.submit(
                new Request(prompt, new GenerationConfig(8, 1, Sampling.of(1, 3), StoppingCriteria.NEVER),
                        DrawKey.of(2)).reporting(new ReportedLogProbs(true, 4)),
                new TokenListener() {
                    @Override
                    public void onToken(Token token) { written.add(token); }

                    @Override
                    public void onPrompt(List<Token> tokens) { read.addAll(tokens); }
                });
        engine.drive(future::isDone);
        Rollout rollout = future.join();
        Rollout whole = new Rollout(2, 0, new int[]{prompt[0]},
                IntStream.concat(Arrays.stream(prompt, 1, 6), Arrays.stream(rollout.completionIds())).toArray(),
                new float[0], new float[0], List.of(), StopReason.LENGTH, Optional.empty());
        double[][] logProbs = SmallModel.logProbs(model, whole, 1);
        assertThat(read.getFirst().id()).isEqualTo(3);
        assertThat(read.getFirst().policyLogProb()).isNaN();
        List<Token> all = Stream.concat(read.stream().skip(1), written.stream()).toList();
        assertThat(all.stream().mapToInt(Token::id).toArray()).containsExactly(whole.completionIds());
        for (int i = 0; i < all.size(); i++) {
            double[] expected = logProbs[i];
            Token token = all.get(i);
            assertThat(token.policyLogProb()).isCloseTo((float) expected[token.id()], Offset.offset(1e-4f));
            int[] best = IntStream.range(0, expected.length).boxed()
                    .sorted(Comparator.comparingDouble(id -> -expected[id])).limit(4).mapToInt(id -> id).toArray();
            assertThat(token.topIds()).containsExactly(best);
            assertThat(token.topLogProbs()[3]).isCloseTo((float) expected[best[3]], Offset.offset(1e-4f));
        }
    }

    /** Clients that allow long answers start at once; when the caches are full, some wait for the others. */
    @Test
    void answersThatGrowBeyondTheMemoryTakeTurns() {
        long memory = 4 * model.cacheBytes(128);
        RolloutEngine engine = new RolloutEngine(model, new EngineLimits(8, memory, Long.MAX_VALUE).serving(20),
                Optional.empty());
        List<Request> requests = IntStream.range(0, 4).mapToObj(i -> new Request(new int[]{i, 7, 3},
                new GenerationConfig(90 + 20 * i, 1, Sampling.of(1, i), StoppingCriteria.NEVER), DrawKey.of(i)))
                .toList();
        List<Integer> running = new ArrayList<>();
        List<CompletableFuture<Rollout>> answers = requests.stream()
                .map(request -> engine.submit(request, token -> running.add(engine.load().running()))).toList();
        engine.drive(() -> answers.stream().allMatch(Future::isDone));
        assertThat(Set.copyOf(running)).contains(4, 2);
        for (int i = 0; i < 4; i++) {
            assertThat(answers.get(i).join().completionIds()).containsExactly(alone(requests.get(i)).completionIds());
        }
    }

    @Test
    void onAGpuTheRowsOfAListTakeRoomAsTheyGrow() {
        EngineLimits limits = new EngineLimits(8, 1, 0).filling(6 * model.cacheBytes(128), 0);
        RolloutEngine engine = RolloutEngine.builder(model).limits(limits).onDevice().build();
        List<PromptTokens> prompts = PromptTokens.of(List.of(new int[]{1, 7, 3}, new int[]{2, 7}));
        GenerationConfig config = new GenerationConfig(140, 2, Sampling.of(1, 3), StoppingCriteria.NEVER);
        Set<Integer> running = new HashSet<>();
        List<Rollout> found = engine.generate(prompts, config, new GenerationListener() {
            @Override public void onToken(int prompt, int sample, int token) { running.add(engine.load().running()); }
        });
        assertThat(running).contains(4, 3);
        assertThat(found.stream().map(Rollout::completionIds)).containsExactlyElementsOf(
                new RolloutEngine(model).generate(prompts, config).stream().map(Rollout::completionIds).toList());
    }

    @Test
    void requestsThatCannotBeAnsweredAreRefusedAtOnce() {
        RolloutEngine engine = engine(4, 9);
        assertThatThrownBy(() -> engine.submit(new Request(new int[0], config(3, 1), DrawKey.of(7)),
                TokenListener.NONE)).isInstanceOf(ModelException.class).hasMessageContaining("prompt 7 is empty");
        assertThatThrownBy(() -> new Request(new int[]{1}, new GenerationConfig(3, 2, Sampling.GREEDY,
                StoppingCriteria.NEVER), DrawKey.of(0))).hasMessageContaining("submit a request for each");
        assertThat(engine.load().waiting()).isZero();
    }

    @Test
    void shortRowsGoOnInASmallerCacheAfterALongOne() {
        List<PromptTokens> prompts = PromptTokens.of(List.of(new int[190], new int[]{3, 1, 4}));
        GenerationConfig config = new GenerationConfig(80, 1, Sampling.of(1, 7),
                new StoppingCriteria(Set.of(), List.of()));
        try (Decoder model = SmallModel.make(1)) {
            RolloutEngine serving = RolloutEngine.builder(model)
                    .limits(new EngineLimits(4, Long.MAX_VALUE, 0).serving(9)).build();
            assertThat(serving.generate(prompts, config).getLast().completionIds())
                    .containsExactly(SmallModel.engine(model, 1).generate(prompts, config).getLast().completionIds());
        }
    }

    @Test
    void aRequestThatIsCancelledBeforeItIsPutBackDoesNotWait() {
        RequestQueue queue = new RequestQueue();
        PendingRollout result = new PendingRollout(queue);
        result.cancel(true);
        queue.entered(result);
        assertThat(queue.waiting()).isZero();
    }
}
