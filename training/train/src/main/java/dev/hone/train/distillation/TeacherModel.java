package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.offline.ReferenceModel;

/**
 * A teacher with the tokenizer of the student. If one embedding has more rows than the other, the additional rows are
 * ignored.
 *
 * @param conversion converts a row for the teacher, if it has separate prompts or encodes images differently
 */
record TeacherModel(ReferenceModel model,
        Optional<UnaryOperator<Example>> conversion) implements Teacher<TeacherInputs> {
    @Override public Opinion<TeacherInputs> read(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
        Decoder decoder = model.decoder();
        int largest = Arrays.stream(rows.packed().ids()).max().orElse(0);
        if (largest >= decoder.vocabulary()) {
            throw new ModelException("a row has token " + largest + ", but the teacher's embedding has "
                    + decoder.vocabulary()
                    + " rows: expected one for each token. Remove the tokens that were added to the student's"
                    + " vocabulary from the data");
        }
        List<Example> read = conversion.map(each -> microbatch.stream().map(each).toList()).orElse(microbatch);
        TokenBatch input = conversion.isEmpty() ? rows : Batch.input(read, decoder);
        Tensor hidden = model.reading(() -> decoder.hidden(Tape.inference(), input, ForwardOptions.PLAIN));
        Tensor places = conversion.isEmpty()
                ? rows.predictors()
                : TokenBatch.index(Arrays.copyOf(new ReadTokens(read).predictors(), (int) rows.predicted()),
                        decoder.device()); // padding has no weight
        WrittenTokens written = WrittenTokens.of(microbatch, rows, step);
        return (scores, first) -> {
            Tensor predictors = places.narrow(0, first, scores.size(0));
            Tensor others = model.reading(() -> decoder.head().logits(hidden.indexSelect(0, predictors)))
                    .to(DType.FLOAT32);
            long known = Math.min(scores.size(1), others.size(1));
            Tensor student = scores.narrow(1, 0, known).logSoftmax(-1);
            Tensor teacher = others.narrow(1, 0, known).logSoftmax(-1);
            return new TeacherInputs(student, teacher, rows.weights().narrow(0, first, scores.size(0)), step.tokens(),
                    Optional.of(written.at(first, written.chosen(first, student), written.chosen(first, teacher))));
        };
    }
}
