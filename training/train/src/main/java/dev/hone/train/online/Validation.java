package dev.hone.train.online;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.PromptRow;

/**
 * The training prompts on which a run chooses its best state. The held-out prompts then stay new for the verdict.
 *
 * @param prompts empty if the run evaluates its held-out prompts
 * @param setAside whether the steps leave these prompts out
 */
record Validation(List<PromptRow> prompts, boolean setAside) {
    /** The steps can spare one of this number of prompts. */
    private static final int SPARED = 4;

    static Validation of(List<PromptRow> training, int count) {
        if (count == 0) { return new Validation(List.of(), false); }
        return new Validation(List.copyOf(RowList.spaced(training, count)), count <= training.size() / SPARED);
    }

    /** The prompts that remain for the steps. */
    PromptOrder remaining(PromptOrder all) {
        Set<Integer> indices = prompts.stream().map(PromptRow::index).collect(Collectors.toSet());
        return setAside ? all.only(row -> !indices.contains(row.index())) : all;
    }
}
