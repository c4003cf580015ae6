package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.tensor.Capability;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelSettings;

/**
 * The data type of a run's computations.
 *
 * @param dtype the selected type, never {@code auto}
 * @param note message for the user if the type was selected automatically or is slow on the device
 */
record RunArithmetic(ComputeDType dtype, Optional<Notice> note) {
    /** Key of the data type in {@link RunIdentity}, which a resumed run reads. */
    private static final String DTYPE = "dtype";

    /**
     * Returns the requested type. For {@code auto}, a run that began in float32 keeps it; otherwise the type depends on
     * the device and the method.
     */
    static RunArithmetic of(JobSettings settings, Optional<RunIdentity> former) {
        ComputeDType asked = settings.model().dtype();
        Device device = settings.model().place();
        if (asked == ComputeDType.AUTO && settings.objective() instanceof TrustRegionObjective) {
            return new RunArithmetic(ComputeDType.FP32,
                    Optional.of(Notice.info("computing in fp32: the method tries steps that are too small for bf16")));
        }
        boolean wide = former.filter(run -> ComputeDType.FP32.toString().equals(run.arithmetic().get(DTYPE)))
                .isPresent();
        if (asked == ComputeDType.AUTO && wide) {
            return new RunArithmetic(ComputeDType.FP32,
                    Optional.of(Notice.info("computing in fp32: the run was started in fp32")));
        }
        return new RunArithmetic(asked.settled(device), asked.notice(device));
    }

    /** Returns the data type and kernels, which affect the rounding of results. */
    static Map<String, Object> identity(ModelSettings model) {
        Map<String, Object> identity = new LinkedHashMap<>();
        identity.put(DTYPE, model.dtype().toString());
        identity.put("kernels", Capability.of(model.place()).kernels());
        return identity;
    }
}
