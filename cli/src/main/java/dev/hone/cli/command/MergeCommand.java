package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.ModelProbe;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.SavedDType;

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
                    + " trained. false = the original weights.")
            boolean asTrained,
            @Setting(value = "fp32", doc = "Number type of the saved model.")
            SavedDType saveDtype,
            @Setting(value = "5", min = 1e-6, doc = "Maximum size of a file of the saved model, in GB.")
            double maxShardSize) {}

    public MergeCommand() { super("merge", List.of(Settings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        HubConfig.requireFolder(settings.model());
        Adapter.requireWhole(settings.model());
        OutFolder.requireEmpty(settings.out());
        Path base = settings.base().orElseGet(() -> AdapterFolder.baseFolder(settings.model()));
        HubConfig.requireFolder(base);
        if (AdapterFolder.isAdapter(base)) {
            throw new ModelException("the base " + base + " is an adapter: expected the complete model that "
                    + settings.model() + " belongs to");
        }
        if (settings.base().isEmpty()) { TrainingRecord.requireBase(settings.model(), base); }
        Quantisation quantisation = settings.asTrained() ? WeightFormat.trained(settings.model()) : Quantisation.NONE;
        if (!quantisation.equals(Quantisation.NONE)) {
            terminal.note("merging into the dequantised weights of the QLoRA run");
        }
        List<String> warnings = new ArrayList<>(Models.warnings(settings.model(), base, quantisation));
        if (!TrainingRecord.hasBase(settings.model(), base)) {
            warnings.add("the adapter was not trained on " + base + ", so the result is not the trained model");
        }
        warnings.forEach(warning -> terminal.note(Notice.warning("adapter", warning).line()));
        Optional<ModelProbe> trained = ModelProbe.read(settings.model());
        DType dtype = settings.saveDtype().dtype();
        Models.merge(settings.model(), base, settings.out(),
                new ModelFolder.Format(dtype, (long) (settings.maxShardSize() * 1e9)), quantisation);
        trained.ifPresent(probe -> compare(probe.roundedTo(dtype), settings, warnings.isEmpty(), terminal));
        terminal.result("model:  " + settings.out());
        return 0;
    }

    /** @param sameBase whether the base is that of the training, so that the outputs must agree */
    private static void compare(ModelProbe trained, Settings settings, boolean sameBase, Terminal terminal) {
        ModelProbe merged = ModelProbe.measure(settings.out());
        Optional<String> mismatch = trained.mismatch(merged);
        if (mismatch.isPresent() && sameBase) {
            throw new ModelException(
                    "the merged model in " + settings.out() + " is not the trained one: " + mismatch.get()
                            + ". Check the adapter with hone doctor --model " + settings.model());
        }
        terminal.note(String.format(Locale.ROOT, "outputs differ from those of the run by %.4f on average",
                trained.difference(merged)));
    }
}
