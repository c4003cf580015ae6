package dev.hone.model.backbone;

import module java.base;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.kernel.Kernels;

/**
 * The errors of one trial of the {@linkplain GpuCheck self-check}, relative to Hone's CPU kernels in float32.
 *
 * @param trial names the number type and the kernels
 * @param tolerance the largest error that passes
 * @param errors by computation; empty after a failure
 * @param failure the first line of an exception, or an empty text
 */
public record SelfCheckErrors(String trial, double tolerance, Map<String, Double> errors, String failure) {
    /** Tries plain ops in each number type of a device. A GPU also tries its fast paths, even those that are off. */
    public static List<SelfCheckErrors> of(Device device) {
        GpuTrial expected = GpuTrial.run(Device.CPU, DType.FLOAT32);
        List<SelfCheckErrors> all = new ArrayList<>();
        for (DType dtype : GpuCheck.dtypes(device)) { all.add(of(device, dtype, Set.of(), expected)); }
        if (!device.isCpu()) { // they come last, because a crash makes the GPU unusable
            for (DType dtype : GpuCheck.dtypes(device)) {
                all.add(of(device, dtype, GpuCheck.available(device), expected));
            }
        }
        return all;
    }

    private static SelfCheckErrors of(Device device, DType dtype, Set<FastPath> paths, GpuTrial expected) {
        String trial = ComputeDType.of(dtype) + (paths.isEmpty() ? ", plain ops" : ", fast paths");
        try {
            GpuTrial found = ScopedValue.where(Kernels.TRIED, Kernels.with(device, paths))
                    .call(() -> GpuTrial.run(device, dtype));
            return new SelfCheckErrors(trial, GpuTrial.tolerance(dtype), found.errors(expected), "");
        } catch (RuntimeException | LinkageError failure) {
            return new SelfCheckErrors(trial, GpuTrial.tolerance(dtype), Map.of(),
                    failure.toString().lines().findFirst().orElse(""));
        }
    }

    /** Whether the trial has run, and all errors are within the tolerance. */
    public boolean agrees() {
        return failure.isEmpty() && errors.values().stream().allMatch(error -> error <= tolerance);
    }
}
