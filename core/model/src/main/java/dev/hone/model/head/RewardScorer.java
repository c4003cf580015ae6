package dev.hone.model.head;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;

/**
 * Scores texts with a reward model and applies its normaliser, if it has one. The score of a text does not depend on
 * the other texts in its batch.
 *
 * @param microbatchTokens maximum tokens in a forward pass; a longer row gets a separate pass
 */
public record RewardScorer(RewardModel model, int microbatchTokens) {
    /** Each thread needs this many tokens in a pass to repay its own reading of the weights. */
    private static final int LEAST_PASS = 192;

    public ScoreMeaning meaning() { return model.meaning(); }

    /** The number of passes that may run side by side. Unlike the threads of one pass, they never wait for each other. */
    public int passes() {
        return model.backbone() instanceof Encoder encoder && encoder.suitsThreads() ? ParallelFor.threads() : 1;
    }

    /**
     * Scores each row.
     *
     * @return one array [labels] per row, in the same order
     * @throws ModelException if a row is empty or too long for the model, or if it contains a token outside the
     *     vocabulary
     */
    public List<double[]> score(List<Encoded> rows) {
        for (int row = 0; row < rows.size(); row++) {
            if (rows.get(row).length() == 0) {
                throw new ModelException("row " + row + " has no tokens: expected at least one, whose hidden state is"
                        + " scored");
            }
        }
        return normalised(ScoreCache.current().map(cache -> cache.scores(model, rows, this::rawScores))
                .orElseGet(() -> rawScores(rows)));
    }

    /** Gives the active {@link ScoreCache} the raw scores of all sequences of some rows, [sequences, labels]. */
    public static void cache(RewardModel model, List<Example> rows, Tensor scores) {
        ScoreCache.current().ifPresent(
                cache -> cache.put(model, rows.stream().flatMap(Example::sequences).toList(), byRow(scores)));
    }

    /** Equal rows are scored once. */
    private List<double[]> rawScores(List<Encoded> rows) {
        Map<Object, Integer> places = new HashMap<>();
        List<Encoded> distinct = new ArrayList<>();
        List<Integer> order = new ArrayList<>();
        for (Encoded row : rows) {
            Object key = List.of(IntBuffer.wrap(row.ids()), answerStart(model, row));
            order.add(places.computeIfAbsent(key, _ -> {
                distinct.add(row);
                return distinct.size() - 1;
            }));
        }
        Activity activity = Activity.ofThisThread();
        Function<List<Encoded>, List<double[]>> pass = batch -> read(batch, activity,
                all -> model.scores(Tape.inference(), all, ForwardOptions.PLAIN, all.given()));
        long tokens = distinct.stream().mapToLong(Encoded::length).sum();
        int passes = tokens < 2 * LEAST_PASS ? 1 : passes();
        // Each thread gets at least two passes, so that all end together.
        long share = Math.min(tokens / 2, microbatchTokens) / passes;
        List<double[]> scores = passes > 1 && share >= LEAST_PASS
                ? sharing().read(distinct, (int) share, pass, ParallelFor::each)
                : sharing().read(distinct, microbatchTokens, pass);
        return order.stream().map(place -> scores.get(place).clone()).toList();
    }

    /** The position at which the answer begins, if the score can depend on it; otherwise 0. */
    public static int answerStart(RewardModel model, Encoded row) {
        if (model.sharesAcrossRows(false)) { return 0; }
        return IntStream.range(0, row.length()).filter(i -> row.weight()[i] != 0).findFirst().orElse(row.length());
    }

    private List<double[]> normalised(List<double[]> raw) {
        return model.normaliser().map(normaliser -> raw.stream().map(normaliser::apply).toList()).orElse(raw);
    }

    /** For each row, the input of the head's output layer. */
    public List<float[]> features(List<Encoded> rows) {
        return sharing().read(rows, microbatchTokens, batch -> {
            try (Scope scope = Scope.open()) {
                TokenBatch all = sharing().input(Packer.batch(batch), model.backbone());
                Tape tape = Tape.inference();
                float[] flat = model.head().features(tape, model.pooled(tape, all, ForwardOptions.PLAIN, all.given()))
                        .toFloats();
                int width = flat.length / batch.size();
                return IntStream.range(0, batch.size())
                        .mapToObj(row -> Arrays.copyOfRange(flat, row * width, (row + 1) * width)).toList();
            }
        });
    }

    /**
     * Computes the probability that each step of an answer is correct.
     *
     * @param rows encoded as {@link dev.hone.text.data.DataKind#STEPS}
     * @return one array [steps] per row, in the same order
     * @throws ModelException like {@link #score}
     */
    public List<double[]> steps(List<Example> rows) {
        List<List<double[]>> tokens = sharing().read(rows.stream().map(row -> row.sequence(0)).toList(),
                microbatchTokens, this::tokens);
        return IntStream.range(0, rows.size()).mapToObj(row -> rows.get(row).numbers(Label.END).stream()
                .mapToDouble(end -> ScoreMeaning.expected(tokens.get(row).get(end.intValue()))).toArray()).toList();
    }

    private PrefixSharing sharing() {
        return model.sharesAcrossRows(false) ? PrefixSharing.inference(model.backbone()) : PrefixSharing.NONE;
    }

    private List<List<double[]>> tokens(List<Encoded> batch) {
        List<double[]> all = normalised(
                read(batch, Activity.ofThisThread(),
                        rows -> model.tokenScores(Tape.inference(), rows, ForwardOptions.PLAIN)));
        List<List<double[]>> scores = new ArrayList<>();
        int from = 0;
        for (Encoded row : batch) {
            scores.add(all.subList(from, from + row.length()));
            from += row.length();
        }
        return scores;
    }

    private List<double[]> read(List<Encoded> batch, Activity activity, Function<TokenBatch, Tensor> forward) {
        try (Scope scope = Scope.open()) {
            List<double[]> scores = byRow(forward.apply(sharing().input(Packer.batch(batch), model.backbone())));
            activity.add(batch.size(), "scores");
            return scores;
        }
    }

    private static List<double[]> byRow(Tensor scores) {
        double[] flat = scores.toDoubles();
        int labels = (int) scores.size(1);
        return IntStream.range(0, flat.length / labels)
                .mapToObj(row -> Arrays.copyOfRange(flat, row * labels, (row + 1) * labels)).toList();
    }
}
