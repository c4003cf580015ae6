package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.AttentionShape.Columns;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/** Converts between rows of adjacent heads, [T, n·K], and rows by head, [n, S, K]. Reads and writes each row once. */
final class VectorHeads {
    private VectorHeads() {}

    /**
     * Splits rows into heads, rotates them and multiplies them by {@code factor}. Rows after the last one become zeros.
     *
     * @param rows [T, …]
     * @param columns columns of n heads
     * @param length S, at least T
     * @return [n, S, size]
     */
    static Tensor split(Tensor rows, Columns columns, int size, long length, Optional<Rotation> rotation,
            double factor) {
        int width = columns.count();
        int count = width / size;
        Tensor heads = Tensors.empty(rows.dtype(), rows.device(), count, length, size);
        Reader in = Reader.of(rows);
        Writer out = Writer.of(heads);
        Turning turning = new Turning(size, rotation, 1, (float) factor);
        long stride = rows.size(1);
        float[] line = new float[width];
        float[] turned = new float[width];
        for (long row = 0; row < rows.size(0); row++) {
            read(in, row * stride, columns, line, 0);
            turning.apply(row, line, turned);
            for (int head = 0; head < count; head++) {
                out.row((head * length + row) * size, turned, head * size, size);
            }
        }
        float[] zeros = new float[size];
        for (int head = 0; head < count; head++) {
            for (long row = rows.size(0); row < length; row++) { out.row((head * length + row) * size, zeros, size); }
        }
        return heads;
    }

    /** Reads columns of the row that starts at {@code start} into a line, from {@code offset} on. */
    static void read(Reader in, long start, Columns columns, float[] line, int offset) {
        for (int run = 0; run < columns.runs(); run++) {
            in.row(start + columns.first() + (long) run * columns.step(), line, offset + run * columns.width(),
                    columns.width());
        }
    }

    /**
     * Reverses {@link #split}, also for gradients: rotates the heads back, multiplies them by {@code factor} and writes
     * them into the columns of the rows.
     */
    static void join(Tensor heads, Tensor rows, Columns columns, Optional<Rotation> rotation, double factor) {
        Reader in = Reader.of(heads);
        Writer out = Writer.of(rows);
        int count = Math.toIntExact(heads.size(0));
        int size = Math.toIntExact(heads.size(2));
        Turning turning = new Turning(size, rotation, -1, (float) factor);
        int width = count * size;
        long stride = rows.size(1);
        long length = heads.size(1);
        float[] line = new float[width];
        float[] turned = new float[width];
        for (long row = 0; row < rows.size(0); row++) {
            for (int head = 0; head < count; head++) { in.row((head * length + row) * size, line, head * size, size); }
            turning.apply(row, line, turned);
            for (int run = 0; run < columns.runs(); run++) {
                out.row(row * stride + columns.first() + (long) run * columns.step(), turned, run * columns.width(),
                        columns.width());
            }
        }
    }

    /** Rotates all heads of one row at a time. */
    static final class Turning {
        private final int size;
        private final int half;
        private final boolean adjacent;
        private final int direction;
        private final float factor;
        private final float[] cosines;
        private final float[] sines;
        private final Optional<Reader> cosineRows;
        private final Optional<Reader> sineRows;

        /** @param direction 1 forward, -1 back */
        Turning(int size, Optional<Rotation> rotation, int direction, float factor) {
            this.size = size;
            this.half = rotation.map(Rotation::pairs).orElse(0);
            this.adjacent = rotation.filter(Rotation::adjacent).isPresent();
            this.direction = direction;
            this.factor = factor;
            this.cosines = new float[half];
            this.sines = new float[half];
            this.cosineRows = rotation.map(turn -> Reader.of(turn.cosines()));
            this.sineRows = rotation.map(turn -> Reader.of(turn.sines()));
        }

        private Turning(Turning other) {
            this.size = other.size;
            this.half = other.half;
            this.adjacent = other.adjacent;
            this.direction = other.direction;
            this.factor = other.factor;
            this.cosines = new float[half];
            this.sines = new float[half];
            this.cosineRows = other.cosineRows;
            this.sineRows = other.sineRows;
        }

        /** The same rotation for another thread. */
        Turning copy() { return new Turning(this); }

        void apply(long row, float[] from, float[] to) {
            if (cosineRows.isEmpty() || sineRows.isEmpty()) {
                scale(from, to, 0, from.length, factor);
                return;
            }
            cosineRows.get().row(row * half, cosines, half);
            sineRows.get().row(row * half, sines, half);
            scale(cosines, cosines, 0, half, factor);
            scale(sines, sines, 0, half, factor * direction);
            for (int start = 0; start < from.length; start += size) {
                if (adjacent) {
                    turnAdjacent(from, to, start);
                } else {
                    Lines.turn(from, to, start, cosines, sines);
                }
                scale(from, to, start + 2 * half, start + size, factor);
            }
        }

        private void turnAdjacent(float[] from, float[] to, int start) {
            for (int i = 0; i < half; i++) {
                float real = from[start + 2 * i];
                float imaginary = from[start + 2 * i + 1];
                to[start + 2 * i] = real * cosines[i] - imaginary * sines[i];
                to[start + 2 * i + 1] = imaginary * cosines[i] + real * sines[i];
            }
        }

        private static void scale(float[] from, float[] to, int first, int end, float factor) {
            for (int i = first; i < end; i++) { to[i] = from[i] * factor; }
        }
    }
}
