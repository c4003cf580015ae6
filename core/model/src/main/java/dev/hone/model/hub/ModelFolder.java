package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.family.TensorNames;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.ExpertTensors;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.tensor.safetensors.TensorInfo;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes a model in the format of Hugging Face's {@code save_pretrained}: configuration, generation defaults and
 * weights in safetensors.
 */
public final class ModelFolder {
    private static final Set<String> OTHERS = Set.of("config.json", AdapterFolder.CONFIG, AdapterFolder.WEIGHTS,
            QValueHeads.FILE, TrainingRecord.FILE);
    private static final Pattern WEIGHTS = Pattern.compile("model(-\\d+-of-\\d+)?\\.safetensors(\\.index\\.json)?");
    private static final Pattern UNFINISHED = Pattern.compile("\\.[0-9a-f-]{36}\\.tmp$");

    private ModelFolder() {}

    /** Whether a file belongs to a saved model. All other files in the folder are the user's. */
    public static boolean isPart(String file) {
        String name = UNFINISHED.matcher(file).replaceFirst("");
        return HubFolder.companions().contains(name) || OTHERS.contains(name) || WEIGHTS.matcher(name).matches();
    }

    /** The number type and maximum file size of the saved weights. */
    public record Format(DType dtype, long shardBytes) {
        public static Format of(DType dtype) { return new Format(dtype, SafetensorsWriter.DEFAULT_SHARD_BYTES); }
    }

    public static void save(Model model, Path folder, Format format) { save(model, folder, format, Parameter::value); }

    /**
     * Writes a model with the value that {@code weights} returns for each parameter, for example the float32 master
     * weights of a training run. A reward model is saved as Hugging Face's {@code …ForSequenceClassification}.
     *
     * <p>A multimodal model stays whole: the tensors of its other parts, its configuration and its processor files are
     * copied from the folder from which it was opened. So are the layers for multi-token prediction.
     *
     * <p>An active adapter is merged into the saved weights. If embedding and head share a table and the adapter
     * changes only one of them, both are saved separately. To save the model without the adapter, deactivate it first.
     * To save only the adapter, use {@link Adapter#save}.
     *
     * @throws ModelException if the model's layers are quantised, see {@link #saveDequantised}
     */
    public static void save(Model model, Path folder, Format format, Function<Parameter, Tensor> weights) {
        if (!model.quantised().isEmpty()) {
            throw new ModelException("the model's layers are quantised, so it has no full weights to save in " + folder
                    + ". Save the adapter instead, or call saveDequantised to write the dequantised weights with the"
                    + " active adapter merged. These differ from the original weights");
        }
        saveDequantised(model, folder, format, weights);
    }

    /**
     * Writes a model with quantised layers as a dense model. It saves the dequantised values, which differ from the
     * original weights by the quantisation error. An active adapter was trained on these values and is merged into
     * them. To save memory, matrices are dequantised one after the other.
     */
    public static void saveDequantised(Model model, Path folder, Format format, Function<Parameter, Tensor> weights) {
        HubFolder.create(folder);
        ObjectNode config = model.savedConfig();
        HubConfig source = model.backbone().config();
        TensorNames names = Families.of(source).names();
        List<SafetensorsEntry> entries = ExpertTensors.stacked(entries(model, config, format.dtype(), weights),
                names.stored().experts());
        config.remove(List.of("torch_dtype", QuantisedFormat.KEY));
        config.put("dtype", format.dtype().name().toLowerCase(Locale.ROOT));
        // transformers has no class for scores for most wrappers, so only a reward model that sees stays whole
        boolean textOnly = model instanceof RewardModel && !model.backbone().vision().isUsed();
        Optional<Path> origin = textOnly ? Optional.empty() : origin(source);
        if (origin.isEmpty()) {
            write(folder, entries, config, format);
            return;
        }
        try (StoredTensors stored = StoredTensors.ofModel(origin.get())) {
            String words = names.stored().find(names.words(), stored::contains).orElse(names.words());
            List<SafetensorsEntry> all = new ArrayList<>();
            for (SafetensorsEntry entry : entries) {
                boolean scores = model instanceof RewardModel && !entry.name().startsWith(names.stored().root());
                String name = scores || StoredNames.isOtherPart(entry.name())
                        ? names.stored().find(entry.name(), stored::contains).orElse(entry.name())
                        : names.stored().spelledLike(words, entry.name());
                all.add(new SafetensorsEntry(name, entry.dtype(), entry.shape(), entry.source()));
            }
            Set<String> own = all.stream().map(SafetensorsEntry::name).collect(Collectors.toSet());
            stored.names().stream().filter(name -> names.stored().isKept(name) && !own.contains(name))
                    .forEach(name -> all.add(copy(stored, name, format.dtype())));
            // a checkpoint of a run has the configuration of the wrapper, but only the text side
            boolean whole = source.isWrapped() && (!words.equals(names.words())
                    || all.stream().anyMatch(entry -> names.stored().isKept(entry.name())));
            write(folder, all, whole ? source.wrapped(config) : config, format);
            if (whole) { HubFolder.processorFiles().forEach(name -> HubFolder.copy(origin.get(), folder, name)); }
        }
    }

    /** The folder that has the tensors which the model did not load, and the spelling of all names. */
    private static Optional<Path> origin(HubConfig config) {
        return config.folder().filter(folder -> config.isWrapped() || Stream.of("", ".index.json")
                .anyMatch(ending -> Files.isRegularFile(folder.resolve("model.safetensors" + ending))));
    }

    private static SafetensorsEntry copy(StoredTensors stored, String name, DType dtype) {
        TensorInfo info = stored.info(name);
        return HubFolder.entry(name, info.dtype().floating() ? dtype : info.dtype(), info.shape(),
                () -> stored.read(name));
    }

    private static void write(Path folder, List<SafetensorsEntry> entries, ObjectNode config, Format format) {
        SafetensorsWriter.writeModel(folder, entries, format.shardBytes());
        HubFolder.write(folder.resolve("config.json"), config);
    }

    /**
     * The tensors of a model to save. Their values are computed when they are written.
     *
     * @param config updated if the head no longer shares the embedding's table
     */
    static List<SafetensorsEntry> entries(Model model, ObjectNode config, DType dtype,
            Function<Parameter, Tensor> weights) {
        Optional<Adapter> adapter = Adapter.of(model);
        Function<Parameter, Tensor> merged = adapter.map(on -> on.merged(weights)).orElse(weights);
        Stream<SafetensorsEntry> dense = model.modules().own().stream()
                .flatMap(parameter -> parameter.slices().stream()
                        .map(slice -> {
                            long[] shape = parameter.value().shape();
                            if (shape.length > 0) { shape[0] = slice.rows(); }
                            return HubFolder.entry(slice.name(), dtype, shape,
                                    () -> parameter.part(merged.apply(parameter), slice));
                        }));
        Stream<SafetensorsEntry> quantised = model.quantised().stream().flatMap(weight -> weight.parts().stream()
                .map(part -> HubFolder.entry(part.name(), dtype, part.storedShape(),
                        () -> adapter.flatMap(on -> on.merged(weight, part.name(), weights))
                                .orElseGet(() -> part.stored(dtype)))));
        Optional<SafetensorsEntry> head = adapter.flatMap(on -> on.untiedHead(dtype, weights));
        head.ifPresent(untied -> config.put("tie_word_embeddings", false).remove("tie_embedding"));
        return Stream.of(dense, quantised, head.stream()).flatMap(stream -> stream).toList();
    }
}
