import module java.base;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.Methods;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;

/**
 * Trains a reward model from Java and scores answers with it. A language model gets a score head and learns from pairs
 * of a better and a worse answer. The keys are the same as for {@code hone reward}.
 *
 * <p>Leaves out: a useful model and an evaluation. The test model memorises capital-pairs.jsonl, in which every answer
 * is right once and wrong once, so the accuracy only shows that it learned. {@code eval_split} holds out pairs, and
 * {@code hone score --reward} compares a model with baselines such as "prefer the longer answer".
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/RewardModel.java testkit/src/main/resources/golden/runs/init examples/capital-pairs.jsonl runs/reward
 * </pre>
 *
 * Last lines:
 *
 * <pre>
 * FINISHED after 100 steps, accuracy 1.00, margin 8.53
 * 4.472 for chosen: user What is the capital of France? assistant Paris
 * -4.803 for rejected: user What is the capital of France? assistant Rome
 * </pre>
 */
public final class RewardModel {
    private RewardModel() {}

    public static void main(String[] args) {
        if (args.length != 3) {
            System.err.println("found " + args.length + " words, expected three: a model folder, a file of pairs, and"
                    + " a folder for the run");
            System.exit(2);
        }
        JobSettings settings = Methods.settings("reward", Map.of("model", args[0], "data", List.of(args[1]), "out",
                args[2], "chat_template", "chatml", "num_train_epochs", 50, "learning_rate", 5e-3));
        RunSummary summary = Recipes.job(settings, TrainingJob.RunContext.program()).run();
        System.out.printf("%s after %d steps, accuracy %.2f, margin %.2f%n", summary.end(), summary.steps(),
                summary.metrics().get("accuracy"), summary.metrics().get("margin"));
        for (BeforeAfter sample : summary.samples()) {
            System.out.println(sample.after() + " for " + sample.prompt().replace('\n', ' '));
        }
        System.out.println("model in " + summary.model() + ", page about the run in " + summary.report());
    }
}
