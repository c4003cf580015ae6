package dev.hone.model.head;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.PrefixTree;

/**
 * Divides rows into micro-batches and moves them to a model, so that a common beginning is computed once in each.
 *
 * @param repeatsPerToken the number of repeated tokens that need the memory of one computed token; 1 turns sharing off
 */
public record PrefixSharing(int repeatsPerToken) {
    /** Only the branches that the rows already have are shared. */
    public static final PrefixSharing NONE = new PrefixSharing(1);

    /** A branch keeps a copy of the keys and values before it. */
    private static final int WITH_ATTENTION = 8;
    /** A recurrence runs over the complete sequence of each branch. */
    private static final int WITH_RECURRENCE = 2;
    /** Without a backward pass, these copies exist for only one layer at a time. */
    private static final int WITHOUT_BACKWARD = 16;
    /** Layers times the square of the width, from which on padding costs more time than new kernels of oneDNN. */
    private static final double LARGE_MODEL = 5e7;

    public PrefixSharing {
        if (repeatsPerToken < 1) {
            throw new IllegalArgumentException("found repeatsPerToken " + repeatsPerToken + ", expected at least 1");
        }
    }

    /**
     * For passes with gradients. Rows also share the dropout masks of their common beginning. That leaves the expected
     * gradient unchanged if the loss is a sum over sequences.
     */
    public static PrefixSharing training(Backbone model) {
        if (!model.sharesPrefixes(false)) { return NONE; }
        boolean attends = model.spec().layers().stream().flatMap(layer -> layer.mixer().stream())
                .allMatch(LayerSpec.SelfAttention.class::isInstance);
        return new PrefixSharing(attends ? WITH_ATTENTION : WITH_RECURRENCE);
    }

    /** For passes without gradients. */
    public static PrefixSharing inference(Backbone model) {
        PrefixSharing training = training(model);
        return training.isOn() ? new PrefixSharing(WITHOUT_BACKWARD * training.repeatsPerToken) : NONE;
    }

    /** For completions that share their prompt: equal ones, and their equal beginnings, are then computed once too. */
    public static PrefixSharing ofCompletions(Packed sequences, Backbone model) {
        return sequences.isBranched() ? training(model) : NONE;
    }

    public boolean isOn() { return repeatsPerToken > 1; }

    /** The input of a model. It is padded only where few shapes are faster than few rows. The open scope owns it. */
    public TokenBatch input(Packed sequences, Backbone model) {
        Packed computed = isOn() ? PrefixTree.of(sequences).packed() : sequences;
        boolean small = (double) model.spec().size().layers() * model.width() * model.width() < LARGE_MODEL;
        boolean rounded = !model.device().isCpu() || small && model.dtype().bytes() < Float.BYTES
                || computed.tokens() < model.contextRanks(); // each rank needs a row
        return TokenBatch.of(sequences, computed, rounded, model.vocabulary(), model.device());
    }

    /** The memory that rows need in one micro-batch, counted in computed tokens. */
    public long load(List<Packed> rows) {
        Load load = new Load(this);
        rows.forEach(load::add);
        return load.tokens();
    }

    /**
     * Divides rows into micro-batches. With sharing, rows that begin alike come together; otherwise the order stays.
     *
     * @param most maximum {@link #load} of a micro-batch; a longer row has a separate one
     */
    public <T> List<List<T>> cut(List<T> rows, Function<T, Packed> packed, int most) {
        List<T> ordered = new ArrayList<>(rows);
        if (isOn()) { ordered.sort(Comparator.comparing((T row) -> packed.apply(row).ids(), Arrays::compare)); }
        List<List<T>> microbatches = new ArrayList<>();
        Load load = new Load(this);
        for (T row : ordered) {
            load.add(packed.apply(row));
            if (microbatches.isEmpty() || load.tokens() > most) {
                microbatches.add(new ArrayList<>());
                load = new Load(this);
                load.add(packed.apply(row));
            }
            microbatches.getLast().add(row);
        }
        return microbatches;
    }

    /** Applies {@code read} to all rows in micro-batches. The results have the order of the rows. */
    <R> List<R> read(List<Encoded> rows, int most, Function<List<Encoded>, List<R>> read) {
        return read(rows, most, read, (count, body) -> IntStream.range(0, count).forEach(body));
    }

    /** @param loop runs a number of micro-batches, in any order and on any threads */
    <R> List<R> read(List<Encoded> rows, int most, Function<List<Encoded>, List<R>> read,
            BiConsumer<Integer, IntConsumer> loop) {
        List<Packed> packed = rows.stream().map(row -> Packer.batch(List.of(row))).toList();
        List<Integer> byLength = IntStream.range(0, rows.size()).boxed()
                .sorted(Comparator.comparingInt(row -> rows.get(row).length())).toList();
        Map<Integer, R> results = new ConcurrentSkipListMap<>();
        List<List<Integer>> microbatches = cut(byLength, packed::get, most);
        loop.accept(microbatches.size(), index -> {
            List<Integer> microbatch = microbatches.get(index);
            List<R> some = read.apply(microbatch.stream().map(rows::get).toList());
            for (int i = 0; i < microbatch.size(); i++) { results.put(microbatch.get(i), some.get(i)); }
        });
        return List.copyOf(results.values());
    }

    /** The load of a growing micro-batch. */
    private static final class Load {
        private final PrefixSharing sharing;
        private final PrefixTree tree = new PrefixTree();
        private long added;

        Load(PrefixSharing sharing) { this.sharing = sharing; }

        void add(Packed row) {
            added += row.tokens();
            if (sharing.isOn()) { tree.add(row); }
        }

        long tokens() { return added - tree.saved() + Math.ceilDiv(tree.saved(), sharing.repeatsPerToken); }
    }
}
