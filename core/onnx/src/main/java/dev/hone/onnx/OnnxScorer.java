package dev.hone.onnx;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An exported reward model or cross-encoder. It is thread-safe. Close it after use.
 *
 * <p>A long prompt loses its start. An answer that does not fit causes an {@link IllegalArgumentException}.
 */
public final class OnnxScorer implements AutoCloseable {
    private final List<String> names;
    private final EncoderSession session;

    private OnnxScorer(Path folder, int threads) {
        Description description = Description.read(folder);
        this.names = description.outputs();
        this.session = new EncoderSession(folder, description, threads);
    }

    /** @throws OnnxException unless the folder is from {@code hone export --type onnx} */
    public static OnnxScorer open(Path folder) { return open(folder, 0); }

    /** @param threads that compute one call, at most the JVM's processors; 0 for all of these */
    public static OnnxScorer open(Path folder, int threads) { return new OnnxScorer(folder, threads); }

    /**
     * @param prompt can be empty
     * @throws OnnxException if the model has several outputs
     */
    public double score(String prompt, String answer) { return scores(prompt, List.of(answer)).get(0); }

    /** The {@link #score} of each answer, computed in batches. */
    public List<Double> scores(String prompt, List<String> answers) {
        if (names.size() != 1) {
            throw new OnnxException(
                    "the model gives " + names.size() + " scores, expected one: call outputs(prompt, answer)");
        }
        return session.score(Collections.nCopies(answers.size(), prompt), answers).stream()
                .map(each -> each.scores()[0])
                .toList();
    }

    /** All scores of an answer, by their names. */
    public Map<String, Double> outputs(String prompt, String answer) {
        double[] scores = session.score(List.of(prompt), List.of(answer)).get(0).scores();
        Map<String, Double> named = new LinkedHashMap<>();
        for (int k = 0; k < scores.length; k++) { named.put(names.get(k), scores[k]); }
        return Collections.unmodifiableMap(named);
    }

    /** Waits for the running calls. Later ones get an {@link IllegalStateException}. */
    @Override public void close() { session.close(); }
}
