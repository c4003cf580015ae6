package dev.hone.runtime.classify;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;

/**
 * How a model with a score head computes. The passes of an encoder that classifies are often short, and only float32 has
 * kernels for those. So on a processor with bfloat16, {@code auto} uses that type only for the products of large passes.
 *
 * @param mixed whether a model in float32 computes large products in bfloat16
 */
public record ScorerArithmetic(DTypeChoice choice, Device device, boolean mixed) {
    public static ScorerArithmetic of(ComputeDType asked, Path folder, Device device) {
        return of(asked, DTypeChoice.of(asked, folder, device), folder, device);
    }

    /** @param usual the choice for other models */
    static ScorerArithmetic of(ComputeDType asked, DTypeChoice usual, Path folder, Device device) {
        boolean mixed = asked == ComputeDType.AUTO && usual.dtype() == ComputeDType.BF16
                && CheckpointSource.packsDense(DType.FLOAT32, device) && !TextClassifier.classes(folder).isEmpty()
                && Families.isEncoder(HubConfig.read(AdapterFolder.weights(folder)));
        return new ScorerArithmetic(mixed
                ? DTypeChoice.because(ComputeDType.FP32, "it is faster for a few texts; large batches multiply in bf16")
                : usual, device, mixed);
    }

    public RewardModel open(Path folder, WeightFormat format) {
        RewardModel model = Models.reward(folder, choice.dtype().on(device), device, format);
        if (mixed && format != WeightFormat.INT8) {
            model.backbone().body().linears().forEach(Linear::narrowLargeProducts);
        }
        return model;
    }
}
