package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Sample;
import dev.hone.train.settings.DataSettings;

/** Prompts that several trainings hold out together, so that no model sees those on which another one is judged. */
public final class HeldOutPrompts {
    private final Set<UUID> prompts;
    private final Set<UUID> greetings;

    private HeldOutPrompts(Set<UUID> prompts, Set<UUID> greetings) {
        this.prompts = prompts;
        this.greetings = greetings;
    }

    /** Holds out the prompts that a run with these settings would draw from some rows by {@code eval_split}. */
    public HeldOutPrompts(List<Sample> rows, DataSettings settings) { this(rows, settings, all -> all); }

    /** @param most limits the held-out prompts, for the number of all prompts; a dialogue counts once */
    public HeldOutPrompts(List<Sample> rows, DataSettings settings, IntUnaryOperator most) {
        this(new HashSet<>(), Set.of());
        boolean[] held = rows.isEmpty()
                ? new boolean[0]
                : DataSplit.heldOut(SplitRule.Rows.PROMPTS, rows, settings, most);
        for (int i = 0; i < held.length; i++) {
            if (held[i]) { PromptGroups.key(rows.get(i)).map(PromptGroups::digest).ifPresent(prompts::add); }
        }
    }

    /** The prompts of both draws. */
    public HeldOutPrompts and(HeldOutPrompts other) {
        Set<UUID> all = new HashSet<>(prompts);
        all.addAll(other.prompts);
        return new HeldOutPrompts(all, greetings);
    }

    /** This draw, with the prompts of an earlier split on their former sides. Both are {@link PromptGroups#digest}s. */
    public HeldOutPrompts keeping(Set<UUID> trained, Set<UUID> heldOut) {
        Set<UUID> all = new HashSet<>(prompts);
        all.removeAll(trained);
        all.addAll(heldOut);
        return new HeldOutPrompts(all, greetings);
    }

    /** The same prompts. If one is a greeting among these rows, it does not hold out the dialogues that it begins. */
    public HeldOutPrompts exceptGreetingsOf(List<Sample> rows) {
        Set<UUID> all = new HashSet<>(greetings);
        all.addAll(PromptGroups.greetings(rows.stream().map(PromptGroups::readPrompts), rows.size()));
        return new HeldOutPrompts(prompts, all);
    }

    /** Whether a row has one of the prompts, also before an earlier reply of its dialogue. */
    public boolean contains(Sample row) {
        List<UUID> read = PromptGroups.readPrompts(row);
        return read.stream().filter(prompt -> prompt.equals(read.getLast()) || !greetings.contains(prompt))
                .anyMatch(prompts::contains);
    }
}
