package dev.hone.train.task;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.head.SentenceModules;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.SchemaDetector;
import dev.hone.train.data.Mixture;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.RunSettings;

/** Finds the supervision in the columns of some data, and reads its {@link Task}. It inspects the first rows at most once. */
public final class TaskReader {
    /** Streams have no rows before they are tokenized. They count as a large corpus. */
    private static final int STREAM_ROWS = 100_000;

    private final DataSettings data;

    private final boolean encoder;
    private final Map<ReadOptions, List<DataKind>> kinds = new HashMap<>();
    private Optional<ClassColumns> classes = Optional.empty();
    private boolean searched;
    /** Whether the columns have decided the supervision, and not the user. */
    private boolean detected;

    /** @param encoder whether the model can only classify, so that any two columns are a text and its class */
    public TaskReader(DataSettings data, boolean encoder) {
        this.data = data;

        this.encoder = encoder;
    }

    /** For a trained classifier. The settings for prompts and completions name its texts and their classes. */
    public static TaskReader ofClassifier(DataSettings data, ClassColumns trained) {
        Map<String, Object> values = new HashMap<>(ConfigWriter.toMap(data));
        values.keySet().removeAll(List.of("prompt_field", "completion_field", "dataset_text_field"));
        Map<String, String> columns = new HashMap<>(Map.of("completion",
                data.promptField().isEmpty() ? data.datasetTextField() : data.promptField(), "label",
                data.completionField()));
        columns.values().removeIf(String::isEmpty);
        columns.putAll(data.columns());
        values.put("columns", columns);
        TaskReader reader = new TaskReader(ConfigReader.record(DataSettings.class, values), true);
        reader.searched = true;
        reader.classes = ClassColumns
                .texts(DataFolder.forTraining(data.inputs()), reader.options(Supervision.CLASSES), trained)
                .filter(found -> !found.label().isEmpty() || found.text().equals(trained.text()));
        return reader;
    }

    /** Whether a model folder holds an encoder or another embedding model, or an adapter for one. */
    public static boolean isEncoder(Path model) {
        return SentenceModules.embeds(HubConfig.read(AdapterFolder.weights(model)));
    }

    /** The columns of texts and of their classes, if the data is for a classifier. */
    public Optional<ClassColumns> classes() {
        if (!searched) {
            searched = true;
            classes = data.hasStreams() || !encoder && namesTexts()
                    ? Optional.empty()
                    : ClassColumns.find(DataFolder.forTraining(data.inputs()), options(Supervision.CLASSES), encoder);
        }
        return classes;
    }

    /**
     * The supervision in the rows; empty if they have only prompts.
     *
     * @param onlyData whether there is no reward or teacher, so that the rows can be classes or plain demonstrations
     */
    public Optional<Supervision> supervision(boolean onlyData) {
        detected = true;
        if (onlyData && classes().isPresent()) { return Optional.of(Supervision.CLASSES); }
        if (data.hasStreams() || onlyData && namesTexts()) {
            return Optional.of(Supervision.DEMONSTRATIONS).filter(_ -> onlyData);
        }
        List<DataKind> found = new ArrayList<>(kinds(data.readOptions(DataKind.PROMPTS)));
        if (onlyData) { found.addAll(kinds(data.readOptions())); }
        if (found.contains(DataKind.PREFERENCES)) { return Optional.of(Supervision.PAIRS); }
        if (found.contains(DataKind.JUDGED)) { return Optional.of(Supervision.VERDICTS); }
        if (found.contains(DataKind.GRADED)) { return Optional.of(Supervision.SCORES); }
        return Optional.of(Supervision.DEMONSTRATIONS).filter(_ -> onlyData && found.contains(DataKind.DEMONSTRATIONS));
    }

