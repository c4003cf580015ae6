import dev.hone.Demonstration;
import dev.hone.Hone;
import dev.hone.Trained;
import dev.hone.eval.Evaluation;

/**
 * Three stages on the program's own records. SFT teaches the two possible answers, GRPO teaches which one fits an order,
 * and an evaluation compares both models on new orders. docs/java.md says how to run it.
 *
 * <p>Leaves out: a useful model. With one from the hub, drop the chat template and the high learning rates.
 */
void main() {
    List<Order> orders = IntStream.range(0, 120).mapToObj(id -> new Order(id, id % 2 == 0)).toList();
    List<Order> known = orders.subList(0, 100);
    Random random = new Random(1);

    Trained sft = Hone.sft("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml")
            .data(known.stream().map(order -> Demonstration.of(order.question(), random.nextBoolean() ? "yes" : "no")))
            .epochs(5).learningRate(1e-2).out(Path.of("runs/orders/sft")).overwrite(true).run();

    Trained tuned = Hone.grpo(sft).prompts(known, Order::question)
            .reward((order, reply) -> reply.text().equals(order.answer()) ? 1 : 0)
            .maxSteps(60).batchSize(64).maxCompletionLength(4).learningRate(3e-3)
            .out(Path.of("runs/orders/grpo")).overwrite(true).run();

    Evaluation.Result result = Hone.evaluate(tuned).against(sft).questions(orders.subList(100, 120), Order::question)
            .expected(Order::answer).maxCompletionLength(4).run();
    result.score("exact_match").lines().forEach(IO::println);
}

record Order(int id, boolean paid) {
    String question() { return "Ship order " + id + "? It is " + (paid ? "paid" : "still open"); }

    String answer() { return paid ? "yes" : "no"; }
}
