package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notices;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;

/** A kind of work in a pipeline. It writes to a folder {@code out}, which later stages can use. */
public interface Stage {
    /** The file in {@code out} of a stage that makes data. */
    String ROWS = "rows.jsonl";

    /** The result for later stages: a model in {@code out/model}, or data in {@link #ROWS}. */
    enum Makes {
        POLICY, REWARD_MODEL, NOTHING, DATA;

        public boolean isModel() { return this == POLICY || this == REWARD_MODEL; }
    }

    /** The result of a stage: whether it finished, and its metrics by name. */
    record Outcome(boolean finished, Map<String, Double> numbers) {
        public static final Outcome UNFINISHED = new Outcome(false, Map.of());
    }

    /** The value of {@code command} in a pipeline file. */
    String name();

    default Makes makes() { return Makes.NOTHING; }

    /** The names that the stage writes in {@code out}. */
    default OutFiles writes() { return makes().isModel() ? OutFiles.RUN : OutFiles.STAGE; }

    /** The files that later stages can read, if this one makes data. */
    default List<String> files() { return List.of(ROWS); }

    /** The name, with the functions of a program that change the result. */
    default String identity() { return name(); }

    List<Class<? extends Record>> settings();

    default ConfigReader reader() { return Methods.reader(settings()); }

    /** Throws a {@link dev.hone.config.ConfigException} with all mistakes that can be found without reading files. */
    default void require(Config config) {}

    /** Throws if {@link #perform} would refuse the data. It reads no weights. */
    void requireData(Config config);

    /**
     * The local models that the stage opens one after another without training them, for the pipeline's plan. Results
     * of earlier stages may not exist yet.
     *
     * @param expected the size of rows that an earlier stage has not written yet
     */
    default List<Inference> inferences(Config config, RowSize expected) { return List.of(); }

    /** How many copies of the last training's update the stage writes. */
    default int writtenUpdates(Config config) { return 0; }

    /** Whether the stage opens a model that was merged after QLoRA as its adapter. */
    default boolean opensQloraAdapters() { return false; }

    Outcome perform(Config config, TrainingJob.RunContext context);

    /** Sends notices to the stream and the listeners of a run. */
    static Notices notices(TrainingJob.RunContext context) {
        return notice -> {
            context.out().println(notice.line());
            context.listeners().forEach(listener -> listener.notice(notice));
        };
    }
}
