package dev.hone.tensor;

import module java.base;

/** A faster way to compute on a GPU. Each has an alternative in plain ops, and the self-check can switch it off. */
public enum FastPath {
    FLASH_ATTENTION("flash attention"),
    FLASH_DECODING("flash attention for decoding"),
    FUSED_NORMS("fused norms"),
    FUSED_ADAM("fused optimizer steps"),
    DECODE_GRAPHS("CUDA graphs"),
    GROUPED_PRODUCTS("grouped products of experts"),
    CROSS_ENTROPY("fused cross-entropy"),
    SWIGLU("fused SwiGLU"),
    NF4("fused NF4"),
    ROTATION("fused head norms and rotation"),
    SAMPLER("fused sampling"),
    DROPOUT("fused dropout"),
    ADAM_8BIT("fused 8-bit Adam");

    private static final Set<FastPath> ALL = Set.of(values());
    private static final Map<Device, Set<FastPath>> ON = new ConcurrentHashMap<>();

    private final String label;

    FastPath(String label) { this.label = label; }

    /** The name for messages. */
    public String label() { return label; }

    /** The paths that need a {@link CudaModule}. */
    public static Set<FastPath> compiled() { return EnumSet.range(CROSS_ENTROPY, ADAM_8BIT); }

    /** The paths that a device uses. */
    public static Set<FastPath> on(Device device) {
        return device.equals(Device.META) ? Set.of(FUSED_NORMS, GROUPED_PRODUCTS) : ON.getOrDefault(device, ALL);
    }

    /** Switches off all other paths of a device for this process. */
    public static void restrict(Device device, Set<FastPath> paths) { ON.put(device, Set.copyOf(paths)); }
}
