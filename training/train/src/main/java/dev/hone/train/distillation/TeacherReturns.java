package dev.hone.train.distillation;

import module java.base;
import dev.hone.objective.distillation.AnswerObjective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.report.RunListener;

/**
 * Adds the columns that a loss needs to completions of the student.
 *
 * @param served replaces {@code teacher} if it is present
 * @param objective computes returns from the log-probs of student and teacher; empty if the loss needs none
 * @param again whether several steps use the completions
 */
record TeacherReturns(ReferenceModel student, Optional<ReferenceModel> teacher, Optional<ServedTeacher> served,
        Optional<AnswerObjective> objective, boolean again, Microbatches microbatches, RunListener listener) {
    /** Adds the return of each token, and the log-probs of the student if later steps compare with them. */
    List<Example> of(List<Example> written) {
        List<Example> rows = served.map(each -> each.of(written, microbatches.ranks(), listener.notices()))
                .orElse(written);
        if (objective.isEmpty() && !again) { return rows; }
        List<float[]> studentLogProbs = logProbs(student, rows);
        List<Example> known = again ? Example.with(rows, Column.BEHAVIOUR, studentLogProbs) : rows;
        if (objective.isEmpty()) { return known; }
        List<float[]> others = served.map(each -> rows.stream().map(row -> standing(row, each.events())).toList())
                .orElseGet(() -> logProbs(teacher.orElseThrow(), rows));
        return Example.with(known, Column.ADVANTAGE, IntStream.range(0, rows.size())
                .mapToObj(i -> returns(studentLogProbs.get(i), others.get(i), objective.get())).toList());
    }

    /** The log-probs of the trained tokens, which are the first known events. */
    private static float[] standing(Example row, int events) {
        float[] known = row.column(Column.TEACHER);
        float[] values = new float[known.length / 2 / events];
        for (int t = 0; t < values.length; t++) { values[t] = known[(2 * t + 1) * events]; }
        return values;
    }

    private List<float[]> logProbs(ReferenceModel model, List<Example> rows) {
        return model.reading(() -> new CompletionReader(model.decoder(), 1).logProbs(rows, microbatches));
    }

    private static float[] returns(float[] student, float[] teacher, AnswerObjective objective) {
        return RowColumns.narrow(objective
                .returns(IntStream.range(0, student.length).mapToDouble(t -> teacher[t] - student[t]).toArray()));
    }
}
