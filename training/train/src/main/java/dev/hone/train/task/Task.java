package dev.hone.train.task;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;
import tools.jackson.databind.JsonNode;

/**
 * Describes the task that some data teaches. The method, the chosen settings and the verdict all read it.
 *
 * @param columns the text and its class, if the task is for a classifier
 * @param schema the JSON schema to which a program constrains the answers
 * @param facts whether a model can know only the rows that it is trained on. Otherwise the rows are examples.
 * @param rows of an epoch, including rows that may be held out
 * @param prompts the number of different prompts; 0 if no row can be held out, as in a mixture of data sets
 * @param sample up to {@value #SAMPLE} rows from all parts of the data
 */
public record Task(Supervision supervision, Optional<ClassColumns> columns, AnswerForm answers,
        Optional<JsonNode> schema, boolean facts, int rows, int prompts, List<Sample> sample,
        Optional<ClassNames> classes) {
    static final int SAMPLE = 1000;
    /** With fewer prompts, the held-out rows could not show even a large gain. */
    public static final int LEAST_PROMPTS = 50;
    /** This many rows find a gain of 20 points in four of five runs. */
    private static final int USUAL_HELD_OUT = 100;
    private static final int MOST_HELD_OUT = 400;

    public Task { sample = List.copyOf(sample); }

    /**
     * Describes rows that have been read.
     *
     * @param epoch the indices of the samples that an epoch has
     */
    static Task of(Supervision supervision, Optional<ClassColumns> columns, List<Sample> samples, int[] epoch,
            DataSettings data, RunSettings.TaskKind kind, Optional<JsonNode> schema) {
        List<Sample> sample = RowList.spaced(RowList.part(samples, epoch), SAMPLE);

        AnswerForm form = supervision == Supervision.CLASSES ? AnswerForm.LABELS : AnswerForm.of(sample);
        AnswerForm answers = schema.isPresent() && !form.isSpecialist() ? AnswerForm.STRUCTURED : form;
        Optional<ClassNames> classes = columns.map(each -> new ClassNames(each, samples, List.of(), false));
        boolean faq = classes.filter(ClassNames::areAnswers).isPresent();
        boolean facts = (faq || supervision == Supervision.DEMONSTRATIONS) && switch (kind) {
            case AUTO -> faq || Facts.areLikely(sample, answers, epoch.length);
            case FACTS -> true;
            case EXAMPLES -> false;
        };
        long different = sample.stream().map(row -> row.prompt().isBlank() ? row.answers() : row.prompt()).distinct()
                .count();
        boolean splittable = !sample.isEmpty() && epoch.length == samples.size()
                && data.parts().stream().allMatch(DataPart::isWhole);
        return new Task(supervision, columns, answers, schema, facts, Math.max(1, epoch.length),
                splittable ? (int) (different * epoch.length / sample.size()) : 0, sample, classes);
    }

    /** Describes the rows that a method has read for its training. */
    public static Task of(Supervision supervision, List<Sample> samples, JobSettings settings) {
        return of(supervision, Optional.empty(), samples, IntStream.range(0, samples.size()).toArray(), settings.data(),
                settings.run().taskKind(), settings.run().answerSchema().map(AnswerSchema::read));
    }

    /** The number of rows that {@code hone train} holds out: a fifth of small data, and a twentieth of large data. */
    public int heldOutRows() { return facts || prompts < LEAST_PROMPTS ? 0 : heldOutOf(rows); }

    /** The rows to hold out of this many, if they can be divided. */
    public static int heldOutOf(int rows) {
        return Math.min(rows / 5, Math.clamp(rows / 20, USUAL_HELD_OUT, MOST_HELD_OUT));
    }

    /** The prompts that RLHF holds out of this many. Large data gives 2 %, so that the gate can find small differences. */
    public static int heldOutPrompts(int prompts) { return Math.max(heldOutOf(prompts), prompts / 50); }

    /** A line for {@code hone data}. */
    public String describe() {
        String what = supervision != Supervision.DEMONSTRATIONS
                ? supervision.title()
                : (facts ? "facts with " : "examples with ") + answers.title();
        return what + "; hone train holds out " + (heldOutRows() == 0 ? "no" : heldOutRows()) + " rows"
                + (classes.isPresent() && !facts ? ", unless it cross-validates the head of an encoder" : "");
    }

    /** A message that names the kind of the rows and its setting. Empty if the rows can only be examples. */
    public Optional<String> kindNote() {
        if (supervision != Supervision.DEMONSTRATIONS) { return Optional.empty(); }
        return Optional.of(facts
                ? "taking the rows as facts to learn by heart; if new prompts can be answered from them, set"
                        + " --task_kind examples"
                : "taking the rows as examples of a task with " + answers.title()
                        + "; if each row must be learned, set --task_kind facts");
    }
}
