package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.collective.Collective;

/** One rank's part of a decoder, for inference ({@link Decoder#part}). */
final class DecoderPart extends Decoder {
    private final Collective ranks;

    DecoderPart(Decoder whole, Collective ranks) {
        super(whole, spec(whole, ranks), whole.layerStack().part(new TensorParallel(ranks, whole.dtype)));
        this.ranks = ranks;
        borrow(whole);
    }

    private static ModelSpec spec(Decoder whole, Collective ranks) {
        if (!whole.splits(ranks.size())) {
            throw new ModelException("this model cannot be split among " + ranks.size() + " ranks: expected at most "
                    + whole.tensorRanks() + ". " + whole.splitLimit());
        }
        return whole.spec.part(ranks.rank(), ranks.size());
    }

    @Override public Collective ranks() { return ranks; }

    /** The vision tower belongs to the whole model. */
    @Override public void close() { closeText(); }
}
