package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;

/** How {@code eval_split} chooses the held-out rows. A resumed run keeps the rule that it began with. */
public interface SplitRule {
    /** The key of the rule's name among the data settings of a checkpoint. */
    String KEY = "eval_split_by";
    /** The rule of new runs: a seeded draw from all files and labels. */
    SplitRule DRAW = () -> "DRAW";

    /** Texts with classes and the rows of a stream; demonstrations and prompts; or rows with judged answers. */
    enum Rows {
        TEXTS, PROMPTS, JUDGED
    }

    static SplitRule current() { return DataSplit.RULE.orElse(DRAW); }

    String name();

    /** The group of each sample, below the number of samples. A group is held out as a whole. */
    default int[] groups(List<Sample> samples, Rows kind) { return PromptGroups.of(samples); }

    /** The groups in the order in which they are held out. */
    default int[] order(List<Sample> samples, int[] groups) { return SplitDraw.order(samples, groups); }

    /** The texts of a classifier in the order of the training. */
    default Dataset ordered(Dataset texts, ToIntFunction<Sample> classOf) { return texts; }

    /** Runs a task that splits its data by this rule. */
    default <T> T during(Supplier<T> work) { return ScopedValue.where(DataSplit.RULE, this).call(work::get); }
}
