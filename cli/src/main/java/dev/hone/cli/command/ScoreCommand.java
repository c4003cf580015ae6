package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.pipeline.score.RewardData;
import dev.hone.pipeline.score.RewardRun;
import dev.hone.pipeline.score.ScoreSettings;
import dev.hone.pipeline.score.ScoredRow;
import dev.hone.tensor.ComputeDType;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;

/** {@code hone score}: classes, rewards or log-probs of existing texts. */
public final class ScoreCommand extends Command {
    @SettingGroup("Model")
    record Settings(
            @Setting(names = Setting.Names.MODEL, aliases = "model_name_or_path", doc = "Folder of a classifier, a reward"
                    + " model or a language model.")
            Optional<Path> model,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of a reward model or a classifier; instead of --model.")
            Optional<Path> reward,
            @Setting(value = "auto", doc = "Number type of the computation; auto = the fastest one for the"
                    + " device.")
            ComputeDType dtype,
            @Setting(value = "auto", doc = "Device: auto, cpu, cuda or cuda:N.")
            String device,
            @Setting(value = "0", min = 0, doc = "CPU threads per operation; 0 = the number of physical cores.")
            int threads) {
        Settings {
            new Checks().require(model.isPresent() != reward.isPresent(), model.isPresent() ? "reward" : "model",
                    model.isPresent() ? reward : model,
                    model.isPresent() ? "no value together with model" : "a model folder",
                    "Give one folder as model.").done();
        }

        ModelSettings files() {
            return new ModelSettings(reward.or(() -> model).orElseThrow(), dtype, device, threads);
        }
    }

    public ScoreCommand() {
        super("score", List.of(Settings.class, WeightSettings.class, ScoreSettings.class,
                LabelledSettings.class));
    }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claimFile(call.get(ScoreSettings.class).out());
    }

    @Override public int run(Call call, Terminal terminal) {
        ModelSettings files = call.get(Settings.class).files();
        ScoreSettings settings = call.get(ScoreSettings.class).of(files);
        LabelledSettings labelled = call.get(LabelledSettings.class);
        if (call.get(Settings.class).reward().isPresent() || ScoreConfig.isIn(files.model())) {
            settings.requireForReward();
            WeightSettings weights = call.get(WeightSettings.class);
            boolean asTrained = weights.quantisation() == WeightFormat.AUTO
                    || weights.quantisation() == WeightFormat.NONE
                    || weights.quantisation().of(files.model(), files.place())
                            .equals(WeightFormat.trained(files.model()));
            new Checks().require(asTrained, "quantisation", weights.quantisation(), "auto or none for a scorer",
                    "A reward model opens with the weights of its training.")
                    .require(weights.gpuLayers().isEmpty(), "gpu_layers", weights.gpuLayers().orElse(0),
                            "no value for a scorer", "The layers of reward models are not streamed.")
                    .done();
            RewardData data = RewardData.read(settings, labelled, files.model());
            try (Results results = new Results(settings.out(), terminal::result)) {
                RewardRun.run(data, files, weights.quantisation(), settings, labelled,
                        output(results, settings, terminal),
                        terminal::note);
                results.complete();
            }
            return 0;
        }
        settings.requireForLogProbs();
        labelled.requireFor(DataKind.DEMONSTRATIONS, settings.asData());
        Dataset dataset = DatasetReader.read(settings.data(),
                settings.readOptions().withImages(LoadedModel.images(files.model(), Optional.empty())), ReadMode.EACH);
        try (Results results = new Results(settings.out(), terminal::result);
                LoadedModel<Decoder> model = LoadedModel.open(files, call.get(WeightSettings.class),
                        settings.chatTemplate(), settings.chatTemplateKwargs(), terminal::note)) {
            ScoreRun run = new ScoreRun(model, dataset, settings);
            run.into(output(results, settings, terminal));
            results.complete();
            terminal.note(run.summary());
        }
        return 0;
    }

    /** A terminal gets a table for each batch of rows. Files and pipes get JSON. */
    private static Consumer<List<ScoredRow>> output(Results results, ScoreSettings settings, Terminal terminal) {
        if (settings.out().isPresent() || !terminal.onScreen()) { return ScoredRow.into(results); }
        return rows -> {
            Set<String> texts = ScoredRow.textColumns(rows);
            terminal.fittedTable(rows.stream().map(row -> row.cells(texts)).toList(), texts);
        };
    }
}
