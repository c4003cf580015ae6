package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.autograd.Tape;

/**
 * Trainable rows that replace some rows of a token table (PEFT's {@code trainable_token_indices}). The table belongs to
 * the embedding, to the head, or to both.
 *
 * @param held the table
 * @param input the embedding, if its rows are replaced
 * @param output the head, if its rows are replaced
 * @param ids the tokens, [N]
 * @param rows [N, D]
 */
record TokenRows(ModuleWeight held, Optional<Embedding> input, Optional<Linear> output, int[] ids,
        Parameter rows) implements AdapterPart.Change {
    @Override public void turn(boolean on) {
        input.ifPresent(table -> table.adapter(on ? Optional.of(this::embedded) : Optional.empty()));
        output.ifPresent(head -> head.adapter(on ? Optional.of(new Head(this, head)) : Optional.empty()));
    }

    @Override public Stream<Parameter> parameters() { return Stream.of(rows); }

    @Override public boolean ofBoth() { return input.isPresent() && output.isPresent(); }

    @Override public Tensor merged(Function<Parameter, Tensor> weights) {
        Tensor whole = LoraFactors.wide(weights.apply(held.parameter())).copy();
        whole.indexCopyInPlace(0, TokenBatch.index(ids, Device.CPU),
                LoraFactors.wide(weights.apply(rows)).to(whole.dtype()));
        return whole;
    }

    private Tensor embedded(Tape tape, Tensor tokens) {
        Tensor plain = Ops.embedding(tape, held.parameter(), tokens);
        long[] all = tokens.toLongs();
        int[] slots = LongStream.of(all).mapToInt(this::slot).toArray();
        int[] places = IntStream.range(0, slots.length).filter(i -> slots[i] >= 0).toArray();
        if (places.length == 0) { return plain; }
        Device device = plain.device();
        return Ops.replaceRows(tape, plain, TokenBatch.index(places, device),
                Ops.embedding(tape, rows,
                        TokenBatch.index(IntStream.of(slots).filter(slot -> slot >= 0).toArray(), device)));
    }

    private int slot(long token) {
        for (int i = 0; i < ids.length; i++) { if (ids[i] == token) { return i; } }
        return -1;
    }

    /** Computes the logits of the selected tokens from the trainable rows. */
    private record Head(TokenRows tokens, Linear linear) implements Linear.Adapter {
        private Tensor index(Tensor like) { return TokenBatch.index(tokens.ids, like.device()); }

        @Override public Linear.Pass pass(Tensor x, Optional<RandomKey> dropout) {
            Tensor y = linear.affine(x);
            Tensor index = index(x);
            Tensor tokenLogits = x.matmul(Linear.as(tokens.rows, x.dtype()).t()); // [T, N]
            linear.bias().ifPresent(bias -> tokenLogits.addInPlace(Linear.as(bias, x.dtype()).indexSelect(0, index)));
            y.indexCopyInPlace(1, index, tokenLogits);
            return new Pass(this, x, y);
        }

        @Override public Tensor merged() { return tokens.merged(Parameter::value); }

        @Override public double dropout() { return 0; }

        @Override public Stream<Parameter> parameters() { return tokens.parameters(); }
    }

    private record Pass(Head head, Tensor x, Tensor output) implements Linear.Pass {
        @Override public Optional<Tensor> backward(Tensor gradient, boolean wanted) {
            Tensor index = head.index(gradient);
            Tensor byTokenLogits = gradient.indexSelect(1, index); // [T, N]
            Parameter rows = head.tokens.rows;
            if (rows.trainable()) { rows.accumulate(byTokenLogits.t().matmul(x)); }
            if (!wanted) { return Optional.empty(); }
            Tensor byX = head.linear.inputGradient(gradient);
            Tensor replaced = Linear.as(head.tokens.held.parameter(), gradient.dtype()).indexSelect(0, index);
            byX.addMatmulInPlace(byTokenLogits, Linear.as(rows, gradient.dtype()).sub(replaced));
            return Optional.of(byX);
        }

        @Override public List<Tensor> kept() { return List.of(); }
    }
}
