package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.QValueHeads;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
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
        List<SafetensorsEntry> entries = entries(model, config, format.dtype(), weights);
        try (WeightLayout layout = new WeightLayout(model)) {
            SafetensorsWriter.writeModel(folder, layout.arrange(entries, Optional.of(format.dtype())),
                    format.shardBytes());
            layout.writeConfig(folder, config, format.dtype());
        }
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
                                    () -> parameter.part(merged.apply(parameter).here(), slice));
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
