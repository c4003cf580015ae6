package dev.hone.train.run;

import module java.base;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.train.data.Mixture;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.verdict.AnswerMatch;

/**
 * The size and kind of training data, from which {@link SettingRules} chooses settings.
 *
 * @param rows of an epoch
 * @param splittable whether rows can be held out without losing a prompt's only group or a whole data set
 */
record DataProfile(int rows, Answers answers, boolean splittable) {
    private static final int INSPECTED = 1000;
    /** About two sentences. UTF-8 bytes make English and Chinese comparable. */
    private static final int SHORT_BYTES = 300;
    private static final int LABEL_BYTES = 48;
    private static final double NEARLY_ALL = 0.9;
    /** Streams have no rows before they are tokenized. They count as a large corpus. */
    private static final DataProfile STREAM = new DataProfile(100_000, Answers.LONG, false);

    enum Answers {
        /** JSON, calls or labels: the model becomes a specialist. */
        STRUCTURED,
        /** Short sentences, which the model must learn by heart. */
        SHORT,
        /** Long answers and plain texts. */
        LONG
    }

    static DataProfile read(Supervision signal, Path model, DataSettings data, LabelledSettings labelled) {
        if (data.hasStreams()) { return STREAM; }
        ReadOptions options = switch (signal) {
            case DEMONSTRATIONS -> data.readOptions();
            case PAIRS -> labelled.readOptions(data, DataKind.PREFERENCES);
            case VERDICTS -> labelled.readOptions(data, DataKind.JUDGED);
            case SCORES, CLASSES -> labelled.readOptions(data, DataKind.GRADED);
            case REWARD, TEACHER, FOREIGN_TEACHER, HINT -> data.promptOptions();
        };
        List<String> files = DataFolder.forTraining(data.inputs());
        ReadOptions reading = data.forModel(options, data.text(model)).withFields(data.fields());
        List<Sample> samples = signal == Supervision.CLASSES
                ? ClassColumns.find(files, options, true).orElseThrow().read(files, reading).samples()
                : Dataset.read(files, reading).samples();
        int[] epoch = Mixture.heldOut(data.parts(), samples);
        int count = Math.min(epoch.length, INSPECTED);
        List<Sample> inspected = IntStream.range(0, count)
                .mapToObj(i -> samples.get(epoch[(int) ((long) i * epoch.length / count)])).toList();
        long prompts = inspected.stream().map(row -> row.prompt().isBlank() ? row.answers() : row.prompt()).distinct()
                .count();
        return new DataProfile(Math.max(1, epoch.length), answers(inspected),
                data.parts().size() == 1 && epoch.length == samples.size() && prompts >= 50);
    }

    private static Answers answers(List<Sample> rows) {
        List<Passage> answers = rows.stream().filter(row -> !row.prompt().isBlank())
                .flatMap(row -> row.answers().stream().limit(1)).toList();
        double needed = NEARLY_ALL * rows.size();
        boolean labels = within(answers, LABEL_BYTES) >= needed && 4 * Set.copyOf(answers).size() <= answers.size();
        if (labels || answers.stream().filter(DataProfile::isStructured).count() >= needed) {
            return Answers.STRUCTURED;
        }
        return within(answers, SHORT_BYTES) >= needed ? Answers.SHORT : Answers.LONG;
    }

    private static long within(List<Passage> answers, int bytes) {
        return answers.stream().filter(answer -> answer.text().getBytes(StandardCharsets.UTF_8).length <= bytes)
                .count();
    }

    private static boolean isStructured(Passage answer) {
        return AnswerMatch.isStructured(answer.text())
                || answer.messages().stream().anyMatch(message -> message.extras().containsKey("tool_calls"));
    }
}