    /**
     * Whether all rows come from recorders, and have good replies and replies that were rated bad. A corrected reply does
     * not count, because its correction shows what to write.
     */
    public boolean hasBadReplies() {
        if (data.hasStreams()) { return false; }
        List<AnnotationFolder> folders = DataFiles
                .find(Stream.concat(data.inputs().stream(), data.evalInputs().stream()).toList())
                .stream().map(file -> new AnnotationFolder(AtomicFiles.folderOf(file))).distinct().toList();
        if (!folders.stream().allMatch(AnnotationFolder::isRecorded)
                || folders.stream().noneMatch(AnnotationFolder::hasBadRating)) {
            return false;
        }
        return DatasetReader.read(data.inputs(), options(Supervision.VERDICTS)).samples().stream().map(Feedback::value)
                .distinct()
                .count() == 2;
    }

    /** The kinds of labelled data that the columns fit, whether or not they also fit demonstrations. */
    public List<DataKind> labelledKinds() {
        return kinds(options(Supervision.PAIRS)).stream().filter(kind -> kind != DataKind.DEMONSTRATIONS).toList();
    }

    /**
     * Reads the texts of rows with {@link #classes}.
     *
     * @param fields further columns to keep
     */
    public Dataset classified(List<String> fields) {
        return classes().orElseThrow().read(DataFolder.forTraining(data.inputs()),
                options(Supervision.CLASSES).withFields(fields));
    }

    /** The kinds of data that the columns fit. */
    public List<DataKind> kinds(ReadOptions options) {
        return kinds.computeIfAbsent(options, _ -> SchemaDetector.kinds(data.inputs(), options));
    }

    private boolean namesTexts() { return !(data.datasetTextField() + data.messagesField()).isEmpty(); }

    ReadOptions options(Supervision supervision) {
        return switch (supervision) {
            case DEMONSTRATIONS -> data.readOptions();
            case PAIRS -> data.readOptions(DataKind.PREFERENCES);
            case VERDICTS -> data.readOptions(DataKind.JUDGED);
            case SCORES, CLASSES -> data.readOptions(DataKind.GRADED);
            case REWARD, TEACHER, FOREIGN_TEACHER, HINT -> data.promptOptions();
        };
    }

    /** @param model the folder with the tokenizer and the chat template */
    public Task read(Supervision supervision, Path model, RunSettings run) {
        if (data.hasStreams()) {
            return new Task(supervision, Optional.empty(), AnswerForm.LONG, Optional.empty(), false, STREAM_ROWS, 0,
                    List.of(), Optional.empty());
        }
        List<String> files = DataFolder.forTraining(data.inputs());
        ReadOptions reading = data.forModel(options(supervision), data.text(model)).withFields(data.fields());
        Optional<ClassColumns> columns = supervision == Supervision.CLASSES ? classes() : Optional.empty();
        Dataset rows = columns.map(each -> each.read(files, reading))
                .orElseGet(() -> DatasetReader.read(files, reading));

        if (detected && supervision == Supervision.SCORES) { Feedback.requireGood(files, rows); }
        List<Sample> samples = rows.samples();
        return Task.of(supervision, columns, samples, Mixture.heldOut(data.parts(), samples), data, run.taskKind(),
                run.answerSchema().map(AnswerSchema::read));
    }

    /** The task of rows that have been read, as {@code hone train} takes them without further settings. */
    public Task of(Supervision supervision, List<Sample> samples) {
        return Task.of(supervision, supervision == Supervision.CLASSES ? classes() : Optional.empty(), samples,
                IntStream.range(0, samples.size()).toArray(), data, RunSettings.TaskKind.AUTO, Optional.empty());
    }

    /** The supervision of a method; empty for reward models, which take several kinds of data. */
    public static Optional<Supervision> supervision(MethodKind method) {
        return switch (method) {
            case DEMONSTRATIONS -> Optional.of(Supervision.DEMONSTRATIONS);
            case PAIRS -> Optional.of(Supervision.PAIRS);
            case LABELS -> Optional.of(Supervision.VERDICTS);
            case OFFLINE_RL -> Optional.of(Supervision.SCORES);
            case DISTILLATION -> Optional.of(Supervision.TEACHER);
            case POLICY_GRADIENT, ONLINE_PAIRS, SELECTION -> Optional.of(Supervision.REWARD);
            case REWARD_MODEL -> Optional.empty();
        };
    }
}
