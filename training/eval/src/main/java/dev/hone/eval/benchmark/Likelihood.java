package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Computes log-probabilities of given continuations. Requests that start with the same tokens share their
 * computation. The last token of a sequence is only predicted, not read.
 */
public final class Likelihood {
    private static final int BATCH_TOKENS = 2048;
    private static final int ROWS = 64;

    private final Decoder model;
    private final Tokenizer tokenizer;
    private final int longest;

    public Likelihood(Decoder model, Tokenizer tokenizer) {
        this.model = model;
        this.tokenizer = tokenizer;
        this.longest = model.longest();
    }

    /**
     * A context and its continuation. An empty context is replaced by the begin token, or by the end token if there is
     * no begin token.
     */
    public record Request(String context, String continuation) {}

    /**
     * The likelihood of a continuation.
     *
     * @param logProb sum over its tokens, in nats
     * @param greedy whether every token is the most probable one
     */
    public record Found(double logProb, boolean greedy) {}

    /** A tokenised request. */
    record Tokens(int[] context, int[] ids) {
        /** The tokens that the model reads. */
        int[] input() {
            return IntStream.concat(IntStream.of(context), IntStream.of(ids).limit(Math.max(0, ids.length - 1)))
                    .toArray();
        }
    }

    /** Token {@code index} of a request's continuation, and the row of the batch that predicts it. */
    private record Target(int request, int index, int row) {}

    /** Returns one result for each request, in order. */
    public List<Found> score(List<Request> requests) {
        return scoreTokens(requests.stream().map(this::tokens).toList());
    }

    /**
     * Encodes context and continuation together and splits them at the length of the encoded context. Blanks at the end
     * of the context are moved to the continuation.
     */
    Tokens tokens(Request request) {
        String context = request.context().stripTrailing();
        String continuation = request.context().substring(context.length()) + request.continuation();
        if (context.isEmpty()) { return new Tokens(new int[]{start()}, tokenizer.encode(continuation)); }
        int[] alone = begun(context);
        int[] whole = begun(context + continuation);
        return new Tokens(alone, Arrays.copyOfRange(whole, Math.min(alone.length, whole.length), whole.length));
    }

    /** The first token for a text without context. */
    int start() { return tokenizer.vocabulary().bos().orElseGet(() -> tokenizer.vocabulary().eos().orElse(0)); }

    /** Encodes a text with the tokenizer's begin token, if it adds one, but without an end token. */
    private int[] begun(String text) {
        int[] plain = tokenizer.encode(text);
        int[] special = tokenizer.encodeWithSpecialTokens(text);
        boolean begins = special.length > plain.length && plain.length > 0 && special[0] != plain[0];
        return begins ? IntStream.concat(IntStream.of(special[0]), IntStream.of(plain)).toArray() : plain;
    }

    List<Found> scoreTokens(List<Tokens> requests) {
        return each(requests).stream().map(read -> new Found(Arrays.stream(read.logProbs()).sum(), read.greedy()))
                .toList();
    }

    /** The log-probability of each token of a continuation. */
    record TokenScores(double[] logProbs, boolean greedy) {}

    List<TokenScores> each(List<Tokens> requests) {
        List<Tokens> cut = requests.stream().map(this::cut).toList();
        SortedMap<int[], List<Integer>> byInput = new TreeMap<>(Arrays::compare);
        for (int i = 0; i < cut.size(); i++) {
            byInput.computeIfAbsent(cut.get(i).input(), input -> new ArrayList<>()).add(i);
        }
        double[][] logProbs = cut.stream().map(request -> new double[request.ids().length]).toArray(double[][]::new);
        BitSet notGreedy = new BitSet();
        PrefixSharing sharing = PrefixSharing.inference(model);
        for (List<int[]> inputs : batches(List.copyOf(byInput.keySet()), sharing)) {
            try (Scope scope = Scope.open()) {
                TokenBatch rows = sharing.input(Packer.join(inputs.stream().map(Likelihood::packed).toList()), model);
                SortedMap<Integer, List<Target>> byRow = targets(rows.packed(),
                        inputs.stream().map(byInput::get).toList(), cut);
                Tensor hidden = model.hidden(Tape.inference(), rows,
                        ForwardOptions.PLAIN.reading(byRow.keySet().stream().mapToInt(row -> row).toArray()));
                byRow.values().stream().gather(Gatherers.windowFixed(ROWS))
                        .forEach(targets -> predict(hidden, targets, cut, logProbs, notGreedy));
            }
        }
        return IntStream.range(0, cut.size()).mapToObj(i -> new TokenScores(logProbs[i], !notGreedy.get(i))).toList();
    }

