package dev.hone.train.memory;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GpuWeights;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.plan.RunPlan;

/**
 * Refuses a run that cannot fit its GPU, before any weights are loaded. It counts the part of the {@link Forecast} that
 * does not depend on the data. {@link MemoryPlan} adds the activations later.
 */
public final class GpuFit {
    /** The allocator's rounding and the smallest activations. */
    private static final double MARGIN = 1.05;
    private static final StepShape SHORTEST = new StepShape(1, 2, 1, 1);

    private GpuFit() {}

    /** Bytes that each rank needs on its GPU and in main memory. */
    record Need(double device, double host) {
        static Need of(RunPlan plan, Hardware hardware) {
            Forecast forecast = Forecast.of(plan, hardware, SHORTEST);
            return new Need(MARGIN * forecast.leastBytes(), MARGIN * forecast.offloadedBytes());
        }
    }

    /**
     * Checks a run on a GPU; runs on other devices pass.
     *
     * @throws ModelException with the changes that would make the run fit
     */
    public static void require(RunPlan plan, Collective ranks) {
        Device device = plan.settings().model().place();
        if (device.kind() != Device.Kind.CUDA) { return; }
        require(plan, Hardware.local(plan.settings().model(), ranks.size()), device,
                Machine.memoryAvailable(device) / ranks.gpuSharers(), Machine.memory(device) / ranks.gpuSharers(),
                Machine.memoryAvailable() / ranks.localSize());
    }

    /** The sizes are the bytes for one rank: free on its GPU, of its GPU, and free in main memory. */
    static void require(RunPlan plan, Hardware hardware, Device device, long free, long all, long hostFree) {
        Need need = Need.of(plan, hardware);
        if (need.device <= free && need.host <= hostFree) { return; }
        String remedy = remedy(plan, hardware, new Need(MemoryPlan.GPU_SHARE * free, (double) hostFree));
        if (need.device <= free) {
            throw new ModelException(String.format(Locale.ROOT,
                    "optim_offload needs %.1f GB of main memory%s, but %.1f GB are free. %s, or use a machine with"
                            + " more memory",
                    need.host / 1e9, hardware.devices() > 1 ? " for each rank" : "", hostFree / 1e9, remedy));
        }
        throw GpuWeights.refusal("this run needs at least", need.device, device, free, all,
                remedy + ", or share the models among more GPUs: hone launch --devices N … --sharding zero3");
    }

    /** Names each of the settings that save the most memory, if it makes the run fit. */
    private static String remedy(RunPlan plan, Hardware hardware, Need room) {
        StringJoiner fitting = new StringJoiner(" or ", "Set ", "").setEmptyValue("Use a smaller model");
        for (Map.Entry<String, ?> change : List.of(Map.entry("optim", "adamw_8bit"),
                Map.entry("optim_offload", !plan.settings().learning().optimOffload()),
                Map.entry("train_mode", "lora"), Map.entry("train_mode", "qlora"))) {
            Need need;
            try {
                need = Need.of(plan.with(Map.ofEntries(change)), hardware);
            } catch (ConfigException conflicts) {
                continue; // the run would refuse this change
            }
            if (need.device <= room.device && need.host <= room.host) {
                fitting.add(String.format(Locale.ROOT, "%s %s (%.1f GB)", change.getKey(), change.getValue(),
                        need.device / 1e9));
            }
        }
        return fitting.toString();
    }
}
