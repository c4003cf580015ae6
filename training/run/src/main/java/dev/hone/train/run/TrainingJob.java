package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.environment.EpisodeSource;
import dev.hone.eval.GateException;
import dev.hone.model.StoredManifest;
import dev.hone.model.backbone.Model;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.guess.RowCache;
import dev.hone.text.tokenizer.TokenStore;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunListeners;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.TimeAccount.Part;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.Task;

/**
 * A training run from the settings to the saved model. The {@link Recipe} implements the method. A run has five phases:
 * check, open, prepare, train and finish.
 */
public final class TrainingJob<M extends Model> {
    private final RunPlan plan;
    private final Supplier<? extends Recipe<M>> recipes;
    private final RunHost host;
    private final Optional<Task> task;

    /**
     * The environment of a run.
     *
     * @param command arguments of the command line, for the manifest
     * @param out receives progress and messages
     * @param stop returns whether to end the run after the current step
     * @param ranks ranks that train together; the first one writes all files and messages
     * @param origins sources of the settings without default values, for the manifest
     * @param listeners receive the run's metrics, completions and messages
     * @param evaluators evaluate the policy in addition to the held-out data
     * @param episodes plays the episodes from which the policy learns, instead of the environment in the settings. It
     *         is closed at the end of the run.
     */
    public record RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks,
            Map<String, String> origins, List<RunListener> listeners, List<Evaluator> evaluators,
            Optional<EpisodeSource> episodes) {
        public RunContext {
            out = ranks.isFirst() ? out : new PrintStream(OutputStream.nullOutputStream());
            listeners = List.copyOf(listeners);
            evaluators = List.copyOf(evaluators);
        }

        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks) {
            this(command, out, stop, ranks, Map.of(), List.of(), List.of(), Optional.empty());
        }

        /** Creates the environment for a single rank. */
        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop) {
            this(command, out, stop, Collective.ALONE);
        }

        /** Returns a copy with an additional listener. */
        public RunContext with(RunListener listener) {
            return new RunContext(command, out, stop, ranks, origins,
                    Stream.concat(listeners.stream(), Stream.of(listener)).toList(), evaluators, episodes);
        }

        /** Returns a copy with an additional evaluator. */
        public RunContext with(Evaluator evaluator) {
            return new RunContext(command, out, stop, ranks, origins, listeners,
                    Stream.concat(evaluators.stream(), Stream.of(evaluator)).toList(), episodes);
        }

        /** Returns a copy with another source of episodes. */
        public RunContext with(EpisodeSource source) {
            return new RunContext(command, out, stop, ranks, origins, listeners, evaluators, Optional.of(source));
        }

        /** Returns whether any rank should stop. All ranks then stop after the same step. */
        boolean stops() { return ranks.sum(stop.getAsBoolean() ? 1 : 0)[0] > 0; }

        /**
         * Creates the environment for a run that your program starts: it prints progress to standard error and has no
         * stop condition.
         */
        public static RunContext program() { return new RunContext(List.of(), System.err, () -> false); }
    }

    /**
     * @param recipe creates the recipe, which reads the data
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public TrainingJob(JobSettings settings, Supplier<? extends Recipe<M>> recipe, RunContext context) {
        this(RunPlan.of(settings), recipe, context, Optional.empty(), Optional.empty());
    }

    /**
     * @param method its name for the manifest
     * @param task for which the settings were chosen
     */
    TrainingJob(RunPlan plan, Supplier<? extends Recipe<M>> recipes, RunContext context, Optional<String> method,
            Optional<Task> task) {
        this.plan = plan;
        this.recipes = recipes;
        this.host = RunHost.of(plan.settings(), context, method);
        this.task = task;
    }

    /** Trains until the last step or until the run is stopped. */
    public RunSummary run() {
        try (OutFolder _ = host.claim(); RunListeners _ = host.listener()) {
            EarlierRun earlier = plan.settings().run().earlier();
            RunRules rules = RunRules.of(earlier).among(host.ranks());
            RunSummary summary = earlier.during(() -> rules.during(() -> phases(rules)));
            if (host.isFirst() && summary.end() != RunLoop.End.INTERRUPTED) {
                RunFiles.remove(host.folder().root().resolve(TokenStore.FILE));
                requireVerdict(summary);
            }
            return summary;
        }
    }

    private RunSummary phases(RunRules rules) {
        CheckedRun<M> checked = host.time().during(Part.LOADING, "reading the data",
                () -> CheckedRun.of(plan, () -> RowCache.withTokensIn(tokenFolder(), recipes), host));
        try (Resources resources = new Resources()) {
            OpenedRun<M> opened = host.time().during(Part.LOADING, "loading the model",
                    () -> OpenedRun.of(checked, host, resources));
            PreparedRun prepared = host.time().during(Part.LOADING, "preparing the training",
                    () -> new RunPreparation<>(opened, host, resources).prepare(rules, task));
            TrainedRun trained = host.time().during(Part.STEPS, "training",
                    () -> TrainedRun.of(prepared, host, resources));
            return host.time().during(Part.SAVING, "saving the model", new RunFinish(prepared, trained, host)::finish);
        }
    }

    /** The stages of a pipeline share their tokens, because they have many texts in common. */
    private Path tokenFolder() {
        Path parent = AtomicFiles.folderOf(host.folder().root());
        return Files.exists(parent.resolve(StoredManifest.PIPELINE)) ? parent : host.folder().root();
    }

    private void requireVerdict(RunSummary summary) {
        RunSettings settings = plan.settings().run();
        RunVerdict verdict = summary.verdict();
        if (settings.accepts(verdict.verdict().toString())) { return; }
        throw new GateException("require_verdict is " + String.join(",", settings.requireVerdict())
                + ", but the verdict is " + verdict.verdict() + ". " + verdict.headline() + ". The model is saved; see "
                + summary.report());
    }
}
