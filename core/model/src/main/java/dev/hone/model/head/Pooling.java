package dev.hone.model.head;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;

/** Selects the hidden state that represents a sequence. Sequences are packed, so padding has no influence. */
public enum Pooling {
    /** The last token. In a decoder, only this token attends to the whole sequence. */
    LAST,
    /** The first token, the usual choice for encoders. */
    FIRST,
    /** The mean over all tokens. */
    MEAN;

    /** The pooling of the family's model in transformers. */
    static Pooling usual(HubConfig config) {
        if (!Families.isEncoder(config)) { return LAST; }
        return config.text("classifier_pooling").filter("mean"::equals).isPresent() ? MEAN : FIRST;
    }

    /** Whether the family's model in transformers can be configured for this pooling. */
    boolean isStandard(HubConfig config) { return this == usual(config) || this != LAST && isConfigurable(config); }

    static boolean isConfigurable(HubConfig config) { return config.modelType().equals("modernbert"); }

    /**
     * The pooling whose vectors suit a head on the frozen model: that of a saved score head, or that of
     * sentence-transformers. Other encoders get the mean, because their first token has not learned to sum up a text.
     */
    @Internal
    public static Pooling pretrained(HubConfig config) {
        if (ScoreConfig.scores(config) || usual(config) == LAST) {
            return ScoreConfig.pooling(config).orElse(usual(config));
        }
        boolean first = config.folder().map(folder -> folder.resolve("1_Pooling/config.json"))
                .filter(Files::isRegularFile)
                .map(HubConfig::readFile)
                .filter(file -> file.flag("pooling_mode_cls_token", false)
                        || "cls".equals(file.json().path("pooling_mode").asString("")))
                .isPresent();
        return first ? FIRST : MEAN;
    }

    /** As {@link #pretrained}; empty if the model has {@link SentenceModules}, which then pool. */
    @Internal
    public static Optional<Pooling> ofFrozen(HubConfig config) {
        if (SentenceModules.of(config).isPresent()) { return Optional.empty(); }
        return Optional
                .of(SentenceModules.read(config).map(SentenceModules::nearest).orElseGet(() -> pretrained(config)));
    }

    /**
     * Computes one row per sequence.
     *
     * @param hidden [T, D]; sequences after the last entry of {@code starts} are ignored
     * @param starts [N+1]
     * @return [N, D]
     */
    public Tensor pool(Tape tape, Tensor hidden, int[] starts) {
        requireTokens(starts);
        if (this == MEAN) { return means(tape, hidden, starts); }
        int[] rows = IntStream.range(0, starts.length - 1).map(n -> this == LAST ? starts[n + 1] - 1 : starts[n])
                .toArray();
        return select(tape, hidden, rows);
    }

    /** @param rows can repeat, if sequences share their tokens */
    static Tensor select(Tape tape, Tensor hidden, int[] rows) {
        Tensor index = TokenBatch.index(rows, hidden.device());
        return tape.record(hidden.indexSelect(0, index), gradient -> {
            Tensor whole = Tensors.zerosLike(hidden);
            whole.indexAddInPlace(0, index, gradient);
            tape.addGradient(hidden, whole);
        });
    }

    private static Tensor means(Tape tape, Tensor hidden, int[] starts) {
        Kernels.Result means = Kernels.of(hidden.device()).means(hidden, starts);
        return tape.record(means.value(),
                gradient -> tape.addGradient(hidden, means.gradient().apply(gradient).getFirst()));
    }

    static void requireTokens(int[] starts) {
        for (int n = 0; n + 1 < starts.length; n++) {
            if (starts[n + 1] <= starts[n]) {
                throw new ModelException("sequence " + n + " of the batch is empty: expected at least one token, whose"
                        + " hidden state is scored");
            }
        }
    }
}
