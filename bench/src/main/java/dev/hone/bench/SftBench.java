package dev.hone.bench;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.text.encode.Example;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.StepReport;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.Trainer;
import dev.hone.train.memory.MemoryPlan;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.ParameterGroups;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.TrainingSettings;
import java.lang.management.ManagementFactory;

/**
 * Measures SFT for the comparison with other libraries. Takes the settings of {@code hone sft}, runs
 * {@code --max_steps} steps on the rows in their order, and prints JSON with three values: tokens per second without
 * padding, as the median over all steps but the first two; the same per second of the main thread's CPU time, which
 * other processes hardly affect (with {@code --threads 1} it covers all work); and the peak resident set.
 */
public final class SftBench {
    private static final int WARM_UP = 2;

    private SftBench() {}

    public static void main(String[] args) {
        JobSettings settings = Methods.settings("sft", List.of(args));
        ModelSettings model = settings.model();
        DataSettings data = settings.data();
        TrainingSettings training = settings.training();
        LearningSettings learning = settings.learning();
        if (model.threads() > 0) { Engine.threads(model.threads()); }
        List<Example> rows = TrainingData.demonstrations(model.model(), data, SampleOrder.Reads.ALL).units(data);
        int longest = rows.stream().mapToInt(row -> row.packed().tokens()).max().orElseThrow();
        List<StepReport> reports = new ArrayList<>();
        try (Decoder policy = Models.decoder(model.model(), model.computed(), model.place());
                Optimizer optimizer = learning.optimizer(ParameterGroups.of(policy.parameters()))) {
            MemoryPlan plan = MemoryPlan.of(policy, training,
                    new MemoryPlan.Cut(longest, training.microbatchTokens()), optimizer.bytes(), 0);
            EpochBatches source = new EpochBatches(rows,
                    new EpochBatches.Plan(training.rowsPerStep(), 1,
                            plan.microbatchTokens(), data.shuffleDataset(), training.seed()));
            TokenStep trainStep = new TokenStep(policy, settings.own(Sft.class),
                    new ForwardOptions((t, x, r) -> x, plan.checkpointedLayers()));
            Trainer trainer = new Trainer(policy.parameters(), trainStep, optimizer,
                    new Trainer.Plan(step -> 1,
                            learning.learningRate(), training.maxGradNorm(), training.seed(), 1));
            List<Double> byCpu = new ArrayList<>();
            for (long step = 0; step < training.maxSteps(); step++) {
                long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                reports.add(trainer.step(source.batch(step)).report());
                byCpu.add(reports.getLast().tokens() * 1e9
                        / (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu));
            }
            System.out.println(line(reports, median(byCpu.stream().skip(warmUp(byCpu))), policy.parameterCount()));
        }
    }

    /** The last step always counts. */
    private static int warmUp(List<?> steps) { return Math.min(WARM_UP, steps.size() - 1); }

    private static double median(Stream<Double> values) {
        double[] sorted = values.mapToDouble(Double::doubleValue).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private static String line(List<StepReport> reports, double byCpu, long parameters) {
        double[] rates = reports.stream().skip(warmUp(reports)).mapToDouble(r -> r.tokens() / r.seconds()).sorted()
                .toArray();
        String losses = String.join(", ",
                reports.stream().map(r -> String.format(Locale.ROOT, "%.4f", r.loss())).toList());
        return String.format(Locale.ROOT,
                "{\"case\": \"hone_sft\", \"parameters\": %d, \"tokens_per_s\": %.1f,"
                        + " \"best_tokens_per_s\": %.1f, \"tokens_per_main_thread_s\": %.1f, \"step_s\": %.4f,"
                        + " \"peak_rss_mib\": %d, \"threads\": %d, \"loss\": [%s]}",
                parameters, rates[rates.length / 2], rates[rates.length - 1], byCpu,
                median(reports.stream().skip(warmUp(reports)).map(StepReport::seconds)),
                Machine.peakResident() >> 20, Engine.threads(), losses);
    }
}
