package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.data.file.Origin;

/**
 * The tokens of a dataset.
 *
 * @param examples in the order of the samples, each with at least one trained token
 * @param places indices of the samples that each example comes from
 * @param origins place of each example in the files
 * @param counts numbers of encoded and skipped samples
 */
public record EncodedDataset(List<Example> examples, int[] places, List<Origin> origins, Counts counts) {
    public EncodedDataset {
        examples = RowList.copyOf(examples);
        origins = RowList.copyOf(origins);
    }

    /**
     * @param samples encoded samples
     * @param shortened truncated demonstrations or prompts
     * @param tooLong samples that do not fit
     * @param equal pairs with two equal answers, which are skipped
     * @param untrained demonstrations without a trained token within the maximum length, which are skipped
     * @param lengths [samples] lengths of demonstrations before truncation; empty for labelled data
     * @param problems messages of the first skipped samples
     */
    public record Counts(int samples, int shortened, int tooLong, int equal, int untrained, int[] lengths,
            List<String> problems) {
        public Counts { problems = List.copyOf(problems); }
    }

    public int size() { return examples.size(); }

    public long tokens() { return examples.stream().mapToLong(example -> example.packed().tokens()).sum(); }

    public long trainedTokens() { return examples.stream().mapToLong(example -> example.packed().trained()).sum(); }
}
