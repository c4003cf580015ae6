package dev.hone;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.io.Log;
import dev.hone.model.AdapterFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.adapter.PromptSpec;
import dev.hone.model.adapter.StateSpec;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainMode;

/**
 * The settings and actions that all training methods have. A builder is mutable and not thread-safe. It can start
 * several runs; later changes do not affect a run that has started.
 *
 * @param <B> type of the builder
 */
public abstract class TrainingBuilder<B extends TrainingBuilder<B>>
        implements
            CommonOptions.Model<B>,
            CommonOptions.Data<B>,
            CommonOptions.Training<B>,
            CommonOptions.Learning<B>,
            CommonOptions.Adapter<B>,
            CommonOptions.Run<B> {
    static final String ORIGIN = "Java program";
    final Inputs inputs = new Inputs();
    private final Objectives.Entry method;
    private final List<RunListener> listeners = new ArrayList<>();
    private final List<Consumer<Progress>> observers = new ArrayList<>();

    TrainingBuilder(String method) {
        this.method = Objectives.find(method).orElseThrow(() -> new IllegalArgumentException("no method or plug-in is"
                + " called " + method + ": use a method of Hone, or add the plug-in's jar to the class path"));
    }

    @SuppressWarnings("unchecked") // B is the class of this builder
    final B self() { return (B) this; }

    @Override public final B with(String key, Object value) {
        inputs.set(key, value);
        return self();
    }

    /** Starts from the model of a run. If this is an adapter, it is trained further in the same mode. */
    @Override public final B model(Trained run) { return model(run.model()); }

    /** Trains on the rows of a query. Its columns are read like those of a file. */
    public final B data(Query query) {
        inputs.query(Inputs.DATA, query);
        return self();
    }

    /** Evaluates on the rows of a query. */
    public final B evalData(Query query) {
        inputs.query(Inputs.EVAL_DATA, query);
        return self();
    }

    /**
     * Trains on your own records. Their components are read like the columns of a file, with names in snake_case. For a
     * value that can be missing, use an Optional.
     */
    public final B records(Stream<? extends Record> rows) {
        inputs.records(Inputs.DATA, RowSource.of(rows));
        return self();
    }

    /** Trains on your own records; see {@link #records(Stream)}. */
    public final B records(Collection<? extends Record> rows) {
        inputs.records(Inputs.DATA, RowSource.of(rows));
        return self();
    }

    /** Short for {@link #numTrainEpochs}. */
    public final B epochs(double epochs) { return numTrainEpochs(epochs); }

    /** Short for {@link #perDeviceTrainBatchSize}. */
    public final B batchSize(int rows) { return perDeviceTrainBatchSize(rows); }

    /** The optimizer; see {@link #optim(String)}. */
    public final B optim(OptimizerKind optimizer) { return optim(optimizer.names().getFirst()); }

    /** Trains a LoRA adapter with the default settings, instead of all weights. */
    public final B lora() { return trainMode(TrainMode.LORA); }

    /** Trains a LoRA adapter instead of all weights: {@code lora(lora -> lora.rank(8).alpha(16))}. */
    public final B lora(Consumer<Builders.Lora> settings) {
        settings.accept(new Builders.Lora(this));
        return lora();
    }

    /** Trains a LoRA adapter with the default settings on quantised weights. */
    public final B qlora() { return trainMode(TrainMode.QLORA); }

    /** Trains a LoRA adapter on quantised weights. */
    public final B qlora(Consumer<Builders.Lora> settings) { return lora(settings).qlora(); }

    /** Calls a function after each step, on the training thread. */
    public final B onProgress(Consumer<Progress> observer) {
        observers.add(observer);
        return self();
    }

    /** Adds a listener for the run's metrics, completions and messages. */
    public final B listener(RunListener listener) {
        listeners.add(listener);
        return self();
    }

    /**
     * Returns all settings by key, including the defaults. They are those of the method's command.
     *
     * @throws dev.hone.config.ConfigException with all invalid and missing values
     */
    public final Map<String, Object> settings() {
        return BuilderNames.in(getClass(), () -> check(withTrainMode(inputs.settings())).toMap());
    }

    /**
     * Trains and waits for the end, like {@code start().await()}.
     *
     * @throws dev.hone.config.ConfigException with all invalid and missing values
     * @throws dev.hone.text.DataException for an unusable row, with its number
     */
    public final Trained run() { return launch().await(); }

    /**
     * Checks the settings and reads the program's rows on this thread, then trains in the background. You can close
     * their connection when this method returns. A failure of the run is logged, and {@link Training#await} throws it.
     *
     * @throws dev.hone.config.ConfigException with all invalid and missing values
     * @throws dev.hone.text.DataException if the rows throw an exception or contain a null, with the number of the row
     */
    public final Training start() { return launch().logFailure(); }

    /** Captures the method's own functions, such as rewards, for one run. */
    Launcher withFunctions(Launcher launcher, Inputs.Files files) { return launcher; }

    /** Checks the settings before the rows are read. */
    Config check(Map<String, Object> values) { return Methods.reader(method).bind(values, ORIGIN); }

    /** Completes the settings after the rows are written. */
    Launcher launcher(Map<String, Object> values) { return Launcher.of(method, check(values)); }

    /** A model that is an adapter is trained further in its mode, unless the program has set one. */
    private static Map<String, Object> withTrainMode(Map<String, Object> values) {
        File folder = new File(String.valueOf(values.get("model")));
        if (values.containsKey("train_mode") || !folder.isDirectory() || !AdapterFolder.isAdapter(folder.toPath())) {
            return values;
        }
        values.put("train_mode", switch (Adapter.spec(folder.toPath())) {
            case LoraSpec _ -> TrainingRecord.read(folder.toPath()).isQlora() ? TrainMode.QLORA : TrainMode.LORA;
            case PromptSpec _ -> TrainMode.PROMPT_TUNING;
            case PrefixSpec _ -> TrainMode.PREFIX_TUNING;
            case StateSpec _ -> TrainMode.STATE_TUNING;
        });
        return values;
    }

    private Training launch() { return BuilderNames.in(getClass(), this::prepare); }

    private Training prepare() {
        RunSettings run = JobSettings.of(check(withTrainMode(inputs.settings())), List.of()).run();
        Path out = run.out();
        inputs.followRun(run);
        Inputs.Files files = inputs.write(out);
        Launcher launcher = withFunctions(launcher(withTrainMode(inputs.settings(files))), files);
        launcher.config().notes().forEach(Log.NOTICES);
        ProgressLog log = new ProgressLog(getClass());
        List<RunListener> all = new ArrayList<>(List.of(log));
        observers.forEach(observer -> all.add(log.notifying(observer)));
        all.addAll(listeners);
        return new Training(log, stop -> {
            TrainingJob.RunContext context = new TrainingJob.RunContext(List.of(),
                    new PrintStream(OutputStream.nullOutputStream()), stop, Collective.ALONE, Map.of(), all, List.of(),
                    Optional.empty());
            RunSummary summary = BuilderNames.in(getClass(),
                    () -> inputs.guidelines.during(() -> launcher.run(context, Log.NOTICES)));
            files.removeEarlier();
            return new Trained(out, summary, BuilderNames.verdict(summary, getClass()));
        });
    }

}
