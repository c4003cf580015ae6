package dev.hone.model.hub;

import module java.base;

import dev.hone.config.Internal;
import dev.hone.config.io.Closeables;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.family.TensorNames;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.head.ScorerReading;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.template.ScorerFolder;
import dev.hone.text.tokenizer.EndTokenFiles;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Opens saved models and adapters. For an adapter, it opens the base model and activates the adapter. Closing the model
 * also closes the adapter.
 */
public final class Models {
    private Models() {}

    /**
     * The hub for settings that name a model. It rejects unsupported model families, and accepts every
     * {@linkplain #folder path of a model}.
     */
    public static Hub names(Consumer<String> lines) {
        return Hub.here(lines).looking(folder -> {
            Families.requireKnown(folder);
            QuantisedFormat.of(folder); // refuses an unknown format before the weights are downloaded
        }).opening(Models::folder);
    }

    /** The folder of the model that a path means: that of a GGUF file, the model of a run, or else the path itself. */
    @Internal
    public static Path folder(Path path) {
        Path ofRun = path.resolve("model");
        return !holdsModel(path) && holdsModel(ofRun) ? ofRun : GgufFolder.of(path);
    }

    private static boolean holdsModel(Path folder) {
        return Files.isRegularFile(folder.resolve("config.json")) || AdapterFolder.isAdapter(folder);
    }

    /**
     * Opens a language model. The base of a QLoRA adapter is quantised as in its training.
     *
     * @param folder a model folder in Hugging Face format, or an adapter's folder ({@link AdapterFolder})
     * @param dtype compute type, independent of the type in the files
     * @throws ModelException if files are missing, if the configuration does not match the tensors, or if the base of
     *         an adapter has changed
     */
    public static Decoder decoder(Path folder, DType dtype, Device device) {
        return decoder(folder, dtype, device, WeightFormat.trained(folder));
    }

    /** Like {@link #decoder(Path, DType, Device)}, for a model that only answers. */
    public static Decoder decoder(Path folder, DType dtype, Device device, WeightFormat format) {
        Quantisation quantisation = format.of(folder, device);
        MergedQlora.loss(folder, quantisation).ifPresent(warning -> Log.notice(Notice.warning("model", warning)));
        return decoder(folder, dtype, device, quantisation);
    }

    /** Like {@link #decoder(Path, DType, Device)}, with quantised layer matrices. */
    public static Decoder decoder(Path folder, DType dtype, Device device, Quantisation quantisation) {
        ScoreConfig.requireNone(folder);
        GpuWeights.require(folder, dtype, device, quantisation);
        if (!AdapterFolder.isAdapter(folder)) { return Decoder.load(folder, dtype, device, quantisation); }
        return with(restored(Decoder.load(base(folder, quantisation), dtype, device, quantisation), folder), folder);
    }

    /** Finds the base of an adapter, and logs if its quantisation differs from that of the training. */
    private static Path base(Path adapter, Quantisation quantisation) {
        Path base = AdapterFolder.baseFolder(adapter);
        warnings(adapter, base, quantisation).forEach(warning -> Log.notice(Notice.warning("adapter", warning)));
        return base;
    }

    /** The reasons why an adapter, with its base in this quantisation, is not the model that was trained. */
    @Internal
    public static List<String> warnings(Path adapter, Path base, Quantisation quantisation) {
        List<String> warnings = new ArrayList<>();
        Quantisation trained = WeightFormat.trained(adapter);
        if (!WeightFormat.agree(trained, Quantisation.NONE) && !trained.equals(quantisation)) {
            warnings.add("the adapter " + adapter + " was trained with " + describe(trained) + ", but its base " + base
                    + " now has "
                    + describe(quantisation) + ", so the model differs from the trained one");
        }
        return warnings;
    }

    private static String describe(Quantisation format) {
        return "quantisation " + format.kind().name().toLowerCase(Locale.ROOT) + (format.kind() == Quantisation.Kind.NF4
                ? " (quant_block_size " + format.block() + ", double_quant " + format.nested() + ")"
                : "");
    }

    /** Whether a folder holds an adapter that can use the open weights of this base and still be the trained model. */
    @Internal
    public static boolean sharesBase(Path adapter, Path weights, Quantisation quantisation) {
        if (!AdapterFolder.standsOn(adapter, weights)) { return false; }
        Quantisation trained = WeightFormat.trained(adapter);
        return WeightFormat.agree(trained, Quantisation.NONE) || trained.equals(quantisation);
    }

