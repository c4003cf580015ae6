package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.StateDict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ShardsTest {
    private static final long[][] SHAPES = {{90, 64}, {64, 64}, {64}, {32, 64}, {64, 32}, {7}};

    private static List<Parameter> parameters(DType dtype) {
        try (Scope scope = Scope.open()) {
            return IntStream.range(0, SHAPES.length).mapToObj(i -> new Parameter("weight." + i,
                    numbers(i, SHAPES[i]).to(dtype))).toList();
        }
    }

    private static Tensor numbers(int from, long... shape) {
        int count = (int) LongStream.of(shape).reduce(1, Math::multiplyExact);
        return Tensors.of(IntStream.range(0, count).mapToDouble(i -> Math.sin(i + 10 * from)).toArray(), count)
                .to(DType.FLOAT32).reshape(shape);
    }

    /** Every optimizer, of bfloat16 weights with float32 masters: the same steps, and a share of the state. */
    @ParameterizedTest
    @EnumSource
    void optimizersStepAsIfAlone(OptimizerKind kind) throws Exception {
        LearningSettings settings = ConfigReader.of(List.of(LearningSettings.class)).parse(List.of("--optim",
                kind.names().getFirst(), "--learning_rate", "1e-2", "--weight_decay", "0.1"))
                .get(LearningSettings.class);
        List<float[]> alone = RankThreads.run(1, ranks -> steps(ranks, settings)).getFirst();
        for (List<float[]> each : RankThreads.run(3, ranks -> steps(ranks, settings))) {
            for (int i = 0; i < alone.size() - 1; i++) {
                float[] found = each.get(i);
                float[] expected = alone.get(i);
                assertThat(found).hasSameSizeAs(expected);
                for (int n = 0; n < found.length; n++) {
                    assertThat(found[n]).as(i + ", " + n).isCloseTo(expected[n], within(1e-6f));
                }
            }
            assertThat(each.getLast()[0]).isLessThan(0.5f * alone.getLast()[0]);
        }
    }

    /** Weights as values and as masters, and the bytes of the state. */
    private static List<float[]> steps(Collective ranks, LearningSettings settings) {
        List<Parameter> parameters = parameters(DType.BFLOAT16);
        Shards shards = Shards.of(ranks, ranks, parameter -> 0, parameters);
        GradientSum gradients = new GradientSum(shards, parameters, true);
        List<float[]> found = new ArrayList<>();
        try (Optimizer optimizer = settings.optimizer(new ParameterGroups(parameters, each -> 1, each -> true,
                OptimizerMemory.RESIDENT, shards))) {
            for (int step = 0; step < 3; step++) {
                for (int round = 0; round < 2; round++) {
                    int turn = 2 * step + round;
                    gradients.round(round == 1, () -> learn(parameters, turn, ranks));
                }
                Math.sqrt(gradients.finishGroups(List.of(parameters))[0]);
                optimizer.step(1e-2, 0.5);
                parameters.forEach(Parameter::clearGradient);
            }
            optimizer.finished(true);
            shards.meet();
            try (Scope scope = Scope.open()) {
                for (Parameter each : parameters) {
                    found.add(each.value().toFloats());
                    found.add(optimizer.weights(each).toFloats());
                }
            }
            shards.meet();
            found.add(new float[]{optimizer.bytes()});
        }
        parameters.forEach(Parameter::close);
        return found;
    }

    /** Each rank has a share of the gradient, which is exact in any order; the last parameter has none. */
    private static void learn(List<Parameter> parameters, int turn, Collective ranks) {
        try (Scope scope = Scope.open()) {
            for (int i = 0; i < parameters.size() - 1; i++) {
                Tensor whole = numbers(100 + turn * 7 + i, SHAPES[i]).mul(64).to(DType.INT64).to(DType.FLOAT32);
                parameters.get(i).accumulate(ranks.isFirst()
                        ? whole.sub(ranks.size() - 1)
                        : Tensors.full(1, DType.FLOAT32, SHAPES[i]));
            }
        }
    }

    /** Each parameter is larger than a round. Its numbers depend on their place, so a shifted piece would show. */
    @Test
    void largeParametersOfAllOwnersShareABucket() throws Exception {
        long count = Shards.TOGETHER + 5;
        RankThreads.run(2, ranks -> {
            try (Scope scope = Scope.open()) {
                Tensor places = Tensors.full(1, DType.FLOAT32, count).cumsum(0);
                List<Parameter> parameters = IntStream.range(0, 8)
                        .mapToObj(i -> new Parameter("weight." + i, Tensors.zeros(DType.FLOAT32, count))).toList();
                try (Shards shards = Shards.of(ranks, ranks, parameter -> 0, parameters)) {
                    assertThat(shards.buckets(parameters)).hasSize(4)
                            .allSatisfy(bucket -> assertThat(shards.counts(bucket)).containsExactly(count, count));
                    GradientSum gradients = new GradientSum(shards, parameters, true);
                    for (int i = 0; i < parameters.size(); i++) {
                        parameters.get(i)
                                .accumulate(ranks.isFirst() ? places.copy() : Tensors.full(i, DType.FLOAT32, count));
                    }
                    Math.sqrt(gradients.finishGroups(List.of(parameters))[0]);
                    parameters.forEach(each -> each.gradient().ifPresent(each.value()::copyFrom));
                    shards.spread(parameters);
                    for (int i = 0; i < parameters.size(); i++) {
                        try (Scope step = Scope.open(); Parameter parameter = parameters.get(i)) {
                            assertThat(parameter.value().sub(places).sub(i).square().sum().item()).isZero();
                        }
                    }
                }
                return true;
            }
        });
    }

    /** What is complete is on its way before backward ends, and no rank has to have rows in each round. */
    @Test
    void gradientsTravelWhileBackwardGoesOn() throws Exception {
        List<String> sums = RankThreads.run(2, ranks -> {
            List<Parameter> parameters = parameters(DType.FLOAT32);
            GradientSum gradients = new GradientSum(Shards.whole(ranks), parameters, true);
            gradients.round(true, () -> {
                if (!ranks.isFirst()) { return; }
                learn(parameters, 0, Collective.ALONE);
                long before = gradients.sentBytes();
                gradients.accept(parameters.subList(1, parameters.size()));
                assertThat(gradients.sentBytes()).isEqualTo(before); // they travel with the first one
                gradients.accept(parameters.subList(0, 1));
                assertThat(gradients.sentBytes()).isGreaterThan(before);
            });
            double norm = Math.sqrt(gradients.finishGroups(List.of(parameters))[0]);
            boolean last = parameters.getLast().gradient().isPresent();
            parameters.forEach(Parameter::close);
            return norm + " " + last;
        });
        assertThat(sums.getFirst()).isEqualTo(sums.getLast()).endsWith("false").doesNotStartWith("0.0");
    }

    /** Of a model's matrices each is on one rank; the others have nothing of it until they need it. */
    @Test
    void matricesAreHereWhileSomebodyNeedsThem() throws Exception {
        List<String> kept = RankThreads.run(2, ranks -> {
            try (Decoder model = Decoder.load(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                    Shards shards = Shards.of(ranks, ranks, parameter -> 0, model.parameters());
                    Scope scope = Scope.open()) {
                List<Tensor> all = model.matrices().stream().flatMap(List::stream).toList();
                double whole = all.stream().mapToDouble(each -> each.square().sum().item()).sum();
                shards.spread(model.parameters(), List.of(model), rank -> true);
                long[] here = all.stream().filter(each -> !Double.isNaN(each.sum().item())).mapToLong(Tensor::count)
                        .toArray();
                shards.meet();
                long before = shards.sentBytes();
                shards.meet(); // otherwise the other rank could read a matrix before this one has counted
                all.forEach(Tensor::unshard);
                double again = all.stream().mapToDouble(each -> each.square().sum().item()).sum();
                all.forEach(Tensor::reshard);
                shards.meet();
                double sent = ranks.sum(shards.sentBytes() - before)[0];
                assertThat(sent).isCloseTo(4.0 * all.stream().mapToLong(Tensor::count).sum(), within(100.0));
                assertThat(again).isEqualTo(whole);
                assertThat(all.stream().filter(Tensor::isSharded)).isNotEmpty()
                        .allSatisfy(each -> assertThat(each.sum().item()).isNaN());
                return LongStream.of(here).sum() + " of " + all.stream().mapToLong(Tensor::count).sum();
            }
        });
        long[] numbers = kept.stream().mapToLong(each -> Long.parseLong(each.split(" ")[0])).toArray();
        assertThat(numbers[0] + numbers[1]).isEqualTo(Long.parseLong(kept.getFirst().split(" ")[2]));
        assertThat(numbers).doesNotContain(0);
    }

    @Test
    void aStateIsReadOnAnyNumberOfRanks() throws Exception {
        LearningSettings settings = ConfigReader.of(List.of(LearningSettings.class)).parse(List.of())
                .get(LearningSettings.class);
        List<Parameter> parameters = parameters(DType.FLOAT32);
        try (Optimizer whole = settings.optimizer(ParameterGroups.of(parameters))) {
            whole.stateDict().tensors().values().forEach(each -> each.fill(3));
            StateDict state = whole.stateDict();
            List<Integer> read = RankThreads.run(2, ranks -> {
                List<Parameter> local = parameters(DType.FLOAT32);
                try (Optimizer part = settings.optimizer(new ParameterGroups(local, each -> 1, each -> true,
                        OptimizerMemory.RESIDENT, Shards.of(ranks, ranks, parameter -> 0, local)))) {
                    Map<String, Tensor> given = new HashMap<>(state.tensors());
                    given.keySet().removeIf(name -> !part.reads(name));
                    part.loadStateDict(StateDict.ofTensors(given));
                    part.stateDict().tensors()
                            .forEach((name, tensor) -> assertThat(tensor.toDoubles()).as(name).containsOnly(3));
                    return part.stateDict().tensors().size();
                } finally {
                    local.forEach(Parameter::close);
                }
            });
            assertThat(read).doesNotContain(0);
            assertThat(read.stream().mapToInt(each -> each).sum()).isEqualTo(state.tensors().size());
        }
        parameters.forEach(Parameter::close);
    }
}
