package dev.hone.train.online.experience;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.step.KlLimit;

/**
 * Adds the KL divergence from the reference to the metrics of a maker that does not report it.
 *
 * @param samples the most completions of a generation that the reference reads
 * @param temperature of the log-probs
 * @param sharesPrompt whether completions share the forward pass of their prompt
 */
public record KlMeter(ExperienceMaker maker, ReferenceModel reference, int samples, double temperature,
        boolean sharesPrompt, Microbatches microbatches, ModelPlacement placement) implements ExperienceMaker {
    /** Starts to compute the reference's log-probs on the ranks that have it. */
    static Supplier<List<float[]>> referenceLogProbs(ReferenceModel reference, List<Example> rows, double temperature,
            Microbatches microbatches, ModelPlacement placement) {
        Microbatches amongPeers = new Microbatches(microbatches.tokens(), placement.peers());
        CompletionReader reader = new CompletionReader(reference.decoder(), temperature);
        return placement.reads(reference.role(), float[].class,
                () -> reference.reading(() -> reader.sampledLogProbs(rows, amongPeers)));
    }

    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        Result made = maker.make(groups, turn);
        if (made.rows().isEmpty() || made.metrics().containsKey(KlLimit.DISTANCE)) { return made; }
        long begun = System.nanoTime();
        Map<String, Double> metrics = new LinkedHashMap<>(made.metrics());
        metrics.put(KlLimit.DISTANCE, divergence(groups));
        metrics.merge("time/experience", (System.nanoTime() - begun) / 1e9, Double::sum);
        return new Result(made.rows(), metrics, made.log(), made.rivals());
    }

    /** The mean of log π − log π_ref over the first completions. Selected ones would bias the estimate. */
    private double divergence(List<RolloutGroup> groups) {
        List<Example> rows = new ArrayList<>();
        double total = 0;
        int count = 0;
        for (RolloutGroup group : groups) {
            List<Attempt> attempts = group.judged().attempts().stream().limit(samples - count).toList();
            if (attempts.isEmpty()) { continue; }
            List<Rollout> sequences = attempts.stream().flatMap(attempt -> attempt.rows().stream()).toList();
            for (Rollout sequence : sequences) { total += sum(sequence.policyLogProbs()); }
            if (sharesPrompt) {
                rows.add(Attempt.example(group.prompt().ids(), sequences).shared(true));
            } else {
                sequences.forEach(each -> rows.add(Attempt.example(group.prompt().ids(), List.of(each)).shared(false)));
            }
            count += attempts.size();
        }
        for (float[] logProbs : referenceLogProbs(reference, rows, temperature, microbatches, placement).get()) {
            total -= sum(logProbs);
        }
        return total / count;
    }

    private static double sum(float[] values) {
        double sum = 0;
        for (float value : values) { sum += value; }
        return sum;
    }

    @Override public Optional<String> finalWarning() { return maker.finalWarning(); }

    @Override public StateDict stateDict() { return maker.stateDict(); }

    @Override public void loadStateDict(StateDict state) { maker.loadStateDict(state); }
}
