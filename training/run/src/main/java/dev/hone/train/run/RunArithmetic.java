package dev.hone.train.run;

import module java.base;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.tensor.Capability;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelSettings;

/** The data type of a run's computations. */
final class RunArithmetic {
    /** Key of the data type in {@link RunIdentity}, which a resumed run reads. */
    private static final String DTYPE = "dtype";

    private RunArithmetic() {}

    /**
     * Returns the requested type. For {@code auto}, a resumed run keeps its type, unless the device is slow in
     * it. The type of a new run depends on the device, the model and the method.
     */
    static DTypeChoice of(JobSettings settings, Optional<RunIdentity> former) {
        ModelSettings model = settings.model();
        Device device = model.place();
        if (model.dtype() != ComputeDType.AUTO) { return DTypeChoice.of(model.dtype(), model.model(), device); }
        if (settings.objective() instanceof TrustRegionObjective) {
            return DTypeChoice.because(ComputeDType.FP32, "the method tries steps that are too small for bf16");
        }
        String started = former.map(run -> String.valueOf(run.arithmetic().get(DTYPE))).orElse("");
        for (ComputeDType kept : device.isCpu()
                ? List.of(ComputeDType.FP32)
                : List.of(ComputeDType.FP32, ComputeDType.FP16)) {
            if (started.equals(kept.toString())) { return DTypeChoice.because(kept, "the run was started in " + kept); }
        }
        return former.isPresent()
                ? new DTypeChoice(model.dtype().settled(device), model.dtype().notice(device))
                : DTypeChoice.of(model.dtype(), model.model(), device);
    }

    /** Returns the data type and kernels, which affect the rounding of results. */
    static Map<String, Object> identity(ModelSettings model) {
        Map<String, Object> identity = new LinkedHashMap<>();
        identity.put(DTYPE, model.dtype().toString());
        identity.put("kernels", Capability.of(model.place()).kernels());
        return identity;
    }
}
