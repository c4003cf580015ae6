import dev.hone.Hone;
import dev.hone.Trained;
import java.nio.file.Path;

/** Trains a tiny model from pairs (DPO) in the folder that the program is started in. */
public final class Train {
    private Train() {}

    public static void main(String[] args) throws Exception {
        Trained trained = Hone.train("model").data(Path.of("pairs.jsonl")).out(Path.of("run"))
                .with("chat_template", "chatml").with("max_steps", 2).run();
        System.out.println("steps " + trained.steps());
        System.out.println("Hone from " + Hone.class.getProtectionDomain().getCodeSource().getLocation().toURI()
                .getPath());
    }
}
