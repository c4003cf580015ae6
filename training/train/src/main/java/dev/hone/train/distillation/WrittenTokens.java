package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.RowColumns;

/** The trained tokens of a micro-batch, in the order of the model's output. */
record WrittenTokens(TokenBatch rows, Tensor shares, Optional<Tensor> returns, Optional<Tensor> behaviour) {
    static WrittenTokens of(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
        Tensor shares = filled(microbatch.stream().map(row -> row.packed().trained())
                .map(tokens -> RowColumns.constant(tokens, (float) (1 / (tokens * step.rows())))).toList(), rows);
        return new WrittenTokens(rows, shares, column(microbatch, Column.ADVANTAGE, rows),
                column(microbatch, Column.BEHAVIOUR, rows));
    }

    private static Optional<Tensor> column(List<Example> microbatch, Column column, TokenBatch rows) {
        return microbatch.stream().allMatch(row -> row.has(column))
                ? Optional.of(filled(microbatch.stream().map(row -> row.column(column)).toList(), rows))
                : Optional.empty();
    }

    /** Joins the values of all rows. Padding gets 0 and has no weight. */
    private static Tensor filled(List<float[]> parts, TokenBatch rows) {
        return Tensors.of(Arrays.copyOf(Example.concat(parts), Math.toIntExact(rows.predicted())))
                .to(rows.weights().device());
    }

    /**
     * @param first index of the first row among the trained tokens
     * @param student [R] log-probs of the trained tokens
     * @param teacher [R] log-probs of the trained tokens
     */
    TeacherInputs.Written at(long first, Tensor student, Tensor teacher) {
        long count = student.size(0);
        return new TeacherInputs.Written(student, teacher, shares.narrow(0, first, count),
                returns.map(all -> all.narrow(0, first, count)),
                behaviour.map(all -> all.narrow(0, first, count)));
    }

    /** [R] from [R, V]: the log-probs of the trained tokens. */
    Tensor chosen(long first, Tensor logProbs) {
        return logProbs.gather(1, rows.targets().narrow(0, first, logProbs.size(0)).unsqueeze(1)).squeeze(1);
    }

    /** A teacher whose log-probs were computed when the completions were generated. */
    static Teacher<TeacherInputs> alone() {
        return (microbatch, rows, step) -> {
            WrittenTokens written = of(microbatch, rows, step);
            return (scores, first) -> {
                Tensor student = written.chosen(first, scores.logSoftmax(-1));
                TeacherInputs.Written sampled = written.at(first, student, student.detach());
                return new TeacherInputs(student.unsqueeze(1), sampled.teacher().unsqueeze(1),
                        rows.weights().narrow(0, first, scores.size(0)), step.tokens(), Optional.of(sampled));
            };
        };
    }
}
