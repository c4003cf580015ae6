package dev.hone.pipeline.rank;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.config.io.JvmDefaults;
import dev.hone.config.io.Threads;
import dev.hone.eval.GateException;
import dev.hone.model.ModelException;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Rank;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.report.Interrupts;
import dev.hone.train.run.TrainingJob;

/** Runs a stage without training in its own process, whose end frees a GPU in exclusive-process mode. */
public final class StageProcess {
    private StageProcess() {}

    /** A pipeline treats these failures differently. */
    enum Failure {
        NONE, GATE, MODEL, OTHER
    }

    record Result(Stage.Outcome outcome, Failure failure, String message) {}

    /** Whether another process can create this stage. It cannot get the functions of a Java program. */
    public static boolean supports(Stage kind) {
        try {
            return kind.getClass().getName().startsWith("dev.hone.")
                    && (create(kind.getClass()).equals(kind) || !(kind instanceof Record));
        } catch (ReflectiveOperationException needsArguments) {
            return false;
        }
    }

    private static Stage create(Class<?> type) throws ReflectiveOperationException {
        return type.asSubclass(Stage.class).getConstructor().newInstance();
    }

    /** @param settings a YAML file */
    public static Stage.Outcome perform(Stage kind, Path settings, TrainingJob.RunContext context) {
        Path file = settings.resolveSibling(settings.getFileName() + ".result");
        List<String> words = List.of(kind.getClass().getName(), settings.toString(), file.toString());
        try (RankProcesses process = RankProcesses.startOne(Rank.local(0, 1, RankProcesses.freePort()),
                StageProcess.class.getName(), words, Optional.of(context.out()))) {
            RankProcesses.End end = process.await(context.stop());
            if (end.died()) {
                Stage.notices(context).accept(end.reason());
                return Stage.Outcome.UNFINISHED;
            }
            Result result = Results.read(file, Result.class).orElseThrow();
            return switch (result.failure()) {
                case NONE -> result.outcome();
                case GATE -> throw new GateException(result.message());
                case MODEL -> throw new ModelException(result.message());
                case OTHER -> throw new HoneException(result.message());
            };
        } finally {
            RunFiles.remove(file);
        }
    }

    /** @param args the stage's class, the file with its settings, and the file for its result */
    public static void main(String[] args) throws ReflectiveOperationException {
        JvmDefaults.apply();
        System.setProperty("java.util.logging.SimpleFormatter.format", "hone: %5$s%6$s%n");
        Results.replace(Path.of(args[2]), run(create(Class.forName(args[0])), Path.of(args[1])));
        System.exit(0);
    }

    private static Result run(Stage kind, Path settings) {
        BooleanSupplier released = Threads.inputClosed();
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            TrainingJob.RunContext context = new TrainingJob.RunContext(List.of(), System.err,
                    () -> interrupts.requested() || released.getAsBoolean());
            return new Result(kind.perform(kind.reader().read(settings), context), Failure.NONE, "");
        } catch (HoneException | UncheckedIOException refusal) {
            Failure failure = switch (refusal) {
                case GateException _ -> Failure.GATE;
                case ModelException _ -> Failure.MODEL;
                default -> Failure.OTHER;
            };
            return new Result(Stage.Outcome.UNFINISHED, failure, String.valueOf(refusal.getMessage()));
        }
    }
}
