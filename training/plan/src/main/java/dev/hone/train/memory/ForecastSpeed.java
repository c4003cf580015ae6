package dev.hone.train.memory;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.SelfTest;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.ModelSettings;

/**
 * The speed of a device, from which step times are estimated.
 *
 * @param products operations per second in large matrix products
 * @param efficiency share of this rate that a step reaches
 * @param reading bytes per second at which products with few rows read the weights
 * @param source of the numbers
 */
public record ForecastSpeed(double products, double efficiency, double reading, String source) {
    /** Efficiency of a CPU. The remaining time is spent on narrow products, attention and elementwise ops. */
    private static final double REACHED = 0.7;
    private static final double REACHED_BY_GPU = 0.4;
    private static final Duration TIME = Duration.ofMillis(100);

    /** Measurements by device, number type and threads. */
    private static final Map<List<Object>, ForecastSpeed> MEASURED = new ConcurrentHashMap<>();

    /** Measures this machine's CPU in half a second; for GPUs it uses the manufacturer's figures. */
    public static ForecastSpeed of(ForecastSettings settings) {
        return settings.device() == DeviceKind.CPU
                ? measure(settings.computed(), Device.CPU)
                : published(settings.device(), settings.computed());
    }

    static ForecastSpeed published(DeviceKind gpu, DType dtype) {
        return new ForecastSpeed(gpu.products(dtype), REACHED_BY_GPU, gpu.bandwidth(), "manufacturer's figures");
    }

    /** Measures the device of a run with its threads, once in a process. Ranks on a CPU share its speed. */
    static ForecastSpeed measure(ModelSettings model, int ranks) {
        Device device = model.place();
        if (model.threads() > 0) { Engine.threads(model.threads()); }
        ForecastSpeed whole = MEASURED.computeIfAbsent(List.of(device, model.computed(), model.threads()),
                _ -> measure(model.computed(), device));
        double sharers = device.isCpu() && model.threads() == 0 ? ranks : 1;
        return new ForecastSpeed(whole.products / sharers, whole.efficiency, whole.reading / sharers, whole.source);
    }

    private static ForecastSpeed measure(DType dtype, Device device) {
        double rate = SelfTest.rate(dtype, device, TIME);
        double efficiency = !device.isCpu()
                ? REACHED_BY_GPU
                : dtype == dtype.wide() ? REACHED : narrowEfficiency(rate / SelfTest.rate(DType.FLOAT32, device, TIME));
        return new ForecastSpeed(rate * 1e9, efficiency,
                SelfTest.reading(dtype, device, TIME) * 1e9,
                "measured now in " + dtype.name().toLowerCase(Locale.ROOT));
    }

    /**
     * The efficiency of a CPU in a 16-bit type. The work beside the products only halves, like its bytes.
     *
     * @param speedup of the products over float32
     */
    static double narrowEfficiency(double speedup) { return 1 / (1 + (1 / REACHED - 1) / 2 * speedup); }

    /** Operations per second that a step is expected to reach. */
    double reached() { return products * efficiency; }

    /** A description for the output. */
    public String text() {
        return String.format(Locale.ROOT, "%,.0f GFLOP/s in matrix products, weights read at %,.1f GB/s (%s)",
                products / 1e9, reading / 1e9, source);
    }
}
