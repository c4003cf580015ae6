package dev.hone.bench;

import dev.hone.tensor.Device;

/** The device to measure: the CPU, or the value of {@code -Dhone.bench.device}, such as {@code cuda}. */
final class BenchDevice {
    static final Device HERE = Device.parse(System.getProperty("hone.bench.device", "cpu"));

    private BenchDevice() {}
}
