package dev.hone.tensor;

import module java.base;

/** A faster way to compute on a GPU. Each has an alternative in plain ops, and the self-check can switch it off. */
public enum FastPath {
    FLASH_ATTENTION("flash attention"),
    FLASH_DECODING("flash attention for decoding"),
    FUSED_NORMS("fused norms"),
    FUSED_ADAM("fused optimizer steps"),
    DECODE_GRAPHS("CUDA graphs");

    private static final Set<FastPath> ALL = Set.of(values());
    private static final Map<Device, Set<FastPath>> ON = new ConcurrentHashMap<>();

    private final String label;

    FastPath(String label) { this.label = label; }

    /** The name for messages. */
    public String label() { return label; }

    /** The paths that a device uses. */
    public static Set<FastPath> on(Device device) {
        return device.equals(Device.META) ? Set.of(FUSED_NORMS) : ON.getOrDefault(device, ALL);
    }

    /** Switches off all other paths of a device for this process. */
    public static void restrict(Device device, Set<FastPath> paths) { ON.put(device, Set.copyOf(paths)); }
}
