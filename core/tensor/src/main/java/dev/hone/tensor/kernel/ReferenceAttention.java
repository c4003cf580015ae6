package dev.hone.tensor.kernel;

import static dev.hone.tensor.Tensors.indices;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.DeviceTables;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.fused.FusedOps;

/**
 * {@link Attention} in plain ops, which libtorch differentiates. Heads are split and rotated for all rows at once. A
 * {@link Mix} then computes the weighted values.
 */
final class ReferenceAttention implements Attention {
    private final Plan plan;
    private final Mix mix;
    private final Optional<Filling> filling;
    private final long weights;
    private final Optional<FusedOps.Rotary> rotary;
    private final Optional<Rotation.Tables> rotation;

    /** Computes softmax(q kᵀ) v for all sequences. */
    @FunctionalInterface
    interface Mix {
        /**
         * @param queries [T, H, K], not scaled; with sinks, the sink follows each query
         * @param keys [n + T, Hkv, K], starting with n learned keys
         * @param values [n + T, Hkv, K]
         * @return [T, H·K]
         */
        Tensor of(Tensor queries, Tensor keys, Tensor values, Call call);
    }

    /** The keys to store in a cache, int64 [R], and their places in the cache, int64 [R·Hkv]. */
    private record Filling(KvCache cache, Tensor rows, Tensor places) {
        static Filling of(Plan plan, Slots slots) {
            int[][] keys = IntStream.range(0, slots.count()).mapToObj(n -> plan.keys(n).toArray())
                    .toArray(int[][]::new);
            int[] slot = IntStream.range(0, keys.length).flatMap(n -> IntStream.generate(() -> slots.first() + n)
                    .limit(keys[n].length)).toArray();
            int[] position = Arrays.stream(keys).flatMapToInt(sequenceKeys -> IntStream.range(0, sequenceKeys.length))
                    .toArray();
            KvCache cache = slots.cache();
            int[] rows = Arrays.stream(keys).flatMapToInt(Arrays::stream).toArray();
            return new Filling(cache, indices(rows, cache.device()), cache.places(slot, position));
        }

        void fill(int layer, Tensor keys, Tensor values) {
            cache.write(layer, places, keys.indexSelect(0, rows), values.indexSelect(0, rows));
        }
    }

    /** @param weights number of attention weights that the mix keeps for backward */
    ReferenceAttention(Plan plan, long weights, Mix mix, Optional<FusedOps.Rotary> rotary) {
        this.rotary = rotary;
        this.plan = plan;
        this.mix = mix;
        this.filling = plan.slots().map(slots -> Filling.of(plan, slots));
        this.weights = weights;
        this.rotation = plan.rotation().filter(_ -> rotary.isEmpty()).map(turn -> turn.tables(plan.shape().size()));
    }

    @Override public Kernels.Result attend(Tensor qkv, Call call) {
        if (rotary.isEmpty()) {
            return attend(List.of(qkv), given -> Heads.of(given.getFirst(), plan.shape(), rotation), call);
        }
        List<Tensor> parts;
        try (Tensor rows = qkv.contiguous()) {
            parts = rotary.get().split(rows);
        }
        Kernels.Result mixed = attend(parts, given -> new Heads(given.get(0), given.get(1), given.get(2)), call);
        parts.forEach(Tensor::close);
        return new Kernels.Result(mixed.value(), gradient -> {
            List<Tensor> by = mixed.gradient().apply(gradient);
            return Stream.concat(Stream.of(rotary.get().gradient(by.subList(0, 3))), by.stream().skip(3)).toList();
        });
    }

    private Kernels.Result attend(List<Tensor> rows, Function<List<Tensor>, Heads> heads, Call call) {
        List<Tensor> inputs = new ArrayList<>(rows);
        call.learned().ifPresent(learned -> inputs.addAll(List.of(learned.keys(), learned.values())));
        return Kernels.Result.of(call.keeps() && weights <= KEPT, inputs,
                given -> mixed(heads.apply(given), given.subList(rows.size(), given.size()), call));
    }

