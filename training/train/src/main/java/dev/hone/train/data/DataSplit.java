package dev.hone.train.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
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
    /** Splits texts with classes, or the rows of a stream. Stored runs held out the last ones. */
    static DataSplit byRow(DataSettings settings, Function<List<String>, Dataset> reader) {
        if (SplitRule.current() == SplitRule.DRAW) { return byRule(settings, reader); }
        Dataset whole = reader.apply(DataFolder.forTraining(settings.inputs()));
        return of(whole, lastOut(whole.size(), held(settings, whole.size())), settings, reader);
    }

    /** Splits demonstrations or prompts, see {@link #heldOut}. */
    static DataSplit byRule(DataSettings settings, Function<List<String>, Dataset> reader) {
        Dataset whole = reader.apply(DataFolder.forTraining(settings.inputs()));
        return of(whole, heldOut(whole.samples(), settings), settings, reader);
    }

    /** Marks the samples to hold out. If all have the same prompt, each sample is its own group. */
    static boolean[] heldOut(List<Sample> samples, DataSettings settings) {
        int held = held(settings, samples.size());
        if (held == 0 || SplitRule.current() == SplitRule.ROW) { return lastOut(samples.size(), held); }
        int[] groups = groups(samples);
        boolean one = Arrays.stream(groups).allMatch(group -> group == 0);
        return groupsOut(samples, one ? IntStream.range(0, groups.length).toArray() : groups, held, settings);
    }

    private static boolean[] lastOut(int rows, int held) {
        boolean[] out = new boolean[rows];
        Arrays.fill(out, rows - held, rows, true);
        return out;
    }

    /** Splits labelled rows. It never separates the rows of one prompt, because another answer to it is not new data. */
    static DataSplit byPrompt(DataSettings settings, ReadOptions options) {
        Dataset whole = Dataset.read(DataFolder.forTraining(settings.inputs()), options);
        int held = held(settings, whole.size());
        boolean[] out = held == 0
                ? new boolean[whole.size()]
                : groupsOut(whole.samples(), groups(whole.samples()), held, settings);
        return of(whole, out, settings, files -> Dataset.read(files, options));
    }

    private static int[] groups(List<Sample> samples) {
        return SplitRule.current() == SplitRule.DRAW ? PromptGroups.of(samples) : PromptGroups.ofIdentical(samples);
    }

    /** Takes whole groups in the order of the rule, and skips groups that are too large. */
    private static boolean[] groupsOut(List<Sample> samples, int[] groups, int held, DataSettings settings) {
        int[] sizes = new int[groups.length];
        Arrays.stream(groups).forEach(group -> sizes[group]++);
        int[] order = SplitRule.current() == SplitRule.DRAW
                ? SplitDraw.order(samples, groups)
                : IntStream.range(0, sizes.length).map(i -> sizes.length - 1 - i).filter(i -> sizes[i] > 0).toArray();
        boolean[] chosen = new boolean[sizes.length];
        int taken = 0;
        for (int group : order) {
            chosen[group] = taken + sizes[group] <= held;
            taken += chosen[group] ? sizes[group] : 0;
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

    private static DataSplit of(Dataset whole, boolean[] out, DataSettings settings,
            Function<List<String>, Dataset> reader) {
        if (!settings.evalData().isEmpty()) {
            Dataset other = reader.apply(DataFolder.forEvaluation(settings.evalInputs()));
            return new DataSplit(whole,
                    Optional.of(other.part(Mixture.heldOut(settings.evalParts(), other.samples()))));
        }
        int[] held = IntStream.range(0, out.length).filter(i -> out[i]).toArray();
        int[] kept = IntStream.range(0, out.length).filter(i -> !out[i]).toArray();
        return new DataSplit(whole.part(kept), held.length == 0 ? Optional.empty() : Optional.of(whole.part(held)));
    }
}
