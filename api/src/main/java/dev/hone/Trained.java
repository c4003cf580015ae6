package dev.hone;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.model.StoredManifest;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.run.RunSummary;

/** The result of a run. Give it to {@link Hone} to train the model further, to evaluate it or to chat with it. */
public final class Trained {
    private final Path folder;
    private final RunSummary summary;
    private final RunVerdict verdict;

    /** Why a run ended. */
    public enum End {
        /** After the last step. */
        FINISHED,
        /** The evaluation no longer improved ({@code early_stopping_patience}). */
        EARLY_STOPPED,
        /** By {@link Training#stop} or {@code stop_at}. There is a checkpoint to resume from, but no final model. */
        STOPPED,
        /** The policy exceeded {@code kl_limit}. The model has the weights of an earlier checkpoint. */
        ROLLED_BACK
    }

    Trained(Path folder, RunSummary summary, RunVerdict verdict) {
        this.verdict = verdict;
        this.folder = folder;
        this.summary = summary;
    }

    /** Why the run ended. */
    public End end() {
        return switch (summary.end()) {
            case FINISHED -> End.FINISHED;
            case EARLY_STOPPED -> End.EARLY_STOPPED;
            case INTERRUPTED -> End.STOPPED;
            case ROLLED_BACK -> End.ROLLED_BACK;
        };
    }

    /** The number of optimizer steps, including those before a resume. */
    public long steps() { return summary.steps(); }

    /** How the run has read its data: the role of each column, and what each value of a judgement means, with counts. */
    public String mapping() { return StoredManifest.read(folder).schema(); }

    /** The folder of the run. */
    public Path folder() { return folder; }

    /**
     * The folder of the trained model or adapter.
     *
     * @throws IllegalStateException if the run was stopped
     */
    public Path model() {
        if (end() == End.STOPPED) {
            throw new IllegalStateException("the run in " + folder + " was stopped after step " + steps() + " and has"
                    + " no final model: continue it with resume(true), or use its checkpoint()");
        }
        return summary.model();
    }

    /** The folder of the newest checkpoint. It also opens as a model. */
    public Optional<Path> checkpoint() {
        CheckpointFolder checkpoints = new CheckpointFolder(folder, Log.NOTICES);
        return checkpoints.steps().stream().findFirst().map(checkpoints::path);
    }

    /** The HTML report. */
    public Path report() { return summary.report(); }

    /** The last value of each training metric, and the evaluation metrics of the saved weights. */
    public Map<String, Double> metrics() { return Collections.unmodifiableMap(summary.metrics()); }

    /**
     * One of the {@link #metrics}.
     *
     * @throws IllegalArgumentException if the run has no such metric; the message lists the names
     */
    public double metric(String name) {
        Double value = summary.metrics().get(name);
        if (value == null) {
            throw new IllegalArgumentException("no metric " + name + ": there are " + summary.metrics().keySet());
        }
        return value;
    }

    /** Whether the model became better, with the checks behind this verdict. Its advice has Java's names. */
    public RunVerdict verdict() { return verdict; }

    /** A few prompts with their completions before and after training. */
    public List<BeforeAfter> samples() { return summary.samples(); }

    /** The change of the key metrics, in one sentence. */
    public String summary() { return summary.changed(); }

    @Override
    public String toString() { return end() + " after " + steps() + " steps in " + folder + ": " + summary(); }
}
