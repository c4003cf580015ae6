package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.image.ImageTokens;

/**
 * Finds tokens that were added to a model but never trained. LoRA cannot learn them while the token tables are frozen,
 * so their rows are trained with the adapter.
 */
public final class NewTokens {
    /** Number of rows that determine the typical distance of a trained token from the mean. */
    private static final int SAMPLE = 1024;
    /**
     * Maximum distance of an untrained token, relative to the typical distance. Tools initialise new tokens with the
     * mean of all others, sometimes with a little noise.
     */
    private static final double NEAR = 0.02;

    private NewTokens() {}

    /**
     * Adds the rows of untrained tokens in the embedding and the head to a specification, unless it already trains
     * them.
     *
     * @param used token ids in the training data
     */
    public static LoraSpec with(LoraSpec spec, Decoder model, IntStream used) {
        Embedding words = model.modules().embeddings().getFirst();
        BitSet seen = new BitSet(); // a Set<Integer> would box every token of the data
        used.filter(id -> !ImageTokens.isImage(id)).forEach(seen::set);
        List<Integer> untrained = untrained(words.held().parameter().value(), seen.stream().toArray());
        if (untrained.isEmpty() || !spec.tokens().equals(LoraSpec.Tokens.NONE)) { return spec; }
        TargetMatcher matcher = TargetMatcher.of(spec, model);
        Predicate<ModuleWeight> free = table -> !matcher.saves(table.modules().getFirst())
                && !matcher.targets(table.modules().getFirst());
        Optional<ModuleWeight> head = model.modules().output().map(Linear::held);
        Map<String, List<Integer>> rows = new TreeMap<>();
        if (model.modules().tied().isPresent()) {
            if (free.test(words.held()) && head.filter(free).isPresent()) { rows.put("", untrained); }
        } else {
            Stream.concat(Stream.of(words.held()), head.stream()).filter(free).map(table -> table.modules().getFirst())
                    .forEach(module -> rows.put(module.substring(module.lastIndexOf('.') + 1), untrained));
        }
        return rows.isEmpty() ? spec : spec.with(new LoraSpec.Tokens(false, rows));
    }

    private static List<Integer> untrained(Tensor table, int[] used) {
        if (used.length == 0) { return List.of(); }
        try (Scope scope = Scope.open()) {
            Tensor mean = mean(table);
            double usual = Arrays.stream(distances(table.part(0, 0, Math.min(SAMPLE, table.size(0))), mean)).average()
                    .orElseThrow();
            double[] usedDistances = distances(table.indexSelect(0, TokenBatch.index(used, table.device())), mean);
            return IntStream.range(0, used.length).filter(i -> usedDistances[i] < NEAR * usual).mapToObj(i -> used[i])
                    .toList();
        }
    }

    /** Reads the table in pieces, because a frozen one may be packed. */
    private static Tensor mean(Tensor table) {
        long rows = table.size(0);
        Tensor sum = Tensors.zeros(DType.FLOAT32, table.device(), 1, table.size(1));
        for (long first = 0; first < rows; first += SAMPLE) {
            try (Scope scope = Scope.open()) {
                sum.addInPlace(table.part(0, first, Math.min(SAMPLE, rows - first)).to(DType.FLOAT32).sum(0, true));
            }
        }
        return sum.div((double) rows);
    }

    private static double[] distances(Tensor rows, Tensor mean) {
        Tensor apart = rows.to(DType.FLOAT32).sub(mean);
        return Arrays.stream(apart.mul(apart).sum(1, false).toDoubles()).map(Math::sqrt).toArray();
    }
}
