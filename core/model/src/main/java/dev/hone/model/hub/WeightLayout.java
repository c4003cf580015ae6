package dev.hone.model.hub;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.family.MeanLayer;
import dev.hone.model.family.StoredNames;
import dev.hone.model.family.TensorNames;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.ExpertTensors;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.TensorInfo;
import tools.jackson.databind.node.ObjectNode;

/**
 * The tensors and the configuration of a whole model as transformers expects them: with stacked experts, with the
 * names of the folder from which the model was opened, and with that folder's other parts, such as a frozen vision
 * tower. It keeps that folder's weights open.
 */
public final class WeightLayout implements AutoCloseable {
    private final HubConfig source;
    private final TensorNames names;
    private final boolean scores;
    private final Optional<StoredTensors> origin;
    /** The model that is saved with a {@link MeanLayer}. */
    private final Optional<Model> withMean;

    /** Opens the layout of a language model or a reward model. */
    public WeightLayout(Model model) {
        this.source = model.backbone().config();
        this.names = Families.of(source).names();
        this.scores = model instanceof RewardModel;
        this.withMean = Optional.of(model)
                .filter(each -> each instanceof RewardModel reward && reward.normalisesMean());
        // transformers has no class for scores for most wrappers, so only a reward model that sees stays whole
        boolean textOnly = scores && !model.backbone().vision().isUsed();
        this.origin = source.folder().filter(folder -> !textOnly && hasWeights(folder)).map(StoredTensors::ofModel);
    }

    private boolean hasWeights(Path folder) {
        return source.isWrapped() || !HubFolder.pickledWeights(folder).isEmpty() || Stream.of("", ".index.json")
                .anyMatch(ending -> Files.isRegularFile(folder.resolve("model.safetensors" + ending)));
    }

    /** The name of the embedding in the original files. */
    private String words(StoredTensors stored) {
        return names.stored().find(names.words(), stored::contains).orElse(names.words());
    }

    /**
     * Converts the tensors of the model in memory to those of its files.
     *
     * @param copied the type of the other parts; empty keeps their stored types
     */
    public List<SafetensorsEntry> arrange(List<SafetensorsEntry> tensors, Optional<DType> copied) {
        List<SafetensorsEntry> entries = new ArrayList<>(ExpertTensors.stacked(tensors, names.stored().experts()));
        withMean.ifPresent(model -> entries
                .addAll(MeanLayer.tensors(source, model.backbone().spec(), names.layer(),
                        copied.orElse(model.dtype()))));
        if (origin.isEmpty()) { return entries; }
        StoredTensors stored = origin.get();
        String words = words(stored);
        Map<String, SafetensorsEntry> all = new LinkedHashMap<>();
        for (SafetensorsEntry entry : entries) {
            boolean scoreHead = scores && !entry.name().startsWith(names.stored().root());
            String name = scoreHead || StoredNames.isOtherPart(entry.name())
                    ? names.stored().find(entry.name(), stored::contains).orElse(entry.name())
                    : names.stored().spelledLike(words, entry.name());
            all.put(name, new SafetensorsEntry(name, entry.dtype(), entry.shape(), entry.source()));
        }
        for (String name : stored.names()) {
            if (!names.stored().isKept(name)) { continue; }
            TensorInfo info = stored.info(name);
            DType dtype = info.dtype().floating() ? copied.orElse(info.dtype()) : info.dtype();
            all.putIfAbsent(name, HubFolder.entry(name, dtype, info.shape(), () -> stored.read(name)));
        }
        return List.copyOf(all.values());
    }

    /** Writes the {@code config.json} for dense tensors of this type, and the processor files of a multimodal model. */
    public void writeConfig(Path folder, ObjectNode saved, DType dtype) {
        ObjectNode config = saved.deepCopy().remove(List.of("torch_dtype", QuantisedFormat.KEY));
        if (withMean.isPresent()) { MeanLayer.counted(config, true); }
        config.put("dtype", dtype.name().toLowerCase(Locale.ROOT));
        boolean whole = source.isWrapped() && origin.filter(this::hasWrapper).isPresent();
        HubFolder.write(folder.resolve("config.json"), whole ? source.wrapped(config) : config);
        if (whole) {
            HubFolder.processorFiles().forEach(name -> HubFolder.copy(source.folder().orElseThrow(), folder, name));
        }
    }

    /** Checkpoints of earlier versions have the configuration of the wrapper, but only the text side. */
    private boolean hasWrapper(StoredTensors stored) {
        return !words(stored).equals(names.words()) || stored.names().stream().anyMatch(names.stored()::isKept);
    }

    @Override public void close() { origin.ifPresent(StoredTensors::close); }
}
