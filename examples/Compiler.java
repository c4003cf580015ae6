import dev.hone.Hone;
import dev.hone.Trained;

/**
 * A model learns to write Java that compiles. It first sees 24 expressions and then writes its own. The reward is 1 if
 * the compiler accepts the answer as the result of a method with the type that the prompt names. The run takes some
 * minutes, most of them in the compiler. docs/java.md says how to run it.
 *
 * <p>Leaves out: a useful model and a task. The test model learns a few short expressions, because any expression earns
 * the reward. passes_tests in docs/rewards.md also checks the results of a program.
 */
void main() {
    Trained learned = learn(100);
    learned.samples().forEach(sample -> IO.println(sample.prompt() + ": " + sample.before() + " → " + sample.after()));
    IO.println(learned.summary());
}

Trained learn(int steps) {
    Path expressions = Path.of("examples/expressions.jsonl");
    Trained shown = Hone.sft("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml").data(expressions)
            .epochs(40).learningRate(5e-3).out(Path.of("runs/compiler/shown")).overwrite(true).run();
    return Hone.grpo(shown).data(expressions)
            .reward("compiles(frame=\"class A { {prompt} f(int a, int b, String s) { return {code}; } }\")")
            .maxSteps(steps).batchSize(64).numGenerations(16).maxCompletionLength(24).learningRate(2e-3)
            .out(Path.of("runs/compiler/learned")).overwrite(true).run();
}
