package dev.hone.rollout;

import module java.base;

import dev.hone.rollout.SlotModels.Scores;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.text.tokenizer.TokenSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next token of each row by the row's rules and calls its listener. If the constraint, sampler or listener
 * of a row throws, only this row fails.
 *
 * @param version of the weights
 */
record TokenChooser(int version) {
    /** @param scores of the next token, in the order of the rows */
    void choose(List<ActiveRow> rows, Scores scores, Collective ranks) {
        choose(rows, IntStream.range(0, rows.size()).toArray(), scores, ranks);
    }

    /** @param lines for each row, its place in the policy's scores */
    void choose(List<ActiveRow> rows, int[] lines, Scores scores, Collective ranks) {
        @Nullable
        Choice[] choices = new Choice[rows.size()];
        int[] host = IntStream.range(0, choices.length).filter(i -> rows.get(i).rules().device().isEmpty()).toArray();
        if (host.length < choices.length) { onDevice(rows, lines, scores.policy(), choices); }
        if (host.length > 0) { onHost(rows, host, lines, scores, choices); }
        if (ranks.size() > 1) { agree(rows, choices, ranks); }
        for (int i = 0; i < choices.length; i++) {
            ActiveRow row = rows.get(i);
            Choice choice = choices[i];
            if (choice == null || row.isOver()) { continue; }
            int place = lines[i];
            guarded(row, () -> {
                row.add(choice, version);
                row.listener().onToken(token(row, choice, scores.policy(), place));
            });
        }
    }

    /** Reports the prompts of rows that request it. Each of these prompts is read again. */
    void report(List<ActiveRow> rows, SlotModels models) {
        rows.stream().filter(row -> row.reported().prompt() && row.count() == 0 && !row.isOver())
                .forEach(row -> guarded(row, () -> row.listener()
                        .onPrompt(models.report(row.input(), row.reported().top(), version))));
    }

    private static void guarded(ActiveRow row, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error failure) {
            row.result().completeExceptionally(failure);
        }
    }

    private Token token(ActiveRow row, Choice choice, Tensor scores, int place) {
        Sampling sampling = row.rules().generation().sampling();
        double sampled = sampling.greedy() ? 1 : sampling.temperature();
        double shown = row.reported().temperature().orElse(sampled);
        float chosen = choice.policyLogProb();
        if (shown != sampled) { // the distance to the best token scales with the temperature
            chosen = TopTokens.of(scores, place, 1, shown).logProbs()[0]
                    + (float) ((chosen - TopTokens.of(scores, place, 1, sampled).logProbs()[0]) * sampled / shown);
        }
        TopTokens top = TopTokens.of(scores, place, row.reported().top(), shown);
        float[] best = top.logProbs();
        for (int i = 0; i < best.length; i++) { // both values were computed, with different rounding
            if (top.ids()[i] == choice.token()) { best[i] = chosen; }
        }
        return new Token(choice.token(), choice.logProb(), chosen, top.ids(), best, version);
    }

    /** Chooses tokens for rows with equal sampling settings together. Their random numbers are in the questions. */
    private static void onDevice(List<ActiveRow> rows, int[] lines, Tensor scores, @Nullable Choice[] choices) {
        Map<Sampling, List<Integer>> groups = IntStream.range(0, rows.size()).boxed()
                .filter(i -> rows.get(i).rules().device().isPresent())
                .collect(Collectors.groupingBy(i -> rows.get(i).rules().generation().sampling().withSeed(0),
                        LinkedHashMap::new, Collectors.toList()));
        groups.forEach((sampling, places) -> {
            int[] own = places.stream().mapToInt(i -> lines[i]).toArray();
            Tensor selected = Arrays.equals(own, IntStream.range(0, Math.toIntExact(scores.size(0))).toArray())
                    ? scores
                    : scores.indexSelect(0, Tensors.indices(own).to(scores.device()));
            List<Optional<Choice>> chosen = rows.get(places.getFirst()).rules().device().orElseThrow().tryChoose(
                    selected,
                    places.stream().map(i -> rows.get(i).question(TokenSet.ALL)).toList(),
                    places.stream().map(i -> offsets(rows.get(i))).toList());
            for (int i = 0; i < chosen.size(); i++) {
                int place = places.get(i);
                choices[place] = chosen.get(i).orElse(null);
                if (chosen.get(i).isEmpty()) { rows.get(place).result().completeExceptionally(Sampler.notFinite()); }
            }
        });
    }

    private static Map<Integer, Double> offsets(ActiveRow row) {
        return Penalties.of(row.rules().constraint())
                .map(penalties -> penalties.offsets(row.written(Optional.empty()).ids())).orElse(Map.of());
    }

    /** Runs constraints one after the other, and all other rows on several threads. */
    private static void onHost(List<ActiveRow> rows, int[] places, int[] lines, Scores scores,
            @Nullable Choice[] choices) {
        LogitRows policy = LogitRows.of(scores.policy());
        Optional<LogitRows> guide = scores.guide().map(LogitRows::of);
        int[] free = IntStream.of(places).filter(i -> rows.get(i).rules().onlySamples())
                .toArray();
        ParallelFor.forRows(free.length, free.length, n -> {
            ActiveRow row = rows.get(free[n]);
            guarded(row, () -> choices[free[n]] = row.rules().sampler().choose(policy.row(lines[free[n]]),
                    row.question(TokenSet.ALL)));
        });
        for (int i : places) {
            ActiveRow row = rows.get(i);
            LogitsProcessor constraint = row.rules().constraint();
            if (row.rules().onlySamples()) { continue; }
            guarded(row, () -> {
                LogitsProcessor.Written written = row.written(guide.map(all -> all.row(i)));
                float[] changed = constraint.scores(policy.row(lines[i]), written);
                float[] biased = constraint.biased(changed, written);
                Sampler.Question question = row.question(constraint.allowed(written));
                choices[i] = row.rules().decoding().choose(row.rules().sampler(), changed, biased,
                        written.guideScores(), question);
            });
        }
    }

    /** Uses the choices of the first rank on all ranks. Every rank must have a choice, or the ranks would diverge. */
    private static void agree(List<ActiveRow> rows, @Nullable Choice[] choices, Collective ranks) {
        List<Choice> local = new ArrayList<>();
        for (int i = 0; i < choices.length; i++) {
            Choice choice = choices[i];
            if (choice == null) { throw failure(rows.get(i)); }
            local.add(choice);
        }
        List<Choice> first = Choice.ofFirst(ranks, local);
        for (int i = 0; i < choices.length; i++) { choices[i] = first.get(i); }
    }

    private static RuntimeException failure(ActiveRow row) {
        return row.result().exceptionNow() instanceof RuntimeException known
                ? known
                : new IllegalStateException("a request failed", row.result().exceptionNow());
    }
}
