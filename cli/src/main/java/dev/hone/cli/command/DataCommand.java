package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.DataException;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.ClassNames;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Schema;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.RatingCell;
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

    @SettingGroup("Model and kind of data")
    record Settings(
            @Setting(names = Setting.Names.TOKENIZER, aliases = "model_name_or_path", doc = "Model folder; only tokenizer, chat"
                    + " template and configuration are read. Without it, only rows and columns are checked.")
            Optional<Path> model,
            @Setting(doc = "Kind of data that a training method expects. Default: demonstrations, if the"
                    + " columns fit.")
            Optional<DataKind> kind) {}

    public DataCommand() { super("data", List.of(Settings.class, DataSettings.class, LabelledSettings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Optional<Path> folder = call.get(Settings.class).model();
        DataSettings data = call.get(DataSettings.class);
        LabelledSettings labelled = call.get(LabelledSettings.class);
        folder.ifPresent(HubConfig::requireFolder);
        DataFolder.notes(data.inputs()).forEach(terminal::note);
        TaskReader reader = new TaskReader(data, labelled,
                folder.filter(DataCommand::hasConfig).filter(TaskReader::isEncoder).isPresent());
        Optional<DataKind> asked = call.get(Settings.class).kind();
        if (asked.orElse(DataKind.GRADED) == DataKind.GRADED && reader.classes().isPresent()) {
            showClasses(reader, folder, data.skipBadRows(), terminal);
            return 0;
        }
        DataKind kind = asked.orElseGet(() -> detected(reader, data, labelled, terminal));
        if (asked.isEmpty() && kind == DataKind.DEMONSTRATIONS && !data.hasStreams()) {
            showFeedback(reader, data, labelled, terminal);
        }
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
                    bins.size(), data.maxLength(), 100.0 * tokens / ((double) bins.size() * data.maxLength())));
        }
        return 0;
    }

    /** Shows the account of ratings that {@code hone train} reads, although SFT ignores them. */
    private static void showFeedback(TaskReader reader, DataSettings data, LabelledSettings labelled,
            Terminal terminal) {
        Optional<DataKind> rated = reader.supervision(true)
                .map(Map.of(Supervision.VERDICTS, DataKind.JUDGED, Supervision.SCORES, DataKind.GRADED)::get);
        if (reader.hasBadReplies()) {
            terminal.note(
                    "shown are the rows of hone sft; hone train also learns from the bad replies (--kind judged)");
        }
        if (rated.isEmpty()) { return; }
        try {
            Schema schema = Dataset.read(DataFolder.forTraining(data.inputs()), labelled.readOptions(data, rated.get()))
                    .schema();
            schema.feedback().ifPresent(account -> terminal.result("feedback        " + account));
            schema.warnings().forEach(warning -> terminal.result(Notice.warning("data", warning).line()));
        } catch (DataException unreadable) {
            terminal.result(
                    Notice.warning("data", "as " + rated.get().title() + ": " + unreadable.getMessage()).line());
        }
    }

    private static boolean hasConfig(Path model) {
        return Files.exists(AdapterFolder.weights(model).resolve("config.json"));
    }

    /** Shows the task if {@code hone train} reads the rows as this kind. */
    private static void showTask(TaskReader reader, DataKind kind, List<Sample> rows, Terminal terminal) {
        Map<DataKind, Supervision> taught = Map.of(DataKind.DEMONSTRATIONS, Supervision.DEMONSTRATIONS,
                DataKind.PREFERENCES,
                Supervision.PAIRS, DataKind.JUDGED, Supervision.VERDICTS, DataKind.GRADED, Supervision.SCORES);
        Optional.ofNullable(taught.get(kind))
                .ifPresent(found -> terminal.result("task            " + reader.of(found, rows).describe()));
    }

    private static void showClasses(TaskReader reader, Optional<Path> model, boolean skipBadRows, Terminal terminal) {
        ClassColumns columns = reader.classes().orElseThrow();
        Dataset all = reader.classified(List.of());
        ClassNames names = new ClassNames(columns, all.samples());
        Dataset rows = names.labelled(all, skipBadRows);
        terminal.result(
                "columns         " + (columns.isPair() ? "first text (" + columns.first() + "), " : "") + "text ("
                        + columns.text() + "), "
                        + (names.isMultiLabel() ? "labels" : names.areAnswers() ? "answer" : "class") + " ("
                        + columns.label() + ")");
        terminal.result(String.format(Locale.ROOT, "samples         %,d", rows.size()));
        rows.schema().feedback().ifPresent(account -> terminal.result("feedback        " + account));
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

    private static void showSkipped(Dataset rows, Terminal terminal) {
        if (rows.skipped().rows() == 0) { return; }
        terminal.result(Notice.warning("rows_skipped",
                rows.skipped().rows() + " bad rows were skipped; the first: " + rows.skipped().examples().getFirst())
                .line());
    }

    private static void showRows(TaskReader reader, DataKind kind, DataSettings data, LabelledSettings labelled,
            Terminal terminal) {
        new Checks()
                .require(!data.hasStreams() && !data.packing(), "model", "no model", "a model for streams and packing",
                        "Add --model DIR: they need its tokenizer.")
                .done();
        labelled.requireFor(kind, data);
        ReadOptions options = (kind == DataKind.DEMONSTRATIONS ? data.readOptions() : labelled.readOptions(data, kind))
                .withFields(data.fields());
        Dataset rows = Dataset.read(DataFolder.forTraining(data.inputs()), options);
        terminal.result("columns         " + rows.schema().describe());
        terminal.result(String.format(Locale.ROOT, "samples         %,d", rows.size()));
        rows.schema().feedback().ifPresent(account -> terminal.result("feedback        " + account));
        showTask(reader, kind, rows.samples(), terminal);
        if (!data.evalData().isEmpty()) {
            terminal.result(String.format(Locale.ROOT, "evaluation      %,d rows",
                    Dataset.read(DataFolder.forEvaluation(data.evalInputs()), options).size()));
        }
        for (Sample sample : rows.samples().subList(0, Math.min(SHOWN_ROWS, rows.size()))) {
            terminal.result(
                    String.format(Locale.ROOT, "%-16s%s", sample.origin().unit() + " " + sample.origin().number(),
                            Stream.concat(Stream.of(sample.prompt()), sample.answers().stream())
                                    .map(passage -> excerpt(passage.text()))
                                    .filter(text -> !text.isEmpty()).collect(Collectors.joining(" → "))));
        }
        Stream.concat(rows.schema().warnings().stream(), rows.schema().unusedColumns()
                .filter(_ -> rows.schema().unused().stream().anyMatch(RatingCell::isJudgement)).stream())
                .forEach(warning -> terminal.result(Notice.warning("data", warning).line()));
        showSkipped(rows, terminal);
        terminal.note("add --model DIR to see lengths, trained tokens and the effect of the other settings");
    }

    private static String excerpt(String text) {
        return text.replaceFirst("(?s)^(.{100}).+", "$1…").replaceAll("[\\s\\p{Cc}]+", " ").strip();
    }

    /** Demonstrations if the rows fit; otherwise the kind of labelled data that they resemble. */
    private static DataKind detected(TaskReader reader, DataSettings data, LabelledSettings labelled,
            Terminal terminal) {
        if (data.hasStreams()) { return DataKind.DEMONSTRATIONS; }
        List<DataKind> demonstrations = reader.kinds(data.readOptions());
        if (demonstrations.contains(DataKind.DEMONSTRATIONS) && labelled.columns().isEmpty()) {
            List<DataKind> others = demonstrations.stream().filter(kind -> kind != DataKind.DEMONSTRATIONS).toList();
            if (!others.isEmpty()) {
                terminal.note("shown as demonstrations; the columns also fit " + others.stream()
                        .map(kind -> kind.title() + " (--kind " + name(kind) + ")").collect(Collectors.joining(", ")));
            }
            return DataKind.DEMONSTRATIONS;
        }
        List<DataKind> kinds = reader.labelledKinds();
        if (kinds.isEmpty()) { return DataKind.DEMONSTRATIONS; } // the reader reports the problem
        terminal.note("the rows look like " + kinds.getFirst().title()
                + " and are shown as such (--kind " + name(kinds.getFirst()) + ")");
        return kinds.getFirst();
    }

    private static String name(DataKind kind) { return kind.name().toLowerCase(Locale.ROOT); }
}
