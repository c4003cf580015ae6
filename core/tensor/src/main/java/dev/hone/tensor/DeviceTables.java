package dev.hone.tensor;

import module java.base;

/** Caches small constant tables on GPUs, because copying a table to a GPU blocks until the device is idle. */
public final class DeviceTables {
    private static final Map<Map.Entry<String, Device>, Tensor> KEPT = new ConcurrentHashMap<>();

    private DeviceTables() {}

    /**
     * A float32 table on a device. Callers must not change it.
     *
     * @param name cache key; the same name must always have the same values
     */
    public static Tensor of(String name, Device device, Supplier<float[]> numbers, long... shape) {
        return device.isCpu()
                ? Tensors.of(numbers.get(), shape)
                : KEPT.computeIfAbsent(Map.entry(name, device), key -> kept(numbers.get(), device, shape));
    }

    private static Tensor kept(float[] numbers, Device device, long... shape) {
        Tensor table = Scope.owned(() -> Tensors.of(numbers, shape).to(device));
        Scope.died(); // kept on purpose for the life of the process
        return table;
    }
}
