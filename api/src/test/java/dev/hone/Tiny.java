package dev.hone;

import module java.base;
import dev.hone.tensor.ComputeDType;
import dev.hone.testkit.Golden;

/** Short runs of the test model. */
final class Tiny {
    static final Path MODEL = Golden.path("runs", "init");

    private Tiny() {}

    /** A row of a program. */
    record Order(int id, String item) {
        String question() { return "Where is order " + id + "?"; }
    }

    static List<Order> orders(int count) {
        return IntStream.range(0, count).mapToObj(id -> new Order(id, "item " + id)).toList();
    }

    static Stream<Demonstration> demonstrations(int count) {
        return orders(count).stream().map(order -> Demonstration.of(order.question(), order.item()));
    }

    static <B extends TrainingBuilder<B>> B steps(int steps, B builder, Path out) {
        return builder.out(out).maxSteps(steps).chatTemplate("chatml").dtype(ComputeDType.FP32).learningRate(1e-2)
                .samples(0).tensorboard(false);
    }

    static Path weights(Trained run) { return run.model().resolve("model.safetensors"); }
}
