package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.report.RunListener;

/**
 * Adds a column that a frozen model computes, such as the log-probs of the trained tokens. Results are stored on disk
 * and reused.
 *
 * @param reference opens the model if rows are missing on disk; it is closed afterwards
 * @param canWait whether training steps leave the model unchanged
 */
public record ReferenceReader(Reading reading, ReferenceStore store, Supplier<ReferenceModel> reference,
        Microbatches microbatches, RunListener listener, boolean canWait) implements RowColumns {
    /** Computes a column of rows with a model. */
    public interface Reading {
        /** The log-probs of the trained tokens. */
        Reading LOG_PROBS = new Reading() {
            @Override public Column column() { return Column.REFERENCE; }

            @Override public List<Example> of(Decoder model, List<Example> rows, Microbatches microbatches) {
                return new CompletionReader(model, 1).withReference(rows, microbatches);
            }
        };

        Column column();

        /** Adds the column to the rows. */
        List<Example> of(Decoder model, List<Example> rows, Microbatches microbatches);
    }

    /** Limits the work that is lost if the run is killed. */
    private static final long BETWEEN_WRITES = Duration.ofSeconds(30).toNanos();

    @Override public List<Example> fill(List<Example> rows) {
        List<Example> missing = missing(rows);
        if (!missing.isEmpty()) {
            try (ReferenceModel model = reference.get()) {
                model.reading(() -> compute(model.decoder(), missing));
            }
        }
        return rows.stream().map(row -> row.with(reading.column(), store.get(row.packed()).orElseThrow())).toList();
    }

    /** Rows that are missing on any rank, because hosts can have separate disks. */
    private List<Example> missing(List<Example> rows) {
        double[] lacking = microbatches.ranks()
                .sum(rows.stream().mapToDouble(row -> store.get(row.packed()).isEmpty() ? 1 : 0).toArray());
        return IntStream.range(0, lacking.length).filter(i -> lacking[i] > 0).mapToObj(rows::get).toList();
    }

    private int compute(Decoder reference, List<Example> rows) {
        int done = 0;
        long written = System.nanoTime();
        long together = (long) microbatches.tokens() * microbatches.ranks().size();
        for (List<Example> part : EpochBatches.inOrder(rows, (int) Math.min(Integer.MAX_VALUE, together))) {
            reading.of(reference, part, microbatches)
                    .forEach(row -> store.put(row.packed(), row.column(reading.column())));
            done += part.size();
            if (System.nanoTime() - written > BETWEEN_WRITES) {
                keep();
                listener.message(
                        String.format(Locale.ROOT, "the %s has read %,d of %,d rows",
                                reading.column().name().toLowerCase(Locale.ROOT), done, rows.size()));
                written = System.nanoTime();
            }
        }
        keep();
        return done;
    }

    private void keep() {
        if (!microbatches.ranks().isFirst()) { return; }
        try {
            store.write();
        } catch (SafetensorsException full) {
            listener.notice(Notice.warning("not_saved", "log-probs are cached only in memory: " + full.getMessage()));
        }
    }
}
