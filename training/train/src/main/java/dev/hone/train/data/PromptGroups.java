package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;

/** Groups samples that have the same prompt or come from the same row of a file. */
final class PromptGroups {
    private final int[] first;

    private PromptGroups(int samples) { first = IntStream.range(0, samples).toArray(); }

    /** [samples] for each sample, the index of the first sample in its group. */
    static int[] of(Dataset dataset) {
        PromptGroups groups = new PromptGroups(dataset.size());
        Map<Object, Integer> seen = new HashMap<>();
        for (int i = 0; i < dataset.size(); i++) {
            Origin row = dataset.samples().get(i).origin();
            groups.join(i, seen.getOrDefault(row, i));
            seen.putIfAbsent(row, i);
            Optional<Passage> key = key(dataset.samples().get(i));
            if (key.isPresent()) {
                groups.join(i, seen.getOrDefault(key.get(), i));
                seen.putIfAbsent(key.get(), i);
            }
        }
        return IntStream.range(0, dataset.size()).map(groups::root).toArray();
    }

    /**
     * The text by which samples are grouped: the prompt, or the only answer if there is no prompt. Empty if there is no
     * prompt and not exactly one answer.
     */
    static Optional<Passage> key(Sample sample) {
        return !sample.prompt().isBlank()
                ? Optional.of(sample.prompt())
                : sample.answers().size() == 1 ? Optional.of(sample.answers().getFirst()) : Optional.empty();
    }

    private int root(int sample) {
        int at = sample;
        while (first[at] != at) {
            first[at] = first[first[at]];
            at = first[at];
        }
        return at;
    }

    private void join(int one, int other) {
        int a = root(one);
        int b = root(other);
        first[Math.max(a, b)] = Math.min(a, b);
    }
}
