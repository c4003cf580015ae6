package dev.hone.train.online.collect;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.train.data.PromptRow;

/**
 * Completions of the initial policy, from which a run takes its scales. A resumed run measures them before it loads its
 * checkpoint, so it gets the same ones. They are generated at the first request, which all ranks make together.
 */
public final class FirstCompletions {
    /** Selects other draws than the training, its evaluations and the verdict. */
    private static final long GENERATION = -3;
    private static final int PROMPTS = 16;
    static final int COUNT = 2 * PROMPTS;

    final RolloutCollector collector;
    final List<PromptRow> prompts;
    private final List<RolloutGroup> groups = new ArrayList<>();

    /** @param collector generates with the initial weights */
    public FirstCompletions(RolloutCollector collector, List<PromptRow> all) {
        this.collector = collector;
        this.prompts = RowList.spaced(all, PROMPTS);
    }

    List<RolloutGroup> groups() {
        if (groups.isEmpty()) {
            groups.addAll(collector.collect(prompts, COUNT / prompts.size(), GENERATION, 0).groups());
        }
        return groups;
    }

    /** The mean negative log-prob of their tokens, in nats. */
    public double entropy() {
        return groups().stream().flatMap(group -> group.rollouts().stream()).map(rollout -> rollout.policyLogProbs())
                .flatMapToDouble(logProbs -> IntStream.range(0, logProbs.length).mapToDouble(i -> -logProbs[i]))
                .average().orElse(0);
    }
}
