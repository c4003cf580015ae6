import module java.base;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.Methods;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;

/**
 * Direct preference optimisation from Java. The model learns to prefer the better answer of each pair and stays close
 * to its reference model. The keys are the same as for {@code hone dpo}. Replace dpo by {@code simpo}, {@code orpo} or
 * {@code kto} to use that method and its keys.
 *
 * <p>Leaves out: a useful model, an evaluation, and the fine-tuning that usually comes first ({@code hone sft}). The
 * test model is untrained, and the DPO loss only separates the two answers of a pair. {@code rpo_alpha} therefore also
 * trains it on the better answers.
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/Dpo.java testkit/src/main/resources/golden/runs/init examples/capital-pairs.jsonl runs/dpo
 * </pre>
 *
 * Last lines:
 *
 * <pre>
 * FINISHED after 200 steps, rewards/margins 6.09
 * What is the capital of France? → Paris, before: )))))))))))))))))))))))))))))))))))))))))))))))))
 * </pre>
 */
public final class Dpo {
    private Dpo() {}

    public static void main(String[] args) {
        if (args.length != 3) {
            System.err.println("found " + args.length + " words, expected three: a model folder, a file of pairs, and"
                    + " a folder for the run");
            System.exit(2);
        }
        JobSettings settings = Methods.settings("dpo", Map.of("model", args[0], "data", List.of(args[1]), "out",
                args[2], "chat_template", "chatml", "num_train_epochs", 100, "learning_rate", 5e-3,
                "rpo_alpha", 1, "lr_scheduler_type", "cosine"));
        RunSummary summary = Recipes.job(settings, TrainingJob.RunContext.program()).run();
        System.out.printf("%s after %d steps, rewards/margins %.2f%n", summary.end(), summary.steps(),
                summary.metrics().get("rewards/margins"));
        for (BeforeAfter sample : summary.samples()) {
            System.out.println(
                    sample.prompt() + " → " + sample.after() + ", before: " + sample.before().replace('\n', ' '));
        }
        System.out.println("model in " + summary.model() + ", page about the run in " + summary.report());
    }
}
