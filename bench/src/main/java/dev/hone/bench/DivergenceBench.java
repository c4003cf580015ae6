package dev.hone.bench;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.DecodeCache;

/**
 * {@code DivergenceBench MODEL TEXT} prints what integer products change, as KL per token. It scores the tokens that
 * {@code llama-perplexity --kl-divergence -c 512 --chunks 1} scores: the second half of the first 512.
 */
public final class DivergenceBench {
    private static final int HALF = 256;

    private DivergenceBench() {}

    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        int[] ids = ModelText.open(folder, "none").tokenizer().encode(Files.readString(Path.of(arguments[1])));
        compare("Q8_0 with integer products against fp32", folder, Quantisation.NONE, ids,
                model -> PrepackedWeights.rounded(model, HALF));
        compare("NF4 with integer products against NF4 in fp32", folder, Quantisation.NF4, ids,
                model -> PrepackedWeights.of(model, HALF, Long.MAX_VALUE));
    }

    private static void compare(String title, Path folder, Quantisation form, int[] ids,
            Function<Decoder, PrepackedWeights> layout) {
        try (Scope scope = Scope.open(); Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU, form)) {
            Tensor exact = logProbs(model, ids);
            try (PrepackedWeights _ = layout.apply(model)) {
                Tensor gap = exact.sub(logProbs(model, ids));
                Tensor weights = exact.exp();
                System.out.printf(Locale.ROOT, "%s: KL %.3g, mean difference of log-probs %.3g%n", title,
                        weights.mul(gap).sum().item() / (HALF - 1), weights.mul(gap.abs()).sum().item() / (HALF - 1));
            }
        }
    }

    private static Tensor logProbs(Decoder model, int[] ids) {
        try (DecodeCache cache = model.cache(1, 2 * HALF)) {
            model.prefill(List.of(Arrays.copyOf(ids, HALF)), cache);
            Tensor hidden = model.extend(0, Arrays.copyOfRange(ids, HALF, 2 * HALF - 1), cache);
            return model.head().logits(hidden).to(DType.FLOAT64).logSoftmax(1);
        }
    }
}
