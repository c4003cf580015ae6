package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.model.AdapterFolder;
import dev.hone.objective.registry.Supervision;
import dev.hone.rollout.ModelText;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.encode.LossMode;
import dev.hone.train.data.HeldOutPrompts;
import dev.hone.train.data.RowGroups;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/**
 * The data of {@code hone rlhf}, divided into the files of its stages.
 *
 * @param longestAnswer in tokens, of nearly all preferred answers
 * @param plain whether the prompts are beginnings of texts, which need no chat template
 * @param obstacle why no reward model can be trained and tested
 */
record RlhfData(StageRows rows, int longestAnswer, boolean plain, Optional<String> obstacle) {
    private static final int MEASURED = 1000;
    private static final double NEARLY_ALL = 0.99;

    /** @param settings with local paths instead of hub names */
    static RlhfData write(RlhfSettings settings, Path folder, Consumer<String> notes) {
        DataSettings judged = data(settings, settings.preferences(), Map.of());
        ModelText text = judged.text(AdapterFolder.text(settings.model()));
        LabelledSettings labelled = ConfigReader.record(LabelledSettings.class, Map.of("columns", settings.columns()));
        Preferences preferences = Preferences.read(judged, labelled, text, read -> report("preferences", read, notes));
        if (preferences.unused() > 0) {
            notes.accept(
                    "preferences: no stage uses " + preferences.unused() + " of the rated answers, because they are"
                            + " in no pair and are not preferred");
        }
        List<Sample> pairs = preferences.pairs();
        double split = pairs.isEmpty()
                ? 0
                : settings.evalSplit()
                        .orElseGet(() -> (double) new TaskReader(judged, labelled, false).of(Supervision.PAIRS, pairs)
                                .heldOutRows());
        StageRows rows = new StageRows(folder, groups(settings),
                new HeldOutPrompts(pairs, data(settings, settings.preferences(), Map.of("eval_split", split))));

        if (!settings.demonstrations().isEmpty()) {
            DataSettings data = data(settings, settings.demonstrations(),
                    Map.of("prompt_field", settings.promptField(), "completion_field", settings.completionField()));
            Dataset read = read("demonstrations", data, data.forModel(data.readOptions(), text), notes);
            rows.demonstrations(read.samples(), LossMode.defaultFor(read) == LossMode.ASSISTANT_ONLY);
        }
        Optional<List<Sample>> prompts = Optional.of(settings.prompts()).filter(files -> !files.isEmpty())
                .map(files -> data(settings, files, Map.of()))
                .map(data -> read("prompts", data, data.forModel(data.promptOptions(), text), notes).samples());
        rows.preferences(preferences, prompts);
        if (rows.count(StageRows.DEMONSTRATIONS) + rows.count(StageRows.PREFERRED) == 0) {
            throw new DataException("no answer in " + settings.preferences() + " is preferred to another one, so there"
                    + " is nothing to learn: check the columns and the labels, or give --demonstrations. Answers"
                    + " that are judged bad or unsafe are never imitated");
        }
        return new RlhfData(rows, longest(pairs, text),
                !pairs.isEmpty() && pairs.getFirst().prompt() instanceof Passage.Plain,
                obstacle(pairs, rows));
    }

    private static RowGroups groups(RlhfSettings settings) {
        UnaryOperator<List<String>> inputs = files -> files.isEmpty()
                ? files
                : DataFolder.forTraining(data(settings, files, Map.of()).inputs());
        return RowGroups.read(settings.groupBy(), inputs.apply(settings.preferences()),
                inputs.apply(Stream.concat(settings.demonstrations().stream(), settings.prompts().stream()).toList()));
    }

    /** The options of a data set apply to an epoch of a single run, so they are refused. */
    private static DataSettings data(RlhfSettings settings, List<String> files, Map<String, Object> more) {
        Map<String, Object> values = new HashMap<>(more);
        values.putAll(Map.of("data", files, "chat_template", settings.chatTemplate(), "skip_bad_rows",
                settings.skipBadRows()));
        DataSettings data = ConfigReader.record(DataSettings.class, values);
        new Checks().require(data.parts().stream().allMatch(DataPart::isWhole) && !data.hasStreams(), "data", files,
                "files without the options share, size, weight, priority and stream",
                "Use --write_only, and add the options to the data of a stage in pipeline.yaml.").done();
        return data;
    }

    private static Dataset read(String name, DataSettings data, ReadOptions options, Consumer<String> notes) {
        Dataset read = Dataset.read(DataFolder.forTraining(data.inputs()), options);
        report(name, read, notes);
        return read;
    }

    private static void report(String name, Dataset read, Consumer<String> notes) {
        notes.accept(
                String.format(Locale.ROOT, "%s: %,d rows, read as %s", name, read.size(), read.schema().describe()));
        read.schema().feedback().ifPresent(account -> notes.accept(name + ": " + account));
        read.schema().unusedColumns().ifPresent(warning -> Notice.warning("data", warning).sendTo(notes));
        read.schema().warnings().forEach(warning -> Notice.warning("data", warning).sendTo(notes));
        if (read.skipped().rows() > 0) {
            Notice.warning("data", read.skipped().rows() + " rows of the " + name + " were skipped; the first: "
                    + read.skipped().examples().getFirst()).sendTo(notes);
        }
    }

    private static int longest(List<Sample> pairs, ModelText text) {
        int[] lengths = RowList.spaced(pairs, MEASURED).stream()
                .mapToInt(pair -> text.tokenizer().encode(pair.answers().getFirst().text()).length).sorted().toArray();
        return lengths.length == 0 ? 0 : lengths[(int) (NEARLY_ALL * lengths.length)];
    }

    private static Optional<String> obstacle(List<Sample> pairs, StageRows rows) {
        if (pairs.isEmpty()) {
            return Optional.of("no answer is rated above another one to the same prompt, so a reward model has nothing"
                    + " to learn. Let people compare several answers to each prompt, or learn from good and bad"
                    + " answers with hone kto");
        }
        if (rows.count(StageRows.heldOut(StageRows.PAIRS)) == 0 || rows.count(StageRows.PAIRS) == 0) {
            return Optional.of("the " + pairs.size() + " pairs are too few to train and test a reward model. Collect"
                    + " pairs for at least " + Task.LEAST_PROMPTS + " different prompts, better for several hundred");
        }
        return Optional.of("all rows of --prompts are held out. Give further prompts")
                .filter(_ -> rows.count(StageRows.PROMPTS) == 0);
    }
}