    private Tensor mixed(Heads heads, List<Tensor> learned, Call call) {
        Tensor keys = learned.isEmpty() ? heads.keys : joined(learned.getFirst(), heads.keys);
        Tensor values = learned.isEmpty() ? heads.values : joined(learned.getLast(), heads.values);
        filling.ifPresent(slots -> slots.fill(call.layer(), keys, values));
        return mix.of(heads.queries, keys, values, call);
    }

    private static Tensor joined(Tensor learned, Tensor computed) {
        return Tensors.cat(List.of(learned.transpose(0, 1), computed), 0);
    }

    /** Queries [T, H, K], keys and values [T, Hkv, K]. */
    private record Heads(Tensor queries, Tensor keys, Tensor values) {
        static Heads of(Tensor qkv, AttentionShape shape, Optional<Rotation.Tables> rotation) {
            int heads = shape.heads();
            int keyHeads = shape.keyHeads();
            boolean sinks = shape.scores().sinks();
            Tensor projected = sinks ? qkv.narrow(1, 0, shape.width()) : qkv;
            Tensor all = (shape.interleaved() ? inOrder(projected, shape) : projected)
                    .reshape(qkv.size(0), heads + 2L * keyHeads, shape.size());
            List<Tensor> parts = rotation.map(turn -> {
                List<Tensor> placedAndValues = Tensors.split(all, 1, (long) heads + keyHeads, keyHeads);
                List<Tensor> turned = Tensors.split(turn.turned(placedAndValues.getFirst()), 1, heads, keyHeads);
                return List.of(turned.getFirst(), turned.getLast(), placedAndValues.getLast());
            }).orElseGet(() -> Tensors.split(all, 1, heads, keyHeads, keyHeads));
            Tensor queries = parts.getFirst();
            if (sinks) { queries = Tensors.cat(List.of(queries, qkv.narrow(1, shape.width(), heads).unsqueeze(2)), 2); }
            return new Heads(queries, parts.get(1), parts.get(2));
        }

        /** Reorders interleaved columns to all queries, all keys and all values. */
        private static Tensor inOrder(Tensor qkv, AttentionShape shape) {
            return Tensors.cat(Stream.of(shape.queries(), shape.keys(), shape.values())
                    .map(part -> qkv.reshape(qkv.size(0), part.runs(), part.step())
                            .narrow(2, part.first(), part.width()).reshape(qkv.size(0), part.count()))
                    .toList(), 1);
        }
    }

    /**
     * Creates attention of one new token per cache row. It reads the whole room of the cache and applies a mask.
     * Everything is computed on the device from the positions, and all shapes stay the same until the room grows.
     *
     * @param newest [B] int64, positions of the new tokens of the whole batch
     */
    static DecodeAttention decode(KvCache cache, int first, int rows, Optional<Rotation> rotation,
            Optional<FusedOps.Rotary> rotary, Tensor newest) {
        AttentionShape shape = cache.shape();
        Tensor positions = newest.narrow(0, first, rows);
        Tensor back = Scope.tidy(() -> positions.view(rows, 1, 1).sub(Tensors.range(cache.room(), cache.device())));
        Map<Integer, Tensor> masks = masks(back, shape, cache.dtype()); // [B, 1, room]
        return decode(cache, first, rotation, rotary, positions, (queries, layer) -> {
            KeysValues kept = cache.heads(layer, first, rows);
            Tensor mask = Objects.requireNonNull(masks.get(shape.windows().get(layer)));
            if (shape.scores().fuses()) { return fused(queries, kept, mask, shape); }
            Tensor scores = queries.narrow(2, 0, shape.size())
                    .reshape((long) rows * shape.keyHeads(), shape.group(), shape.size())
                    .bmm(kept.keys().transpose(1, 2)).mul(shape.scale()); // [B·Hkv, G, room]
            Tensor seen = shape.scores().capped(scores).view(rows, shape.heads(), cache.room())
                    .add(mask);
            return softmax(seen, queries, shape).reshape(scores.shape()).bmm(kept.values()).view(rows,
                    (long) shape.heads() * shape.size());
        });
    }

