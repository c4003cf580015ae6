package dev.hone.tensor.recurrent;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.Vectors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * Processes a block of columns of one sequence, token by token, in one thread. Rows are padded with zeros to whole
 * vectors.
 */
abstract class VectorColumns {
    /** Packed rows [n, T, D]. */
    record Rows(Reader reader, int quantities, int tokens, int width) {}

    private final Rows rows;
    private final int first;
    /** Number of columns. */
    final int count;
    /** Number of columns, rounded up to whole vectors. */
    final int padded;
    /** The current token, by quantity. */
    final float[][] token;
    /** The decay w of the current token, computed from log(−log w). {@link #rate} is −log w. */
    final float[] decay;
    final float[] rate;

    VectorColumns(Rows rows, int part, int block) {
        this.rows = rows;
        this.first = part * block;
        this.count = Math.min(block, rows.width - first);
        this.padded = Math.ceilDiv(count, LANES) * LANES;
        this.token = new float[rows.quantities][padded];
        this.decay = new float[padded];
        this.rate = new float[padded];
    }

    /** Elements of a state. */
    abstract int states();

    /** Writes the initial state. */
    abstract void begin(float[] states);

    /**
     * Processes the current token: reads the state at {@code from} and writes the next one at {@code to}, which may be
     * equal.
     */
    abstract void step(float[] states, int from, int to, float[] out);

    /**
     * Backward step of the current token. The gradient of the state is stored in this object.
     *
     * @param byOut gradient of the output
     * @param by receives the gradients of the quantities
     */
    abstract void back(float[] states, int from, int to, float[] byOut, float[][] by);

    abstract void load(Reader from, int sequence, float[] states);

    abstract void store(float[] states, Writer to, int sequence);

    /** Writes the gradient of the initial state, after the backward steps of all tokens. */
    void storeGradient(Writer to, int sequence) {
        throw new IllegalStateException("this recurrence has no gradient of its state: expected whole sequences");
    }

    private long at(int quantity, int row) { return ((long) quantity * rows.tokens + row) * rows.width + first; }

    private void read(int row) {
        for (int n = 0; n < rows.quantities; n++) { rows.reader.row(at(n, row), token[n], count); }
        for (int j = 0; j < padded; j += LANES) {
            FloatVector speed = Vectors.exp(FloatVector.fromArray(FLOATS, token[1], j));
            speed.intoArray(rate, j);
            Vectors.exp(speed.neg()).intoArray(decay, j);
        }
    }

    private void forward(int start, int end, float[] states, Writer out) {
        float[] line = new float[padded];
        for (int row = start; row < end; row++) {
            read(row);
            step(states, 0, 0, line);
            out.row(at(0, row), line, count);
        }
    }

    /** Size of the buffer for backward: the state before each piece, and all states of one piece. */
    private int work(int tokens) {
        return (Math.ceilDiv(tokens, Recurrence.PIECE) + Recurrence.PIECE + 1) * states();
    }

    private void backward(int start, int end, float[] initial, float[] kept, Reader gradient, Writer by) {
        int size = states();
        int pieces = Math.ceilDiv(end - start, Recurrence.PIECE);
        int trail = pieces * size;
        float[] line = new float[padded];
        System.arraycopy(initial, 0, kept, 0, size);
        for (int piece = 0; piece + 1 < pieces; piece++) {
            System.arraycopy(kept, piece * size, kept, (piece + 1) * size, size);
            for (int n = 0; n < Recurrence.PIECE; n++) {
                read(start + piece * Recurrence.PIECE + n);
                step(kept, (piece + 1) * size, (piece + 1) * size, line);
            }
        }
        float[][] tokenGradients = new float[rows.quantities][padded];
        for (int piece = pieces - 1; piece >= 0; piece--) {
            int from = start + piece * Recurrence.PIECE;
            int tokens = Math.min(Recurrence.PIECE, end - from);
            System.arraycopy(kept, piece * size, kept, trail, size);
            for (int n = 0; n < tokens; n++) {
                read(from + n);
                step(kept, trail + n * size, trail + (n + 1) * size, line);
            }
            for (int n = tokens - 1; n >= 0; n--) {
                read(from + n);
                gradient.row(at(0, from + n), line, count);
                back(kept, trail + n * size, trail + (n + 1) * size, line, tokenGradients);
                for (int q = 0; q < rows.quantities; q++) { by.row(at(q, from + n), tokenGradients[q], count); }
            }
        }
    }

    static Kernels.Result apply(Recurrence recurrence, Tensor all, int[] starts, Optional<Tensor> before,
            Optional<Tensor> after) {
        int tokens = Math.toIntExact(all.size(1));
        int width = Math.toIntExact(all.size(2));
        int parts = Math.ceilDiv(width, recurrence.block(width));
        Tensor out = Tensors.empty(all.dtype(), all.device(), tokens, width);
        Rows rows = new Rows(Reader.of(all), recurrence.quantities(), tokens, width);
        Writer to = Writer.of(out);
        Optional<Reader> earlier = before.map(Reader::of);
        Optional<Writer> later = after.map(Writer::of);
        each(starts, parts, (sequence, part) -> {
            VectorColumns columns = recurrence.columns(rows, part);
            float[] states = columns.begun(earlier, sequence);
            columns.forward(starts[sequence], starts[sequence + 1], states, to);
            later.ifPresent(kept -> columns.store(states, kept, sequence));
        });
        return new Kernels.Result(out, gradient -> {
            Optional<Tensor> byStates = before.map(Tensors::zerosLike);
            Optional<Reader> initial = before.map(Reader::of);
            Optional<Writer> owed = byStates.map(Writer::of);
            Tensor plain = gradient.to(all.dtype()).contiguous();
            Tensor by = Tensors.empty(all.dtype(), all.device(), all.shape());
            Rows again = new Rows(Reader.of(all), recurrence.quantities(), tokens, width);
            int longest = IntStream.range(1, starts.length).map(n -> starts[n] - starts[n - 1]).max().orElse(0);
            Queue<float[]> spare = new ConcurrentLinkedQueue<>(); // one buffer per thread, not per head
            each(starts, parts, (sequence, part) -> {
                VectorColumns columns = recurrence.columns(again, part);
                float[] work = Optional.ofNullable(spare.poll())
                        .filter(buffer -> buffer.length >= columns.work(longest))
                        .orElseGet(() -> new float[columns.work(longest)]);
                columns.backward(starts[sequence], starts[sequence + 1], columns.begun(initial, sequence), work,
                        Reader.of(plain), Writer.of(by));
                owed.ifPresent(place -> columns.storeGradient(place, sequence));
                spare.add(work);
            });
            return Stream.concat(Stream.of(by), byStates.stream()).toList();
        });
    }

    private float[] begun(Optional<Reader> earlier, int sequence) {
        float[] states = new float[states()];
        earlier.ifPresentOrElse(kept -> load(kept, sequence, states), () -> begin(states));
        return states;
    }

    private interface Body {
        void run(int sequence, int part);
    }

    private static void each(int[] starts, int parts, Body body) {
        ParallelFor.each((starts.length - 1) * parts, n -> body.run(n / parts, n % parts));
    }
}