    /**
     * Opens a language model for inference that is larger than the memory of its device. The matrices of the upper
     * layers stay in main memory, and each pass copies them to the device, one layer at a time.
     *
     * @param resident number of lower layers that stay on the device
     * @throws ModelException also for quantised weights
     */
    public static Decoder streamed(Path folder, DType dtype, Device device, int resident) {
        if (QuantisedFormat.of(AdapterFolder.weights(folder)).isPresent()) {
            throw new ModelException("the weights in " + folder + " are quantised, expected dense ones with gpu_layers:"
                    + " remove gpu_layers, or take the model that was quantised");
        }
        Decoder model = CheckpointSource.leaving(new ArrayList<>(),
                () -> decoder(folder, dtype, device, Quantisation.NONE));
        Closeables.closeOnFailure(model::close, () -> {
            for (int layer = 0; layer < model.matrices().size(); layer++) {
                model.matrices().get(layer).stream().filter(Tensor::isSharded)
                        .forEach(layer < resident ? Tensor::keep : Tensor::offload);
            }
        });
        return model;
    }

    /**
     * Opens a model with a score head. The folder or its adapter must contain the head.
     *
     * @throws ModelException like {@link #decoder(Path, DType, Device)}
     */
    public static RewardModel reward(Path folder, DType dtype, Device device) {
        return reward(folder, dtype, device, WeightFormat.AUTO);
    }

    /**
     * @param format of an adapter's base. A whole reward model is only quantised with {@link WeightFormat#INT8}. With
     *         this format, a CPU multiplies in integers.
     */
    public static RewardModel reward(Path folder, DType dtype, Device device, WeightFormat format) {
        boolean adapter = AdapterFolder.isAdapter(folder);
        Quantisation quantisation = adapter || format == WeightFormat.INT8
                ? format.of(folder, device)
                : Quantisation.NONE;
        GpuWeights.require(folder, dtype, device, quantisation);
        RewardModel model = adapter
                ? reward(folder, base(folder, quantisation), dtype, device, quantisation)
                : RewardModel.load(folder, dtype, device, quantisation);
        if (format == WeightFormat.INT8) {
            model.backbone().body().linears().stream().filter(Linear::isPacked).forEach(linear -> linear.layOut(1));
        }
        return model;
    }

    private static RewardModel reward(Path adapter, Path base, DType dtype, Device device, Quantisation quantisation) {
        return reward(adapter, base, new ScorerLoader(base, dtype, device, quantisation), Adapter::load);
    }

    /**
     * A language model in memory whose frozen weights can be shared by adapters on the same base.
     *
     * @param weights the folder from which it was opened
     * @param quantisation with which it was opened
     */
    public record Resident(Decoder model, Path weights, Quantisation quantisation) {
        /** Whether the folder holds an adapter on these weights, and the weights are frozen. */
        public boolean carries(Path folder) {
            return model.adapter().isPresent() && sharesBase(folder, weights, quantisation);
        }

        /** Whether these weights are frozen, and the folder holds them or an adapter on them, in any quantisation. */
        @Internal
        public boolean hasBaseOf(Path folder) {
            return model.adapter().isPresent() && AdapterFolder.weights(folder).toAbsolutePath().normalize()
                    .equals(weights.toAbsolutePath().normalize());
        }
    }

    /** Opens a language model on the weights of another that {@linkplain Resident#hasBaseOf has its base}. */
    @Internal
    public static Decoder decoder(Path folder, Resident base) {
        Decoder model = Decoder.sharing(base.weights, base.model);
        return AdapterFolder.isAdapter(folder) ? with(model, folder) : model;
    }

    /**
     * Opens a model with a score head from an adapter, and shares the weights of a language model that
     * {@linkplain Resident#carries carries} the adapter.
     */
    public static RewardModel reward(Path adapter, Resident base) {
        return reward(adapter, base(adapter, base.quantisation), new ScorerLoader(base.weights, base.model),
                Adapter::load);
    }

    private static RewardModel reward(Path adapter, Path base, ScorerLoader loader, BiConsumer<Model, Path> load) {
        HubConfig scoring = AdapterFolder.scoring(adapter, base);
        int labels = Adapter.labels(adapter).orElseGet(() -> ScoreConfig.labels(scoring));
        HeadOptions head = new HeadOptions(labels, ScoreConfig.pooling(scoring), ScoreConfig.padToken(scoring),
                Optional.of(ScoreConfig.meaning(scoring)), 0, ScoreConfig.roleEmbeddings(scoring));
        ScorerReading reading = ScorerReading.of(adapter, scoring);
        RewardModel model = with(loader.start(head, Optional.of(scoring)).reading(reading), adapter, load);
        if (scoring.flag(RewardModel.SEES, false)) { model.backbone().vision().load(); }
        model.readSaved(scoring);
        return model;
    }

    /**
     * Merges a saved adapter into its base and saves the result as a model. The base has the values of the training,
     * in float32. It gets additional rows if tokens were added before training. The tokenizer and chat template are
     * copied, too; the adapter's files take precedence over the base's.
     *
     * @param out folder for the merged model
     * @throws ModelException if the adapter was trained on another base, or consists of virtual tokens
     */
    public static void merge(Path adapter, Path base, Path out, ModelFolder.Format format) {
        TrainingRecord.requireBase(adapter, base);
        merge(adapter, base, out, format, WeightFormat.trained(adapter));
    }