    /**
     * Creates attention that writes the new keys and values to the cache and then calls {@code mix}.
     *
     * @param positions [rows] int64, of the new tokens
     * @param mix computes the result [rows, H·K] from the rotated queries [rows, H, K] of a layer
     */
    static DecodeAttention decode(KvCache cache, int first, Optional<Rotation> rotation,
            Optional<FusedOps.Rotary> rotary, Tensor positions,
            DecodeAttention mix) {
        Tensor places = Scope.tidy(() -> cache.places(first, positions));
        if (rotary.isPresent() && !cache.separate()) {
            return (qkv, layer) -> Scope.tidy(() -> {
                KeysValues all = cache.flat(layer, 0, cache.slots());
                return mix.attend(rotary.get().splitInto(qkv.contiguous(), all.keys(), all.values(), places), layer);
            });
        }
        Optional<Rotation.Tables> tables = rotation.map(turn -> turn.tables(cache.shape().size()));
        return (qkv, layer) -> Scope.tidy(() -> {
            Heads heads = Heads.of(qkv, cache.shape(), tables);
            cache.write(layer, places, heads.keys, heads.values);
            return mix.attend(heads.queries, layer);
        });
    }

    /** The softmax of scores. A sink, which is the last column of its query, takes a part of the weight. */
    private static Tensor softmax(Tensor scores, Tensor queries, AttentionShape shape) {
        if (!shape.scores().sinks()) { return scores.softmax(-1); }
        int last = scores.rank() - 1;
        return Tensors.cat(List.of(scores, queries.narrow(last, shape.size(), 1)), last).softmax(-1)
                .narrow(last, 0, scores.size(last));
    }

    /** Computes all rows in one op: the queries that share a key head become tokens of one head. */
    private static Tensor fused(Tensor queries, KeysValues kept, Tensor mask, AttentionShape shape) {
        long rows = queries.size(0);
        long room = kept.keys().size(1);
        UnaryOperator<Tensor> byHead = both -> both.view(rows, shape.keyHeads(), room, shape.size());
        Tensor seen = mask.size(1) == 1 ? mask.unsqueeze(2) : mask.view(rows, shape.keyHeads(), shape.group(), room);
        return Native.maskedAttention(queries.reshape(rows, shape.keyHeads(), shape.group(), shape.size()),
                byHead.apply(kept.keys()), byHead.apply(kept.values()), seen, shape.scale())
                .reshape(rows, (long) shape.heads() * shape.size());
    }

    /**
     * Returns the mask of each window, which is added to the scores: 0 or the ALiBi penalty for visible keys, -∞ for
     * others.
     *
     * @param back distance from each key to the last key that a query can attend to
     */
    private static Map<Integer, Tensor> masks(Tensor back, AttentionShape shape, DType dtype) {
        return shape.windows().stream().distinct().collect(Collectors.toMap(window -> window, window -> Scope.tidy(
                () -> {
                    Tensor seen = Tensors.zeros(DType.FLOAT32, back.device(), back.shape())
                            .maskedFill(back.lt(0), Double.NEGATIVE_INFINITY)
                            .sub(distances(back, shape.scores().slopes()));
                    return (window == 0 ? seen : seen.maskedFill(back.gt(window - 1.0), Double.NEGATIVE_INFINITY))
                            .to(dtype);
                })));
    }

    /** Returns the ALiBi penalties, with the heads on the second axis; 0 without slopes. */
    private static Tensor distances(Tensor back, List<Double> slopes) {
        if (slopes.isEmpty()) { return Tensors.zeros(DType.FLOAT32, back.device(), 1); }
        long[] shape = new long[back.shape().length];
        Arrays.fill(shape, 1);
        shape[1] = slopes.size();
        Tensor each = DeviceTables.of("ALiBi " + slopes, back.device(), () -> {
            float[] narrow = new float[slopes.size()];
            for (int i = 0; i < narrow.length; i++) { narrow[i] = slopes.get(i).floatValue(); }
            return narrow;
        }, slopes.size()).view(shape);
        return back.to(DType.FLOAT32).clampMin(0).mul(each);
    }

    /**
     * Pads sequences to rounded lengths and computes sequences of equal padded lengths together, so that many short
     * texts need few products. The padding is masked.
     */
    static final class Padded implements Mix {
        /** Maximum number of scores per product. */
        private static final long MOST = 64L << 20;

