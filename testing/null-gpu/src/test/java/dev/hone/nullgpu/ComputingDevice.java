package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.nullgpu.NullDevice.Ran;

/** Helpers for the tests whose JVM runs with {@code NULL_COMPUTE=1}. */
final class ComputingDevice {
    static final String TAG = "computing";
    /** Relative error of float32 sums in another order, after a step of Adam. */
    static final double FP32 = 1e-3;
    /** Eight roundings to 8 bits. */
    static final double BF16 = 0x1p-5;
    /** Eight roundings to 11 bits. */
    static final double FP16 = 0x1p-8;
    static final String ANSWERS = "\"prompt\": \"Say #: \", \"completion\": \"It is #.\"";

    private ComputingDevice() {}

    /** @param fault an op, a factor for its results and optionally a number of calls; see computing.c */
    static <T> T withFault(String fault, Callable<T> body) throws Exception {
        plant(fault);
        try {
            return body.call();
        } finally {
            plant("");
        }
    }

    /** The library must stay loaded, because libtorch may not have opened it yet. */
    private static void plant(String fault) {
        try (Arena arena = Arena.ofConfined()) {
            Linker.nativeLinker()
                    .downcallHandle(
                            SymbolLookup.libraryLookup("libcudart.so.13", Arena.global()).findOrThrow("null_plant"),
                            FunctionDescriptor.ofVoid(ValueLayout.ADDRESS))
                    .invokeExact(arena.allocateFrom(fault));
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes eight rows, in which {@code #} is the number of the row. */
    static Path rows(Path folder, String row) throws IOException {
        return Files.write(folder.resolve("rows.jsonl"),
                IntStream.range(0, 8).mapToObj(i -> "{" + row.replace("#", "" + i) + "}").toList());
    }

    /** Trains two steps in this JVM, into a folder next to the rows. */
    static Run train(String command, Path rows, String name) {
        Path out = rows.resolveSibling(name);
        Ran ran = NullDevice
                .run(NullDevice.words(command + " --model %s --data %s --out %s --max_steps 2 --logging_steps 1"
                        + " --per_device_train_batch_size 8 --samples 0 --eval_split 0 --learning_rate 1e-3"
                        + " --lr_scheduler_type constant", NullDevice.MODEL, rows, out), "");
        assertThat(ran.code()).as(ran.text()).isZero();
        return new Run(out, ran.text());
    }

    record Run(Path folder, String text) {
        /** The value at each step. */
        double[] metric(String name) throws IOException {
            return Pattern.compile("\"" + name + "\": ?\"?([^,\"}]+)")
                    .matcher(Files.readString(folder.resolve("metrics.jsonl")))
                    .results().mapToDouble(match -> Double.parseDouble(match.group(1))).toArray();
        }

        /** Compares losses and gradient norms. A loss near 0 is a sum of terms near 1, and has their error. */
        void assertAgrees(Run expected, double tolerance) throws IOException {
            for (String name : List.of("loss", "grad_norm")) {
                double[] values = expected.metric(name);
                double size = Math.max(name.equals("loss") ? 1 : 0, Math.abs(values[0]));
                assertThat(size).isPositive();
                assertThat(metric(name)).as(name).hasSize(2).containsExactly(values, within(tolerance * size));
            }
        }
    }
}
