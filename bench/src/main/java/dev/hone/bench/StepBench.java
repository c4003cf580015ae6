package dev.hone.bench;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.kernel.DecodeCache;

/**
 * Times decode steps in fp32 with several forms of the weights, in turn. Prints a line of JSON for each case and form.
 *
 * <p>{@code StepBench MODEL ROUNDS FORMS CASE...}: the forms are {@code dense}, {@code rounded} (as with
 * {@code int8_rollouts}), {@code int8} and {@code nf4}, separated by commas. A case is ROWS:CONTEXT, or
 * ROWS:CONTEXT:GROUP if that many rows share each prompt.
 */
public final class StepBench {
    private static final int STEPS = 12;
    private static final long WARM_UP = 2_000_000_000;

    private StepBench() {}

    public static void main(String[] arguments) {
        Map<String, Decoder> models = new LinkedHashMap<>();
        for (String form : arguments[2].split(",", -1)) { models.put(form, open(Path.of(arguments[0]), form)); }
        for (String each : Arrays.copyOfRange(arguments, 3, arguments.length)) {
            int[] sizes = Stream.of((each + ":1").split(":", -1)).mapToInt(Integer::parseInt).toArray();
            Map<String, List<Double>> times = new LinkedHashMap<>();
            for (int round = 0; round <= Integer.parseInt(arguments[1]); round++) {
                long least = round == 0 ? WARM_UP : 0;
                models.forEach((form, model) -> times.computeIfAbsent(form, any -> new ArrayList<>())
                        .add(milliseconds(model, sizes[0], sizes[1], sizes[2], least)));
            }
            times.forEach((form, all) -> System.out.printf(Locale.ROOT,
                    "{\"case\": \"%s\", \"form\": \"%s\", \"step_ms\": %.2f}%n", each, form,
                    median(all.subList(1, all.size()))));
        }
    }

    /** The model and its copies stay open until the process ends. */
    private static Decoder open(Path folder, String form) {
        Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU, switch (form) {
            case "dense", "rounded" -> Quantisation.NONE;
            case "int8" -> Quantisation.INT8;
            case "nf4" -> Quantisation.NF4;
            default -> throw new IllegalArgumentException(form + ": expected dense, rounded, int8 or nf4");
        });
        if (form.equals("rounded")) {
            PrepackedWeights.rounded(model, 1);
        } else {
            PrepackedWeights.of(model, 1, Long.MAX_VALUE);
        }
        return model;
    }

    private static double milliseconds(Decoder model, int rows, int context, int group, long leastNanos) {
        try (Scope whole = Scope.open(); DecodeCache cache = model.cache(rows, context + 1)) {
            for (int row = 0; row < rows; row += group) {
                model.prefill(List.of(IntStream.range(0, context).toArray()), cache);
                cache.repeat(row, context, Math.min(group, rows - row) - 1);
            }
            int[] tokens = IntStream.range(100, 100 + rows).toArray();
            List<Double> times = new ArrayList<>();
            long end = System.nanoTime() + leastNanos;
            while (times.size() < STEPS || System.nanoTime() < end) {
                long begun = System.nanoTime();
                try (Scope scope = Scope.open()) {
                    model.decodeLogits(tokens, cache);
                }
                times.add((System.nanoTime() - begun) / 1e6);
                for (int slot = 0; slot < rows; slot++) { cache.truncate(slot, context); }
            }
            return median(times);
        }
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
