package dev.hone.train.run;

import module java.base;
import tools.jackson.databind.JsonNode;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.UrlKeys;
import dev.hone.model.AdapterFolder;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.data.DataPosition;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.settings.FrozenReference;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ReferenceSettings;
import dev.hone.train.settings.RehearsalSettings;
import dev.hone.train.settings.TeacherSettings;

/**
 * The settings and data that determine the result of a run, stored as {@code run.json} in each checkpoint. A resumed
 * run with the same identity has the same result as an uninterrupted one. File locations, logging, checkpoints,
 * threads, the device and the micro-batch size are not compared.
 *
 * @param settings settings that affect the result, by key
 * @param data settings that affect the rows, by key; compared only if the rows differ
 * @param content digests of the training rows, the evaluation rows and the model's configuration
 * @param arithmetic data type and kernels; they can change, which affects the rounding of results
 * @param totalSteps steps of the whole run, which affect most learning rate schedules
 * @param microbatchTokens micro-batch size, reused on resume so that sums are rounded in the same way
 * @param date date and time with offset for chat templates
 * @param position in the data from which the steps have their current size; empty if that never changed
 * @param inputs digests of the files in {@code settings}, such as a reward model
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
record RunIdentity(Map<String, Object> settings, Map<String, Object> data, Map<String, Object> content,
        Map<String, Object> arithmetic, long totalSteps, long microbatchTokens, Optional<String> date,
        Optional<DataPosition> position, Optional<Map<String, String>> inputs) {
    static final String FILE = Checkpoint.RUN;
    private static final String ROWS_PER_STEP = "per_device_train_batch_size x gradient_accumulation_steps";
    private static final String ORDER = "shuffle_dataset";
    private static final List<String> STEP_SIZE = List.of(ROWS_PER_STEP, "num_generations", "num_iterations",
            "num_mini_batches");

    RunIdentity {
        settings = CheckpointState.asRead(UrlKeys.masked(settings));
        data = CheckpointState.asRead(data);
        content = CheckpointState.asRead(content);
        arithmetic = CheckpointState.asRead(arithmetic);
    }

    /** Creates the identity of a run. */
    static RunIdentity of(JobSettings run, Map<String, Object> content, long totalSteps, long microbatchTokens) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put(ROWS_PER_STEP, run.training().rowsPerStep());
        Stream.of(run.training(), run.learning()).forEach(record -> settings.putAll(values(record, false)));
        settings.putAll(run.adapter().identity());
        run.own().forEach(record -> settings.putAll(values(record, false)));
        settings.put(ORDER, run.data().shuffleDataset());
        Map<String, Object> data = new LinkedHashMap<>(ConfigWriter.toMap(run.data()));
        data.remove(ORDER);
        return new RunIdentity(settings, data, content, RunArithmetic.identity(run.model()), totalSteps,
                microbatchTokens, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The values that may change on resume, or the others. */
    private static Map<String, Object> values(Record record, boolean free) {
        Map<String, Object> values = ConfigWriter.toMap(record);
        Config.declarations(record)
                .forEach((key, each) -> { if (each.freeOnResume() != free) { values.remove(key); } });
        return values;
    }

    /** Adds the digests of the model files to the digests of the rows. */
    static Map<String, Object> content(JobSettings run, Map<String, Object> rows, FolderDigests weights) {
        Map<String, Object> content = new LinkedHashMap<>(rows);
        content.put("config.json of the model",
                FileDigest.of(AdapterFolder.weights(run.model().model()).resolve("config.json")).sha256());
        content.putAll(ModelOpening.of(run).content(weights));
        run.find(ReferenceSettings.class).flatMap(ReferenceSettings::refModel)
                .or(() -> run.find(FrozenReference.class).flatMap(FrozenReference::refModel))
                .ifPresent(folder -> content.put("weights of ref_model", digest(folder, weights)));
        run.find(TeacherSettings.class).flatMap(TeacherSettings::teacherModel)
                .ifPresent(folder -> content.put("weights of teacher_model", digest(folder, weights)));
        RehearsalSettings.of(run).map(RehearsalSettings::rehearsalPrompts).filter(files -> !files.isEmpty())
                .ifPresent(
                        files -> content.put("rehearsal_prompts", Rehearsal.digest(run.data().demonstrations(files))));
        return content;
    }

    private static String digest(Path folder, FolderDigests weights) {
        return AdapterFolder.isAdapter(folder)
                ? weights.of(AdapterFolder.baseFolder(folder)) + " with " + weights.of(folder)
                : weights.of(folder);
    }

    /** This stored identity with the keys of the present settings. Missing ones get their defaults, and aliases their names. */
    RunIdentity inTermsOf(JobSettings now) {
        JobSettings then;
        try {
            then = new JobSettings(now.model(), read(now.data(), data), read(now.training(), settings),
                    read(now.learning(), settings), read(now.adapter(), settings), now.run(),
                    now.own().stream().map(record -> read(record, settings)).toList(), Map.of());
        } catch (ConfigException unknown) {
            return this; // the comparison reports the differences
        }
        RunIdentity same = of(then, content, totalSteps, microbatchTokens);
        Map<String, Object> merged = new LinkedHashMap<>(same.settings);
        for (String key : List.of(ROWS_PER_STEP, ORDER)) {
            Optional.ofNullable(settings.get(key)).ifPresent(value -> merged.put(key, value));
        }
        return new RunIdentity(merged, same.data, content, arithmetic, totalSteps, microbatchTokens, date,
                position, inputs);
    }

    /**
     * Creates a record from the stored values. Settings that are not part of the identity keep their current values.
     */
    private static <R extends Record> R read(R now, Map<String, Object> stored) {
        @SuppressWarnings("unchecked") // the class of a record instance
        Class<R> type = (Class<R>) now.getClass();
        ConfigReader reader = ConfigReader.of(List.of(type));
        Map<String, Object> values = values(now, true);
        values.putAll(stored);
        values.keySet().removeIf(key -> !reader.knows(key));
        return reader.bind(values, "").get(type);
    }

    RunIdentity with(long tokens) {
        return new RunIdentity(settings, data, content, arithmetic, totalSteps, tokens, date, position,
                inputs);
    }

    RunIdentity withInputs(Map<String, String> digests) {
        return new RunIdentity(settings, data, content, arithmetic, totalSteps, microbatchTokens, date,
                position, Optional.of(digests));
    }

    /** Replaces the paths of the inputs that have only moved. */
    RunIdentity withPathsOf(RunIdentity now) {
        Map<String, Object> moved = new LinkedHashMap<>(settings);
        now.inputs.orElse(Map.of()).forEach((key, digest) -> {
            if (digest.equals(inputs.orElse(Map.of()).get(key))) {
                moved.replace(key, now.settings.getOrDefault(key, ""));
            }
        });
        return new RunIdentity(moved, data, content, arithmetic, totalSteps, microbatchTokens, date,
                position, inputs);
    }

    RunIdentity at(RunRules rules) {
        return new RunIdentity(settings, rules.addedTo(data), content, arithmetic, totalSteps, microbatchTokens,
                Optional.of(rules.began().toString()), position, inputs);
    }

    /** This identity for a run that continues another one, with a number of steps in total. */
    RunIdentity continuing(DataPosition start, long total) {
        return new RunIdentity(settings, data, content, arithmetic, total, microbatchTokens, date,
                Optional.of(start).filter(place -> !place.equals(DataPosition.START)), inputs);
    }

    DataPosition start() { return position.orElse(DataPosition.START); }

    long rowsPerStep() { return settings.get(ROWS_PER_STEP) instanceof Number rows ? rows.longValue() : 0; }

    /** Whether a step covers another part of an epoch than in the former run. */
    boolean hasOtherSteps(RunIdentity former) {
        return STEP_SIZE.stream().anyMatch(key -> !Objects.equals(settings.get(key), former.settings.get(key)))
                || !differences(comparable(former), former.comparable(this)).isEmpty();
    }

    byte[] json() { return CheckpointJson.bytes(this); }

    JsonNode tree() { return CheckpointJson.MAPPER.readTree(json()); }

    /** Returns one line for each difference, with the current and the former value. */
    List<String> differences(RunIdentity former) {
        List<String> allDifferences = new ArrayList<>(differences(settings, former.settings));
        List<String> contents = differences(comparable(former), former.comparable(this));
        if (!contents.isEmpty()) {
            allDifferences.addAll(differences(data, former.data));
            allDifferences.addAll(contents);
        }
        return Collections.unmodifiableList(allDifferences);
    }

    /**
     * Returns the content without digests that the other run does not have, because a run that reads only a part of the
     * data has only the digest of that part.
     */
    private Map<String, Object> comparable(RunIdentity other) {
        Map<String, Object> comparable = new LinkedHashMap<>(content);
        comparable.keySet().removeIf(key -> key.contains(TrainingRows.ROWS) && !other.content.containsKey(key));
        return comparable;
    }

    /** Returns differences in data type and kernels. They only affect the rounding of results. */
    List<String> otherArithmetic(RunIdentity former) {
        Map<String, Object> known = new LinkedHashMap<>(arithmetic);
        known.keySet().retainAll(former.arithmetic.keySet());
        return differences(known, former.arithmetic);
    }

    private static List<String> differences(Map<String, Object> found, Map<String, Object> expected) {
        Set<String> keys = new LinkedHashSet<>(found.keySet());
        keys.addAll(expected.keySet());
        return keys.stream()
                .filter(key -> !found.getOrDefault(key, "unset").equals(expected.getOrDefault(key, "unset")))
                .map(key -> key + ": found " + found.getOrDefault(key, "unset") + ", expected "
                        + expected.getOrDefault(key, "unset"))
                .toList();
    }
}
