package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Sample;
import dev.hone.train.settings.DataSettings;

/** Prompts that several trainings hold out together, so that no model sees those on which another one is judged. */
public final class HeldOutPrompts {
    private final Set<UUID> prompts = new HashSet<>();

    /** Holds out the prompts that a run with these settings would draw from some rows by {@code eval_split}. */
    public HeldOutPrompts(List<Sample> rows, DataSettings settings) {
        boolean[] held = rows.isEmpty() ? new boolean[0] : DataSplit.heldOut(SplitRule.Rows.PROMPTS, rows, settings);
        for (int i = 0; i < held.length; i++) {
            if (held[i]) { PromptGroups.key(rows.get(i)).map(PromptGroups::digest).ifPresent(prompts::add); }
        }
    }

    /** Whether a row has one of the prompts, also before an earlier reply of its dialogue. */
    public boolean contains(Sample row) {
        return PromptGroups.readPrompts(row).stream().anyMatch(prompts::contains);
    }
}
