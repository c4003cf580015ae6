package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.SlotModels.Scores;
import dev.hone.rollout.sampling.DecodingStrategy.Draft;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A step in which the policy checks several proposed tokens of a row in one pass. They come from a {@link Draft} model,
 * for a single row, or from a {@link Drafter}, for a few rows. Each token is chosen as without proposals. A row's step
 * ends at the first token that differs from its proposal, because the later scores belong to another text.
 *
 * @param rows in the order of their slots
 */
record Speculation(List<ActiveRow> rows, SlotModels models, TokenChooser chooser) {
    /** Adds tokens to the rows, and returns their number. Empty if the step must add one token to every row. */
    OptionalInt step(Optional<Drafter> drafter) {
        if (rows.isEmpty() || rows.size() > Drafter.MOST_ROWS || !models.extendsSequences()) {
            return OptionalInt.empty();
        }
        Optional<Draft> draft = rows.getFirst().rules().decoding().draft();
        if (draft.isPresent()) {
            return rows.size() == 1 && room(0) > 0 ? OptionalInt.of(withModel(draft.get())) : OptionalInt.empty();
        }
        boolean guesses = drafter.isPresent() && models.checksProposals()
                && (rows.size() == 1 || models.extendsTogether()) && rows.stream().noneMatch(models::needsFixedPasses);
        return guesses ? OptionalInt.of(withGuesses(drafter.get())) : OptionalInt.empty();
    }

    /** The most proposals that fit into a row and its slot. */
    private int room(int slot) {
        ActiveRow row = rows.get(slot);
        return Math.max(0, Math.min(row.longest() - 1, models.capacity()) - row.length());
    }

    private int withModel(Draft draft) {
        ActiveRow row = rows.getFirst();
        int proposals = Math.min(draft.tokens(), room(0));
        int[] tokens = new int[proposals + 1];
        tokens[0] = row.lastToken();
        List<Tensor> drafted = new ArrayList<>();
        for (int i = 0; i < proposals; i++) {
            drafted.add(models.decodeGuide(tokens[i]));
            tokens[i + 1] = draft.propose(row.rules().sampler(), LogitRows.of(drafted.get(i)).row(0),
                    models.vocabulary(), row.question(TokenSet.ALL, Arrays.copyOfRange(tokens, 1, i + 1)));
        }
        return check(List.of(new Proposed(0, row.length() - 1, tokens, 0)), models.extendPolicy(tokens),
                i -> Optional.of(i < proposals ? drafted.get(i) : models.decodeGuide(tokens[proposals])));
    }

    /** Rows with equal tokens, such as samples that have not yet differed, share their proposals and their scores. */
    private int withGuesses(Drafter drafter) {
        List<List<Integer>> groups = List.copyOf(IntStream.range(0, rows.size()).boxed()
                .collect(Collectors.groupingBy(
                        slot -> List.of(rows.get(slot).cacheKey(), IntBuffer.wrap(rows.get(slot).sequence())),
                        LinkedHashMap::new, Collectors.toList()))
                .values());
        Drafter.Pass pass = drafter.propose(groups.stream().map(slots -> rows.get(slots.getFirst())).toList(),
                groups.stream().mapToInt(slots -> slots.stream().mapToInt(this::room).min().orElseThrow()).toArray());
        List<int[]> tokens = pass.tokens();
        Tensor scores = models.extendPolicy(IntStream.range(0, groups.size())
                .mapToObj(group -> new Extension(groups.get(group), tokens.get(group).length)).toList(),
                tokens.stream().flatMapToInt(Arrays::stream).toArray());
        pass.computed();
        List<Proposed> all = new ArrayList<>();
        for (int group = 0, first = 0; group < groups.size(); first += tokens.get(group++).length) {
            for (int slot : groups.get(group)) {
                all.add(new Proposed(slot, rows.get(slot).length() - 1, tokens.get(group), first));
            }
        }
        Supplier<Integer> checks = () -> check(all, scores, _ -> Optional.empty());
        int chosen = models.extendsExactly() ? ParallelFor.briefPass(checks) : checks.get(); // on the pass's threads
        pass.checked();
        return chosen;
    }

    /**
     * @param cached the tokens in the slot before the pass
     * @param tokens the row's last token, then the proposals
     * @param first the row of the scores after the first of these tokens
     */
    private record Proposed(int slot, int cached, int[] tokens, int first) {}

    /**
     * Chooses the tokens of all rows position by position, so that threads can share the rows.
     *
     * @param guide the scores of the draft model at a position
     */
    private int check(List<Proposed> all, Tensor scores, IntFunction<Optional<Tensor>> guide) {
        int chosen = 0;
        List<Proposed> open = all;
        for (int position = 0; !open.isEmpty(); position++) {
            int[] lines = new int[open.size()];
            for (int i = 0; i < lines.length; i++) { lines[i] = open.get(i).first + position; }
            chooser.choose(open.stream().map(each -> rows.get(each.slot)).toList(), lines,
                    new Scores(scores, guide.apply(position)), models.choosers());
            chosen += open.size();
            List<Proposed> right = new ArrayList<>();
            for (Proposed each : open) {
                ActiveRow row = rows.get(each.slot);
                if (position + 1 < each.tokens.length && !row.isOver()
                        && row.lastToken() == each.tokens[position + 1]) {
                    right.add(each);
                } else {
                    models.shorten(each.slot, each.cached + position + 1);
                }
            }
            open = right;
        }
        return chosen;
    }
}
