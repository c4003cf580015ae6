package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;

/** Groups samples that have the same prompt or come from the same row of a file. */
final class PromptGroups {
    private final int[] first;

    /** Stands for a prompt, because the texts of a data set can be larger than the memory. */
    private record Digest(UUID text, int structure) {
        static Digest of(Passage prompt) {
            return new Digest(UUID.nameUUIDFromBytes(prompt.text().getBytes(StandardCharsets.UTF_8)),
                    prompt.hashCode());
        }
    }

    private PromptGroups(int samples) { first = IntStream.range(0, samples).toArray(); }

    /** [samples] for each sample, the index of the first sample in its group. */
    static int[] of(List<Sample> samples) {
        PromptGroups groups = new PromptGroups(samples.size());
        Map<Object, Integer> seen = new HashMap<>();
        for (int i = 0; i < samples.size(); i++) {
            Sample sample = samples.get(i);
            Origin row = sample.origin();
            groups.join(i, seen.getOrDefault(row, i));
            seen.putIfAbsent(row, i);
            Optional<Digest> key = key(sample).map(Digest::of);
            if (key.isPresent()) {
                groups.join(i, seen.getOrDefault(key.get(), i));
                seen.putIfAbsent(key.get(), i);
            }
        }
        return IntStream.range(0, samples.size()).map(groups::root).toArray();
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
