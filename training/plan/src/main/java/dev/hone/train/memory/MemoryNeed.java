package dev.hone.train.memory;

import module java.base;
import dev.hone.train.plan.RunPlan;

/**
 * The memory of one rank, in bytes.
 *
 * @param expected the peak on its device, which it fills with larger micro-batches and more answers at a time
 * @param least the peak with the smallest micro-batches
 * @param offloaded main memory for the optimizer of a GPU
 * @param merging main memory in which the first rank merges an adapter
 */
public record MemoryNeed(Hardware hardware, double expected, double least, double offloaded, double merging) {
    /** The main memory of a process that computes on a GPU: Java's heap, the CUDA libraries, and tensors in transit. */
    private static final double GPU_PROCESS = 3e9;

    public static MemoryNeed of(Inference inference, Hardware hardware) {
        return new MemoryNeed(hardware, inference.memory(hardware).total(),
                inference.memory(hardware.thrifty()).total(), 0, 0);
    }

    /**
     * The need of a training.
     *
     * @param shape a step of the longest rows
     * @param verdict the work of the trained model in its verdict
     * @param samples the answers that the verdict samples at a time if it has room for more than its rows
     */
    public static MemoryNeed of(RunPlan plan, Hardware hardware, StepShape shape, Optional<Inference> verdict,
            int samples, double merging) {
        Forecast filled = Forecast.of(plan, hardware, shape);
        double checking = verdict.map(each -> each.beside(filled.resident(), hardware.thrifty()).total()).orElse(0.0);
        double sampling = verdict.map(each -> each.withLeastRows(samples).beside(filled.resident(), hardware).total())
                .orElse(0.0);
        GpuFit.Need start = GpuFit.Need.of(plan, hardware);
        double step = Forecast.of(plan, hardware.thrifty(), shape).peak().total();
        double least = Math.max(start.device(), Math.max(checking, step));
        double expected = Math.max(sampling, filled.peak().total());
        double freed = hardware.onHost() ? least - start.device() : 0; // the activations are gone before the merge
        return new MemoryNeed(hardware, Math.max(least, expected), least, start.host(), Math.max(0, merging - freed));
    }

    /** The need of a process that only merges. */
    public static MemoryNeed ofMerging(Hardware hardware, double bytes) {
        return new MemoryNeed(hardware, 0, 0, 0, bytes + (hardware.onHost() ? StepMemory.PROCESS : 0));
    }

    /** The same training if its rows are unknown. Then only weights, gradients and optimizer state are certain. */
    public MemoryNeed withAnyRows(RunPlan plan) {
        return new MemoryNeed(hardware, expected, GpuFit.Need.of(plan, hardware).device(), offloaded, merging);
    }

    public double expectedOnHost(int ranks) { return onHost(expected, ranks); }

    public double leastOnHost(int ranks) { return onHost(least, ranks); }

    private double onHost(double device, int ranks) {
        return ranks * (hardware.onHost() ? device : GPU_PROCESS + offloaded) + merging;
    }
}
