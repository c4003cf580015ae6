package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.draft.EarlierAnswers;
import dev.hone.rollout.draft.EarlierAnswers.Successors;
import dev.hone.rollout.draft.PassCosts;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.ParallelFor;

/**
 * Proposes the next tokens of a row without a draft model: from its own tokens, from earlier answers, and from what its
 * constraint forces. It counts how often each kind of guess was right, also for guesses that no pass has checked. It
 * proposes only the tokens that are likely to save time.
 *
 * <p>Only the thread that drives the engine uses it, except for {@link #accepted}.
 */
final class Drafter {
    /** With the row's last token, a pass has at most as many rows as the quick threads of the kernels take. */
    private static final int MOST_PROPOSALS = ParallelFor.FEW_ROWS - 1;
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
    private final PassCosts costs = new PassCosts(MOST_PROPOSALS);
    private final LongSupplier clock;
    private final LongAdder accepted = new LongAdder();

    /** @param clock in nanoseconds */
    Drafter(LongSupplier clock) { this.clock = clock; }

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

    /** The guesses for the next positions of a row, of which a pass checks the first ones. */
    final class Proposal {
        private final ActiveRow row;
        private final int[] tokens;
        private final List<List<Guess>> guesses;
        private final int written;
        private final long begun = clock.getAsLong();
        private long nanos;

        private Proposal(ActiveRow row, int[] tokens, List<List<Guess>> guesses) {
            this.row = row;
            this.tokens = tokens;
            this.guesses = guesses;
            this.written = row.count();
        }

        /** The tokens to check; none if that would not pay. */
        int[] tokens() { return tokens; }

        /** Called when the pass has given its scores. */
        void computed() { nanos = clock.getAsLong() - begun; }

        /** Compares the guesses with the tokens that the row has gained. */
        void checked() {
            int added = row.count() - written;
            accepted.add(Math.max(0, added - 1));
            costs.add(tokens.length, nanos, added);
            for (int i = 0; i < Math.min(added, guesses.size()); i++) {
                for (Guess guess : guesses.get(i)) { count(guess, guess.token == row.token(written + i)); }
            }
        }
    }

    /** @param room the most tokens that fit into the row and its slot */
    Proposal propose(ActiveRow row, int room) {
        int most = Math.min(room, MOST_PROPOSALS);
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
        int worthwhile = costs.best(Arrays.copyOf(chances, count));
        return new Proposal(row, Arrays.copyOfRange(sequence, first, first + worthwhile), guesses);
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
