package dev.hone.tensor;

/**
 * The device that tests run models on: the CPU, or that of {@code -Dhone.test.device=cuda}. With {@code meta} each test
 * runs until it reads a number, which finds tensors that were left on the CPU.
 */
public final class TestDevice {
    public static final Device HERE = of(System.getProperty("hone.test.device", "cpu"));

    private TestDevice() {}

    private static Device of(String name) { return name.equals("meta") ? Device.META : Device.parse(name); }
}
