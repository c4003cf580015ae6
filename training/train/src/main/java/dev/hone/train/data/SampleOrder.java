package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TrainingSettings;

/**
 * The order in which a run reads the samples of its data. Each epoch has a different order, which depends only on the
 * seed. Samples that were not encoded as a row are skipped.
 *
 * @param samples number of samples
 * @param places the index of each row's sample, ascending
 * @param whole whether all samples were encoded. A run that ends within its first epoch needs only the samples that it
 *         reads.
 * @param mixture of the rows, if an epoch does not have each row once
 */
public record SampleOrder(int samples, int[] places, boolean whole, Optional<Mixture> mixture) {
    /** If a run reads more than this share of the samples, all are encoded. */
    private static final double MOST = 0.8;
    /** Additional samples to encode, because some may not produce a row. */
    private static final int SPARE = 64;

    /** An order in which every sample is a row. */
    public static SampleOrder of(int rows) {
        return new SampleOrder(rows, IntStream.range(0, rows).toArray(), true, Optional.empty());
    }

    /**
     * The part of the data that a run reads.
     *
     * @param rows maximum number; 0 = all
     * @param shuffle whether to shuffle the rows in each epoch
     * @param seed of the order
     */
    public record Reads(long rows, boolean shuffle, long seed) {
        public static final Reads ALL = new Reads(0, false, 0);

        public static Reads of(JobSettings settings) {
            if (settings.run().resumeAnyway()) { return ALL; } // earlier steps may have had another size
            TrainingSettings training = settings.training();
            return new Reads(Math.max(0, training.maxSteps()) * training.rowsPerStep(),
                    settings.data().shuffleDataset(), training.seed());
        }
    }

    /** Encoded rows and their order. */
    public record Encoded(EncodedDataset rows, SampleOrder order) {}

    /**
     * Encodes the samples that a run will read, or all samples if it reads most of them.
     *
     * @param parts the data sets
     * @param encode converts samples to rows
     */
    public static Encoded encode(Dataset data, List<DataPart> parts, Reads reads,
            Function<Dataset, EncodedDataset> encode) {
        int size = data.size();
        long wanted = reads.rows() + reads.rows() / 8 + SPARE;
        if (reads.rows() > 0 && wanted < MOST * size && parts.stream().noneMatch(DataPart::draws)) {
            int[] first = Arrays.copyOf(order(size, reads.shuffle(), reads.seed(), 0), (int) wanted);
            Arrays.sort(first);
            EncodedDataset rows = encode.apply(data.part(first));
            int[] made = IntStream.of(rows.places()).map(place -> first[place]).toArray();
            if (made.length >= reads.rows()) {
                return new Encoded(rows, new SampleOrder(size, made, false, Optional.empty()));
            }
        }
        EncodedDataset rows = encode.apply(data);
        List<Sample> made = RowList.part(data.samples(), rows.places());
        return new Encoded(rows, new SampleOrder(size, rows.places(), true, Mixture.of(parts, made)));
    }

    static int[] order(int samples, boolean shuffle, long seed, long epoch) {
        return shuffle ? PromptOrder.shuffled(samples, seed, epoch) : IntStream.range(0, samples).toArray();
    }

    /** The rows of an epoch, in order. */
    int[] rows(boolean shuffle, long seed, long epoch) {
        if (mixture.isPresent()) { return mixture.get().rows(shuffle, seed, epoch); }
        int[] rowOf = new int[samples];
        Arrays.fill(rowOf, -1);
        for (int row = 0; row < places.length; row++) { rowOf[places[row]] = row; }
        return IntStream.of(order(samples, shuffle, seed, epoch)).map(sample -> rowOf[sample]).filter(row -> row >= 0)
                .toArray();
    }

    /** Number of rows in an epoch; the maximum if not all samples were encoded. */
    public int size() { return mixture.map(Mixture::size).orElse(whole ? places.length : samples); }
}
