package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.TeacherInputs;
import dev.hone.objective.distillation.Support;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.Microbatches;
import dev.hone.train.offline.ReferenceReader;

/**
 * A teacher with known log-probs only for its most probable tokens. All other tokens count as one event. A divergence
 * over these events is at most the divergence over the vocabulary; both are equal if no token is omitted.
 *
 * @param count number of known tokens
 * @param vocabulary number of tokens that student and teacher have in common
 * @param standing whether the first known token is the trained token; others can be missing, with −∞
 */
record BestTokens(int count, int vocabulary,
        boolean standing) implements Teacher<TeacherInputs>, ReferenceReader.Reading {
    private static final double LEAST = -1e30;

    /** For a model in this process. */
    BestTokens(int count, int vocabulary) { this(Math.min(count, vocabulary), vocabulary, false); }

    @Override public Column column() { return Column.TEACHER; }

    @Override public List<Example> of(Decoder model, List<Example> rows, Microbatches microbatches) {
        List<float[]> all = microbatches.read(rows, float[].class, part -> {
            float[] best = best(model, part);
            List<float[]> each = new ArrayList<>();
            int from = 0;
            for (Example row : part) {
                int to = from + 2 * count * row.packed().trained();
                each.add(Arrays.copyOfRange(best, from, from = to));
            }
            return each;
        });
        return Example.with(rows, Column.TEACHER, all);
    }

    /** Ids, then log-probs, for each trained token. Ids up to 16 million are exact in float32. */
    private float[] best(Decoder model, List<Example> rows) {
        try (Scope scope = Scope.open()) {
            TokenBatch batch = Batch.input(rows, model);
            Tape tape = Tape.inference();
            List<float[]> parts = new ArrayList<>();
            model.head().sweep(tape, model.hidden(tape, batch, ForwardOptions.PLAIN), batch, (scores, first) -> {
                Tensor.Sorted best = scores.scores().narrow(1, 0, vocabulary).to(DType.FLOAT32).logSoftmax(-1)
                        .topK(count);
                parts.add(Tensors.cat(List.of(best.indices().to(DType.FLOAT32), best.values()), 1).toFloats());
                return scores.scores();
            });
            return Example.concat(parts);
        }
    }

    @Override public Opinion<TeacherInputs> read(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
        float[] given = Example.concat(microbatch.stream().map(row -> row.column(Column.TEACHER)).toList());
        int read = given.length / 2 / count;
        float[] filled = Arrays.copyOf(given, 2 * count * Math.toIntExact(rows.predicted()));
        for (int token = read; token < rows.predicted(); token++) { // padding has no weight
            System.arraycopy(given, 0, filled, 2 * count * token, 2 * count);
        }
        Tensor both = Tensors.of(filled, rows.predicted(), 2L * count).to(rows.weights().device());
        WrittenTokens written = WrittenTokens.of(microbatch, rows, step);
        return (scores, first) -> {
            Tensor chunk = both.narrow(0, first, scores.size(0));
            Tensor student = scores.narrow(1, 0, vocabulary).logSoftmax(-1).gather(1,
                    chunk.narrow(1, 0, count).to(DType.INT64));
            Tensor teacher = chunk.narrow(1, count, count);
            Support known = standing
                    ? new Support(student, teacher).without(teacher.lt(LEAST))
                    : new Support(student, teacher);
            Support events = count == vocabulary ? known : known.withRest();
            return new TeacherInputs(events.student(), events.teacher(),
                    rows.weights().narrow(0, first, scores.size(0)), step.tokens(),
                    Optional.of(standing).filter(is -> is)
                            .map(is -> written.at(first, student.select(1, 0), teacher.select(1, 0))));
        };
    }

    /** The mean probability that the teacher gives to all other tokens. */
    double leftOut(List<Example> rows) {
        double sum = 0;
        long tokens = 0;
        for (Example row : rows) {
            float[] known = row.column(Column.TEACHER);
            for (int i = 0; i < known.length; i++) { if (i % (2 * count) >= count) { sum += Math.exp(known[i]); } }
            tokens += row.packed().trained();
        }
        return Math.max(0, 1 - sum / tokens);
    }
}
