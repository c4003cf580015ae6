package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigWriter;
import dev.hone.hub.Hub;
import dev.hone.model.LineBreakMarks;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Engine;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.optim.LearningSettings;

/**
 * All settings of a run.
 *
 * @param own records of the method: its objective and additional settings
 * @param origins the source of each setting that the user has chosen, by key; empty if the records were made in code
 */
public record JobSettings(ModelSettings model, DataSettings data, TrainingSettings training, LearningSettings learning,
        AdapterSettings adapter, RunSettings run, List<Record> own, Map<String, String> origins) {
    /** @throws dev.hone.config.ConfigException if the adapter settings do not fit the other settings */
    public JobSettings {
        own = List.copyOf(own);
        origins = Collections.unmodifiableMap(new LinkedHashMap<>(origins));
        AdapterChecks.require(adapter, model, learning);
    }

    /** All records, for readers, help and schema. The method's records precede the record of the run. */
    public static List<Class<? extends Record>> types(List<Class<? extends Record>> methodTypes) {
        List<Class<? extends Record>> types = new ArrayList<>(List.of(ModelSettings.class, DataSettings.class,
                TrainingSettings.class, LearningSettings.class, AdapterSettings.class));
        types.addAll(methodTypes);
        types.add(RunSettings.class);
        return types;
    }

    /**
     * The settings from a reader of {@link #types}.
     *
     * @param methodTypes the method's records, as passed to {@link #types}
     */
    public static JobSettings of(Config config, List<Class<? extends Record>> methodTypes) {
        return new JobSettings(config.get(ModelSettings.class), config.get(DataSettings.class),
                config.get(TrainingSettings.class), config.get(LearningSettings.class),
                config.get(AdapterSettings.class), config.get(RunSettings.class),
                methodTypes.stream().<Record>map(config::get).toList(), config.origins());
    }

    /** The adapter to continue from: the {@code adapter} setting, or the model folder if it contains an adapter. */
    public Optional<Path> formerAdapter() { return adapter.former(model); }

    /** The folder with the run's tokenizer and chat template: that of the adapter to continue from, or of the model. */
    public Path text() {
        Path text = adapter.adapter().filter(folder -> Tokenizer.file(folder).isPresent()).orElseGet(model::text);
        return find(ScoreSettings.class).filter(ScoreSettings::markLineBreaks).isPresent()
                ? LineBreakMarks.text(text)
                : text;
    }

    /** The same run with another data type for the computation. */
    public JobSettings in(ComputeDType dtype) {
        return new JobSettings(new ModelSettings(model.model(), dtype, model.device(), model.threads()), data, training,
                learning, adapter, run, own, origins);
    }

    /** The same run on the CUDA device for a rank of this host, unless the settings name a device. */
    public JobSettings on(int rank) {
        return new JobSettings(model.on(rank, Engine.cudaDevices()), data, training, learning, adapter, run, own,
                origins);
    }

    /**
     * The same run with local paths instead of hub names, and with the quantisation of the adapter to continue from.
     * Models and data sets are downloaded.
     */
    public JobSettings resolved(Hub given) {
        Hub hub = given.resuming(run.earlier().manifest().settingsByWord());
        JobSettings local = new JobSettings(hub.resolve(model), hub.resolve(data), training, learning,
                hub.resolve(adapter), run,
                own.stream().map(hub::resolve).toList(), origins);
        return new JobSettings(local.model, local.data, training, learning, SavedAdapter.withTrainedQuantisation(local),
                run, local.own, origins);
    }

    /** The settings that describe the run's adapter and the quantisation of its base. */
    public Map<String, Object> adapterRecord() { return SavedAdapter.recorded(adapter, formerAdapter()); }

    /** A warning for each chosen setting that the adapter to continue from overrides. */
    public List<String> ignoredAdapterSettings() {
        if (formerAdapter().isEmpty()) { return List.of(); }
        SavedAdapter saved = SavedAdapter.read(formerAdapter().get());
        List<String> warnings = new ArrayList<>();
        adapter.identity().forEach((key, value) -> {
            if (origins.containsKey(key) && AdapterChecks.isOfAdapter(key) && !saved.agrees(key, value)) {
                warnings.add(key + " " + value + " has no effect: the saved adapter keeps " + saved.value(key));
            }
        });
        return warnings;
    }

    /** The method's record of the given type. */
    public <T> T own(Class<T> type) {
        return find(type).orElseThrow(() -> new IllegalArgumentException("settings without " + type.getSimpleName()));
    }

    /** The method's record of the given type, if it has one. */
    public <T> Optional<T> find(Class<T> type) {
        return own.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** The objective of the method. */
    public Objective<?> objective() {
        return own.stream().filter(Objective.class::isInstance).map(record -> (Objective<?>) record).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("settings without an objective"));
    }

    /** Minimum number of rows in a step: two if the objective compares rows. */
    public int leastRows() { return objective().needs().contains(Need.WHOLE_STEP) ? 2 : 1; }

    public List<Record> records() {
        return Stream.of(List.<Record>of(model, data, training, learning, adapter), own, List.<Record>of(run))
                .flatMap(List::stream).toList();
    }

    public Map<String, Object> toMap() { return ConfigWriter.toMap(records()); }

    public ScoreSettings.HeadFit headFit() {
        return find(ScoreSettings.class).map(ScoreSettings::headFit).orElse(ScoreSettings.HeadFit.NONE);
    }

    /** Optimizer steps of the whole run; 0 if it only fits a head. */
    public long totalSteps(long stepsPerEpoch) {
        return headFit() == ScoreSettings.HeadFit.ONLY ? 0 : training.totalSteps(stepsPerEpoch);
    }

    /** Whether the verdict needs the model's answers to the task. A deferred one needs them only for a few checks. */
    public boolean verdictMeasuresTask() {
        return !run.defersVerdict() || run.verdictBaseline().isPresent() || !run.verdictJudge().isEmpty()
                || run.updateShare().equals("auto")
                || find(CostSettings.class).filter(costs -> !costs.chosen().isEmpty()).isPresent();
    }
}
