import module java.base;
import dev.hone.reward.Score;
import dev.hone.train.run.Hone;
import dev.hone.train.run.RunSummary;

/**
 * Trains with one call that chooses the method, like {@code hone train}. Here a lambda rewards short answers, so the
 * method is GRPO. Without a reward the data decides: DPO for pairs, KTO for labelled answers, ILQL for answers with
 * scores, and SFT for demonstrations.
 *
 * <p>Leaves out: a useful model. To choose the method yourself, use {@code Methods.settings("dpo", …)} as in Dpo.java.
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/Train.java testkit/src/main/resources/golden/runs/init examples/capitals.jsonl runs/brief
 * </pre>
 *
 * Last lines:
 *
 * <pre>
 * Mean reward rose from -31.1 to -28.7 in 21 s; answers are as long as before
 * model in runs/brief/model, page about the run in runs/brief/report.html
 * </pre>
 */
public final class Train {
    private Train() {}

    public static void main(String[] args) {
        if (args.length != 3) {
            System.err.println("found " + args.length + " words, expected three: a model folder, a file of rows, and"
                    + " a folder for the run");
            System.exit(2);
        }
        RunSummary summary = Hone.train(args[0], args[1], args[2])
                .reward("brief", input -> Score.of(-input.completion().length()))
                .with("chat_template", "chatml").with("max_completion_length", 12).with("learning_rate", 1e-2)
                .with("max_steps", 20).run();
        System.out.println(summary.changed());
        System.out.println("model in " + summary.model() + ", page about the run in " + summary.report());
    }
}
