package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.AdapterSpec;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One model serves several adapters at the same time. */
@Tag("slow")
class AdapterRequestsTest {
    private static final GenerationConfig CONFIG = new GenerationConfig(20, 1, Sampling.of(1, 4),
            StoppingCriteria.NEVER);
    private static int threads;

    @BeforeAll
    static void oneThread() {
        threads = Engine.threads();
        Engine.threads(1);
    }

    @AfterAll
    static void restore() { Engine.threads(threads); }

    /** An adapter whose tensors are all random, so that it changes what the model writes. */
    static Adapter adapter(Decoder model, AdapterSpec spec, long seed) {
        Adapter adapter = Adapter.fresh(model, spec, "base", seed);
        try (Scope scope = Scope.open()) {
            adapter.parameters().forEach(parameter -> parameter.value()
                    .copyFrom(RandomKey.of(seed).uniform(-0.4, 0.4, DType.FLOAT32, Device.CPU,
                            parameter.value().shape())));
        }
        return adapter;
    }

    private static Request request(int number) {
        return new Request(SmallModel.prompts(4).get(number).ids(), CONFIG, DrawKey.of(number));
    }

    private static List<int[]> answers(RolloutEngine engine, List<Request> requests) {
        List<CompletableFuture<Rollout>> futures = requests.stream()
                .map(request -> engine.submit(request, TokenListener.NONE)).toList();
        engine.drive(() -> futures.stream().allMatch(Future::isDone));
        return futures.stream().map(future -> future.join().completionIds()).toList();
    }

    @Test
    void requestsWithDifferentAdaptersRunAtTheSameTime() {
        try (Decoder model = SmallModel.make(3);
                Adapter first = adapter(model, LoraSpec.allLinear(2, 4), 1);
                Adapter second = adapter(model, LoraSpec.allLinear(4, 4), 2);
                Adapter third = adapter(model, new PrefixSpec(3, OptionalInt.empty(), List.of()), 3)) {
            third.off();
            EngineLimits limits = new EngineLimits(3, Long.MAX_VALUE, Long.MAX_VALUE).serving(20);
            RolloutEngine engine = new RolloutEngine(model, limits, Optional.empty());
            List<Request> requests = IntStream.range(0, 4).mapToObj(AdapterRequestsTest::request).toList();
            List<int[]> expected = new ArrayList<>(answers(engine, requests));
            for (Adapter adapter : List.of(first, second, third)) {
                adapter.on();
                expected.addAll(answers(engine, requests));
                adapter.off();
            }
            assertThat(expected.stream().map(Arrays::toString).distinct()).hasSize(16);

            List<Request> mixed = Stream.of(requests.stream(), requests.stream().map(each -> each.with(first)),
                    requests.stream().map(each -> each.with(second)), requests.stream().map(each -> each.with(third)))
                    .flatMap(each -> each).toList();
            List<int[]> found = answers(engine, mixed);
            for (int i = 0; i < mixed.size(); i++) {
                assertThat(found.get(i)).as("request " + i).containsExactly(expected.get(i));
            }
            assertThat(Adapter.of(model)).isEmpty();
        }
    }

    @Test
    void anAdapterOfAnotherModelIsRefused() {
        try (Decoder model = SmallModel.make(3);
                Decoder other = SmallModel.make(4);
                Adapter adapter = adapter(other, LoraSpec.allLinear(2, 4), 1)) {
            assertThatThrownBy(() -> SmallModel.engine(model, 2).submit(request(0).with(adapter), TokenListener.NONE))
                    .hasMessageContaining("the adapter belongs to another model");
        }
    }
}
