package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.hub.ModelAverage;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.ModelProbe;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.SavedDType;

/** {@code hone merge}: merges an adapter into its base model, or averages models and adapters. */
public final class MergeCommand extends Command {
    @SettingGroup("Merge")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folders of LoRA adapters or of whole models: a run's"
                    + " model, its checkpoints, or those of other programs. Several are averaged."
                    + " Prompt and prefix tuning cannot be merged.")
            List<String> model,
            @Setting(doc = "Weight of each model; default: equal weights that add up to 1. With a base, each scales its model's"
                    + " difference to the base.")
            List<Double> weights,
            @Setting(required = true, doc = "Folder for the merged model; new or empty.")
            Path out,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of the model from which they were trained. Default: the base"
                    + " model that an adapter names.")
            Optional<Path> base,
            @Setting(value = "true", doc = "After QLoRA, merge into the dequantised weights, on which the adapter was"
                    + " trained. false = the original weights.")
            boolean asTrained,
            @Setting(value = "fp32", doc = "Number type of the saved model.")
            SavedDType saveDtype,
            @Setting(value = "5", min = 1e-6, doc = "Maximum size of a file of the saved model, in GB.")
            double maxShardSize) {
        Settings {
            new Checks().require(weights.isEmpty() || weights.size() == model.size(), "weights", weights,
                    "one number for each of the " + model.size() + " models").done();
        }

        Path first() { return Path.of(model.getFirst()); }

        ModelFolder.Format format() { return new ModelFolder.Format(saveDtype.dtype(), (long) (maxShardSize * 1e9)); }
    }

    public MergeCommand() { super("merge", List.of(Settings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        settings.model().forEach(model -> HubConfig.requireFolder(Path.of(model)));
        boolean single = settings.model().size() == 1 && settings.weights().stream().allMatch(weight -> weight == 1);
        if (single) { Adapter.requireWhole(settings.first()); }
        OutFolder.requireEmpty(settings.out());
        if (single) {
            mergeAdapter(settings, terminal);
        } else {
            average(settings);
        }
        terminal.result("model:  " + settings.out());
        return 0;
    }

    private static void average(Settings settings) {
        List<ModelAverage.Term> terms = new ArrayList<>();
        for (String name : settings.model()) {
            Path model = Path.of(name);
            boolean adapter = AdapterFolder.isAdapter(model);
            Path base = settings.base().filter(given -> adapter && !AdapterFolder.isAdapter(given))
                    .orElseGet(() -> AdapterFolder.weights(model));
            if (adapter) {
                Adapter.requireMergeable(Adapter.spec(model));
                TrainingRecord.requireBase(model, base);
            }
            terms.add(new ModelAverage.Term(model, base,
                    settings.weights().isEmpty()
                            ? 1.0 / settings.model().size()
                            : settings.weights().get(terms.size())));
        }
        Optional<Path> common = Optional.of(terms.getFirst().base())
                .filter(base -> terms.stream()
                        .allMatch(term -> term.base().equals(base) && !term.model().equals(base)));
        settings.base().or(() -> common).map(base -> ModelAverage.ofUpdates(terms, base))
                .orElseGet(() -> new ModelAverage(terms))
                .write(settings.out(), settings.format(), settings.asTrained());
    }

    private static void mergeAdapter(Settings settings, Terminal terminal) {
        Path base = settings.base().orElseGet(() -> AdapterFolder.baseFolder(settings.first()));
        HubConfig.requireFolder(base);
        if (AdapterFolder.isAdapter(base)) {
            throw new ModelException("the base " + base + " is an adapter: expected the complete model that "
                    + settings.first() + " belongs to");
        }
        if (settings.base().isEmpty()) { TrainingRecord.requireBase(settings.first(), base); }
        Quantisation quantisation = settings.asTrained() ? WeightFormat.trained(settings.first()) : Quantisation.NONE;
        if (!quantisation.equals(Quantisation.NONE)) {
            terminal.note("merging into the dequantised weights of the QLoRA run");
        }
        List<String> warnings = new ArrayList<>(Models.warnings(settings.first(), base, quantisation));
        if (!TrainingRecord.hasBase(settings.first(), base)) {
            warnings.add("the adapter was not trained on " + base + ", so the result is not the trained model");
        }
        warnings.forEach(warning -> terminal.note(Notice.warning("adapter", warning).line()));
        Optional<ModelProbe> trained = ModelProbe.read(settings.first());
        DType dtype = settings.saveDtype().dtype();
        Models.merge(settings.first(), base, settings.out(),
                settings.format(), quantisation);
        trained.ifPresent(probe -> compare(probe.roundedTo(dtype), settings, warnings.isEmpty(), terminal));
    }

    /** @param sameBase whether the base is that of the training, so that the outputs must agree */
    private static void compare(ModelProbe trained, Settings settings, boolean sameBase, Terminal terminal) {
        ModelProbe merged = ModelProbe.measure(settings.out());
        Optional<String> mismatch = trained.mismatch(merged);
        if (mismatch.isPresent() && sameBase) {
            throw new ModelException(
                    "the merged model in " + settings.out() + " is not the trained one: " + mismatch.get()
                            + ". Check the adapter with hone doctor --model " + settings.first());
        }
        terminal.note(String.format(Locale.ROOT, "outputs differ from those of the run by %.4f on average",
                trained.difference(merged)));
    }
}
