import dev.hone.Hone;
import dev.hone.Trained;

/**
 * Trains a reward model, which gives the better answer of a pair the higher score. To learn from it, give the result to
 * rewardModel of Hone.ppo or Hone.grpo. docs/java.md says how to run it.
 *
 * <p>Leaves out: held-out pairs (evalSplit). They show whether the scores mean anything for new answers.
 */
void main() {
    Trained run = Hone.reward("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml")
            .data(Path.of("examples/capital-pairs.jsonl"))
            .epochs(50).learningRate(5e-3)
            .out(Path.of("runs/reward")).overwrite(true).run();

    IO.println("accuracy %.2f".formatted(run.metric("accuracy")));
    run.samples().forEach(sample -> IO.println(sample.after() + " for " + sample.prompt().replace('\n', ' ')));
}
