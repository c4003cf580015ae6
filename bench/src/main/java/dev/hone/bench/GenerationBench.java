package dev.hone.bench;

import module java.base;
import dev.hone.model.GgufFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import java.lang.management.ManagementFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures generation for the comparison with other libraries:
 * {@code GenerationBench MODEL PROMPTS.json ROUNDS [none|int8|nf4|stored]}. The file has {@code prompts} (lists of
 * ids), {@code max_new_tokens} and {@code ends} (ids; empty if all completions must have the full length). Samples at
 * temperature 1 in the processor's fastest number type. Prints new tokens per second as JSON: the median over all
 * rounds but the first.
 */
public final class GenerationBench {
    private GenerationBench() {}

    /** The number of generated tokens and the time of a round. */
    private record Round(int tokens, double seconds, double cpuSeconds) {}

    public static void main(String[] args) throws IOException {
        JsonNode task = JsonMapper.shared().readTree(Path.of(args[1]));
        List<PromptTokens> prompts = PromptTokens
                .of(task.get("prompts").valueStream().map(GenerationBench::ints).toList());
        int longest = task.get("max_new_tokens").intValue();
        StoppingCriteria stop = StoppingCriteria.at(ints(task.get("ends")));
        Quantisation weights = args.length < 4 ? Quantisation.NONE : switch (args[3]) {
            case "none" -> Quantisation.NONE;
            case "int8" -> Quantisation.INT8;
            case "nf4" -> Quantisation.NF4;
            case "stored" -> Quantisation.STORED;
            default -> throw new IllegalArgumentException(args[3] + ": expected none, int8, nf4 or stored");
        };
        try (Decoder model = Models.decoder(GgufFolder.of(Path.of(args[0])), ComputeDType.AUTO.on(BenchDevice.HERE),
                BenchDevice.HERE,
                weights)) {
            RolloutEngine engine = new RolloutEngine(model);
            List<Round> rounds = IntStream.rangeClosed(0, Integer.parseInt(args[2])).mapToObj(round -> run(engine,
                    prompts, new GenerationConfig(longest, 1, Sampling.of(1, round), stop))).skip(1).toList();
            System.out.println(line(prompts.size(), longest, rounds));
        }
    }

    private static int[] ints(JsonNode list) { return list.valueStream().mapToInt(JsonNode::intValue).toArray(); }

    private static Round run(RolloutEngine engine, List<PromptTokens> prompts, GenerationConfig generation) {
        long begun = System.nanoTime();
        long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        List<Rollout> rollouts = engine.generate(prompts, generation);
        return new Round(rollouts.stream().mapToInt(rollout -> rollout.completionIds().length).sum(),
                (System.nanoTime() - begun) / 1e9,
                (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu) / 1e9);
    }

    private static String line(int prompts, int longest, List<Round> rounds) {
        double[] rates = sorted(rounds.stream().map(round -> round.tokens() / round.seconds()));
        double[] byCpu = sorted(rounds.stream().map(round -> round.tokens() / round.cpuSeconds()));
        return String.format(Locale.ROOT,
                "{\"case\": \"hone_generation\", \"prompts\": %d, \"max_new_tokens\": %d, \"tokens\": %d,"
                        + " \"tokens_per_s\": %.1f, \"best_tokens_per_s\": %.1f, \"tokens_per_main_thread_s\": %.1f,"
                        + " \"peak_rss_mib\": %d, \"threads\": %d, \"rounds\": %d}",
                prompts, longest, rounds.getLast().tokens(), rates[rates.length / 2], rates[rates.length - 1],
                byCpu[byCpu.length / 2], Machine.peakResident() >> 20, Engine.threads(), rounds.size());
    }

    private static double[] sorted(Stream<Double> values) {
        double[] all = values.mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(all);
        return all;
    }
}
