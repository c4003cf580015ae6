package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.advantage.Selection;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Selects the best completions as demonstrations. Generations of the same cycle use the same prompts; their completions
 * are selected together and saved in the {@linkplain #stateDict state}.
 */
public final class SelectionMaker implements ExperienceMaker {
    private final Selection selection;
    private final MissingEosPenalty penalty;
    private final boolean endedOnly;
    private final List<Answer> pool = new ArrayList<>();
    /** The rows of each episode in the pool; empty for completions. */
    private final List<Turns> episodes = new ArrayList<>();
    private long cycle = -1;

    /** @param endedOnly whether to exclude truncated completions */
    public SelectionMaker(Selection selection, MissingEosPenalty penalty, boolean endedOnly) {
        this.selection = selection;
        this.penalty = penalty;
        this.endedOnly = endedOnly;
    }

    /** A completion with a score. Its components define a part of the checkpoint format. */
    private record Answer(int prompt, int[] promptIds, int[] ids, double score) {
        Example row() { return new Example(Example.of(promptIds, List.of(ids)).packed()); }
    }

    /** The token sequences of an episode. */
    private record Turns(List<Sequence> rows) {
        static Turns of(Attempt attempt) {
            return new Turns(attempt.isEpisode()
                    ? attempt.rows().stream().map(row -> new Sequence(row.promptIds(), row.completionIds(),
                            row.weights())).toList()
                    : List.of());
        }
    }

    private record Sequence(int[] promptIds, int[] ids, float[] weights) {
        Example row() { return new Example(Packer.batch(List.of(Attempt.encoded(promptIds, ids, weights)))); }
    }

    private int cycle() { return selection.cycle(); }

    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        if (turn.generation() / cycle() != cycle) {
            cycle = turn.generation() / cycle();
            pool.clear();
            episodes.clear();
        }
        List<int[]> places = gather(groups);
        boolean[] kept = selection.keep(pool.stream().mapToInt(Answer::prompt).toArray(),
                pool.stream().mapToDouble(Answer::score).toArray(), turn.generation());
        List<Answer> chosen = new ArrayList<>();
        List<Example> rows = new ArrayList<>();
        for (int i = 0; i < kept.length; i++) {
            if (!kept[i]) { continue; }
            chosen.add(pool.get(i));
            if (episodes.get(i).rows().isEmpty()) {
                rows.add(pool.get(i).row());
            } else {
                episodes.get(i).rows().forEach(sequence -> rows.add(sequence.row()));
            }
        }
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("selection/kept", (double) chosen.size());
        metrics.put("selection/share", pool.isEmpty() ? 0 : chosen.size() / (double) pool.size());
        chosen.stream().mapToDouble(Answer::score).average().ifPresent(mean -> metrics.put("selection/reward", mean));
        return new Result(rows, metrics, log(places, kept), List.of());
    }

    /** Adds completions to the pool and returns the index of each; -1 if it was not added. */
    private List<int[]> gather(List<RolloutGroup> groups) {
        Set<List<?>> known = new HashSet<>();
        if (selection.distinct()) {
            pool.forEach(answer -> known.add(List.of(answer.prompt(), IntBuffer.wrap(answer.ids()))));
        }
        List<int[]> places = new ArrayList<>();
        for (RolloutGroup group : groups) {
            int[] ofGroup = new int[group.rollouts().size()];
            for (int i = 0; i < ofGroup.length; i++) {
                Rollout rollout = group.rollouts().get(i);
                boolean learnable = group.scores().get(i).usable()
                        && !(endedOnly && rollout.stop() == StopReason.LENGTH) && (!selection.distinct()
                                || known.add(List.of(group.prompt().index(), IntBuffer.wrap(rollout.completionIds()))));
                ofGroup[i] = learnable ? pool.size() : -1;
                if (learnable) {
                    pool.add(new Answer(group.prompt().index(), group.prompt().ids(), rollout.completionIds(),
                            group.score(i, penalty)));
                    episodes.add(Turns.of(group.attempts().get(i)));
                }
            }
            places.add(ofGroup);
        }
        return places;
    }

    private static List<List<Map<String, Double>>> log(List<int[]> places, boolean[] kept) {
        return places.stream().map(ofGroup -> Arrays.stream(ofGroup)
                .mapToObj(place -> Map.of("kept", place >= 0 && kept[place] ? 1.0 : 0.0)).toList()).toList();
    }

    @Override public StateDict stateDict() {
        StateDict state = StateDict.ofValues(Map.of("cycle", cycle)).withRecords("pool",
                cycle() == 1 ? List.of() : pool);
        return cycle() == 1 || episodes.stream().allMatch(each -> each.rows().isEmpty())
                ? state
                : state.withRecords("episodes", episodes);
    }

    @Override public void loadStateDict(StateDict state) {
        cycle = state.whole("cycle");
        pool.clear();
        pool.addAll(state.records("pool", Answer.class));
        episodes.clear();
        episodes.addAll(state.tensors().containsKey("episodes")
                ? state.records("episodes", Turns.class)
                : Collections.nCopies(pool.size(), new Turns(List.of())));
    }
}
