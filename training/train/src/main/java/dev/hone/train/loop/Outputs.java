package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.data.Batch;

/** Outputs of models for some rows, by name. Gradients are computed for recorded outputs only. */
public record Outputs(Map<Signal, Part> parts) {
    public static final Outputs NONE = new Outputs(Map.of());

    public Outputs { parts = Collections.unmodifiableMap(new TreeMap<>(parts)); }

    /**
     * @param tensor [C, …], with padding at the end
     * @param count number of entries without padding
     * @param recorded whether the tensor is on a tape
     */
    public record Part(Tensor tensor, long count, boolean recorded) {
        private Part real() { return new Part(tensor.narrow(0, 0, count), count, recorded); }

        private Part leaf() { return recorded ? new Part(real().tensor().leaf(), count, true) : real(); }

        private Part map(UnaryOperator<Tensor> change) {
            Tensor changed = change.apply(real().tensor());
            return new Part(changed, changed.size(0), recorded);
        }

        /** Pads a gradient with zeros to the size of the tensor. */
        private Tensor padded(Tensor gradient) {
            if (tensor.size(0) == count) { return gradient; }
            Tensor whole = Tensors.zerosLike(tensor);
            whole.narrow(0, 0, count).copyFrom(gradient);
            return whole;
        }
    }

    /** Offsets of these outputs in concatenated outputs, one for each recorded part. */
    record Place(long[] from) {
        static final Place START = new Place(new long[0]);

        long of(int index) { return index < from.length ? from[index] : 0; }
    }

    private Outputs with(Signal name, Part part) {
        Map<Signal, Part> all = new HashMap<>(parts);
        all.put(name, part);
        return new Outputs(all);
    }

    public Outputs recorded(Signal name, Tensor tensor, long count) {
        return with(name, new Part(tensor, count, true));
    }

    public Outputs observed(Signal name, Tensor tensor, long count) {
        return with(name, new Part(tensor, count, false));
    }

    public Optional<Tensor> find(Signal name) { return Optional.ofNullable(parts.get(name)).map(Part::tensor); }

    public Tensor get(Signal name) {
        return find(name).orElseThrow(() -> new IllegalArgumentException("no " + name + " in " + parts.keySet()));
    }

    public Device device() { return parts.values().iterator().next().tensor().device(); }

    private List<Part> recorded() { return parts.values().stream().filter(Part::recorded).toList(); }

    private Outputs map(UnaryOperator<Part> change) {
        Map<Signal, Part> all = new HashMap<>(parts);
        all.replaceAll((name, part) -> change.apply(part));
        return new Outputs(all);
    }

    /** Returns the outputs without padding. */
    Outputs real() { return map(Part::real); }

    /** Returns a copy in which the recorded parts are leaves for libtorch's autograd. */
    Outputs leaf() { return map(Part::leaf); }

    /** Returns whether the leaves have any gradient other than 0. */
    boolean hasGradient() {
        return recorded().stream().anyMatch(each -> each.tensor().gradOrZeros().abs().max().item() != 0);
    }

    /**
     * Adds the gradients of the leaves to the tape.
     *
     * @param leaf the leaves of these outputs, or of concatenated outputs that include them
     * @param place offsets of these outputs in {@code leaf}
     * @return offsets of the next outputs
     */
    Place give(Tape tape, Outputs leaf, Place place) {
        List<Part> recorded = recorded();
        List<Part> leaves = leaf.recorded();
        long[] next = new long[recorded.size()];
        for (int i = 0; i < next.length; i++) {
            Part part = recorded.get(i);
            Tensor gradient = leaves.get(i).tensor().gradOrZeros(); // a loss may not use all outputs
            boolean whole = gradient.size(0) == part.count();
            tape.addGradient(part.tensor(),
                    part.padded(whole ? gradient : gradient.narrow(0, place.of(i), part.count()).copy()));
            next[i] = place.of(i) + part.count();
        }
        return new Place(next);
    }

    /**
     * Gathers the outputs of all rows of a batch from all ranks. Outputs of ranks that process the same rows are
     * included once.
     */
    Outputs over(Batch batch) {
        if (batch.ranks().size() == 1) { return this; }
        Outputs local = batch.context().isFirst() ? this : none();
        Map<Signal, Part> all = new TreeMap<>(local.parts); // all ranks gather in the same order
        all.replaceAll((name, part) -> part.map(batch.ranks()::gather));
        return new Outputs(all);
    }

    /** Returns outputs of the same types for zero rows. */
    Outputs none() { return map(part -> part.map(tensor -> tensor.narrow(0, 0, 0))); }

    /** Returns the offsets of these outputs in the outputs of the whole batch. */
    Place place(Batch batch) {
        Collective ranks = batch.ranks();
        if (ranks.size() == 1) { return Place.START; }
        List<Part> recorded = recorded();
        int first = ranks.rank() - batch.context().rank();
        double[] before = new double[recorded.size()];
        double[] counts = new double[recorded.size() * ranks.size()];
        for (int i = 0; i < before.length && batch.context().isFirst(); i++) {
            counts[first * before.length + i] = recorded.get(i).count();
        }
        double[] all = ranks.sum(counts);
        for (int i = 0; i < first * before.length; i++) { before[i % before.length] += all[i]; }
        return new Place(Arrays.stream(before).mapToLong(Math::round).toArray());
    }

    /** Concatenates the outputs of several micro-batches. */
    static Outputs joined(List<Outputs> several) {
        Map<Signal, Part> all = new HashMap<>();
        several.getFirst().parts.forEach((name, first) -> {
            Tensor whole = Tensors.cat(several.stream()
                    .map(each -> Objects.requireNonNull(each.parts.get(name)).real().tensor()).toList(), 0);
            all.put(name, new Part(whole, whole.size(0), first.recorded()));
        });
        return new Outputs(all);
    }
}
