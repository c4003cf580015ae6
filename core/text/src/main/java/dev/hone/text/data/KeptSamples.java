package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;

/**
 * Keeps all samples of a dataset, or an even selection if their text exceeds a limit: every second, every fourth and so
 * on, starting with the first.
 */
final class KeptSamples {
    /**
     * At this row, the garbage of earlier readings is collected. The serial collector would enlarge the heap instead, and
     * the tensors would lack that memory.
     */
    private static final int COLLECTS_AT = 50_000;

    private final long most;
    private final List<Sample> samples;
    private long characters;
    private long seen;
    private long step = 1;

    /** @param most maximum number of characters */
    KeptSamples(long most) {
        this.most = most;
        this.samples = most == Long.MAX_VALUE ? new RowList<>() : new ArrayList<>();
    }

    void add(Sample sample) {
        if (seen == COLLECTS_AT) { System.gc(); }
        if (seen++ % step != 0) { return; }
        samples.add(sample);
        if (most == Long.MAX_VALUE) { return; }
        characters += length(sample);
        while (characters > most && samples.size() > 1) { thin(); }
    }

    private static int length(Sample sample) {
        return sample.prompt().text().length()
                + sample.answers().stream().mapToInt(answer -> answer.text().length()).sum()
                + sample.fields().values().stream().mapToInt(String::length).sum();
    }

    private void thin() {
        step *= 2;
        int[] at = {0};
        samples.removeIf(_ -> at[0]++ % 2 == 1);
        characters = samples.stream().mapToLong(KeptSamples::length).sum();
    }

    List<Sample> all() { return samples; }

    /** A warning if only a selection is kept. */
    Optional<String> warning() {
        return step == 1
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT,
                        "the data has %,d samples: all rows were read, but counts and lengths are based on every"
                                + " %,dth sample",
                        seen, step));
    }
}
