package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.data.DatasetReader.Mode;

/**
 * A complete dataset. If it is large, its samples are kept in a temporary file.
 *
 * @param samples in the order of the files
 * @param schema meaning of the columns
 * @param skipped unusable rows
 */
public record Dataset(List<Sample> samples, Schema schema, Skipped skipped) {
    public Dataset { samples = RowList.copyOf(samples); }

    /**
     * Skipped rows.
     *
     * @param rows number of skipped rows
     * @param examples messages of the first ones
     */
    public record Skipped(long rows, List<String> examples) {
        static final int EXAMPLES = 5;

        public Skipped { examples = List.copyOf(examples.subList(0, Math.min(EXAMPLES, examples.size()))); }

        public static Skipped none() { return new Skipped(0, List.of()); }
    }

    /**
     * Reads files, folders and globs: JSON Lines, JSON, CSV, TSV (also .gz and .zst) and Parquet. The ratings of
     * equal answers become one sample, and so do the votes on the same two answers.
     *
     * @param inputs files, folders and globs, in this order
     * @throws DataException if an input does not exist, a file is damaged, the columns have no known shape, a row is
     *         unusable (with its file, line and field), or no row remains
     */
    public static Dataset read(List<String> inputs, ReadOptions options) {
        return RowCache.selected(inputs,
                RowCache.read(inputs, options, () -> new DatasetReader(options, Mode.COMBINED).read(inputs)));
    }

    /** Like {@link #read}, but each rating and vote of a table stays a sample. */
    public static Dataset readEach(List<String> inputs, ReadOptions options) {
        return new DatasetReader(options, Mode.EACH).read(inputs);
    }

    /** Reads pairs and lists like {@link #read}. A single rated answer stays a sample, with its label or score. */
    public static Dataset readJudgements(List<String> inputs, ReadOptions options) {
        return new DatasetReader(options.withKind(DataKind.PREFERENCES), Mode.UNPAIRED).read(inputs);
    }

    /**
     * Reads files of any kind, for programs that show or label answers. The kind of each file is detected; the one in
     * the options is ignored. Each sample has all answers and all fields of its row.
     *
     * @throws DataException as {@link #read} does
     */
    public static Dataset readAny(List<String> inputs, ReadOptions options) {
        return new DatasetReader(options.withKind(DataKind.PROMPTS), Mode.ANY_KIND).read(inputs);
    }

    public int size() { return samples.size(); }

    /** The dataset with a subset of its samples. */
    public Dataset part(int[] places) { return new Dataset(RowList.part(samples, places), schema, skipped); }
}
