package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.SlotModels.Scores;
import dev.hone.rollout.sampling.DecodingStrategy.Draft;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A step of the only running row, in which the policy checks several proposed tokens in one pass. They come from a
 * {@link Draft} model or from a {@link Drafter}. Each token is chosen as without proposals. The step ends at the first
 * token that differs from its proposal, because the later scores belong to another text.
 *
 * @param room the most proposals that fit into the row and its slot
 */
record Speculation(ActiveRow row, SlotModels models, TokenChooser chooser, int room) {
    /** Adds tokens to the only row, and returns their number. Empty if the step must add one token to every row. */
    static OptionalInt step(List<ActiveRow> rows, SlotModels models, TokenChooser chooser, Optional<Drafter> drafter) {
        if (rows.size() != 1 || !models.extendsSequences()) { return OptionalInt.empty(); }
        ActiveRow row = rows.getFirst();
        int room = Math.min(row.longest() - 1, models.capacity()) - row.length();
        if (room < 1) { return OptionalInt.empty(); }
        Speculation speculation = new Speculation(row, models, chooser, room);
        Optional<Draft> draft = row.rules().decoding().draft();
        if (draft.isPresent()) { return OptionalInt.of(speculation.withModel(draft.get())); }
        return drafter.isPresent() && models.checksProposals() && !models.needsFixedPasses(row)
                ? OptionalInt.of(speculation.withGuesses(drafter.get()))
                : OptionalInt.empty();
    }

    private int withModel(Draft draft) {
        int proposals = Math.min(draft.tokens(), room);
        int[] tokens = new int[proposals + 1];
        tokens[0] = row.lastToken();
        List<Tensor> drafted = new ArrayList<>();
        for (int i = 0; i < proposals; i++) {
            drafted.add(models.decodeGuide(tokens[i]));
            tokens[i + 1] = draft.propose(row.rules().sampler(), LogitRows.of(drafted.get(i)).row(0),
                    models.vocabulary(), row.question(TokenSet.ALL, Arrays.copyOfRange(tokens, 1, i + 1)));
        }
        return check(tokens, models.extendPolicy(tokens),
                i -> Optional.of(i < proposals ? drafted.get(i) : models.decodeGuide(tokens[proposals])));
    }

    private int withGuesses(Drafter drafter) {
        Drafter.Proposal proposal = drafter.propose(row, room);
        int[] tokens = IntStream.concat(IntStream.of(row.lastToken()), IntStream.of(proposal.tokens())).toArray();
        Tensor scores = tokens.length == 1 ? models.decode(tokens).policy() : models.extendPolicy(tokens);
        proposal.computed();
        int chosen = check(tokens, scores, _ -> Optional.empty());
        proposal.checked();
        return chosen;
    }

    /**
     * @param tokens the row's last token, then the proposals
     * @param scores of the policy after each of these tokens
     * @param guide the scores of the draft model after one of them
     */
    private int check(int[] tokens, Tensor scores, IntFunction<Optional<Tensor>> guide) {
        int cached = row.length() - 1;
        int chosen = 0;
        do {
            chooser.choose(List.of(row), new Scores(scores.narrow(0, chosen, 1), guide.apply(chosen)),
                    models.choosers());
            chosen++;
        } while (chosen < tokens.length && !row.isOver() && row.lastToken() == tokens[chosen]);
        models.shorten(0, cached + chosen);
        return chosen;
    }
}
