package dev.hone.train.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.settings.DataSettings;

/**
 * Training samples and held-out samples. The held-out samples are the files of {@code eval_data} or the last
 * {@code eval_split} of the data.
 *
 * @param training samples to train on
 * @param evaluation held-out samples; empty if there is no evaluation
 */
record DataSplit(Dataset training, Optional<Dataset> evaluation) {
    /** Holds out the last samples. */
    static DataSplit byRow(DataSettings settings, Function<List<String>, Dataset> reader) {
        Dataset whole = reader.apply(DataFolder.forTraining(settings.inputs()));
        return of(whole, lastOut(whole.size(), held(settings, whole.size())), settings, reader);
    }

    /** Splits demonstrations or prompts, see {@link #heldOut}. */
    static DataSplit byRule(DataSettings settings, Function<List<String>, Dataset> reader) {
        Dataset whole = reader.apply(DataFolder.forTraining(settings.inputs()));
        return of(whole, heldOut(whole.samples(), settings), settings, reader);
    }

    /** Marks the samples to hold out by the current {@link SplitRule}; the last ones if all have the same prompt. */
    static boolean[] heldOut(List<Sample> samples, DataSettings settings) {
        int held = held(settings, samples.size());
        if (held == 0 || SplitRule.current() == SplitRule.ROW) { return lastOut(samples.size(), held); }
        int[] groups = PromptGroups.of(samples);
        return Arrays.stream(groups).allMatch(group -> group == 0)
                ? lastOut(samples.size(), held)
                : groupsOut(groups, held, settings);
    }

    private static boolean[] lastOut(int rows, int held) {
        boolean[] out = new boolean[rows];
        Arrays.fill(out, rows - held, rows, true);
        return out;
    }

    /**
     * Holds out the last samples, but never separates samples with the same prompt or from the same row of a file: a
     * different completion of a training prompt is not new data. If the last prompt has more samples than needed, an
     * earlier prompt is held out instead.
     */
    static DataSplit byPrompt(DataSettings settings, ReadOptions options) {
        Dataset whole = Dataset.read(DataFolder.forTraining(settings.inputs()), options);
        int held = held(settings, whole.size());
        return of(whole,
                held == 0 ? new boolean[whole.size()] : groupsOut(PromptGroups.of(whole.samples()), held, settings),
                settings,
                files -> Dataset.read(files, options));
    }

    private static boolean[] groupsOut(int[] groups, int held, DataSettings settings) {
        int[] sizes = new int[groups.length];
        Arrays.stream(groups).forEach(group -> sizes[group]++);
        boolean[] chosen = new boolean[sizes.length];
        int taken = 0;
        for (int group = sizes.length - 1; group >= 0; group--) {
            chosen[group] = sizes[group] > 0 && taken + sizes[group] <= held;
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
