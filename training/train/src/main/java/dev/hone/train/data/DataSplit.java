package dev.hone.train.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.settings.DataSettings;

/**
 * Training samples and held-out samples. The held-out samples are the files of {@code eval_data}, or the part of the
 * data that the current {@link SplitRule} chooses for {@code eval_split}.
 *
 * @param training samples to train on
 * @param evaluation held-out samples; empty if there is no evaluation
 */
record DataSplit(Dataset training, Optional<Dataset> evaluation) {
    static final ScopedValue<SplitRule> RULE = ScopedValue.newInstance();

    /** Reads the data and splits it. */
    static DataSplit of(SplitRule.Rows kind, DataSettings settings, Function<List<String>, Dataset> reader) {
        Dataset whole = reader.apply(DataFolder.forTraining(settings.inputs()));
        boolean[] out = heldOut(kind, whole.samples(), settings);
        if (!settings.evalData().isEmpty()) {
            Dataset other = reader.apply(DataFolder.forEvaluation(settings.evalInputs()));
            return new DataSplit(whole,
                    Optional.of(other.part(Mixture.heldOut(settings.evalParts(), other.samples()))));
        }
        int[] held = IntStream.range(0, out.length).filter(i -> out[i]).toArray();
        int[] kept = IntStream.range(0, out.length).filter(i -> !out[i]).toArray();
        return new DataSplit(whole.part(kept), held.length == 0 ? Optional.empty() : Optional.of(whole.part(held)));
    }

    /** Marks the samples to hold out. It takes whole groups in the order of the rule, and skips too large ones. */
    static boolean[] heldOut(SplitRule.Rows kind, List<Sample> samples, DataSettings settings) {
        return heldOut(kind, samples, settings, all -> all);
    }

    /** @param mostGroups the largest number of groups to hold out, for the number of all groups */
    static boolean[] heldOut(SplitRule.Rows kind, List<Sample> samples, DataSettings settings,
            IntUnaryOperator mostGroups) {
        int held = held(settings, samples.size());
        if (held == 0) { return new boolean[samples.size()]; }
        SplitRule rule = SplitRule.current();
        int[] groups = rule.groups(samples, kind);
        // Rows that all have one prompt are split one by one. Judged answers are not: another answer is no new data.
        if (kind != SplitRule.Rows.JUDGED && Arrays.stream(groups).allMatch(group -> group == 0)) {
            Arrays.setAll(groups, row -> row);
        }
        int[] sizes = new int[groups.length];
        Arrays.stream(groups).forEach(group -> sizes[group]++);
        boolean[] chosen = new boolean[sizes.length];
        int taken = 0;
        int open = mostGroups.applyAsInt((int) IntStream.of(sizes).filter(size -> size > 0).count());
        for (int group : rule.order(samples, groups)) {
            if (open > 0 && taken + sizes[group] <= held) {
                chosen[group] = true;
                taken += sizes[group];
                open--;
            }
        }
        if (taken == 0) {
            int smallest = IntStream.range(0, sizes.length).filter(group -> sizes[group] > 0)
                    .reduce((a, b) -> sizes[b] <= sizes[a] ? b : a).orElseThrow();
            if (sizes[smallest] == groups.length) {
                throw new DataException("eval_split " + settings.evalSplit() + " of " + groups.length
                        + " rows that all have the same prompt: expected several prompts, because rows with the same"
                        + " prompt stay together. Give the held-out rows as eval_data");
            }
            chosen[smallest] = true;
        }
        boolean[] out = new boolean[groups.length];
        IntStream.range(0, groups.length).forEach(i -> out[i] = chosen[groups[i]]);
        return out;
    }

    static int held(DataSettings settings, int rows) {
        double split = settings.evalSplit();
        int held = (int) Math.round(split < 1 ? rows * split : split);
        if (held >= rows || (held == 0 && settings.evalSplit() > 0)) {
            throw new DataException("eval_split " + settings.evalSplit() + " of " + rows + " rows leaves "
                    + (held == 0 ? "none to evaluate" : "none to train on") + ": choose another share");
        }
        return held;
    }
}
