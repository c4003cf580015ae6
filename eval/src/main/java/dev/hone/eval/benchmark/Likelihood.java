package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Computes log-probabilities of given continuations. Requests with the same context share its computation. The last
 * token of a sequence is only predicted, not read.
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
     * @param tokens number of tokens in the continuation
     */
    public record Found(double logProb, boolean greedy, int tokens) {}

    /** A tokenised request. */
    record Tokens(int[] context, int[] ids) {}

    private record Family(int[] context, List<Integer> members) {}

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
        if (!begins) { return plain; }
        int[] ids = new int[plain.length + 1];
        ids[0] = special[0];
        System.arraycopy(plain, 0, ids, 1, plain.length);
        return ids;
    }

    List<Found> scoreTokens(List<Tokens> requests) {
        return each(requests).stream().map(read -> new Found(Arrays.stream(read.logProbs()).sum(), read.greedy(),
                read.logProbs().length)).toList();
    }

    /** The log-probability of each token of a continuation. */
    record TokenScores(double[] logProbs, boolean greedy) {}

    List<TokenScores> each(List<Tokens> requests) {
        Map<List<Integer>, Family> families = new LinkedHashMap<>();
        List<Tokens> cut = requests.stream().map(this::cut).toList();
        for (int i = 0; i < cut.size(); i++) {
            int[] context = cut.get(i).context();
            List<Integer> key = Arrays.stream(context).boxed().toList();
            families.computeIfAbsent(key, ids -> new Family(context, new ArrayList<>())).members().add(i);
        }
        TokenScores[] found = new TokenScores[cut.size()];
        List<Family> batch = new ArrayList<>();
        int tokens = 0;
        for (Family family : families.values().stream()
                .sorted(Comparator.comparingInt((Family each) -> -each.context().length)).toList()) {
            int more = family.context().length
                    + family.members().stream().mapToInt(member -> cut.get(member).ids().length).sum();
            if (!batch.isEmpty() && tokens + more > BATCH_TOKENS) {
                read(batch, cut, found);
                batch.clear();
                tokens = 0;
            }
            batch.add(family);
            tokens += more;
        }
        if (!batch.isEmpty()) { read(batch, cut, found); }
        return List.of(found);
    }

    /** Truncates long requests at the start. */
    private Tokens cut(Tokens given) {
        int most = longest + 1;
        int ids = Math.min(given.ids().length, most - 1);
        int context = Math.min(given.context().length, most - ids);
        return new Tokens(
                Arrays.copyOfRange(given.context(), given.context().length - context, given.context().length),
                Arrays.copyOfRange(given.ids(), given.ids().length - ids, given.ids().length));
    }

    private void read(List<Family> families, List<Tokens> requests, TokenScores[] found) {
        boolean shares = model.sharesPrefixes(false);
        Rows rows = new Rows();
        List<int[]> predictors = new ArrayList<>();
        List<Integer> members = new ArrayList<>();
        for (Family family : families) {
            int parent = shares ? rows.add(family.context(), -1, 0) : -1;
            int end = rows.size() - 1;
            for (int member : family.members()) {
                int[] ids = requests.get(member).ids();
                int[] places = new int[ids.length];
                int[] read = Arrays.copyOf(ids, Math.max(0, ids.length - 1));
                int last = end;
                if (!shares) {
                    rows.add(family.context(), -1, 0);
                    last = rows.size() - 1;
                    rows.extend(read);
                } else if (read.length > 0) { rows.add(read, parent, family.context().length); }
                for (int t = 0; t < places.length; t++) {
                    places[t] = t == 0 ? last : rows.size() - read.length + t - 1;
                }
                predictors.add(places);
                members.add(member);
            }
        }
        try (Scope scope = Scope.open()) {
            Tensor hidden = model.hidden(Tape.inference(),
                    TokenBatch.of(rows.packed(), model.vocabulary(), model.device()));
            double[][] read = read(hidden, predictors, members.stream().map(requests::get).map(Tokens::ids).toList());
            int at = 0;
            for (int m = 0; m < members.size(); m++) {
                int end = at + predictors.get(m).length;
                found[members.get(m)] = new TokenScores(Arrays.copyOfRange(read[0], at, end),
                        Arrays.stream(read[1], at, end).allMatch(best -> best != 0));
                at = end;
            }
        }
    }

    /** Returns the log-probability of each target, and whether it is the most probable token. */
    private double[][] read(Tensor hidden, List<int[]> predictors, List<int[]> targets) {
        int[] places = predictors.stream().flatMapToInt(Arrays::stream).toArray();
        int[] ids = targets.stream().flatMapToInt(Arrays::stream).toArray();
        double[][] read = new double[2][places.length];
        for (int from = 0; from < places.length; from += ROWS) {
            int to = Math.min(places.length, from + ROWS);
            try (Scope scope = Scope.open()) {
                Tensor scores = model.head().logits(hidden.indexSelect(0,
                        TokenBatch.index(Arrays.copyOfRange(places, from, to), model.device()))).to(DType.FLOAT32);
                Tensor own = scores.gather(1,
                        TokenBatch.index(Arrays.copyOfRange(ids, from, to), model.device()).unsqueeze(1));
                double[] logProbs = own.sub(scores.logSumExp(1, true)).toDoubles();
                double[] best = own.ge(scores.max(1, true)).to(DType.FLOAT32).toDoubles();
                System.arraycopy(logProbs, 0, read[0], from, logProbs.length);
                System.arraycopy(best, 0, read[1], from, best.length);
            }
        }
        return read;
    }

    /** Collects the sequences of a batch. */
    private static final class Rows {
        private final List<Integer> ids = new ArrayList<>();
        private final List<Integer> starts = new ArrayList<>(List.of(0));
        private final List<Integer> parents = new ArrayList<>();
        private final List<Integer> shared = new ArrayList<>();

        int size() { return ids.size(); }

        /** @return index of the sequence */
        int add(int[] tokens, int parent, int count) {
            Arrays.stream(tokens).forEach(ids::add);
            starts.add(ids.size());
            parents.add(parent);
            shared.add(count);
            return parents.size() - 1;
        }

        /** Appends tokens to the last sequence. */
        void extend(int[] tokens) {
            Arrays.stream(tokens).forEach(ids::add);
            starts.set(starts.size() - 1, ids.size());
        }

        Packed packed() {
            return new Packed(array(ids), array(starts), new float[ids.size()], array(parents), array(shared));
        }

        private static int[] array(List<Integer> values) { return values.stream().mapToInt(value -> value).toArray(); }
    }
}
