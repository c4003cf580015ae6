package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;

/**
 * Combines answers with the prompts of other rows, for KTO's estimate of the KL divergence.
 *
 * @see <a href="https://arxiv.org/abs/2402.01306">KTO: Model Alignment as Prospect Theoretic Optimization</a>
 */
public final class KlCompletions {
    private KlCompletions() {}

    /**
     * Adds to each row the answer of the previous row after its own prompt. The rows are divided into blocks; the first
     * row of a block gets the answer of its last row, as in TRL. The paper uses the next row, which gives the same
     * estimate on average. If the last block has a single row, it gets the answer of the row before the block.
     *
     * @param rows labelled answers in the order of training
     * @param block number of rows that are processed together, TRL's {@code per_device_train_batch_size}
     * @param maxLength maximum length of a row; prompts are truncated at their start if the other answer is longer
     * @return the rows with their {@linkplain Example#mismatched mismatched} answers
     * @throws DataException if there is only one row, or if blocks have one row
     */
    public static List<Example> with(List<Example> rows, int block, int maxLength) {
        if (block < 2 || rows.size() < 2) {
            throw new DataException("mismatched answers from blocks of " + Math.min(block, rows.size())
                    + " rows: expected at least 2, because each answer is combined with the prompt of another row;"
                    + " raise per_device_train_batch_size");
        }
        return IntStream.range(0, rows.size()).mapToObj(i -> {
            int first = i - i % block;
            int last = Math.min(rows.size(), first + block) - 1;
            int other = i > first || first == last ? i - 1 : last;
            return rows.get(i).withMismatched(joined(rows.get(i), rows.get(other), maxLength));
        }).toList();
    }

    private static Example joined(Example asked, Example answered, int maxLength) {
        Packed from = answered.packed();
        int answer = answered.answerLength(0);
        int kept = Math.min(asked.promptLength(), Math.max(0, maxLength - answer));
        int first = answered.promptLength();
        int[] ids = PlainTokens.concat(
                Arrays.copyOfRange(asked.packed().ids(), asked.promptLength() - kept, asked.promptLength()),
                Arrays.copyOfRange(from.ids(), first, first + answer));
        float[] weight = new float[ids.length];
        System.arraycopy(from.weight(), first, weight, kept, answer);
        if (kept > 0 && first == 0 && answer > 0) {
            weight[kept] = 1; // here it follows a prompt
        }
        if (weight.length > 0) { weight[0] = 0; }
        return new Example(Packer.batch(List.of(new Encoded(ids, weight))), kept, Map.of());
    }
}
