package dev.hone.model.backbone;

import module java.base;

import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.kernel.AdamPart;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.BlockwiseAdam;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.Int8Matrix;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;

/** The part of a {@link GpuTrial} for ops that its models do not reach. */
record GpuOpTrial(Device device, DType dtype, Map<String, float[]> results) {
    /** More tokens than a block reads at once. The odd number leaves most rows unaligned. */
    private static final int VOCABULARY = 4099;

    void run() {
        try (Scope scope = Scope.open()) {
            Kernels kernels = Kernels.of(device);
            logits(kernels);
            quantised(kernels);
            lora(kernels);
            experts(kernels);
            patches(kernels);
            adam8bit(kernels);
        }
    }

    /** Random multiples of 1/16, which every type holds exactly. */
    private Tensor values(long... shape) {
        return RandomKey.of(shape).normal(40, DType.FLOAT32, Device.CPU, shape).to(DType.INT32).to(DType.FLOAT32)
                .div(16).to(dtype).to(device);
    }

    private void put(String name, Tensor result) { results.put(name, result.toFloats()); }

    private void logits(Kernels kernels) {
        Tensor logits = values(3, VOCABULARY);
        Tensor allowed = logits.maskedFill(logits.lt(5), Double.NEGATIVE_INFINITY);
        for (double temperature : new double[]{0, 0.8}) {
            Tensor drawn = kernels.sample(allowed, logits, temperature, new double[]{0.1, 0.5, 0.9});
            put("sampled token at temperature " + temperature, drawn.select(1, 0));
            put("sampler's log-prob at temperature " + temperature, drawn.narrow(1, 1, 2));
        }
        FusedCrossEntropy read = new FusedCrossEntropy(logits,
                Tensors.indices(new int[]{0, 2500, VOCABULARY - 1}, device), TokenStatistic.ALL);
        put("cross-entropy", Tensors.cat(read.readings().all(), 0));
        Tensor by = values(3, 3).to(DType.FLOAT32);
        put("gradient of the logits", read.gradient(by.select(0, 0), by.select(0, 1), Optional.of(by.select(0, 2))));
    }

    private void quantised(Kernels kernels) {
        Tensor weight = RandomKey.of(1).normal(0.1, DType.FLOAT32, Device.CPU, 136, 128);
        try (QuantisedMatrix nested = Nf4Matrix.quantise(weight, 64, true, device);
                QuantisedMatrix plain = Nf4Matrix.quantise(weight, 32, false, device);
                QuantisedMatrix bytes = Int8Matrix.quantise(weight, device)) {
            List<QuantisedMatrix> parts = List.of(nested, plain, bytes);
            put("product with quantised weights", kernels.quantisedProduct(values(5, 128), parts));
            put("gradient through quantised weights", kernels.quantisedGradient(values(5, 3 * 136), parts));
        }
    }

    /** Masks differ between devices, so the results are properties of every right mask. */
    private void lora(Kernels kernels) {
        Tensor y = values(9, 96);
        y.narrow(1, 32, 40).addMatmulInPlace(values(9, 12).narrow(1, 4, 4), values(40, 4).t());
        put("product of LoRA", y);
        Tensor ones = Tensors.zeros(dtype, device, 5, VOCABULARY).add(1);
        Kernels.Dropout dropout = kernels.dropout(ones, 0.75, RandomKey.of(1));
        Tensor mask = dropout.dropped().get();
        Tensor sum = ones.copy();
        dropout.addGradient().accept(sum, ones);
        put("scale of dropout", mask.sub(2).abs());
        put("gradient of dropout", sum.sub(mask));
        results.put("rate of dropout", new float[]{Math.round(5 * mask.to(DType.FLOAT32).mean().item())}); // 8 deviations
    }

    /** Groups of different sizes, one of them empty. */
    private void experts(Kernels kernels) {
        Tensor x = values(37, 64);
        Tensor matrices = values(3, 32, 64).transpose(1, 2);
        put("product of experts", kernels.groupsProducts()
                ? Native.groupedProduct(x, matrices, Tensors.indices(new int[]{5, 5, 37}, device).to(DType.INT32))
                : Tensors.cat(List.of(x.narrow(0, 0, 5).matmul(matrices.select(0, 0)),
                        x.narrow(0, 5, 32).matmul(matrices.select(0, 2))), 0));
    }

    /** Attention in both directions, with the head size of SigLIP's vision tower. */
    private void patches(Kernels kernels) {
        Attention.Plan plan = new Attention.Plan(new AttentionShape(2, 2, 72, List.of(0)), dtype, new int[]{0, 81},
                new int[]{-1}, new int[1], 0, false, 0, Optional.empty(), Optional.empty());
        Kernels.Result found = kernels.attention(plan).attend(values(81, 6 * 72).div(4),
                new Attention.Call(0, 0, Optional.empty(), true));
        put("attention between patches", found.value());
        put("gradient of patches", found.gradient().apply(values(81, 2 * 72)).getFirst());
    }

    private void adam8bit(Kernels kernels) {
        Tensor gradients = RandomKey.of(1).normal(1, DType.FLOAT32, device, 2, VOCABULARY).to(dtype);
        Tensor weight = values(VOCABULARY).to(DType.FLOAT32);
        long blocks = BlockwiseAdam.blocks(VOCABULARY);
        List<BlockwiseAdam.Moment> moments = Stream.generate(() -> new BlockwiseAdam.Moment(
                Tensors.zeros(DType.UINT8, device, blocks, BlockwiseAdam.BLOCK),
                Tensors.zeros(DType.FLOAT32, device, blocks))).limit(2).toList();
        for (int step = 1; step <= 2; step++) {
            kernels.adamW8bit(
                    new BlockwiseAdam.Part(weight, gradients.select(0, step - 1), moments.getFirst(), moments.getLast(),
                            step, 0.1),
                    new AdamPart.Rule(1, 0.5, 0.75, 0.1, true), 0.5);
        }
        put("8-bit optimizer step", weight);
    }
}
