package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.draft.EarlierAnswers;
import dev.hone.rollout.draft.EarlierAnswers.Successors;
import dev.hone.rollout.draft.PassCosts;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.ParallelFor;

/**
 * Proposes the next tokens of each row without a draft model: from its own tokens, from earlier answers, and from what its
 * constraint forces. It counts how often each kind of guess was right, also for guesses that no pass has checked. It
 * proposes only the tokens that are likely to save time.
 *
 * <p>Only the thread that drives the engine uses it, except for {@link #accepted}.
 */
final class Drafter {
    /** The most tokens of a pass: as many as the quick threads of the kernels take. */
    static final int MOST_ROWS = ParallelFor.FEW_ROWS;
    /** No guess follows one whose chance, with those before it, is below this. */
    private static final double LEAST_CHANCE = 0.05;
    /** Longer matches within a row count as equally reliable. */
    private static final int LONGEST_MATCH = 6;
    /** The initial chance of a kind weighs as much as this many guesses. */
    private static final double PRIOR_GUESSES = 4;
    /** The counts of a kind are halved at this number of guesses, so that they follow new kinds of requests. */
    private static final int MOST_GUESSES = 256;
    private static final int SHARE_LEVELS = 4;

    private final EarlierAnswers<CacheKey> answers = new EarlierAnswers<>();
    private final Map<Kind, Hits> hits = new HashMap<>();
    private final PassCosts costs = new PassCosts(MOST_ROWS);
    private final LongSupplier clock;
    private final boolean keepsBits;
    private final LongAdder accepted = new LongAdder();

    /** @param clock in nanoseconds */
    Drafter(LongSupplier clock, boolean keepsBits) {
        this.clock = clock;
        this.keepsBits = keepsBits;
    }

    /** Whether drafts must not change the rounding. The clock chooses them, and a training must be repeatable. */
    boolean keepsBits() { return keepsBits; }

    private enum Source {
        ROW, ANSWERS, CONSTRAINT
    }

    /**
     * Guesses of one kind are taken to be equally reliable.
     *
     * @param length the number of matching tokens
     * @param level how often and how regularly the token has followed them in earlier answers
     */
    private record Kind(Source source, int length, int level, boolean greedy) {}

    private static final class Hits {
        double right;
        double all;
    }

    /** @param prior the chance as long as nothing is known about the kind */
    private record Guess(int token, Kind kind, double prior) {}

    /**
     * The guesses for the next positions of a row.
     *
     * @param written the number of its new tokens before the pass
     * @param tokens its last token, then the likeliest guess for each position
     * @param chances for each of these guesses, the probability that it and all before it are right
     */
    private record Proposal(ActiveRow row, int written, int[] tokens, double[] chances, List<List<Guess>> guesses) {}

    /** A forward pass that checks the likeliest guesses of all its rows. */
    final class Pass {
        private final List<Proposal> proposals;
        private final int[] taken;
        private final long begun = clock.getAsLong();
        private long nanos;

        private Pass(List<Proposal> proposals) {
            this.proposals = proposals;
            this.taken = new int[proposals.size()];
            List<Map.Entry<Integer, Double>> likeliest = IntStream.range(0, taken.length).boxed()
                    .flatMap(row -> DoubleStream.of(proposals.get(row).chances).mapToObj(one -> Map.entry(row, one)))
                    .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).limit(MOST_ROWS - taken.length)
                    .toList();
            int worthwhile = costs.best(taken.length, likeliest.stream().mapToDouble(Map.Entry::getValue).toArray());
            likeliest.subList(0, worthwhile).forEach(guess -> taken[guess.getKey()]++);
        }

        /** For each row, its last token and then the guesses that are worth checking. */
        List<int[]> tokens() {
            return IntStream.range(0, taken.length)
                    .mapToObj(row -> Arrays.copyOf(proposals.get(row).tokens, 1 + taken[row])).toList();
        }

        /** Called when the pass has given its scores. */
        void computed() { nanos = clock.getAsLong() - begun; }