    /** The longest sequences come first, so that a lack of memory shows at once. */
    private static List<List<int[]>> batches(List<int[]> inputs, PrefixSharing sharing) {
        int most = BATCH_TOKENS + (sharing.isOn() ? longest(inputs) : 0); // room for branches after a long prefix
        return sharing.cut(inputs, Likelihood::packed, most).stream()
                .sorted(Comparator.comparingInt(batch -> -longest(batch))).toList();
    }

    private static int longest(List<int[]> inputs) {
        return inputs.stream().mapToInt(ids -> ids.length).max().orElse(0);
    }

    private static Packed packed(int[] ids) { return new Packed(ids, new int[]{0, ids.length}, new float[ids.length]); }

    /** Whether the model reads a request without truncation. */
    boolean fits(Request request) { return tokens(request).input().length <= longest; }

    /** Truncates long requests at the start. */
    private Tokens cut(Tokens given) {
        int most = longest + 1;
        int ids = Math.min(given.ids().length, most - 1);
        int context = Math.min(given.context().length, most - ids);
        return new Tokens(
                Arrays.copyOfRange(given.context(), given.context().length - context, given.context().length),
                Arrays.copyOfRange(given.ids(), given.ids().length - ids, given.ids().length));
    }

    /**
     * Computes the logits of some rows and records the results of their targets.
     *
     * @param byRow the targets of each row
     */
    private void predict(Tensor hidden, List<List<Target>> byRow, List<Tokens> requests, double[][] logProbs,
            BitSet notGreedy) {
        try (Scope scope = Scope.open()) {
            int[] rows = byRow.stream().mapToInt(targets -> targets.getFirst().row()).toArray();
            Tensor logits = model.head().logits(hidden.indexSelect(0, TokenBatch.index(rows, model.device())))
                    .to(DType.FLOAT32);
            int width = Math.toIntExact(logits.size(1));
            int[] places = IntStream.range(0, rows.length).flatMap(row -> byRow.get(row).stream()
                    .mapToInt(target -> row * width + id(requests, target, width))).toArray();
            double[] targetLogits = logits.reshape(logits.count())
                    .indexSelect(0, TokenBatch.index(places, model.device()))
                    .toDoubles();
            double[] sums = logits.logSumExp(1, true).toDoubles();
            double[] highest = logits.max(1, true).toDoubles();
            int place = 0;
            for (int row = 0; row < rows.length; row++) {
                for (Target target : byRow.get(row)) {
                    logProbs[target.request()][target.index()] = targetLogits[place] - sums[row];
                    if (!(targetLogits[place++] >= highest[row])) { notGreedy.set(target.request()); }
                }
            }
        }
    }

    private static int id(List<Tokens> requests, Target target, int vocabulary) {
        Tokens request = requests.get(target.request());
        return TokenBatch.requireKnown(request.ids()[target.index()], request.context().length + target.index(),
                vocabulary);
    }

    /**
     * The targets of a batch, by the row that predicts them.
     *
     * @param bySequence the requests that each sequence answers
     */
    private static SortedMap<Integer, List<Target>> targets(Packed rows, List<List<Integer>> bySequence,
            List<Tokens> requests) {
        SortedMap<Integer, List<Target>> targets = new TreeMap<>();
        for (int sequence = 0; sequence < bySequence.size(); sequence++) {
            for (int request : bySequence.get(sequence)) {
                Tokens tokens = requests.get(request);
                for (int index = 0; index < tokens.ids().length; index++) {
                    int row = rows.index(sequence, tokens.context().length - 1 + index);
                    targets.computeIfAbsent(row, key -> new ArrayList<>()).add(new Target(request, index, row));
                }
            }
        }
        return targets;
    }
}
