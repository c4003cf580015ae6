package dev.hone.cli.command;

import module java.base;
import dev.hone.text.data.file.Row;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.ClassWarnings;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.task.TaskReader;

/** {@code hone data}: shows how training reads some files. */
public final class DataCommand extends Command {
    private static final int SHOWN_ROWS = 3;
    private static final Map<DataKind, Supervision> TAUGHT = Map.of(DataKind.DEMONSTRATIONS, Supervision.DEMONSTRATIONS,
            DataKind.PREFERENCES, Supervision.PAIRS, DataKind.JUDGED, Supervision.VERDICTS, DataKind.GRADED,
            Supervision.SCORES);

    @SettingGroup("Model and kind of data")
    record Settings(
            @Setting(names = Setting.Names.TOKENIZER, aliases = "model_name_or_path", doc = "Model folder; only tokenizer, chat"
                    + " template and configuration are read. Without it, only rows and columns are checked.")
            Optional<Path> model,
            @Setting(doc = "Kind of data that a training method expects. Default: the kind that hone train reads.")
            Optional<DataKind> kind) {}

    public DataCommand() { super("data", List.of(Settings.class, DataSettings.class, LabelledSettings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Optional<Path> folder = call.get(Settings.class).model();
        DataSettings data = call.get(DataSettings.class);
        LabelledSettings labelled = call.get(LabelledSettings.class);
        folder.ifPresent(HubConfig::requireFolder);
        DataFolder.notes(data.inputs()).forEach(terminal::note);
        TaskReader reader = new TaskReader(data,
                folder.filter(DataCommand::hasConfig).filter(TaskReader::isEncoder).isPresent());
        Optional<DataKind> asked = call.get(Settings.class).kind();
        if (asked.orElse(DataKind.GRADED) == DataKind.GRADED && reader.classes().isPresent()) {
            showClasses(reader, folder, data.skipBadRows(), terminal);
            return 0;
        }
        DataKind kind = asked.orElseGet(() -> detected(reader, data, terminal));
        if (folder.isEmpty()) {
            showRows(reader, kind, data, labelled, terminal);
            return 0;
        }
        Path model = folder.get();
        TrainingData read = TrainingData.look(kind, AdapterFolder.text(model), data, labelled);
        if (hasConfig(model)) { Decoder.requireFits(read.tokenizer().vocabulary(), HubConfig.read(model)); }
        terminal.out().print(read.report().render(terminal.colours()));
        if (data.evalSplit() == 0 && !data.hasStreams()) { showTask(reader, kind, read.trainingSamples(), terminal); }
        read.evaluation().ifPresent(held -> terminal.result(String.format(Locale.ROOT,
                "evaluation      %,d rows held out from %,d, %,d tokens, of which %,d are trained",
                held.size(), read.training().size(), held.tokens(), held.trainedTokens())));
        if (data.packing()) {
            List<Example> bins = read.units(data);
            long tokens = bins.stream().mapToLong(bin -> bin.packed().tokens()).sum();
            terminal.result(String.format(Locale.ROOT, "packing         %,d bins of %,d tokens, %.1f %% full",
                    bins.size(), read.binLength(data), 100.0 * tokens / ((double) bins.size() * read.binLength(data))));
        }
        return 0;
    }

    private static boolean hasConfig(Path model) {
        return Files.exists(AdapterFolder.weights(model).resolve("config.json"));
    }

    /** Shows the task if {@code hone train} reads the rows as this kind. */
    private static void showTask(TaskReader reader, DataKind kind, List<Sample> rows, Terminal terminal) {
        Optional.ofNullable(TAUGHT.get(kind))
                .ifPresent(found -> terminal.result("task            " + reader.of(found, rows).describe()));
    }

    private static void showClasses(TaskReader reader, Optional<Path> model, boolean skipBadRows, Terminal terminal) {
        ClassColumns columns = reader.classes().orElseThrow();
        Dataset all = reader.classified(List.of());
        ClassNames names = new ClassNames(columns, all.samples(), List.of(), false);
        Dataset rows = names.labelled(all, skipBadRows);
        terminal.result(
                "columns         " + (columns.isPair() ? "first text (" + columns.first() + "), " : "") + "text ("
                        + columns.text() + "), "
                        + (names.isMultiLabel() ? "labels" : names.areAnswers() ? "answer" : "class") + " ("
                        + columns.label() + ")");
        terminal.result(String.format(Locale.ROOT, "samples         %,d", rows.size()));
        showJudgements(rows, terminal);
        terminal.result("task            " + reader.of(Supervision.CLASSES, rows.samples()).describe());
        for (int k = 0; k < names.names().size(); k++) {
            terminal.result(String.format(Locale.ROOT, "class           %s: %,d", excerpt(names.names().get(k)),
                    names.count(k)));
        }
        Optional<String> unknown = model.map(AdapterFolder::text).map(Tokenizer::load)
                .flatMap(tokenizer -> ClassWarnings.unknownTokens(rows.samples(), tokenizer));
        Stream.concat(ClassWarnings.of(names, rows.samples()).stream(), unknown.stream())
                .forEach(warning -> terminal.result(Notice.warning("data", warning).line()));
        showSkipped(rows, terminal);
    }

    private static void showJudgements(Dataset rows, Terminal terminal) {
        rows.mapping().judgements().forEach(
                line -> terminal.result(String.format(Locale.ROOT, "%-16s%s", line.getKey(), line.getValue())));
    }

    private static void showSkipped(Dataset rows, Terminal terminal) {
        rows.skipped().warning().ifPresent(warning -> terminal.result(Notice.warning("rows_skipped", warning).line()));
    }

    private static void showRows(TaskReader reader, DataKind kind, DataSettings data, LabelledSettings labelled,
            Terminal terminal) {
        new Checks()
                .require(!data.hasStreams() && !data.packing(), "model", "no model", "a model for streams and packing",
                        "Add --model DIR: they need its tokenizer.")
                .done();
        labelled.requireFor(kind, data);
        ReadOptions options = data.readOptions(kind).withFields(data.fields());
        Dataset rows = DatasetReader.read(DataFolder.forTraining(data.inputs()), options);
        Optional<Dataset> held = Optional.of(data.evalInputs()).filter(inputs -> !inputs.isEmpty())
                .map(inputs -> DatasetReader.read(DataFolder.forEvaluation(inputs), options));
        Mapping.requireUsed(options.columns(),
                Stream.concat(Stream.of(rows), held.stream()).map(Dataset::mapping).toList());
        terminal.result("columns         " + rows.mapping().columns());
        showJudgements(rows, terminal);
        terminal.result(String.format(Locale.ROOT, "samples         %,d", rows.size()));
        showTask(reader, kind, rows.samples(), terminal);
        held.ifPresent(each -> terminal.result(String.format(Locale.ROOT, "evaluation      %,d rows", each.size())));
        for (Sample sample : rows.samples().subList(0, Math.min(SHOWN_ROWS, rows.size()))) {
            terminal.result(
                    String.format(Locale.ROOT, "%-16s%s", sample.origin().unit() + " " + sample.origin().number(),
                            Stream.concat(Stream.of(sample.prompt()), sample.answers().stream())
                                    .map(passage -> excerpt(passage.text()))
                                    .filter(text -> !text.isEmpty()).collect(Collectors.joining(" → "))));
        }
        rows.mapping().warnings().forEach(warning -> terminal.result(Notice.warning("data", warning).line()));
        showSkipped(rows, terminal);
        terminal.note("add --model DIR to see lengths, trained tokens and the effect of the other settings");
    }

    private static String excerpt(String text) { return Row.excerpt(text, 100); }

    /** The kind that {@code hone train} reads; otherwise the kind of labelled data that the rows resemble. */
    private static DataKind detected(TaskReader reader, DataSettings data, Terminal terminal) {
        if (data.hasStreams()) { return DataKind.DEMONSTRATIONS; }
        boolean demonstrations = reader.kinds(data.readOptions()).contains(DataKind.DEMONSTRATIONS);
        Optional<Supervision> taught = reader.supervision(true)
                .map(found -> found == Supervision.DEMONSTRATIONS && reader.hasBadReplies()
                        ? Supervision.VERDICTS
                        : found);
        DataKind kind = TAUGHT.keySet().stream().filter(each -> taught.equals(Optional.ofNullable(TAUGHT.get(each))))
                .findFirst().or(() -> reader.labelledKinds().stream().findFirst())
                .orElse(DataKind.DEMONSTRATIONS); // the reader reports why
        if (kind == DataKind.DEMONSTRATIONS) { return kind; }
        if (demonstrations && isForSft(kind, data)) {
            terminal.note("shown as demonstrations, because of the settings; the columns also fit " + kind.title()
                    + " (--kind " + name(kind) + ")");
            return DataKind.DEMONSTRATIONS;
        }
        terminal.note("the rows look like " + kind.title() + " and are shown as such (--kind " + name(kind) + ")"
                + (demonstrations ? "; for the rows of hone sft, set --kind demonstrations" : ""));
        return kind;
    }

    /** Whether a setting fits only demonstrations, such as packing. */
    private static boolean isForSft(DataKind kind, DataSettings data) {
        try {
            LabelledSettings.defaults().requireFor(kind, data);
            return kind == DataKind.PREFERENCES && !data.completionField().isEmpty();
        } catch (ConfigException ofSft) {
            return true;
        }
    }

    private static String name(DataKind kind) { return kind.name().toLowerCase(Locale.ROOT); }
}
