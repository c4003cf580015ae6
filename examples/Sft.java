import dev.hone.Hone;
import dev.hone.Trained;
import dev.hone.train.optim.Schedule;

/**
 * Supervised fine-tuning on a file: the model learns the capitals of some countries. docs/java.md says how to run it.
 *
 * <p>Leaves out: a useful model. The test model has 25,000 parameters, so it needs many epochs and a high rate.
 */
void main() {
    Trained run = Hone.sft("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml")
            .data(Path.of("examples/capitals.jsonl"))
            .epochs(100).learningRate(5e-3).lrSchedulerType(Schedule.Kind.COSINE)
            .out(Path.of("runs/capitals")).overwrite(true).run();

    IO.println(run.summary());
    run.samples().forEach(sample -> IO.println(sample.prompt() + " → " + sample.after()));
    IO.println("model in " + run.model() + ", report in " + run.report());
}
