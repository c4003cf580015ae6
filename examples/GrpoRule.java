import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.Methods;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;

/**
 * GRPO with a Java lambda as the reward. The model samples eight answers to each prompt and learns from the better
 * ones. The keys are the same as for {@code hone grpo}. Rewards from the program are added to the rewards in the
 * settings.
 *
 * <p>Leaves out: a useful reward. This one is the share of vowels in an answer, which even the test model with 25,000
 * parameters can raise. A real reward compares the answer with a column of the row
 * ({@code input.facts().get("answer")}), runs tests, or calls a service.
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/GrpoRule.java testkit/src/main/resources/golden/runs/init examples/capitals.jsonl runs/vowels
 * </pre>
 *
 * Last lines:
 *
 * <pre>
 * FINISHED after 20 steps, reward 0.460
 * every answer in runs/vowels/rollouts.jsonl, page in runs/vowels/report.html
 * </pre>
 */
public final class GrpoRule {
    private GrpoRule() {}

    public static void main(String[] args) {
        if (args.length != 3) {
            System.err.println("found " + args.length + " words, expected three: a model folder, a file of prompts, and"
                    + " a folder for the run");
            System.exit(2);
        }
        NamedReward vowels = NamedReward.of("vowels", input -> {
            long letters = input.completion().chars().filter(Character::isLetter).count();
            long found = input.completion().chars().filter(c -> "aeiou".indexOf(c) >= 0).count();
            return Score.of((double) found / Math.max(1, letters));
        });
        JobSettings settings = Methods.settings("grpo", Map.of("model", args[0], "data", List.of(args[1]), "out",
                args[2], "chat_template", "chatml", "max_steps", 20, "per_device_train_batch_size", 32,
                "max_completion_length", 12, "learning_rate", 1e-2, "samples", 0));
        RunSummary summary = Recipes.job(settings, TrainingJob.RunContext.program(), List.of(vowels)).run();
        System.out.printf("%s after %d steps, reward %.3f%n", summary.end(), summary.steps(),
                summary.metrics().get("reward"));
        System.out.println("every answer in " + Path.of(args[2], "rollouts.jsonl") + ", page in " + summary.report());
    }
}
