import dev.hone.train.run.Hone;
import dev.hone.train.run.RunSummary;

/** Trains a tiny model from pairs (DPO) in the folder that the program is started in. */
public final class Train {
    private Train() {}

    public static void main(String[] args) throws Exception {
        RunSummary summary = Hone.train("model", "pairs.jsonl", "run").with("chat_template", "chatml")
                .with("max_steps", 2).run();
        System.out.println("steps " + summary.steps());
        System.out.println("Hone from " + Hone.class.getProtectionDomain().getCodeSource().getLocation().toURI()
                .getPath());
    }
}