        private final Plan plan;
        private final List<Block> blocks = new ArrayList<>();
        /** [T] int64: index of each packed row among the rows of all blocks. */
        private final Tensor order;
        private final Places queryPlaces;
        private final Places keyPlaces;

        /**
         * The rows of all blocks. One selection for each block would need a gradient of all rows for each block.
         *
         * @param rows int64, the rows of one block after the other
         * @param counts of each block
         */
        private record Places(Tensor rows, long[] counts) {
            static Places of(List<int[]> blocks, Device device) {
                return new Places(indices(blocks.stream().flatMapToInt(IntStream::of).toArray(), device),
                        blocks.stream().mapToLong(block -> block.length).toArray());
            }

            List<Tensor> select(Tensor all) { return Tensors.split(all.indexSelect(0, rows), 0, counts); }
        }

        /**
         * Sequences of equal padded lengths.
         *
         * @param sequences S, number of sequences
         * @param queries L, padded number of queries
         * @param keys M, padded number of keys
         * @param queryRows [S·L] packed row of each query; 0 for padding
         * @param keyRows [S·M] index of each key among the learned keys and packed rows; 0 for padding
         * @param real [R] int64, indices of the queries that are not padding
         * @param rows [R] packed rows of these queries
         * @param masks by window, [S, 1 or H, L, M], added to the scores
         */
        private record Block(int sequences, int queries, int keys, int[] queryRows, int[] keyRows, Tensor real,
                int[] rows, Map<Integer, Tensor> masks) {}

        private record Size(int queries, int keys) {
            static Size of(Plan plan, int sequence, Device device) {
                // A CPU computes in a wide type, which needs no kernel for each shape.
                // Dropout masks depend on the size, so they keep one rule on all devices.
                boolean fine = device.isCpu() && plan.dropout() == 0 && (plan.dtype() == DType.FLOAT64
                        ? plan.ahead(sequence) + plan.length(sequence) <= 8
                        : !plan.causal() && (plan.dtype() == DType.FLOAT32 || plan.shape().scores().fuses()));
                IntUnaryOperator rounded = fine ? rows -> Math.ceilDiv(rows, 8) * 8 : SequenceAttention::roundUp;
                return new Size(rounded.applyAsInt(plan.length(sequence)),
                        rounded.applyAsInt(plan.ahead(sequence) + plan.length(sequence)));
            }
        }

        Padded(Plan plan, Device device) {
            this.plan = plan;
            Map<Size, List<Integer>> bySize = new LinkedHashMap<>();
            IntStream.range(0, plan.sequences()).filter(n -> plan.length(n) > 0)
                    .forEach(n -> bySize.computeIfAbsent(Size.of(plan, n, device), none -> new ArrayList<>()).add(n));
            bySize.forEach((size, sequences) -> {
                int most = (int) Math.max(1, MOST / ((long) plan.shape().heads() * size.queries * size.keys));
                for (int first = 0; first < sequences.size(); first += most) {
                    blocks.add(block(size, sequences.subList(first, Math.min(sequences.size(), first + most)), device));
                }
            });
            int[] order = new int[plan.tokens()];
            int place = 0;
            for (Block block : blocks) { for (int row : block.rows) { order[row] = place++; } }
            this.order = indices(order, device);
            this.queryPlaces = Places.of(blocks.stream().map(Block::queryRows).toList(), device);
            this.keyPlaces = Places.of(blocks.stream().map(Block::keyRows).toList(), device);
        }

        /** Returns the number of scores of all sequences, without padding. */
        static long weights(Plan plan) {
            return IntStream.range(0, plan.sequences()).mapToLong(
                    n -> (long) plan.shape().heads() * plan.length(n) * (plan.ahead(n) + plan.length(n))).sum();
        }

