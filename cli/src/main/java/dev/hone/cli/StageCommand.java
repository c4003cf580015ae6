package dev.hone.cli;

import module java.base;
import dev.hone.config.Config;
import dev.hone.train.run.TrainingJob;

/** A command that can be a stage of a pipeline: it writes to a folder {@code out}, which later stages can use. */
public abstract class StageCommand extends Command {
    /** The file in {@code out} of a stage that makes data. */
    public static final String ROWS = "rows.jsonl";

    private final Makes makes;

    protected StageCommand(String name, Makes makes, List<Class<? extends Record>> settings) {
        this(name, makes, () -> settings);
    }

    protected StageCommand(String name, Makes makes, Supplier<List<Class<? extends Record>>> settings) {
        super(name, settings);
        this.makes = makes;
    }

    /** The result for later stages: a model in {@code out/model}, or data in {@link #ROWS}. */
    public enum Makes {
        POLICY, REWARD_MODEL, NOTHING, DATA;

        public boolean isModel() { return this == POLICY || this == REWARD_MODEL; }
    }

    /** The result of a stage: whether it finished, and its metrics by name. */
    public record Outcome(boolean finished, Map<String, Double> numbers) {}

    public final Makes makes() { return makes; }

    /** Throws a {@link dev.hone.config.ConfigException} with all mistakes that can be found without reading files. */
    public void require(Config config) {}

    /**
     * Reads the data as {@link #perform} would, and throws if it would refuse them. Only the tokenizers and
     * configurations of the models are read.
     */
    public void requireData(Config config) {}

    public abstract Outcome perform(Config config, TrainingJob.RunContext context);
}
