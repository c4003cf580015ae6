package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.Ratings;

/** Reads the samples of a single row. */
public final class RowSamples {
    private RowSamples() {}

    public static List<Sample> of(Row row, Schema schema) {
        return new SampleReader(row, schema, new Ratings(Ratings.Use.TARGETS, Map.of(), schema.texts())).read();
    }
}