        /** Compares the guesses with the tokens that the rows have gained. */
        void checked() {
            int tokens = 0;
            for (Proposal proposal : proposals) {
                int added = proposal.row.count() - proposal.written;
                accepted.add(Math.max(0, added - 1));
                tokens += added;
                for (int i = 0; i < Math.min(added, proposal.guesses.size()); i++) {
                    int right = proposal.row.token(proposal.written + i);
                    proposal.guesses.get(i).forEach(guess -> count(guess, guess.token == right));
                }
            }
            costs.add(taken.length, IntStream.of(taken).sum(), nanos, tokens);
        }
    }

    /** @param rooms for each row, the most tokens that fit into it and its slot */
    Pass propose(List<ActiveRow> rows, int[] rooms) {
        return new Pass(IntStream.range(0, rooms.length)
                .mapToObj(row -> propose(rows.get(row), Math.min(rooms[row], MOST_ROWS - rooms.length))).toList());
    }

    private Proposal propose(ActiveRow row, int most) {
        int first = row.length();
        int[] sequence = Arrays.copyOf(row.sequence(), first + most);
        List<List<Guess>> guesses = new ArrayList<>();
        double[] chances = new double[most];
        int count = 0;
        for (double chance = 1; count < most && chance >= LEAST_CHANCE; count++) {
            guesses.add(guesses(row, sequence, first + count));
            Guess best = guesses.getLast().stream().max(Comparator.comparingDouble(this::chance)).orElse(null);
            if (best == null || best.token < 0 || row.rules().ends().contains(best.token)) { break; } // no pass reads an end
            chance *= chance(best);
            chances[count] = chance;
            sequence[first + count] = best.token;
        }
        return new Proposal(row, row.count(), Arrays.copyOfRange(sequence, first - 1, first + count),
                Arrays.copyOf(chances, count), guesses);
    }

    private List<Guess> guesses(ActiveRow row, int[] sequence, int end) {
        boolean greedy = row.rules().generation().sampling().greedy();
        List<Guess> guesses = new ArrayList<>();
        repetition(sequence, end, greedy).ifPresent(guesses::add);
        for (int length : EarlierAnswers.LENGTHS) {
            answers.after(row.cacheKey(), sequence, end, length)
                    .ifPresent(found -> guesses.add(guess(found, length, greedy)));
        }
        if (row.rules().constraint() != LogitsProcessor.NONE) {
            row.rules().constraint()
                    .forced(row.written(Optional.empty()), Arrays.copyOfRange(sequence, row.length(), end))
                    .ifPresent(token -> guesses.add(new Guess(token, new Kind(Source.CONSTRAINT, 0, 0, greedy), 0.8)));
        }
        return guesses;
    }

    /** The token after the longest earlier match of the last tokens. Of equally long matches, the latest one counts. */
    private static Optional<Guess> repetition(int[] sequence, int end, boolean greedy) {
        int longest = 0;
        int token = 0;
        for (int next = end - 1; next > 0 && longest < LONGEST_MATCH; next--) {
            int length = 0;
            while (length < Math.min(next, LONGEST_MATCH)
                    && sequence[next - 1 - length] == sequence[end - 1 - length]) {
                length++;
            }
            if (length > longest) {
                longest = length;
                token = sequence[next];
            }
        }
        return longest == 0
                ? Optional.empty()
                : Optional.of(new Guess(token, new Kind(Source.ROW, longest, 0, greedy), longest / (longest + 3.0)));
    }

    private static Guess guess(Successors found, int length, boolean greedy) {
        int share = SHARE_LEVELS * found.count() / found.total();
        int evidence = found.total() == 1 ? 0 : found.total() < 5 ? 1 : 2;
        return new Guess(found.token(), new Kind(Source.ANSWERS, length, 3 * share + evidence, greedy),
                found.count() / (found.total() + 3.0 / length));
    }

    private double chance(Guess guess) {
        Hits known = hits.get(guess.kind);
        return known == null ? guess.prior : (known.right + PRIOR_GUESSES * guess.prior) / (known.all + PRIOR_GUESSES);
    }

    private void count(Guess guess, boolean right) {
        Hits known = hits.computeIfAbsent(guess.kind, _ -> new Hits());
        known.right += right ? 1 : 0;
        known.all++;
        if (known.all >= MOST_GUESSES) {
            known.right /= 2;
            known.all /= 2;
        }
    }

    /** Counts the answer of a row that has ended. */
    void remember(ActiveRow row) { answers.add(row.cacheKey(), row.sequence(), row.prompt().length); }

    /** The number of tokens that needed no pass of their own. */
    long accepted() { return accepted.sum(); }
}
