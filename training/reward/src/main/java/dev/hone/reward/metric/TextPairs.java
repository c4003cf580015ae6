package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.decision.DecisionRule;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.Tokenizer;

/** A text encoder with a classification head that reads two texts as one sequence. */
final class TextPairs implements AutoCloseable {
    private static final int BATCH_TOKENS = 4096;

    private final RewardModel model;
    private final Tokenizer tokenizer;

    /** @param second index of the first token of the second text */
    record Row(int[] ids, int second) {}

    private TextPairs(RewardModel model, Tokenizer tokenizer) {
        this.model = model;
        this.tokenizer = tokenizer;
    }

    /**
     * Opens a model in float32.
     *
     * @param fits whether the model's labels are suitable
     * @param expected description of a suitable model, for the error message
     */
    static TextPairs open(Path path, String device, Predicate<List<String>> fits, String expected, String advice) {
        Tokenizer tokenizer = Tokenizer.load(path);
        TextPairs pairs = new TextPairs(RewardModel.load(path, DType.FLOAT32, Device.here(device)), tokenizer);
        try {
            new Checks().require(fits.test(pairs.labels()) && pairs.model.backbone() instanceof Encoder, "path",
                    "the labels " + String.join(", ", pairs.labels()) + " in " + path, expected, advice).done();
        } catch (RuntimeException unfit) {
            pairs.close();
            throw unfit;
        }
        return pairs;
    }

    /** The names of the labels in lower case. */
    List<String> labels() {
        return model.labelNames().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }

    /** Returns the logits of all labels for each pair. */
    List<double[]> logits(List<List<String>> pairs) { return logits(pairs, Integer.MAX_VALUE); }

    /** Returns the probabilities of all labels for each pair, which is truncated to {@code longest} tokens. */
    List<double[]> probabilities(List<List<String>> pairs, int longest) {
        return logits(pairs, longest).stream().map(logits -> DecisionRule.softmax(logits, 1)).toList();
    }

    private List<double[]> logits(List<List<String>> pairs, int longest) {
        List<double[]> found = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        int most = Math.min(longest, model.backbone().longest());
        int tokens = 0;
        for (List<String> pair : pairs) {
            Row row = joined(tokenizer.encodeWithSpecialTokens(tokenizer.longTexts().start(pair.getFirst(), most)),
                    tokenizer.encodeWithSpecialTokens(tokenizer.longTexts().start(pair.getLast(), most)),
                    model.backbone().config().modelType().matches(".*roberta|mpnet"), most);
            if (tokens + row.ids.length > BATCH_TOKENS && !rows.isEmpty()) {
                found.addAll(read(rows));
                rows.clear();
                tokens = 0;
            }
            rows.add(row);
            tokens += row.ids.length;
        }
        if (!rows.isEmpty()) { found.addAll(read(rows)); }
        return found;
    }

    /**
     * Joins two encoded texts: {@code [CLS] a [SEP] b [SEP]}, or {@code <s> a </s></s> b </s>} with two separators. If
     * they exceed {@code longest} tokens, the longer text is truncated first.
     */
    static Row joined(int[] first, int[] second, boolean twoSeparators, int longest) {
        int end = first[first.length - 1];
        int separators = twoSeparators ? 2 : 1;
        int room = Math.max(0, longest - 2 - separators);
        int b = Math.min(second.length - 2, Math.max(room / 2, room - (first.length - 2)));
        int a = Math.min(first.length - 2, room - b);
        int start = 1 + a + separators;
        int[] ids = new int[start + b + 1];
        Arrays.fill(ids, end);
        System.arraycopy(first, 0, ids, 0, 1 + a);
        System.arraycopy(second, 1, ids, start, b);
        return new Row(ids, start);
    }

    private List<double[]> read(List<Row> rows) {
        int[] starts = new int[rows.size() + 1];
        for (int i = 0; i < rows.size(); i++) { starts[i + 1] = starts[i] + rows.get(i).ids.length; }
        int[] types = new int[starts[rows.size()]];
        for (int i = 0; i < rows.size(); i++) { Arrays.fill(types, starts[i] + rows.get(i).second, starts[i + 1], 1); }
        boolean typed = model.backbone().spec().embedding().tokenTypes() > 1;
        int[] ids = rows.stream().flatMapToInt(row -> Arrays.stream(row.ids)).toArray();
        try (Scope scope = Scope.open()) {
            TokenBatch batch = TokenBatch.of(new Packed(ids, starts, new float[ids.length]),
                    model.backbone().vocabulary(), model.backbone().device());
            Encoder encoder = (Encoder) model.backbone();
            Tensor hidden = typed
                    ? encoder.hidden(Tape.inference(), batch, ForwardOptions.PLAIN, types)
                    : encoder.hidden(Tape.inference(), batch, ForwardOptions.PLAIN);
            double[] flat = model.head()
                    .scores(Tape.inference(), model.pooling().pool(Tape.inference(), hidden, batch.starts()))
                    .toDoubles();
            return IntStream.range(0, rows.size())
                    .mapToObj(row -> Arrays.copyOfRange(flat, row * model.labels(), (row + 1) * model.labels()))
                    .toList();
        }
    }

    @Override public void close() { model.close(); }
}
