import module java.base;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/**
 * Supervised fine-tuning from Java, with settings as records. {@code hone sft} uses the same records, so every key of
 * docs/settings.md is available. Omitted keys have their defaults.
 *
 * <p>Leaves out: a useful model and an evaluation ({@code eval_split}). The test model has 25,000 parameters and can
 * only memorise the capitals in capitals.jsonl.
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/Sft.java testkit/src/main/resources/golden/runs/init examples/capitals.jsonl runs/capitals
 * </pre>
 *
 * Last lines (4 seconds on one core):
 *
 * <pre>
 * FINISHED after 200 steps, loss 0.0288
 * What is the capital of France? → Paris
 * What is the capital of Poland? → Warsaw
 * What is the capital of Ireland? → Dublin
 * model in runs/capitals/model, page about the run in runs/capitals/report.html
 * </pre>
 */
public final class Sft {
    private Sft() {}

    public static void main(String[] args) {
        if (args.length != 3) {
            System.err.println("found " + args.length + " words, expected three: a model folder, a file of rows, and"
                    + " a folder for the run");
            System.exit(2);
        }
        JobSettings settings = Methods.settings("sft",
                Map.of("model", args[0], "data", List.of(args[1]), "out", args[2],
                        "chat_template", "chatml", "num_train_epochs", 100, "learning_rate", 5e-3, "lr_scheduler_type",
                        "cosine"));
        RunSummary summary = Recipes.job(settings, TrainingJob.RunContext.program()).run();
        System.out.printf("%s after %d steps, loss %.4f%n", summary.end(), summary.steps(),
                summary.metrics().get("loss"));
        for (BeforeAfter sample : summary.samples()) { System.out.println(sample.prompt() + " → " + sample.after()); }
        System.out.println("model in " + summary.model() + ", page about the run in " + summary.report());
    }
}