    /**
     * As {@link #merge(Path, Path, Path, ModelFolder.Format)}, into the dequantised weights. With the quantisation of a
     * QLoRA run, the result is the model that the run has trained. This method accepts any base that fits.
     */
    public static void merge(Path adapter, Path base, Path out, ModelFolder.Format format, Quantisation codes) {
        Adapter.requireMergeable(Adapter.spec(adapter));
        boolean asTrained = TrainingRecord.hasBase(adapter, base) && warnings(adapter, base, codes).isEmpty();
        boolean scores = AdapterFolder.scores(adapter);
        OptionalInt tokens = OptionalInt.empty();
        if (!scores) {
            TensorNames names = Families.decoder(HubConfig.read(base)).names();
            tokens = Adapter.tokens(adapter,
                    List.of(names.words(), names.stored().inWrapper(names.words(), HubConfig.read(base)),

                            names.head().orElse(names.words())));
        }
        if (tokens.isPresent() && tokens.getAsInt() > HubConfig.read(base).count("vocab_size")) {
            Path grown = out.resolveSibling(out.getFileName() + ".base");
            try {
                NewModel.resize(base, tokens.getAsInt(), Map.of(), grown, ModelFolder.Format.of(DType.FLOAT32));
                save(adapter, grown, out, format, codes);
            } finally {
                HubFolder.remove(grown);
            }
        } else {
            save(adapter, base, out, format, codes);
        }
        HubFolder.copy(adapter, out, QValueHeads.FILE);
        copyText(adapter, base, out, scores);
        TrainingRecord.read(adapter).merged(MergedQlora.record(base, codes)).write(out);
        if (asTrained) { ModelProbe.read(adapter).ifPresent(probe -> probe.roundedTo(format.dtype()).write(out)); }
    }

    /** Gives a merged model the tokenizer, the chat template and the end token of its adapter. */
    static void copyText(Path adapter, Path base, Path out, boolean scores) {
        boolean complete = TrainingRecord.isIn(adapter) && Tokenizer.file(adapter).isPresent();
        if (!complete) { HubFolder.copyCompanions(base, out); }
        HubFolder.copyCompanions(adapter, out);
        if (Tokenizer.file(out).isEmpty()) { return; }
        Vocabulary vocabulary = Vocabulary.read(out);
        if (!complete) { TrainingRecord.completeTemplate(adapter, out, vocabulary); }
        if (scores) {
            new ScorerFolder(out).hidePairTemplate();
            return;
        }
        EndTokenFiles.merge(base, out);
        if (!complete) { vocabulary.eos().ifPresent(end -> EndTokenFiles.name(out, end)); }
    }

    private static void save(Path adapter, Path base, Path out, ModelFolder.Format format, Quantisation codes) {
        try (Model model = forMerging(adapter, base, codes)) {
            if (Files.exists(out.resolve("config.json"))) { // the result may replace the files of its base
                model.parameters().stream().map(Parameter::value).filter(Tensor::isSharded).forEach(Tensor::keep);
            }
            ModelFolder.saveDequantised(model, out, format, parameter -> parameter.value().here());
        }
    }

    /** Each layer stays in its file until it is written. Only the codes of a quantised folder are in memory together. */
    static Model forMerging(Path adapter, Path base, Quantisation codes) {
        Supplier<Model> open = () -> CheckpointSource.leaving(new ArrayList<>(), () -> !AdapterFolder.isAdapter(adapter)
                ? whole(base, codes)
                : AdapterFolder.scores(adapter)
                        ? reward(adapter, base, new ScorerLoader(base, DType.FLOAT32, Device.CPU, codes),
                                Adapter::loadOnAnyBase)
                        : with(restored(Decoder.load(base, DType.FLOAT32, Device.CPU, codes), adapter), adapter,
                                Adapter::loadOnAnyBase));
        boolean rounds = !WeightFormat.agree(codes, Quantisation.NONE) && QuantisedFormat.of(base).isEmpty();
        return rounds ? CheckpointSource.dequantising(open) : open.get();
    }

    private static Model whole(Path folder, Quantisation codes) {
        return ScoreConfig.isIn(folder)
                ? RewardModel.load(folder, DType.FLOAT32, Device.CPU, codes)
                : Decoder.load(folder, DType.FLOAT32, Device.CPU, codes);
    }

    private static Decoder restored(Decoder base, Path adapter) {
        Closeables.closeOnFailure(base::close, () -> Adapter.restoreTables(base, adapter));
        return base;
    }

    private static <M extends Model> M with(M base, Path adapter) { return with(base, adapter, Adapter::load); }

    private static <M extends Model> M with(M base, Path adapter, BiConsumer<Model, Path> load) {
        Closeables.closeOnFailure(base::close, () -> load.accept(base, adapter));
        return base;
    }
}
