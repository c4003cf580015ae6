package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.LoadedModel;
import dev.hone.cli.Results;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.SavedDType;
import dev.hone.train.settings.TrainMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** {@code hone merge}: merges an adapter into its base model. */
public final class MergeCommand extends Command {
    @SettingGroup("Merge")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of a LoRA adapter: a run's"
                    + " model, one of its checkpoints, or an adapter saved by PEFT. Prompt and prefix tuning cannot be"
                    + " merged.")
            Path model,
            @Setting(required = true, doc = "Folder for the merged model; new or empty.")
            Path out,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of the adapter's base model. Default: the base"
                    + " model that the adapter names.")
            Optional<Path> base,
            @Setting(value = "true", doc = "After QLoRA, merge into the dequantised weights, on which the adapter was"
                    + " trained. The run's manifest.json names their format. false = the original weights.")
            boolean asTrained,
            @Setting(value = "fp32", doc = "Number type of the saved model.")
            SavedDType saveDtype,
            @Setting(value = "5", min = 1e-6, doc = "Maximum size of a file of the saved model, in GB.")
            double maxShardSize) {}

    public MergeCommand() { super("merge", List.of(Settings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        LoadedModel.requireFolder(settings.model());
        Adapter.requireWhole(settings.model());
        new Checks().require(!Files.exists(settings.out()) || RunFiles.names(settings.out()).isEmpty(), "out",
                settings.out(), "an empty folder or a new one",
                "A model in this folder would be partly overwritten.").done();
        Path base = settings.base().orElseGet(() -> AdapterFolder.baseFolder(settings.model()));
        LoadedModel.requireFolder(base);
        if (AdapterFolder.isAdapter(base)) {
            throw new ModelException("the base " + base + " is an adapter: expected the complete model that "
                    + settings.model() + " belongs to");
        }
        Models.merge(settings.model(), base, settings.out(), new ModelFolder.Format(settings.saveDtype().dtype(),
                (long) (settings.maxShardSize() * 1e9)), codes(settings, terminal));
        terminal.result("model:  " + settings.out());
        return 0;
    }

    /** The quantisation of the run that has trained the adapter, if the adapter is in the folder of a run. */
    private static Quantisation codes(Settings settings, Terminal terminal) {
        Path manifest = new RunFolder(RunFiles.folderOf(settings.model().toAbsolutePath().normalize())).manifest();
        JsonNode run = Results.read(manifest, JsonNode.class).map(each -> each.path("configuration"))
                .orElse(MissingNode.getInstance());
        if (!run.path("train_mode").asString("").equals(TrainMode.QLORA.key())) { return Quantisation.NONE; }
        Map<String, Object> values = new HashMap<>();
        for (String key : List.of("train_mode", "quantisation", "quant_block_size", "double_quant")) {
            if (run.has(key)) { values.put(key, run.get(key).asString()); }
        }
        terminal.note(settings.asTrained()
                ? "merging into the dequantised weights of the QLoRA run, so the result is the trained model"
                : "warning: the adapter was trained on quantised weights, so the merged model differs from the trained"
                        + " one; --as_trained true gives the trained model");
        return settings.asTrained()
                ? ConfigReader.record(AdapterSettings.class, values).mergedCodes()
                : Quantisation.NONE;
    }
}
