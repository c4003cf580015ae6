package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** {@code hone quickstart}: trains a small model on generated data. */
public final class QuickstartCommand extends Command {
    @SettingGroup("Quickstart")
    record Settings(
            @Setting(value = "hone-quickstart", doc = "Folder for all files. Finished stages are not repeated.")
            Path out,
            @Setting(value = "false", doc = "Run all stages again, even if they are finished.")
            boolean overwrite,
            @Setting(value = "7", doc = "Seed of the questions and of all sampling.")
            long seed,
            @Setting(value = "0", min = 0, max = 1, doc = "Share of the usual number of steps, for slow"
                    + " machines; 0 = chosen from this machine's speed.")
            double size,
            @Setting(value = "false", doc = "Train the initial model from random weights as well; takes about"
                    + " half an hour on two cores.")
            boolean fromScratch,
            @Setting(value = "0", min = 0, doc = "Number of threads; 0 = one for each core.")
            int threads) {}

    /** Amounts of data and training; the defaults are in quickstart.yaml. */
    @SettingGroup("Amount of data and training")
    record Amounts(
            @Setting(min = 20, doc = "Number of texts for training a new initial model; 100000 if only width or"
                    + " layers is set. Implies from_scratch.")
            Optional<Integer> documents,
            @Setting(min = 32, doc = "Hidden size of this model, a multiple of 32. Implies from_scratch.")
            Optional<Integer> width,
            @Setting(min = 1, doc = "Number of layers of this model. Implies from_scratch.")
            Optional<Integer> layers,
            @Setting(min = 20, doc = "Number of demonstrations for fine-tuning.")
            Optional<Integer> instructions,
            @Setting(above = 0, doc = "Passes over the demonstrations.")
            Optional<Double> epochs,
            @Setting(min = 20, doc = "Number of preference pairs.")
            Optional<Integer> pairs,
            @Setting(min = 1, doc = "Number of training steps with the reward model.")
            Optional<Integer> rewardSteps) {
        Amounts { new Checks().require(width.orElse(32) % 32 == 0, "width", width, "a multiple of 32").done(); }

        boolean ofStart() { return documents.isPresent() || width.isPresent() || layers.isPresent(); }

        /** The flags that determine the stages. */
        String words() {
            Map<String, Object> given = ConfigWriter.toMap(this);
            given.keySet().removeAll(List.of("documents", "width", "layers"));
            return given.entrySet().stream().map(flag -> " --" + flag.getKey() + " " + flag.getValue())
                    .collect(Collectors.joining());
        }
    }

    public QuickstartCommand() { super("quickstart", List.of(Settings.class, Amounts.class)); }

    @Override public int run(Call call, Terminal terminal) { return new Quickstart(call, terminal).run(); }
}
