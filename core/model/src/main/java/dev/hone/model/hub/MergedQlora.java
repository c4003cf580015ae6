package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.layer.Quantisation;

/**
 * Recognises a model into which a QLoRA adapter was merged. Its weights are quantised values plus a small update, so
 * the same quantisation rounds most of them back to the values before the update.
 */
public final class MergedQlora {
    private static final String KEY = "merged_quantisation";

    private MergedQlora() {}

    /** The entries for the {@link TrainingRecord} of a model that is merged from this base with this quantisation. */
    static Map<String, Object> record(Path base, Quantisation quantisation) {
        return rounding(quantisation).or(() -> mergedWith(base)).map(kind -> Map.<String, Object>of(KEY, kind))
                .orElse(Map.of());
    }

    /** The problem and its remedy, if this quantisation rounds away the update that was merged into a model. */
    public static Optional<String> loss(Path model, Quantisation quantisation) {
        return rounding(quantisation).filter(kind -> mergedWith(model).equals(Optional.of(kind)))
                .map(kind -> "the model " + model + " was merged after QLoRA, and quantising it to " + kind
                        + " again rounds away much of that training. Use the adapter"
                        + adapterOfRun(model).map(folder -> " " + folder).orElse("")
                        + " as the model, or use the merged model without quantisation, as with train_mode lora");
    }

    /** The QLoRA adapter from which a run has merged this model. Empty if it or its unchanged base is gone. */
    public static Optional<Path> adapter(Path model) {
        try {
            return adapterOfRun(model).filter(adapter -> mergedWith(model).isPresent()
                    && rounding(WeightFormat.trained(adapter)).isPresent()
                    && TrainingRecord.changedBase(adapter).isEmpty());
        } catch (ModelException missingBase) {
            return Optional.empty();
        }
    }

    /** The {@link #adapter} if there is one, because the dense weights may not fit. Otherwise the model itself. */
    public static Path unmerged(Path model) { return adapter(model).orElse(model); }

    private static Optional<String> rounding(Quantisation quantisation) {
        return WeightFormat.agree(quantisation, Quantisation.NONE)
                ? Optional.empty()
                : Optional.of(quantisation.kind().name().toLowerCase(Locale.ROOT));
    }

    private static Optional<String> mergedWith(Path model) {
        if (AdapterFolder.isAdapter(model)) { return Optional.empty(); }
        return TrainingRecord.read(model).settings().text(KEY) // earlier versions did not record it
                .or(() -> adapterOfRun(model).map(WeightFormat::trained).flatMap(MergedQlora::rounding));
    }

    /** A run keeps the adapter next to the merged model. */
    private static Optional<Path> adapterOfRun(Path model) {
        return Optional.of(model.resolveSibling(model.getFileName() + "-adapter")).filter(AdapterFolder::isAdapter);
    }
}
