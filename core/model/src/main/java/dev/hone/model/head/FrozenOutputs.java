package dev.hone.model.head;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;

/**
 * The outputs of a decoder's frozen lower layers for the sequences of a training, on the Java heap. Each is computed at
 * its first use, together with a fixed group of others. So its rounding is the same in a resumed run.
 */
public final class FrozenOutputs {
    /** Further sequences pass through the frozen layers at each use. */
    public static final long MOST_BYTES = 256 << 20;
    private static final int GROUP_TOKENS = 1024;

    private final Decoder model;
    private final int layers;
    private final PrefixSharing sharing;
    private final Map<IntBuffer, Place> places = new HashMap<>();

    private record Place(Group group, int sequence) {}

    /** @param computed has a token for each row of the values */
    private record Outputs(Packed computed, float[] values) {}

    private final class Group {
        private final List<Encoded> sequences;
        private Optional<Outputs> outputs = Optional.empty();

        Group(List<Encoded> sequences) { this.sequences = sequences; }

        Outputs outputs() {
            if (outputs.isEmpty()) {
                try (Scope scope = Scope.open()) {
                    TokenBatch rows = sharing.input(Packer.batch(sequences), model);
                    outputs = Optional
                            .of(new Outputs(rows.packed(),
                                    model.lowerOutput(rows, layers).to(DType.FLOAT32).toFloats()));
                }
            }
            return outputs.get();
        }
    }

    private FrozenOutputs(Decoder model, int layers) {
        this.model = model;
        this.layers = layers;
        this.sharing = PrefixSharing.training(model);
    }

    /**
     * Chooses the sequences, and computes nothing yet. Empty if the model's layers cannot be divided.
     *
     * @param layers the number of lower layers, which must give the same outputs in all passes
     * @param sets of sequences; the first ones are kept, up to about {@code mostBytes}
     */
    public static Optional<FrozenOutputs> of(Decoder model, int layers, List<Stream<Encoded>> sets, long mostBytes) {
        if (layers == 0 || !model.dividesLayers() || model.dtype().bytes() > Float.BYTES) { return Optional.empty(); }
        FrozenOutputs store = new FrozenOutputs(model, layers);
        long room = mostBytes / ((long) Float.BYTES * model.width());
        for (Stream<Encoded> sequences : sets) { room = store.add(sequences.iterator(), room); }
        return Optional.of(store);
    }

    /** @return the number of tokens for which room remains */
    private long add(Iterator<Encoded> sequences, long tokens) {
        Map<IntBuffer, Encoded> added = new LinkedHashMap<>();
        long room = tokens;
        while (sequences.hasNext()) {
            Encoded sequence = sequences.next();
            IntBuffer key = IntBuffer.wrap(sequence.ids());
            if (places.containsKey(key) || added.containsKey(key)) { continue; }
            if (sequence.length() > room) { break; }
            room -= sequence.length();
            added.put(key, sequence);
        }
        for (List<Encoded> together : sharing.cut(List.copyOf(added.values()), each -> Packer.batch(List.of(each)),
                GROUP_TOKENS)) {
            Group group = new Group(together);
            for (int n = 0; n < together.size(); n++) {
                places.put(IntBuffer.wrap(together.get(n).ids()), new Place(group, n));
            }
        }
        return room;
    }

    /** As {@link Decoder#hidden}. Empty unless all sequences are among the chosen ones. */
    Optional<Tensor> hidden(Tape tape, TokenBatch rows, ForwardOptions options) {
        Packed packed = rows.packed();
        List<Place> found = new ArrayList<>();
        for (int n = 0; n < rows.given(); n++) {
            Place place = places.get(IntBuffer.wrap(packed.sequence(n).ids()));
            if (place == null) { return Optional.empty(); }
            found.add(place);
        }
        int width = model.width();
        float[] values = new float[Math.multiplyExact(packed.tokens(), width)];
        for (int n = 0; n < found.size(); n++) {
            Place place = found.get(n);
            Outputs stored = place.group().outputs();
            for (int position = packed.shared()[n]; position < packed.length(n); position++) {
                System.arraycopy(stored.values(), stored.computed().index(place.sequence(), position) * width, values,
                        packed.index(n, position) * width, width);
            }
        }
        Tensor input = Tensors.of(values, packed.tokens(), width).to(model.dtype()).to(model.device());
        return Optional.of(model.upperHidden(tape, rows, options, layers, input));
    }
}
