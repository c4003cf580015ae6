import dev.hone.Hone;
import dev.hone.Trained;

/**
 * GRPO with a lambda as the reward. The model samples eight answers to each prompt and learns from the better ones.
 * docs/java.md says how to run it.
 *
 * <p>Leaves out: a useful reward. This one is the share of vowels in an answer, which even the test model can raise. A
 * real reward compares the answer with its row, runs tests, or calls a service.
 */
void main() {
    Trained run = Hone.grpo("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml")
            .data(Path.of("examples/capitals.jsonl"))
            .reward("vowels", (row, reply) -> vowels(reply.text()))
            .maxSteps(20).batchSize(32).maxCompletionLength(12).learningRate(1e-2)
            .onProgress(now -> IO.println("step %d: reward %.3f".formatted(now.step(), now.metrics().get("reward"))))
            .out(Path.of("runs/vowels")).overwrite(true).run();

    IO.println("every answer is in " + run.folder().resolve("rollouts.jsonl"));
}

double vowels(String text) {
    long letters = text.chars().filter(Character::isLetter).count();
    return (double) text.chars().filter(c -> "aeiou".indexOf(c) >= 0).count() / Math.max(1, letters);
}
