package dev.hone.train.loop;

import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.ForwardOptions.EmbeddingChange;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/**
 * Adds uniform noise in ±α/√(L·D) to embeddings during training, where L is the length of the sequence and D the size
 * of the embeddings (NEFTune, arXiv 2310.05914, algorithm 1).
 *
 * @param alpha α
 */
public record Neftune(double alpha) implements EmbeddingChange {
    @Override public Tensor change(Tape tape, Tensor embedded, TokenBatch rows) {
        if (!tape.isTraining() || alpha == 0) { return embedded; }
        long width = embedded.size(1);
        float[] scale = new float[rows.tokens()];
        for (int n = 0; n < rows.sequences(); n++) {
            int length = rows.starts()[n + 1] - rows.starts()[n];
            java.util.Arrays.fill(scale, rows.starts()[n], rows.starts()[n + 1],
                    (float) (alpha / Math.sqrt((double) length * width)));
        }
        Tensor noise = tape.randomness().uniform(-1, 1, DType.FLOAT32, embedded.device(), rows.tokens(), width)
                .mul(Tensors.of(scale, scale.length, 1).to(embedded.device())).to(embedded.dtype());
        return Ops.addConstant(tape, embedded, noise);
    }
}
