package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;

/**
 * A complete dataset. If it is large, its samples are kept in a temporary file.
 *
 * @param samples in the order of the files
 * @param mapping how the files were read
 * @param skipped unusable rows
 */
public record Dataset(List<Sample> samples, Mapping mapping, Skipped skipped) {
    public Dataset { samples = RowList.copyOf(samples); }

    /**
     * Skipped rows.
     *
     * @param rows number of skipped rows
     * @param examples messages of the first ones
     */
    public record Skipped(long rows, List<String> examples) {
        public static final int EXAMPLES = 5;

        public Skipped { examples = List.copyOf(examples.subList(0, Math.min(EXAMPLES, examples.size()))); }

        public static Skipped none() { return new Skipped(0, List.of()); }

        public Optional<String> warning() {
            return examples.stream().findFirst()
                    .map(first -> String.format(Locale.ROOT, "%,d rows were skipped; the first: %s", rows, first));
        }
    }

    public Schema schema() { return mapping.schema(); }

    /** The dataset with other samples from the same files. */
    public Dataset with(List<Sample> others) { return new Dataset(others, mapping, skipped); }

    public int size() { return samples.size(); }

    /** The dataset with a subset of its samples. */
    public Dataset part(int[] places) { return with(RowList.part(samples, places)); }
}
