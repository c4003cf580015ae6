package dev.hone.train.online.experience;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Replaces groups with equal rewards by earlier groups, as TRL's GRPO with a replay buffer does. The priority of a
 * group is Σ|A| times the standard deviation of its rewards. It determines which groups are stored and how often each
 * is drawn. Groups keep their original log-probs, so that ratios are correct.
 */
public final class ReplayBuffer implements ExperienceMaker {
    private static final String GROUPS = "groups";

    private final ExperienceMaker inner;
    private final int size;
    private final long seed;
    private List<Kept> kept = List.of();

    /** @param priority above 0 */
    private record Kept(double priority, Example row) {}

    /** @param size maximum number of stored groups */
    public ReplayBuffer(ExperienceMaker inner, int size, long seed) {
        this.inner = inner;
        this.size = size;
        this.seed = seed;
    }

    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        Result made = inner.make(groups, turn);
        List<RolloutGroup> judged = groups.stream().filter(RolloutGroup::usable).toList();
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + turn.generation());
        List<Example> rows = new ArrayList<>();
        List<Kept> all = new ArrayList<>(kept);
        int again = 0;
        for (int g = 0; g < made.rows().size(); g++) {
            Example row = withBehaviour(made.rows().get(g));
            double priority = priority(judged.get(g), row);
            if (priority > 0) { all.add(new Kept(priority, row.without(Column.SAMPLED))); }
            boolean replaced = priority == 0 && !kept.isEmpty();
            rows.add(replaced ? draw(random) : row);
            again += replaced ? 1 : 0;
        }
        kept = all.stream().sorted(Comparator.comparingDouble((Kept each) -> -each.priority())).limit(size).toList();
        Map<String, Double> metrics = new LinkedHashMap<>(made.metrics());
        metrics.put("replayed_groups", (double) again);
        return new Result(rows, metrics, made.log(), made.rivals());
    }

    /** Stores the log-probs of the sampler, because the policy will have changed when the row is replayed. */
    private static Example withBehaviour(Example row) {
        return row.has(Column.BEHAVIOUR) ? row : row.with(Column.BEHAVIOUR, row.column(Column.SAMPLED));
    }

    private static double priority(RolloutGroup group, Example row) {
        if (group.flat()) { return 0; }
        double spread = RunningMeanStd.NONE.plus(
                group.scores().stream().filter(Score::usable).mapToDouble(Score::total).toArray()).standardDeviation();
        return spread * row.packed().split(row.column(Column.ADVANTAGE)).stream().filter(answer -> answer.length > 0)
                .mapToDouble(answer -> Math.abs(answer[0])).sum();
    }

    private Example draw(SplittableRandom random) {
        double left = random.nextDouble() * kept.stream().mapToDouble(Kept::priority).sum();
        for (Kept each : kept) {
            left -= each.priority();
            if (left < 0) { return each.row(); }
        }
        return kept.getLast().row();
    }

    @Override public StateDict stateDict() { return inner.stateDict().withRecords(GROUPS, kept); }

    @Override public void loadStateDict(StateDict state) {
        inner.loadStateDict(state);
        kept = state.records(GROUPS, Kept.class);
    }
}
