package dev.hone.train.memory;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.SelfTest;
import dev.hone.train.settings.ForecastSettings;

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
    private static final double REACHED = 0.6;
    private static final double REACHED_BY_GPU = 0.4;
    private static final Duration TIME = Duration.ofMillis(300);

    /** Measures this machine's CPU in about a second; for GPUs it uses the manufacturer's figures. */
    public static ForecastSpeed of(ForecastSettings settings) {
        DType dtype = settings.computed();
        if (settings.device() != ForecastSettings.DeviceKind.CPU) {
            return new ForecastSpeed(settings.device().products(dtype), REACHED_BY_GPU, settings.device().bandwidth(),
                    "manufacturer's figures");
        }
        return new ForecastSpeed(SelfTest.rate(dtype, Device.CPU, TIME) * 1e9, REACHED,
                SelfTest.reading(dtype, Device.CPU, TIME) * 1e9,
                "measured now in " + dtype.name().toLowerCase(Locale.ROOT));
    }

    /** Operations per second that a step is expected to reach. */
    double reached() { return products * efficiency; }

    /** A description for the output. */
    public String text() {
        return String.format(Locale.ROOT, "%,.0f GFLOP/s in matrix products, weights read at %,.1f GB/s (%s)",
                products / 1e9, reading / 1e9, source);
    }
}
