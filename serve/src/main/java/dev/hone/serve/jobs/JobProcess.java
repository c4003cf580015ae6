package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JvmDefaults;
import dev.hone.config.io.Threads;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.reward.judge.grader.GraderReward;
import dev.hone.serve.Json;
import dev.hone.text.DataException;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.Interrupts;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;

/**
 * The training process of a job. When its standard input is closed, it saves a checkpoint after the current step and
 * ends. The server closes the input to pause or cancel a job; the system does so if the server has died. A signal
 * has the same effect, because a terminal sends Ctrl-C to this process, too.
 */
public final class JobProcess {
    private static final String FILE = "end.json";
    /** Number of answers that are graded in parallel. */
    private static final int GRADED = 8;

    private JobProcess() {}

    /**
     * The result of a run.
     *
     * @param finished whether the model is complete
     * @param interrupted whether the run was stopped and can be resumed
     * @param error empty unless the run failed
     * @param data whether the training data caused the error
     */
    record End(boolean finished, boolean interrupted, String error, boolean data) {
        /** Reads the result; empty if the process was killed. */
        static Optional<End> read(Path folder) {
            return Optional.of(folder.resolve(FILE)).filter(Files::exists)
                    .map(file -> Json.MAPPER.readValue(AtomicFiles.read(file), End.class));
        }

        static void clear(Path folder) throws IOException { Files.deleteIfExists(folder.resolve(FILE)); }

        void write(Path folder) { AtomicFiles.replace(folder.resolve(FILE), Json.MAPPER.writeValueAsBytes(this)); }
    }

    /** @param args the job's folder */
    public static void main(String[] args) {
        JvmDefaults.apply();
        Path folder = Path.of(args[0]);
        BooleanSupplier released = Threads.inputClosed();
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            End end = run(folder, () -> released.getAsBoolean() || interrupts.requested());
            end.write(folder);
            System.exit(end.error().isEmpty() ? 0 : 1);
        }
    }

    /** Starts or resumes the run in {@code run.json}. */
    static End run(Path folder, BooleanSupplier stop) {
        try {
            return run(JobPlan.read(folder), folder, stop);
        } catch (Throwable failure) { // also report an Error
            Throwable cause = failure;
            while (cause instanceof ExecutionException && cause.getCause() != null) { cause = cause.getCause(); }
            boolean explained = cause.getClass().getPackageName().startsWith("dev.hone.")
                    || cause instanceof UncheckedIOException;
            if (explained) {
                System.err.println(cause.getMessage());
            } else {
                failure.printStackTrace();
            }
            return new End(false, false, explained ? String.valueOf(cause.getMessage()) : String.valueOf(cause),
                    cause instanceof DataException);
        }
    }

    private static End run(JobPlan plan, Path folder, BooleanSupplier stop) {
        try (JudgeSettings.Opened judges = plan.judges().open(Optional.of(folder.resolve("judge-replies.jsonl")))) {
            TrainingJob.RunContext context = new TrainingJob.RunContext(
                    List.of("fine-tuning job", String.valueOf(folder.getFileName())), System.err, stop);
            if (plan.schema().isPresent()) { context = context.with(new FormattedAnswers(plan.schema().get())); }
            List<NamedReward> rewards = plan.grader().map(grader -> NamedReward.of("grader",
                    new GraderReward(judges.graders().read(grader), TrainingFile.ITEM, GRADED))).stream().toList();
            Objectives.Entry method = Objectives.find(plan.method()).orElseThrow();
            RunSummary summary = Launcher.of(method, Methods.reader(method).bind(plan.settings(), ""))
                    .with(rewards, List.of(), Optional.empty()).run(context);
            return new End(summary.end() != RunLoop.End.INTERRUPTED, summary.end() == RunLoop.End.INTERRUPTED, "",
                    false);
        }
    }
}
