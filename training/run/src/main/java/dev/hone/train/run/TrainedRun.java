package dev.hone.train.run;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.loop.BudgetClock;
import dev.hone.train.loop.Evaluations;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.KlDiscount;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainMode;

/**
 * The fourth phase of a run: the steps are done, and the final weights are in memory.
 *
 * @param kept step of the final weights
 * @param unsaved why the last checkpoint is missing
 */
record TrainedRun(RunLoop.End end, long done, long kept, Duration time, List<String> warnings,
        Map<String, Double> phases, Optional<CheckpointException> unsaved) {
    /** Trains until the last step or until the run is stopped. */
    static TrainedRun of(PreparedRun run, RunHost host, Resources resources) {
        RunSettings settings = run.settings().run();
        host.listener().started(run.manifest(), run.total());
        Optional<BudgetClock> budget = settings.budgetedTime().map(
                time -> new BudgetClock(time, host.time()::seconds, finalMeasurements(run.settings()), host.ranks()));
        RunLoop loop = new RunLoop(run.trainer(), run.training().batches(),
                new RunLoop.Watch(evaluation(run, host, budget), run.checkpointing(), host.listener(),
                        host.context()::stops, host.time(), budget),
                settings, new KlDiscount(
                        run.settings().find(ProtectionSettings.class).map(ProtectionSettings::klDiscount).orElse(0.0)));
        run.resumed().ifPresent(loop::resume);
        RunLoop.End end = loop.run(run.total());
        host.progress().close(); // print later messages on separate lines
        Duration time = loop.time();

        long done = run.trainer().stepsDone();
        boolean best = host.isFirst() && end.isComplete() && settings.loadBestModelAtEnd() && loop.keepsBest();
        if (run.settings().training().sharding() != Sharding.NONE) { best = host.ranks().sum(best ? 1 : 0)[0] > 0; }
        long kept = best ? loop.restoreBest() : done;
        if (kept == 0 && done > 0) {
            host.listener().message(
                    "the steps did not lower the held-out loss, so the model keeps its weights from before them");
        }
        run.optimizer().finished(true);
        OptionalLong healthy = run.collapseStop().filter(_ -> end.isComplete()).map(stop -> stop.restore(run))
                .orElse(OptionalLong.empty());
        resources.add(run.shards()::meet); // the first rank reads the parts of the other ranks until it has finished

        List<String> warnings = new ArrayList<>(loop.warnings());
        if (end == RunLoop.End.INTERRUPTED) {
            warnings.addFirst("Stopped after step " + done + " of " + run.total() + ": continue with --resume.");
        }
        if (healthy.isPresent()) {
            warnings.add("the policy has collapsed, so the run ends after step " + done + " of " + run.total()
                    + " and saves the weights after step " + healthy.getAsLong()
                    + ". --resume true --stop_on_collapse false continues from the last weights.");
            host.warn("collapse", warnings.getLast());
        }
        return new TrainedRun(end, done, healthy.orElse(kept), time, warnings, loop.phases(), loop.unsaved());
    }

    /** The verdict measures the trained model, and perhaps the first, the replaced and the unquantised one. */
    private static int finalMeasurements(JobSettings job) {
        boolean quantises = job.adapter().trainMode() == TrainMode.QLORA && job.formerAdapter().isEmpty();
        return 1 + Collections.frequency(List.of(job.run().verdictFirstModel().isPresent(),
                job.run().verdictBaseline().isPresent(), quantises), true);
    }

    private static Optional<ModelEvaluation> evaluation(PreparedRun run, RunHost host, Optional<BudgetClock> budget) {
        List<ModelEvaluation> opened = new ArrayList<>();
        for (Evaluator evaluator : host.isFirst() ? host.context().evaluators() : List.<Evaluator>of()) {
            if (!(run.policy().parts().getFirst().model().backbone() instanceof Decoder decoder)
                    || run.policy().vocabularyHeads() == 0) {
                throw new IllegalArgumentException("an evaluator for a model that generates no text: expected none");
            }
            opened.add(evaluator.open(decoder, run.opened().recipe().reading()));
        }
        return Evaluations.of(run.training().evaluation().map(heldOut -> cachingEnds(heldOut, run, host, budget)),
                opened, run.settings().run(), host.ranks());
    }

    /** The verdict measures the same weights as the evaluations before the first step and after the last one. */
    private static ModelEvaluation cachingEnds(ModelEvaluation heldOut, PreparedRun run, RunHost host,
            Optional<BudgetClock> budget) {
        return new ModelEvaluation() {
            @Override public Result evaluate() {
                long done = run.trainer().stepsDone();
                boolean last = done == run.total() || budget.filter(BudgetClock::hasExpired).isPresent();
                return host.isFirst() && (done == 0 || last)
                        ? run.results().duringEvaluation(heldOut::evaluate)
                        : heldOut.evaluate();
            }

            @Override public String data() { return heldOut.data(); }

            @Override public boolean countsStart() { return heldOut.countsStart(); }
        };
    }

    /** Whether to save the model: always after a complete run, and after an interrupted one only if it has no checkpoint. */
    boolean saves() { return end != RunLoop.End.INTERRUPTED || unsaved.isPresent(); }
}
