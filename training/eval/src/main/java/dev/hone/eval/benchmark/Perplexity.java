package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Likelihood.TokenScores;
import dev.hone.eval.benchmark.Likelihood.Tokens;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Measures the prediction of whole texts, in windows of the model's maximum length. Each token counts once. For models
 * with different tokenizers, compare only values per word or byte.
 *
 * @param logProb of all tokens, in nats
 * @param tokens number of predicted tokens
 * @param words number of parts between blanks
 * @param bytes in UTF-8
 */
public record Perplexity(double logProb, long tokens, long words, long bytes) {
    /**
     * Computes the perplexity of texts as in lm-evaluation-harness: windows overlap by one token, and the last one
     * starts earlier to have full length.
     *
     * @param positions receives the losses of the first window of each text
     */
    static Perplexity of(List<String> texts, Likelihood likelihood, Tokenizer tokenizer, int window,
            PositionLoss positions) {
        Perplexity sum = new Perplexity(0, 0, 0, 0);
        for (String text : texts) {
            double logProb = 0;
            long tokens = 0;
            for (TokenScores read : likelihood.each(windows(tokenizer.encode(text), likelihood.start(), window))) {
                if (tokens == 0) { positions.add(read.logProbs()); }
                logProb += Arrays.stream(read.logProbs()).sum();
                tokens += read.logProbs().length;
            }
            sum = new Perplexity(sum.logProb + logProb, sum.tokens + tokens,
                    sum.words + text.split("\\s+", -1).length,
                    sum.bytes + text.getBytes(StandardCharsets.UTF_8).length);
        }
        return sum;
    }

    /** @param start token before the text */
    static List<Tokens> windows(int[] ids, int start, int window) {
        List<Tokens> windows = new ArrayList<>();
        int[] all = IntStream.concat(IntStream.of(start), IntStream.of(ids)).toArray(); // all[i] is before ids[i]
        for (int done = 0; done < ids.length;) {
            int count = Math.min(ids.length - done, window);
            int end = done + count;
            int from = done == 0 ? 0 : end - window;
            windows.add(new Tokens(Arrays.copyOfRange(all, from, done + 1), Arrays.copyOfRange(ids, done, end)));
            done = end;
        }
        return windows;
    }
}
