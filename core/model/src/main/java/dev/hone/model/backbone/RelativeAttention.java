package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.RelativePositions;
import dev.hone.model.family.RelativePositions.Disentangled;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * The attention of an encoder with {@link RelativePositions}. Sequences of similar lengths are padded together, so one
 * long text does not multiply the memory of many short ones.
 *
 * @param projections of the distances in each layer; empty unless they differ from the tokens' projections
 */
record RelativeAttention(RelativePositions form, ModelSpec spec, Embedding table, Optional<NormLayer> norm,
        List<Linear> projections) {
    /** On a GPU, shorter sequences form one group. */
    private static final int SHORT = 16;
    /** On a CPU, the lengths in a group differ by less than this. */
    private static final int STEP = 8;
    /** On a CPU, the most scores of one head in a group of several sequences. */
    private static final int CACHED = 1 << 15;

    static RelativeAttention make(RelativePositions form, ModelSpec spec, TensorNames names, ParameterSource source) {
        long width = spec.size().hidden();
        Start start = Start.normal(spec.initialDeviation());
        if (!(form instanceof Disentangled embedded)) {
            return new RelativeAttention(form, spec,
                    new Embedding(source.make(form.table(), start, form.rows(), spec.attention().heads())),
                    Optional.empty(), List.of());
        }
        List<String> own = embedded.projections();
        return new RelativeAttention(form, spec, new Embedding(source.make(form.table(), start, form.rows(), width)),
                embedded.norm().map(name -> NormLayer.make(source, name, width, spec.norm())),
                IntStream.range(0, own.isEmpty() ? 0 : spec.size().layers()).mapToObj(names.layer().prefix()::formatted)
                        .map(prefix -> Linear.make(source::make,
                                new Linear.Shape(own.stream().map(prefix::concat).toList(),
                                        Collections.nCopies(own.size(), width), width, true, false),
                                start))
                        .toList());
    }

    /**
     * Sequences that are padded to one length L.
     *
     * @param distances [L, L], the row of the table for each query and key, counted from {@code first}
     * @param count the rows of the table that they need
     */
    private record Group(PaddedAttention attention, Tensor distances, int first, int count) {}

    /**
     * The attention of one pass.
     *
     * @param ofTokens the projection of each layer for queries, keys and values
     */
    Attending of(int[] starts, IntFunction<Linear> ofTokens, DType dtype, Device device, double dropout) {
        IntUnaryOperator length = n -> starts[n + 1] - starts[n];
        List<List<Integer>> similar = similar(starts.length - 1, length, device);
        List<Group> groups = similar.stream()
                .map(sequences -> PaddedAttention.Texts.of(sequences.stream().mapToInt(length::applyAsInt).toArray(),
                        device))
                .map(texts -> group(PaddedAttention.of(texts, texts, false, spec.attention(), dtype, dropout), device))
                .toList();
        int[] rows = similar.stream().flatMap(List::stream).flatMapToInt(n -> IntStream.range(starts[n], starts[n + 1]))
                .toArray();
        int[] places = new int[rows.length];
        for (int place = 0; place < rows.length; place++) { places[rows[place]] = place; }
        long[] counts = similar.stream().mapToLong(sequences -> sequences.stream().mapToInt(length::applyAsInt).sum())
                .toArray();
        Group widest = Collections.max(groups, Comparator.comparingInt(Group::count));
        Tensor needed = TokenBatch.index(IntStream.range(widest.first, widest.first + widest.count).toArray(), device);
        Tensor grouped = TokenBatch.index(rows, device);
        Tensor order = TokenBatch.index(places, device);
        return (tape, qkv, layer) -> {
            Tensor distances = distances(tape, needed,
                    projections.isEmpty() ? ofTokens.apply(layer) : projections.get(layer));
            List<Tensor> projected = RowOps.splitRows(tape, Ops.rows(tape, qkv, grouped), counts);
            List<Tensor> parts = new ArrayList<>();
            for (Group group : groups) {
                parts.add(group.attention.attend(tape, List.of(projected.get(parts.size())), List.of(distances),
                        (queries, keys, given) -> scores(queries, keys,
                                given.getFirst().narrow(0, group.first - widest.first, group.count), group.distances)));
            }
            return parts.size() == 1
                    ? parts.getFirst()
                    : Ops.composed(tape, parts, given -> Tensors.cat(given, 0).indexSelect(0, order));
        };
    }

    /** Groups the sequences. A GPU needs few groups. A CPU needs little padding, and scores that fit into its cache. */
    private static List<List<Integer>> similar(int sequences, IntUnaryOperator length, Device device) {
        Map<Integer, List<Integer>> byLength = IntStream.range(0, sequences).filter(n -> length.applyAsInt(n) > 0)
                .boxed()
                .collect(Collectors.groupingBy(n -> device.isCpu()
                        ? Math.ceilDiv(length.applyAsInt(n), STEP) * STEP
                        : Integer.highestOneBit((length.applyAsInt(n) - 1) / SHORT), TreeMap::new,
                        Collectors.toList()));
        return byLength.entrySet().stream().flatMap(same -> same.getValue().stream()
                .gather(Gatherers
                        .windowFixed(device.isCpu() ? Math.max(1, CACHED / same.getKey() / same.getKey()) : sequences)))
                .toList();
    }

    private Group group(PaddedAttention attention, Device device) {
        int length = attention.queries().longest();
        int[] byDistance = IntStream.range(1 - length, length).map(form::row).toArray();
        IntSummaryStatistics used = IntStream.of(byDistance).summaryStatistics();
        int[] distances = new int[length * length];
        Arrays.setAll(distances, i -> byDistance[i / length - i % length + length - 1] - used.getMin());
        return new Group(attention, TokenBatch.index(distances, device).view(length, length), used.getMin(),
                used.getMax() - used.getMin() + 1);
    }

    /** The biases of some distances, or their projected embeddings. */
    private Tensor distances(Tape tape, Tensor needed, Linear projection) {
        Tensor rows = table.rows(tape, needed);
        if (form instanceof RelativePositions.Bias) { return rows; }
        Tensor normed = norm.map(each -> each.apply(tape, rows)).orElse(rows);
        return projection.apply(tape, Ops.dropout(tape, normed, spec.dropout().embedding()));
    }

    /** The scores [N, H, L, L] of queries and keys [N, H, L, K]. */
    private Tensor scores(Tensor queries, Tensor keys, Tensor distances, Tensor index) {
        double factor = spec.attention().scores().factor();
        long heads = queries.size(1);
        Tensor scores = queries.mul(factor).matmul(keys.transpose(2, 3));
        if (!(form instanceof Disentangled embedded)) {
            return scores
                    .add(distances.t().indexSelect(1, index.view(-1)).view(1, heads, index.size(0), index.size(1)));
        }
        List<Tensor> blocks = PaddedAttention.columns(List.of(distances), spec.size().hidden());
        UnaryOperator<Tensor> byHead = block -> block.mul(factor).reshape(block.size(0), heads, -1).transpose(0, 1);
        Tensor everywhere = index.expand(scores.shape());
        if (embedded.toPosition()) {
            Tensor ofKeys = byHead.apply(blocks.get(Math.min(1, blocks.size() - 1)));
            scores = scores.add(queries.matmul(ofKeys.transpose(1, 2)).gather(3, everywhere));
        }
        return embedded.fromPosition()
                ? scores.add(byHead.apply(blocks.getFirst()).matmul(keys.transpose(2, 3)).gather(2, everywhere))
                : scores;
    }

    Stream<Parameter> parameters() {
        return Stream.of(table.held().parameters(), norm.stream().flatMap(NormLayer::parameters),
                projections.stream().flatMap(Linear::parameters)).flatMap(stream -> stream);
    }
}
