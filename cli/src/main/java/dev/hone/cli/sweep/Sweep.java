package dev.hone.cli.sweep;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.stored.StoredPipeline;
import dev.hone.cli.Failure;
import dev.hone.cli.Terminal;
import dev.hone.cli.sweep.SweepState.Trial;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Interrupts;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.TrainingJob;

/**
 * Runs the trials of a sweep. After each part of the run, the best trials continue from their checkpoints, so their
 * results equal uninterrupted runs.
 */
final class Sweep {
    private final SweepPlan plan;
    private final Terminal terminal;
    private final List<String> words;
    private final List<PipelineStage> stages;
    private final List<Double> parts;
    private SweepState state;

    /** A mistake of the user that is detected only after the first measurement. */
    private static final class UnknownMetricException extends RuntimeException {
        UnknownMetricException(String message) { super(message); }
    }

    /** @throws ConfigException if the folder contains another sweep, or if --resume is missing */
    Sweep(SweepPlan plan, Terminal terminal, List<String> words) {
        this.plan = plan;
        this.terminal = terminal;
        this.words = words;
        this.stages = plan.stages();
        this.parts = plan.parts();
        String digest = stages.getFirst().digest(Map.of());
        SweepState fresh = fresh(digest);
        Optional<SweepState> before = SweepState.read(plan.run().out(), stages, digest);
        boolean same = before.filter(fresh::same).isPresent();
        if (before.isPresent() && plan.run().overwrite()) {
            for (Path trial : trialFolders()) {
                try (OutFolder _ = OutFolder.claim(trial, terminal::note, OutFiles.RUN)) {
                    new RunFolder(trial).clear();
                }
            }
        } else if (before.isPresent() && !(same && plan.run().resume())) {
            throw new ConfigException(new Problem("out", same ? "a sweep" : "a sweep with other settings or data",
                    same ? "--resume to continue it" : "the same settings and data, or another folder",
                    plan.run().out().toString(),
                    "--overwrite starts again and deletes its trials."));
        }
        this.state = before.filter(each -> !plan.run().overwrite()).orElse(fresh);
        if (same && !plan.run().overwrite()) { state.write(plan.run().out()); }
    }

    private List<Path> trialFolders() {
        return AtomicFiles.names(plan.run().out()).stream().filter(name -> name.matches(SweepPlan.TRIAL + "\\d+"))
                .map(plan.run().out()::resolve).filter(folder -> Files.exists(folder.resolve(OutFolder.LOCK))
                        || StoredManifest.read(folder).isOfRun())
                .toList();
    }

    private SweepState fresh(String digest) {
        String shared = digest + " " + parts.size() + " " + plan.metrics();
        return new SweepState(StoredPipeline.SWEEP_FORMAT, "", plan.trials().values().stream()
                .map(values -> new Trial(values, shared, List.of(), 0, "")).toList());
    }

    int run() {
        try (Interrupts interrupts = terminal.listen()) {
            List<Integer> left = IntStream.range(0, stages.size()).boxed().toList();
            for (int part = 0; part < parts.size(); part++) {
                int most = Math.ceilDiv(left.size(), part == 0 ? 1 : plan.settings().reductionFactor());
                left = state.ranked(left, part, plan.settings().direction()).stream().limit(most).sorted().toList();
                for (int trial : left) {
                    if (state.trials().get(trial).results().size() <= part) { pass(trial, part, interrupts); }
                    if (interrupts.requested()) {
                        terminal.note("stopped in trial " + (trial + 1) + "; run the same command with --resume to"
                                + " continue");
                        return interrupts.exitCode().orElse(1);
                    }
                }
            }
        }
        if (stages.stream().anyMatch(stage -> !stage.lacksResult())) {
            trialFolders().forEach(trial -> new RunFolder(trial).removeEarlier());
        }
        return new SweepReport(plan, state).print(terminal);
    }

    /** Runs a trial to the end of a part. */
    private void pass(int number, int part, Interrupts interrupts) {
        PipelineStage stage = stages.get(number);
        Trial before = state.trials().get(number);
        double share = parts.get(part);
        terminal.note(String.format(Locale.ROOT, "%n[trial %d of %d%s] %s", number + 1, stages.size(),
                share < 1 ? String.format(Locale.ROOT, ", to %.0f %% of the run", 100 * share) : "",
                before.describe()));
        Section section = stage.section().with(SweepPlan.STOP_AT, Double.toString(share < 1 ? share : 0)).with("resume",
                Boolean.toString(stage.hasCheckpoint()));
        long begun = System.nanoTime();
        List<Double> results = new ArrayList<>(before.results());
        String failure = "";
        String metric = state.metric();
        try {
            Stage.Outcome outcome = stage.kind().perform(
                    stage.kind().reader().bind(section, stage.shared()),
                    new TrainingJob.RunContext(words, number == 0 && part == 0 ? terminal.err() : terminal.steps(),
                            interrupts::requested));
            if (interrupts.requested() && !outcome.finished()) { return; }
            metric = metric(outcome.numbers().keySet());
            double result = metric.startsWith("eval_")
                    ? outcome.numbers().getOrDefault(metric, Double.NaN)
                    : RunHistory.read(new RunFolder(stage.folder()).metrics()).recent(metric);
            if (Double.isFinite(result)) {
                results.addAll(Collections.nCopies(outcome.finished() ? parts.size() - part : 1, result));
            } else {
                failure = metric + " is " + result;
            }
        } catch (UnknownMetricException wrong) {
            throw wrong;
        } catch (RuntimeException | OutOfMemoryError failed) {
            new Failure(failed).report(terminal.err(), System.getenv());
            failure = String.valueOf(failed.getMessage()).lines().findFirst().orElse("");
        }
        if (!failure.isEmpty()) { terminal.note("trial " + (number + 1) + " failed; the other trials continue"); }
        state = state.with(metric, number, new Trial(before.settings(), before.shared(), results,
                before.seconds() + (System.nanoTime() - begun) / 1e9, failure));
        state.write(plan.run().out());
    }

    private String metric(Set<String> measured) {
        return plan.metrics().stream().filter(measured::contains).findFirst()
                .orElseThrow(() -> new UnknownMetricException("metric: found " + String.join(" or ", plan.metrics())
                        + ", expected a metric of these runs: " + String.join(", ", measured)));
    }
}
