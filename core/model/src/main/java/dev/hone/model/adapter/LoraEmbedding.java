package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * LoRA on an embedding: returns e + s·B·a for each token, with a the token's column of A. Like PEFT, it has no dropout.
 *
 * @param a [r, V]
 * @param b [D, r]
 * @param scale s
 */
record LoraEmbedding(Embedding embedding, Parameter a, Parameter b,
        double scale) implements AdapterPart.Change, Embedding.Adapter {
    @Override public Tensor rows(Tape tape, Tensor ids) {
        Tensor rows = embedding.held().parameter().value().indexSelect(0, ids);
        Tensor inner = a.value().indexSelect(1, ids).t().mul(scale); // [T, r]
        rows.addMatmulInPlace(inner, b.value().t());
        return tape.record(rows, gradient -> {
            b.accumulate(gradient.t().matmul(inner));
            DType wide = gradient.dtype().wide();
            Tensor byInner = gradient.matmul(b.value()).to(wide).mul(scale);
            Tensor byA = Tensors.zeros(wide, gradient.device(), a.value().size(1), a.value().size(0)); // [V, r]
            byA.indexAddInPlace(0, ids, byInner);
            a.accumulate(byA.t());
            inner.close();
        });
    }

    @Override public ModuleWeight held() { return embedding.held(); }

    @Override public void turn(boolean on) { embedding.adapter(on ? Optional.of(this) : Optional.empty()); }

    @Override public Stream<Parameter> parameters() { return Stream.of(a, b); }

    @Override public Tensor merged(Function<Parameter, Tensor> weights) {
        Function<Parameter, Tensor> wide = LoraFactors.wide(weights);
        return wide.apply(embedding.held().parameter()).add(wide.apply(b).matmul(wide.apply(a)).t().mul(scale)); // [V, D]
    }
}
