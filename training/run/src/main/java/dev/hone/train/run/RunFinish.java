package dev.hone.train.run;

import module java.base;

import dev.hone.model.AdapterFolder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.DiskSpace;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.loop.Training;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.Phases;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunReport;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.report.TimeAccount.Part;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.WorseAnswers;
import dev.hone.train.settings.JobSettings;

/** The last phase of a run: it saves the model, gets the verdict and writes the report. */
record RunFinish(PreparedRun run, TrainedRun trained, RunHost host) {
    RunSummary finish() {
        RunFolder folder = host.folder();
        if (!host.isFirst()) {
            return new RunSummary(trained.end(), trained.done(), "", model(), folder.report(), Map.of(), List.of());
        }
        if (trained.saves()) {
            host.time().during(Part.CHECKS, "choosing update_share", () -> run.results().during(run.share()::apply));
        }
        Training.FinalMetrics measured = trained.end() == RunLoop.End.INTERRUPTED
                ? Training.FinalMetrics.NONE
                : measure(Part.EVALUATIONS, "evaluating the final model", run.training().finalMetrics());
        if (!trained.phases().isEmpty()) { host.listener().message("time: " + Phases.line(trained.phases())); }
        measured.lines().forEach(host.notices());
        measured.warnings().forEach(warning -> host.warn("result", warning));
        if (trained.saves()) { save(); }
        writeManifest();

        RunHistory history = RunHistory.read(folder.metrics());
        Verdict verdict = trained.saves()
                ? measure(Part.CHECKS, "measuring the trained model",
                        () -> run.check().end(history, trained.time(), host.context().stop(),
                                task -> TrainingChoice.changes(run.settings(), task)))
                : Verdict.unchecked("the run was stopped before it saved a model");
        return report(history, measured, verdict);
    }

    private <T> T measure(Part part, String phase, Supplier<T> work) {
        return host.time().during(part, phase, () -> run.results().during(work));
    }

    /** @return the seconds of the run so far */
    private Map<String, Double> writeManifest() {
        Map<String, Double> seconds = host.time().seconds();
        run.manifest().ended(Instant.now()).write(host.folder().manifest(), host.method(), seconds);
        return seconds;
    }

    private Path model() { return host.folder().root().resolve("model"); }

    private void save() {
        JobSettings settings = run.settings();
        RunFolder folder = host.folder();
        String lost = trained.unsaved().map(reason -> reason.getMessage() + " ").orElse("");
        try {
            SavedModel saved = SavedModel.of(settings, run.files(), run.optimizer());
            saved.write(run.policy(), folder);
            Model main = run.policy().parts().getFirst().model();
            if (saved.isLossless(main)) { run.results().saved(main, model()); }
            if (run.optimizer().averages()) {
                SavedModel.averaged(settings, run.files(), run.optimizer(), trained.kept())
                        .writeAs(RunFolder.AVERAGED, run.policy(), folder);
                host.listener().message("averaged weights: " + folder.root().resolve(RunFolder.AVERAGED));
            }
            if (main instanceof RewardModel && AdapterFolder.isAdapter(model())) {
                host.listener().message(
                        "the model is an adapter with a score head. In Python, open it with PEFT and num_labels;"
                                + " transformers alone needs the result of hone merge");
            }
            folder.removeEarlier();
        } catch (RuntimeException e) {
            DiskSpace disk = new DiskSpace(folder.root(), host.context().stop(), host.notices());
            if (!lost.isEmpty() && disk.await(SavedModel.bytes(settings, run.policy()))) {
                save();
                return;
            }
            throw new CheckpointException("The model was not saved: " + e.getMessage() + " " + (lost.isEmpty()
                    ? "Nothing is lost: remove the cause, then run the same command with --resume to save the model"
                            + " from the last checkpoint."
                    : lost + "Then run the same command with --resume."), e);
        }
        if (!lost.isEmpty()) {
            throw new CheckpointException(
                    lost + "The model after step " + trained.kept() + " is saved in " + model() + ".",
                    trained.unsaved().get());
        }
    }

    private RunSummary report(RunHistory history, Training.FinalMetrics measured, Verdict verdict) {
        JobSettings settings = run.settings();
        RunFolder folder = host.folder();
        Recipe<?> recipe = run.opened().recipe();
        Map<String, Double> results = history.results(trained.kept());
        results.putAll(measured.numbers());
        List<String> warnings = new ArrayList<>(recipe.reading().warnings());
        warnings.addAll(trained.warnings());
        warnings.addAll(measured.warnings());
        String changed = verdict.headline();
        if (verdict.verdict() == RunVerdict.Outcome.UNCHECKED && run.total() > 0) { // the curves still show whether the model has learned
            changed = KeyMetrics.sentence(history, host.noise(), trained.kept(), trained.time());
            host.listener().message(changed);
            Optional<String> stagnation = KeyMetrics
                    .stagnationAdvice(history, host.noise(), trained.kept(), TrainingChoice.unmeasuredRate(settings))
                    .filter(_ -> trained.end().isComplete() && verdict.findings().isEmpty())
                    .filter(_ -> !settings.run().defersVerdict())
                    .map(advice -> advice.withinBudget(settings.run().timeBudget()).text());
            stagnation.ifPresent(warnings::add);
            stagnation.ifPresent(warning -> host.warn("no_progress", warning));
        }
        List<BeforeAfter> samples = verdict.answers().stream()
                .map(each -> new BeforeAfter(each.prompt(), each.before(), each.after())).toList();
        RunReport report = new RunReport(history, run.manifest(), warnings, folder.rollouts(), trained.phases(),
                results);
        String subtitle = settings.model().model() + " on " + String.join(", ", settings.data().data())
                + (trained.saves() && trained.kept() != trained.done() ? " · saved after step " + trained.kept() : "");
        boolean checked = trained.saves() && settings.run().hasVerdict();
        WorseAnswers worse = run.check().worseAnswers();
        if (checked) {
            worse.write(folder.root());
            run.check().guidelines().write(folder.root());
            run.check().writeHeldOut(folder.root());
        }
        if (trained.saves()) {
            run.check().writeTrained(folder.root(), run.training().subject());
            verdict.write(folder.root());
        }
        Map<String, Double> seconds = writeManifest();
        TimeAccount.line(seconds).ifPresent(host.notices());
        run.check().guidelines().lines().forEach(host.notices());
        if (checked) { verdict.lines().forEach(host.notices()); }
        String headline = checked && !settings.run().defersVerdict() ? verdict.headline() : changed;
        report.page(recipe.title(), headline, subtitle, verdict, worse, run.check().guidelines(), measured.tables())
                .table("Time in seconds", List.of(TimeAccount.row(seconds))).write(folder.report());
        host.listener().ended(results);
        return new RunSummary(trained.end(), trained.done(), changed, model(), folder.report(), results, samples,
                verdict.published());
    }
}
