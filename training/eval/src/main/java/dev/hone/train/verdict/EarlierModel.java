package dev.hone.train.verdict;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;

/**
 * A language model that a check opens next to the policy.
 *
 * @param rounded whether it had to be quantised, so that it differs from its files
 */
record EarlierModel(Decoder decoder, boolean rounded) implements AutoCloseable {
    /**
     * An exact model comes before a quantised one, and the policy's base before a second copy.
     *
     * @param room the bytes for a second copy
     * @return empty if the model has another base than the policy, and does not fit in any format
     */
    static Optional<EarlierModel> open(Path folder, Models.Resident policy, double room) {
        Decoder trained = policy.model();
        Optional<WeightFormat> format = GpuWeights.fitting(folder, trained.dtype(), room);
        boolean fitsExactly = format.equals(Optional.of(WeightFormat.AUTO));
        boolean sameValues = WeightFormat.agree(WeightFormat.trained(folder), policy.quantisation());
        if (policy.hasBaseOf(folder) && (sameValues || !fitsExactly)) {
            return Optional.of(new EarlierModel(Models.decoder(folder, policy), !sameValues));
        }
        return format.map(each -> new EarlierModel(fitsExactly
                ? Models.decoder(folder, trained.dtype(), trained.device())
                : Models.decoder(folder, trained.dtype(), trained.device(), each), !fitsExactly));
    }

    @Override public void close() { decoder.close(); }
}
