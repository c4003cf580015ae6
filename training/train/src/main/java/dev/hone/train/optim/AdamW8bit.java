package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.kernel.BlockwiseAdam;
import dev.hone.tensor.kernel.BlockwiseAdam.Moment;
import dev.hone.tensor.kernel.Kernels;

/**
 * AdamW with 8-bit moments (arXiv 2110.02861), which take a quarter of the memory; see {@link BlockwiseAdam}.
 * Parameters with fewer than 4,096 elements have float32 moments, as in bitsandbytes: they would save little memory,
 * and norms are sensitive. There are two differences from bitsandbytes: embeddings have 8-bit moments too, and a second
 * moment above 0 is never rounded to 0, because the next step could then have any size. State: {@code exp_avg} and
 * {@code exp_avg_sq} (codes), {@code exp_avg_absmax} and {@code exp_avg_sq_absmax} (one float32 per block).
 *
 * @param adam decoupled and without AMSGrad
 */
record AdamW8bit(AdamW adam) implements UpdateRule {
    private static final long SMALLEST = 4096;
    private static final String LARGEST = "_absmax";

    @Override public void addState(OptimizerSlot slot) {
        if (small(slot)) {
            adam.addState(slot);
            return;
        }
        long blocks = BlockwiseAdam.blocks(slot.weights().count());
        for (String moment : List.of(AdamW.FIRST, AdamW.SECOND)) {
            slot.addState(moment, DType.UINT8, blocks, BlockwiseAdam.BLOCK);
            slot.addState(moment + LARGEST, DType.FLOAT32, blocks);
        }
    }

    private static boolean small(OptimizerSlot slot) {
        return slot.weights().count() < SMALLEST || slot.weights().dtype() != DType.FLOAT32;
    }

    @Override public void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
        for (OptimizerSlot slot : ready.stream().filter(slot -> !small(slot)).toList()) {
            Kernels.of(slot.weights().device()).adamW8bit(new BlockwiseAdam.Part(slot.weights(), slot.gradient(),
                    moment(slot, AdamW.FIRST), moment(slot, AdamW.SECOND), slot.steps(),
                    slot.decay(adam.weightDecay())), adam.at(learningRate), gradientScale);
            slot.roundWhole();
        }
        adam.update(ready.stream().filter(AdamW8bit::small).toList(), learningRate, gradientScale);
    }

    private static Moment moment(OptimizerSlot slot, String stateName) {
        return new Moment(slot.moment(stateName), slot.moment(stateName + LARGEST));
    }
}
