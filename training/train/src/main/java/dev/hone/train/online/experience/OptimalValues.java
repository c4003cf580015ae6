package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.text.DataException;
import dev.hone.train.data.PromptRow;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * The expected reward of the optimal policy near a reference, by prompt index. Prompts without a value are not used in
 * training.
 */
public record OptimalValues(Map<Integer, Double> byPrompt) {
    /** For methods that do not use values. */
    public static final OptimalValues NONE = new OptimalValues(Map.of());

    /** Completions per batch. A killed run loses at most one batch. */
    private static final int TOGETHER = 512;
    private static final long BETWEEN_WORDS = Duration.ofSeconds(30).toNanos();

    /**
     * Computes the values from completions of the reference.
     *
     * @param reference generates and scores completions
     * @param log receives progress messages
     * @throws DataException if no prompt has a value
     */
    public static OptimalValues of(List<PromptRow> prompts, OptimalValue method, MissingEosPenalty penalty,
            RolloutCollector reference,
            Consumer<String> log) {
        Map<Integer, Double> values = new HashMap<>();
        int part = Math.max(reference.ranks().size(), Math.ceilDiv(TOGETHER, method.numValueSamples()));
        long reported = System.nanoTime();
        for (int from = 0; from < prompts.size(); from += part) {
            List<PromptRow> batch = prompts.subList(from, Math.min(from + part, prompts.size()));
            for (RolloutGroup group : reference.collect(batch, method.numValueSamples(), 0, 0).groups()) {
                RolloutGroup judged = group.judged();
                method.value(
                        IntStream.range(0, judged.scores().size()).mapToDouble(i -> judged.score(i, penalty)).toArray())
                        .ifPresent(value -> values.put(group.prompt().index(), value));
            }
            if (System.nanoTime() - reported > BETWEEN_WORDS) {
                log.accept(String.format(Locale.ROOT, "the reference model has completed %,d of %,d prompts",
                        from + batch.size(), prompts.size()));
                reported = System.nanoTime();
            }
        }
        if (values.isEmpty()) {
            throw new DataException("the reference model got no reward on any of " + prompts.size() + " prompts, "
                    + method.numValueSamples() + " completions each: expected a reward above 0 for some. Check the"
                    + " reward, use easier prompts, raise num_value_samples, or train on demonstrations first");
        }
        log.accept(String.format(Locale.ROOT, "estimated the values of %,d of %,d prompts from the reference model's"
                + " completions: %.3f on average", values.size(), prompts.size(),
                values.values().stream().mapToDouble(value -> value).average().orElseThrow()));
        return new OptimalValues(values);
    }

    boolean isEmpty() { return byPrompt.isEmpty(); }

    /** Whether the prompt can be used in training. */
    public boolean has(PromptRow prompt) { return isEmpty() || byPrompt.containsKey(prompt.index()); }

    /** The value of a prompt; 0 for methods that do not use values. */
    public double of(PromptRow prompt) { return byPrompt.getOrDefault(prompt.index(), 0.0); }
}
