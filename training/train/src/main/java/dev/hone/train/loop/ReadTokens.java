package dev.hone.train.loop;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;

/** Maps the trained tokens of examples to their positions in the concatenated outputs of a model. */
public final class ReadTokens {
    private final List<Example> rows;
    /**
     * [rows][sequences + 1] position of the first log-prob of each sequence; the last entry is the start of the next
     * row.
     */
    private final int[][] firsts;

    public ReadTokens(List<Example> rows) {
        this.rows = rows;
        this.firsts = new int[rows.size()][];
        int place = 0;
        for (int r = 0; r < firsts.length; r++) {
            Packed packed = rows.get(r).packed();
            firsts[r] = new int[packed.sequences() + 1];
            firsts[r][0] = place;
            for (int n = 0; n < packed.sequences(); n++) { firsts[r][n + 1] = firsts[r][n] + packed.trained(n); }
            place = firsts[r][packed.sequences()];
        }
    }

    /** Returns the number of trained tokens in all rows. */
    public int total() {
        return firsts.length == 0 ? 0 : firsts[firsts.length - 1][firsts[firsts.length - 1].length - 1];
    }

    /** Returns the values of one row from the values of all rows. */
    public float[] cut(float[] all, int row) {
        return Arrays.copyOfRange(all, firsts[row][0], firsts[row][firsts[row].length - 1]);
    }

    /** Returns the values of each row from the values of all rows. */
    public List<float[]> split(float[] all) {
        return IntStream.range(0, firsts.length).mapToObj(row -> cut(all, row)).toList();
    }

    /** Returns for each trained token the position that predicts it, in the concatenated tokens of all rows. */
    public int[] predictors() {
        int[] all = new int[total()];
        int to = 0;
        int from = 0;
        for (Example row : rows) {
            int[] predecessors = row.packed().predecessors();
            for (int i = 0; i < predecessors.length; i++) {
                if (predecessors[i] >= 0 && row.packed().weight()[i] != 0) { all[to++] = from + predecessors[i]; }
            }
            from += predecessors.length;
        }
        return all;
    }

    /** Creates inputs from all sequences of all rows. All trained tokens must belong to completions. */
    public CompletionInputs all(Outputs outputs) {
        Tensor logProbs = outputs.get(Signal.LOG_PROBS);
        Device device = logProbs.device();
        int[] owner = new int[total()];
        int sequences = 0;
        for (int[] first : firsts) {
            for (int n = 0; n + 1 < first.length; n++) { Arrays.fill(owner, first[n], first[n + 1], sequences++); }
        }
        return new CompletionInputs(logProbs, outputs.find(Signal.REFERENCE).or(() -> kept(device)),
                Tensors.full(1, DType.FLOAT32, owner.length).to(device), Tensors.indices(owner).to(device), sequences,
                outputs.find(Signal.COLLISIONS));
    }

    /** Returns the reference model's log-probs from the rows; empty if any row has none. */
    private Optional<Tensor> kept(Device device) {
        return rows.stream().allMatch(row -> row.has(Column.REFERENCE))
                ? Optional.of(column(rows, Column.REFERENCE, device))
                : Optional.empty();
    }

    /** Returns the values of a column for all rows, concatenated to [P]. */
    public static Tensor column(List<Example> rows, Column column, Device device) {
        return Tensors.of(Example.concat(rows.stream().map(row -> row.column(column)).toList())).to(device);
    }

    /** Creates inputs from one sequence of each row, such as the chosen completion of each pair. */
    public CompletionInputs side(int sequence, Outputs outputs) {
        return side(sequence, outputs, Signal.LOG_PROBS);
    }

    /** Like {@link #side(int, Outputs)}, with another output instead of the log-probs. */
    public CompletionInputs side(int sequence, Outputs outputs, Signal numbers) {
        boolean isLogProbs = numbers == Signal.LOG_PROBS;
        Tensor all = outputs.get(numbers);
        int count = Arrays.stream(firsts).mapToInt(first -> first[sequence + 1] - first[sequence]).sum();
        int[] index = new int[count];
        int[] owner = new int[count];
        float[] completion = new float[count];
        int to = 0;
        for (int r = 0; r < firsts.length; r++) {
            Packed row = rows.get(r).packed();
            int[] predecessors = row.predecessors();
            int shared = row.shared()[sequence];
            int next = firsts[r][sequence];
            for (int i = row.starts()[sequence]; i < row.starts()[sequence + 1]; i++) {
                if (predecessors[i] >= 0 && row.weight()[i] != 0) {
                    index[to] = next++;
                    owner[to] = r;
                    completion[to++] = shared + i - row.starts()[sequence] >= rows.get(r).promptLength() ? 1 : 0;
                }
            }
        }
        Device device = all.device();
        Tensor places = Tensors.indices(index).to(device);
        Optional<Tensor> reference = outputs.find(Signal.REFERENCE).filter(known -> isLogProbs).or(() -> kept(device));
        return new CompletionInputs(all.indexSelect(0, places), reference.map(known -> known.indexSelect(0, places)),
                Tensors.of(completion).to(device), Tensors.indices(owner).to(device), firsts.length,
                outputs.find(Signal.COLLISIONS).filter(known -> isLogProbs).map(known -> known.indexSelect(0, places)));
    }
}
