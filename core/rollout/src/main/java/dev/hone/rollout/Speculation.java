package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.SlotModels.Scores;
import dev.hone.rollout.sampling.DecodingStrategy.Draft;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A step of the only running row, in which the policy checks several proposals of a {@link Draft} in one pass.
 *
 * @param proposals at least 1; they fit into the row and its slot
 */
record Speculation(Draft draft, ActiveRow row, SlotModels models, int proposals) {
    /** Empty if the next step must add one token to every row. */
    static Optional<Speculation> of(List<ActiveRow> rows, SlotModels models) {
        if (rows.size() != 1) { return Optional.empty(); }
        ActiveRow row = rows.getFirst();
        int room = Math.min(row.longest() - 1, models.capacity()) - row.length();
        return row.rules().decoding().draft().filter(draft -> room >= 1 && models.extendsSequences())
                .map(draft -> new Speculation(draft, row, models, Math.min(draft.tokens(), room)));
    }

    /** Adds the accepted proposals and one more token to the row, and returns their number. */
    int step(TokenChooser chooser) {
        int cached = row.length() - 1;
        int[] tokens = new int[proposals + 1];
        tokens[0] = row.lastToken();
        List<Tensor> drafted = new ArrayList<>();
        for (int i = 0; i < proposals; i++) {
            drafted.add(models.decodeGuide(tokens[i]));
            tokens[i + 1] = draft.propose(row.rules().sampler(), LogitRows.of(drafted.get(i)).row(0),
                    models.vocabulary(), row.question(TokenSet.ALL, Arrays.copyOfRange(tokens, 1, i + 1)));
        }
        Tensor scores = models.extendPolicy(tokens);
        int chosen = 0;
        do {
            Tensor guide = chosen < proposals ? drafted.get(chosen) : models.decodeGuide(tokens[proposals]);
            chooser.choose(List.of(row), new Scores(scores.narrow(0, chosen, 1), Optional.of(guide)),
                    models.choosers());
            chosen++;
        } while (chosen <= proposals && !row.isOver() && row.lastToken() == tokens[chosen]);
        models.shorten(0, cached + chosen);
        return chosen;
    }
}