        private Block block(Size size, List<Integer> sequences, Device device) {
            int count = sequences.size();
            int[] queryRows = new int[count * size.queries];
            int[] last = new int[queryRows.length]; // the last key that a query attends to
            int[] queryPositions = new int[queryRows.length]; // the position of a query among the keys
            int[] keyRows = new int[count * size.keys];
            int[] position = new int[keyRows.length];
            Arrays.fill(position, Integer.MAX_VALUE);
            IntStream.Builder real = IntStream.builder();
            for (int s = 0; s < count; s++) {
                int n = sequences.get(s);
                int length = plan.length(n);
                int[] keys = plan.keys(n).toArray();
                System.arraycopy(keys, 0, keyRows, s * size.keys, keys.length);
                for (int i = 0; i < keys.length; i++) { position[s * size.keys + i] = i; }
                for (int i = 0; i < size.queries; i++) {
                    int place = s * size.queries + i;
                    queryPositions[place] = plan.ahead(n) + Math.min(i, length - 1);
                    last[place] = plan.causal() ? queryPositions[place] : keys.length - 1;
                    if (i < length) {
                        last[place] += plan.later().length == 0 ? 0 : plan.later()[plan.starts()[n] + i];
                        queryRows[place] = plan.starts()[n] + i;
                        real.add(place);
                    }
                }
            }
            int[] places = real.build().toArray();
            Function<int[], Tensor> backFrom = from -> indices(from, device).view(count, 1, size.queries, 1)
                    .sub(indices(position, device).view(count, 1, 1, size.keys));
            // without causality, a window reaches equally far to both sides
            Tensor back = Scope.tidy(() -> {
                if (plan.isStrictlyCausal()) { return backFrom.apply(last); }
                Tensor apart = backFrom.apply(queryPositions);
                return (plan.causal() ? apart.maskedFill(apart.lt(0), 0) : apart.abs())
                        .maskedFill(backFrom.apply(last).lt(0), -1);
            });
            return new Block(count, size.queries, size.keys, queryRows, keyRows,
                    indices(places, device), IntStream.of(places).map(place -> queryRows[place]).toArray(),
                    masks(back, plan.shape(), plan.dtype()));
        }

        @Override public Tensor of(Tensor queries, Tensor keys, Tensor values, Call call) {
            return Scope.tidy(() -> {
                List<Tensor> asking = queryPlaces.select(queries);
                List<Tensor> seen = keyPlaces.select(keys);
                List<Tensor> used = keyPlaces.select(values);
                return Tensors.cat(IntStream.range(0, blocks.size())
                        .mapToObj(i -> Scope
                                .tidy(() -> attend(blocks.get(i), asking.get(i), seen.get(i), used.get(i), call)))
                        .toList(), 0).indexSelect(0, order);
            });
        }

        /** Returns the attention output of the block's tokens, [R, H·K], in the order of its rows. */
        private Tensor attend(Block block, Tensor queries, Tensor keys, Tensor values, Call call) {
            Tensor blockQueries = byHead(queries, block.sequences);
            Tensor seen = byHead(keys, block.sequences);
            Tensor used = byHead(values, block.sequences);
            Tensor mask = Objects.requireNonNull(block.masks.get(plan.shape().windows().get(call.layer())));
            AttentionShape.Scores scores = plan.shape().scores();
            Tensor mixed;
            if (plan.dropout() == 0 && scores.fuses()) {
                mixed = Native.maskedAttention(blockQueries, seen, used, mask, scores.factor());
            } else {
                Tensor products = blockQueries.narrow(3, 0, plan.shape().size()).matmul(seen.transpose(2, 3));
                Tensor masked = scores.capped(products.mul(scores.factor())).add(mask);
                mixed = dropped(softmax(masked, blockQueries, plan.shape()), block, call).matmul(used);
            }
            return mixed.transpose(1, 2).reshape((long) block.sequences * block.queries, -1).indexSelect(0, block.real);
        }

        private Tensor dropped(Tensor weights, Block block, Call call) {
            if (plan.dropout() == 0) { return weights; }
            return weights.mul(RandomKey.of(call.seed(), block.rows[0]).dropout(plan.dropout(), weights));
        }

        /** Returns the rows [S·L, n, K] as [S, H, L, K], with a copy of a shared key head for each query head. */
        private Tensor byHead(Tensor rows, int sequences) {
            Tensor heads = rows.view(sequences, -1, rows.size(1), rows.size(2)).transpose(1, 2);
            long group = plan.shape().heads() / rows.size(1);
            return heads.unsqueeze(2).expand(sequences, rows.size(1), group, heads.size(2), rows.size(2))
                    .reshape(sequences, plan.shape().heads(), heads.size(2), rows.size(2));
        }
    }
}
