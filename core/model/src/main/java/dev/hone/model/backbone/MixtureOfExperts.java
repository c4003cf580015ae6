package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Experts.Form;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.mixer.Mixer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.Kernels;

/**
 * A mixture-of-experts feed-forward (arXiv 1701.06538). Each token uses the experts with the highest router
 * probabilities. The result is the sum of their outputs, weighted by these probabilities. {@link ModelSpec.Grouped} is
 * another way to choose and weight experts.
 *
 * @param correction [E] added to the scores only for the choice of experts
 * @param shared an additional expert that every token uses
 * @param latent the projections to the rows of the routed experts and back; empty if they read the hidden states
 * @param ranks that each have some inner columns of every expert
 */
record MixtureOfExperts(int layer, ModelSpec.Experts spec, Linear router, Optional<ModuleWeight> correction,
        List<Dense> experts, Optional<Shared> shared, List<Linear> latent, Collective ranks) implements Mlp {
    /** @param gate D → 1; its sigmoid weights the expert. Empty if the expert is not weighted */
    record Shared(Dense expert, Optional<Linear> gate) {}

    static MixtureOfExperts make(Making making, TensorNames.Experts names, ModelSpec.Experts spec, int layer) {
        int hidden = making.spec().size().hidden();
        int rows = spec.form() instanceof Form.Latent(int size) ? size : hidden;
        Optional<Form.Clamped> clamp = spec.form() instanceof Form.Clamped clamped
                ? Optional.of(clamped)
                : Optional.empty();
        Linear router = making.linear(List.of(names.router()), spec.count(), hidden, clamp.isPresent(), making.start());
        Optional<ModuleWeight> correction = spec.grouped().map(grouped -> new ModuleWeight(making.source().make(
                making.prefix() + names.router() + ".e_score_correction_bias", ParameterSource.Start.constant(0),
                spec.count())));
        List<Dense> experts = IntStream.range(0, spec.count())
                .mapToObj(expert -> making.dense(names.expert(expert), spec.width(), rows, clamp)).toList();
        Optional<Shared> shared = spec.shared() == 0
                ? Optional.empty()
                : Optional.of(new Shared(making.dense(names.shared(), spec.shared()), names.sharedGate().isEmpty()
                        ? Optional.empty()
                        : Optional.of(making.linear(List.of(names.sharedGate()), 1, hidden, false, making.start()))));
        List<Linear> latent = spec.form() instanceof Form.Latent
                ? List.of(making.linear(List.of("mixer.fc1_latent_proj"), rows, hidden, false, making.start()),
                        making.linear(List.of("mixer.fc2_latent_proj"), hidden, rows, false, making.back()))
                : List.of();
        return new MixtureOfExperts(layer, spec, router, correction, experts, shared, latent, Collective.ALONE);
    }

    @Override public MixtureOfExperts part(TensorParallel split) {
        return new MixtureOfExperts(layer, spec, split.whole(router), correction,
                experts.stream().map(expert -> expert.part(split, split::summand)).toList(),
                shared.map(all -> new Shared(all.expert.part(split), all.gate.map(split::whole))),
                latent.stream().map(split::whole).toList(), split.ranks());
    }

    /** The host reads the choice of experts, unless they are computed by grouped products that do not wait. */
    @Override public boolean replays(DType dtype, Device device) {
        return dtype == DType.BFLOAT16 && Gpu.hasGroupedProducts(device) && Kernels.of(device).groupsProducts()
                && GroupedExperts.supports(experts);
    }

    @Override public Tensor apply(Tape tape, Tensor x, Mixer.Context context, Optional<RouterLoss> loss) {
        return apply(tape, x, loss, groups(x));
    }

    /** Whether it is faster to compute all experts together than one after another. */
    boolean groups(Tensor x) { return Kernels.of(x.device()).groupsProducts() && GroupedExperts.supports(experts); }

    /** @param grouped see {@link #groups} */
    Tensor apply(Tape tape, Tensor x, Optional<RouterLoss> loss, boolean grouped) {
        Route route = route(tape, x, loss);
        Tensor mixed = latent.isEmpty()
                ? mix(tape, x, route, grouped)
                : latent.getLast().apply(tape, mix(tape, latent.getFirst().apply(tape, x), route, grouped));
        return shared.map(all -> tape.add(mixed, all(tape, x, all))).orElse(mixed);
    }

    /**
     * The experts of each token.
     *
     * @param chosen [T, k] int64
     * @param weights [T, k]
     */
    record Route(Tensor chosen, Tensor weights) {}

    Route route(Tape tape, Tensor x, Optional<RouterLoss> loss) {
        Tensor logits = router.apply(tape, x); // [T, E]
        Tensor chosen = Scope.tidy(() -> choice(logits).topK(spec.chosen()).indices());
        Tensor counted = loss.map(all -> balanced(tape, logits, chosen, all)).orElse(logits);
        return new Route(chosen, Ops.composed(tape, List.of(counted), given -> shares(given.getFirst(), chosen)));
    }

    /** Adds the logits to the routers' loss, which reads the tokens of all ranks that share the rows. */
    private Tensor balanced(Tape tape, Tensor logits, Tensor chosen, RouterLoss loss) {
        ContextParallel context = loss.context();
        Tensor all = context.all(tape, logits);
        loss.see(layer, all, all == logits ? chosen : Scope.tidy(() -> choice(all).topK(spec.chosen()).indices()));
        return context.local(tape, loss.passing(tape, all));
    }

    /** The weighted sum of the routed experts. */
    Tensor mix(Tape tape, Tensor x, Route route, boolean grouped) {
        Tensor sum = grouped
                ? new GroupedExperts(experts).apply(tape, x, route.weights, route.chosen)
                : mixed(tape, x, route.weights, route.chosen.toLongs());
        ranks.allReduce(sum);
        return sum;
    }

    /** The scores that decide which experts a token uses, [T, E]. */
    private Tensor choice(Tensor logits) {
        if (spec.grouped().isEmpty()) { return logits; }
        ModelSpec.Grouped grouped = spec.grouped().get();
        long rows = logits.size(0);
        Tensor scores = logits.to(DType.FLOAT32).sigmoid().add(correction.orElseThrow().parameter().value());
        Tensor byGroup = scores.reshape(rows, grouped.groups(), -1).topK(2).values().sum(-1, false); // [T, G]
        Tensor best = byGroup.topK(grouped.chosen()).indices();
        Tensor taken = Tensors.zerosLike(byGroup);
        taken.scatterAddInPlace(1, best, Tensors.zerosLike(byGroup.gather(1, best)).add(1));
        Tensor each = taken.unsqueeze(2).expand(rows, grouped.groups(), (long) spec.count() / grouped.groups())
                .reshape(rows, spec.count());
        return scores.maskedFill(each.eq(0), Double.NEGATIVE_INFINITY);
    }

    /** The weights of the chosen experts, [T, k], in the type of the rows. */
    private Tensor shares(Tensor logits, Tensor chosen) {
        Tensor wide = logits.to(logits.dtype().wide());
        Tensor shares = (spec.grouped().isPresent() ? wide.sigmoid() : wide.softmax(-1)).gather(1, chosen);
        Tensor all = spec.normalised() ? shares.div(shares.sum(-1, true)) : shares;
        return all.mul(spec.grouped().map(ModelSpec.Grouped::factor).orElse(1.0)).to(logits.dtype());
    }

    /**
     * The rows that one expert processes.
     *
     * @param rows their indices in the batch
     * @param places their indices among all expert weights
     */
    private record Part(Tape tape, Tensor rows, Tensor places, Tensor share, Tensor input, Tensor output) {}

    private Tensor mixed(Tape tape, Tensor x, Tensor weights, long[] chosen) {
        Tensor sum = Tensors.zerosLike(x);
        List<Part> parts = new ArrayList<>();
        for (int expert = 0; expert < spec.count(); expert++) {
            long expertIndex = expert;
            int[] places = IntStream.range(0, chosen.length).filter(place -> chosen[place] == expertIndex).toArray();
            if (places.length > 0) {
                Part part = part(tape, experts.get(expert), x, weights, places);
                try (Tensor weighted = part.output.mul(part.share)) {
                    sum.indexAddInPlace(0, part.rows, weighted);
                }
                parts.add(part);
            }
        }
        return tape.record(sum, gradient -> {
            Tensor byX = Tensors.zerosLike(x);
            Tensor byWeights = Tensors.zerosLike(weights);
            for (Part part : parts) {
                Tensor routedGradient = gradient.indexSelect(0, part.rows);
                byWeights.view(-1).indexCopyInPlace(0, part.places, routedGradient.mul(part.output).sum(-1, false));
                part.tape.backward(part.output, routedGradient.mul(part.share));
                byX.indexAddInPlace(0, part.rows, part.tape.gradient(part.input));
            }
            tape.addGradient(weights, byWeights);
            tape.addGradient(x, byX);
        });
    }

    private Part part(Tape tape, Dense expert, Tensor x, Tensor weights, int[] places) {
        Tape inner = tape.inner();
        Tensor rows = Tensors.indices(IntStream.of(places).map(place -> place / spec.chosen()).toArray(), x.device());
        Tensor at = Tensors.indices(places, x.device());
        Tensor input = inner.track(x.indexSelect(0, rows));
        return new Part(inner, rows, at, weights.reshape(-1).indexSelect(0, at).unsqueeze(1), input,
                expert.apply(inner, input));
    }

    private static Tensor all(Tape tape, Tensor x, Shared shared) {
        Tensor made = shared.expert.apply(tape, x);
        return shared.gate.map(gate -> Ops.composed(tape, List.of(made, gate.apply(tape, x)),
                given -> given.getFirst().mul(given.getLast().sigmoid()))).orElse(made);
    }

    @Override public Stream<Parameter> others() { return correction.stream().map(ModuleWeight::parameter); }

    @Override public Stream<Linear> routers() {
        return Stream.concat(Stream.of(router), shared.stream().flatMap(all -> all.gate.stream()));
    }

    @Override public Stream<Linear> linears() {
        return Stream.of(Stream.of(router), experts.stream().flatMap(Dense::linears), latent.stream(),
                shared.stream().flatMap(all -> Stream.concat(all.expert.linears(), all.gate.stream())))
                .flatMap(stream -> stream);
    }
}
