package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.adapter.DoraMagnitude.Stretch;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.PackedFactors;

/**
 * LoRA on a projection (arXiv 2106.09685): y = W·x + s·B·A·drop(x). W is frozen, and its gradient is never computed.
 * With {@link DoraMagnitude} it becomes DoRA. The matrices of one projection share their input and therefore one
 * dropout mask.
 *
 * <p>PiSSA (arXiv 2404.02948) trains the principal part of W. This class leaves W unchanged and subtracts the initial
 * factors instead: y = W·x + s·(B·A − B₀·A₀)·drop(x). Deactivating the adapter therefore restores the original model.
 *
 * @param initial B₀·A₀, frozen, with the scale −s
 * @param dropout dropout probability on A's input while training
 */
record LoraLinear(Linear linear, LoraFactors trained, Optional<LoraFactors> initial, Optional<DoraMagnitude> magnitudes,
        double dropout) implements AdapterPart.Change, Linear.Adapter {
    /** Number of values per token stored for the backward pass: A·x, dropout's tensor, and DoRA's unscaled output. */
    long activations(boolean drops) {
        long ranks = trained.parts().stream().mapToLong(LoraFactors.Part::rank).sum();
        return ranks * (initial.isPresent() ? 2 : 1) + (drops && dropout > 0 ? linear.inputs() : 0)
                + (magnitudes.isPresent() ? linear.outputs() : 0);
    }

    @Override public Linear.Pass pass(Tensor x, Optional<RandomKey> random) {
        Optional<Kernels.Dropout> keep = random.filter(key -> dropout > 0)
                .map(key -> Kernels.of(x.device()).dropout(x, dropout, key));
        Tensor read = keep.map(mask -> mask.dropped().get()).orElse(x);
        Tensor inner = trained.down(read);
        Pass pass = magnitudes.isPresent() ? stretched(x, keep, read, inner) : plain(x, keep, read, inner);
        keep.ifPresent(mask -> read.close());
        return pass;
    }

    private Pass plain(Tensor x, Optional<Kernels.Dropout> keep, Tensor read, Tensor inner) {
        Optional<Tensor> first = initial.map(factors -> factors.down(read));
        Tensor y = linear.affine(x);
        trained.addTo(y, inner);
        first.ifPresent(innerOfFirst -> initial.orElseThrow().addTo(y, innerOfFirst));
        return new Pass(this, x, keep, inner, first, Optional.empty(), y);
    }

    /** DoRA: y = m ∘ (W·d + s·B·A·d) + (W·x − W·d) + bias, with d = drop(x). */
    private Pass stretched(Tensor x, Optional<Kernels.Dropout> keep, Tensor read, Tensor inner) {
        Tensor z = linear.product(read);
        Optional<Tensor> rest = keep.map(mask -> linear.product(x).sub(z));
        trained.addTo(z, inner);
        Stretch stretch = magnitudes.orElseThrow().stretch(linear, trained, z);
        Tensor y = z.mul(stretch.factors());
        rest.ifPresent(y::addInPlace);
        linear.bias().ifPresent(bias -> y.addInPlace(Linear.as(bias, y.dtype())));
        return new Pass(this, x, keep, inner, Optional.empty(), Optional.of(stretch), y);
    }

    /** A forward pass with the tensors for its backward pass; {@code first} is the initial factors' A₀·x. */
    private record Pass(LoraLinear lora, Tensor x, Optional<Kernels.Dropout> keep, Tensor inner, Optional<Tensor> first,
            Optional<Stretch> stretch, Tensor output) implements Linear.Pass {
        @Override public List<Tensor> kept() {
            return Stream.of(Stream.of(inner), keep.stream().map(Kernels.Dropout::kept), first.stream(),
                    stretch.stream().flatMap(by -> Stream.of(by.z(), by.factors(), by.inverses())))
                    .flatMap(stream -> stream).toList();
        }

        @Override public Optional<Tensor> backward(Tensor gradient, boolean wanted) {
            Linear linear = lora.linear;
            LoraFactors trained = lora.trained;
            Tensor byZ = stretch.map(by -> lora.magnitudes.orElseThrow().back(trained, by, gradient)).orElse(gradient);
            Tensor byInner = trained.back(byZ, inner);
            trained.gather(byInner, keep.map(mask -> mask.dropped().get()).orElse(x));
            if (!wanted) { return Optional.empty(); }
            Tensor byX = linear.inputGradient(stretch.isPresent() && keep.isEmpty() ? byZ : gradient);
            if (keep.isEmpty()) {
                trained.addInputGradient(byX, byInner);
                addInitial(byX, byZ);
                return Optional.of(byX);
            }
            Tensor byRead = stretch.isPresent()
                    ? linear.inputGradient(byZ.sub(gradient))
                    : trained.inputGradient(byInner);
            if (stretch.isPresent()) { trained.addInputGradient(byRead, byInner); }
            addInitial(byRead, byZ);
            keep.get().addGradient().accept(byX, byRead);
            return Optional.of(byX);
        }

        private void addInitial(Tensor byRows, Tensor byZ) {
            first.ifPresent(innerOfFirst -> {
                LoraFactors initial = lora.initial.orElseThrow();
                initial.addInputGradient(byRows, initial.back(byZ, innerOfFirst));
            });
        }
    }

    @Override public Optional<PackedFactors> packed() {
        return initial.isPresent() || magnitudes.isPresent() ? Optional.empty() : trained.packed();
    }

    @Override public ModuleWeight held() { return linear.held(); }

    @Override public Tensor merged() { return merged(Parameter::value); }

    @Override public void turn(boolean on) { linear.adapter(on ? Optional.of(this) : Optional.empty()); }

    @Override public Stream<Parameter> parameters() {
        return Stream.concat(trained.parameters(), magnitudes.stream().flatMap(DoraMagnitude::parameters));
    }

    @Override public Tensor merged(Function<Parameter, Tensor> weights) {
        Tensor stored = LoraFactors.wide(linear.held().weight().whole(weights, trained.a().value().dtype()));
        Tensor whole = (linear.inOut() ? stored.t() : stored).copy(); // [O, I]
        Function<Parameter, Tensor> wide = LoraFactors.wide(weights);
        Stream.concat(Stream.of(trained), initial.stream()).forEach(factors -> factors.parts()
                .forEach(part -> whole.narrow(0, part.start(), part.outputs())
                        .addInPlace(part.product(wide.apply(factors.a()), wide.apply(part.b())))));
        magnitudes.ifPresent(lengths -> lengths.scale(whole, trained, wide));
        return linear.inOut() ? whole.t().contiguous() : whole;
    }

    /** Plain LoRA dequantises only this matrix. */
    @Override public Tensor merged(int matrix, Function<Parameter, Tensor> weights) {
        if (linear.inOut() || initial.isPresent() || magnitudes.isPresent()) {
            return Change.super.merged(matrix, weights);
        }
        long start = held().weight().slices().get(matrix).start();
        Tensor values = LoraFactors.wide(held().weight().part(matrix, trained.a().value().dtype()));
        Function<Parameter, Tensor> wide = LoraFactors.wide(weights);
        for (LoraFactors.Part part : trained.parts()) {
            if (part.start() == start) {
                return values.add(part.product(wide.apply(trained.a()), wide.apply(part.b())));
            }
        }
        return values;
    }

    /**
     * PiSSA is stored with its initial factors as [A, A₀] and [B, −B₀]. PEFT does the same when it saves an adapter for
     * the original base.
     */
    @Override public Stream<Stored> stored() {
        if (initial.isEmpty()) { return AdapterPart.each(parameters()); }
        LoraFactors first = initial.get();
        return IntStream.range(0, trained.parts().size()).boxed().flatMap(i -> {
            LoraFactors.Part part = trained.parts().get(i);
            String nameOfA = trained.a().slices().get(i).name();
            return Stream.of(new Stored(nameOfA, new long[]{2 * part.rank(), linear.inputs()}, weights -> {
                Tensor a = weights.apply(trained.a());
                return Tensors.cat(List.of(a.narrow(0, part.first(), part.rank()),
                        like(a, first.a()).narrow(0, part.first(), part.rank())), 0);
            }), new Stored(part.b().name(), new long[]{part.outputs(), 2 * part.rank()}, weights -> {
                Tensor b = weights.apply(part.b());
                return Tensors.cat(List.of(b, like(b, first.parts().get(i).b()).neg()), 1);
            }));
        });
    }

    private static Tensor like(Tensor other, Parameter parameter) {
        return parameter.value().to(other.dtype()).to(other.device());
    }

    @Override public void close() {
        parameters().forEach(Parameter::close);
        initial.ifPresent(factors -> factors.parameters().forEach(Parameter::close));
        magnitudes.ifPresent(DoraMagnitude::close);
    }
}
