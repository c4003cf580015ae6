package dev.hone.bench;

import module java.base;
import dev.hone.bench.learning.Spread;
import dev.hone.bench.learning.SpreadChart;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.ComputeDType;
import dev.hone.train.report.Curve;

/**
 * Measures how the cost of generation depends on batch size, length and group size:
 * {@code GenerationCost MODEL_DIR OUT_DIR}. Writes the charts {@code batch.svg}, {@code length.svg} and
 * {@code group.svg}, and prints their values.
 */
public final class GenerationCost {
    private static final int ROUNDS = 5;
    private static final int PROMPT = 64;
    private static final int NEW = 64;

    private final RolloutEngine engine;
    private final int vocabulary;

    private GenerationCost(Decoder model) {
        this.engine = new RolloutEngine(model);
        this.vocabulary = model.vocabulary();
    }

    /** The sizes of a generation call. */
    private record Call(int prompts, int promptTokens, int samples, int newTokens) {
        int written() { return prompts * samples * newTokens; }
    }

    public static void main(String[] args) throws IOException {
        Path out = Files.createDirectories(Path.of(args[1]));
        try (Decoder model = Models.decoder(Path.of(args[0]), ComputeDType.AUTO.on(BenchDevice.HERE),
                BenchDevice.HERE)) {
            GenerationCost cost = new GenerationCost(model);
            cost.seconds(new Call(16, PROMPT, 1, NEW), 4 * ROUNDS);
            int[] batches = {1, 2, 4, 8, 16, 32, 64};
            Curve rate = cost.curve("prompts", batches, n -> new Call(n, PROMPT, 1, NEW), true);
            write(out.resolve("batch.svg"), "Over prompts of 64 tokens, 64 new tokens each",
                    Map.of("new tokens per second", rate));
            int[] lengths = {16, 32, 64, 128, 256, 512, 1024};
            Curve length = cost.curve("new tokens", lengths, n -> new Call(16, PROMPT, 1, n), false);
            write(out.resolve("length.svg"), "Over new tokens for each of 16 prompts of 64",
                    Map.of("seconds of a call", length));
            int[] groups = {1, 2, 4, 8, 16};
            Curve shared = cost.curve("samples", groups, n -> new Call(4, 256, n, NEW), false);
            Curve alone = cost.curve("as prompts of their own", groups, n -> new Call(4 * n, 256, 1, NEW), false);
            write(out.resolve("group.svg"), "Seconds over samples of each of 4 prompts of 256",
                    new TreeMap<>(Map.of("samples of 4 prompts", shared, "as prompts of their own", alone)));
        }
    }

    private static void write(Path file, String title, Map<String, Curve> curves) throws IOException {
        Files.writeString(file, new SpreadChart(List.copyOf(curves.keySet()))
                .panel(title, curves.values().stream().map(curve -> Spread.of(List.of(curve))).toList()).svg());
    }

    private Curve curve(String label, int[] values, IntFunction<Call> calls, boolean asRate) {
        double[] y = IntStream.of(values).mapToDouble(value -> {
            Call call = calls.apply(value);
            double seconds = seconds(call, ROUNDS);
            System.out.printf(Locale.ROOT, "%s %d: %.3f s, %.0f tokens/s%n", label, value, seconds,
                    call.written() / seconds);
            return asRate ? call.written() / seconds : seconds;
        }).toArray();
        return new Curve(IntStream.of(values).asDoubleStream().toArray(), y);
    }

    /** Returns the median time of several rounds. */
    private double seconds(Call call, int rounds) {
        Random random = new Random(7);
        List<PromptTokens> prompts = PromptTokens.of(IntStream.range(0, call.prompts)
                .mapToObj(n -> random.ints(call.promptTokens, 2, vocabulary).toArray()).toList());
        double[] seconds = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            long begun = System.nanoTime();
            engine.generate(prompts,
                    new GenerationConfig(call.newTokens, call.samples, Sampling.of(1, round), StoppingCriteria.NEVER));
            seconds[round] = (System.nanoTime() - begun) / 1e9;
        }
        Arrays.sort(seconds);
        return seconds[rounds / 2];
    }
}
