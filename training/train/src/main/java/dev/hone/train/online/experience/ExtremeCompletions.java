package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Passes on only the best and the worst completions of each group. The others have small advantages, but cost as much
 * to train on.
 *
 * @param count the completions that a group keeps; an odd number has one more of the best
 */
public record ExtremeCompletions(ExperienceMaker maker, int count,
        MissingEosPenalty penalty) implements ExperienceMaker {
    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        Result made = maker.make(groups.stream().map(group -> group.only(kept(group))).toList(), turn);
        List<List<Map<String, Double>>> log = new ArrayList<>();
        for (int g = 0; g < made.log().size(); g++) {
            int[] kept = kept(groups.get(g));
            List<Map<String, Double>> all = new ArrayList<>(
                    Collections.nCopies(groups.get(g).scores().size(), Map.of()));
            for (int i = 0; i < kept.length; i++) { all.set(kept[i], made.log().get(g).get(i)); }
            log.add(all);
        }
        return new Result(made.rows(), made.metrics(), log, made.rivals());
    }

    private int[] kept(RolloutGroup group) {
        List<Integer> rising = IntStream.range(0, group.scores().size()).filter(i -> group.scores().get(i).usable())
                .boxed().sorted(Comparator.comparingDouble(i -> group.score(i, penalty))).toList();
        int firstOfBest = rising.size() - Math.ceilDiv(count, 2);
        return IntStream.range(0, rising.size()).filter(rank -> rank < count / 2 || rank >= firstOfBest)
                .map(rising::get).sorted().toArray();
    }

    @Override public Optional<String> finalWarning() { return maker.finalWarning(); }

    @Override public StateDict stateDict() { return maker.stateDict(); }

    @Override public void loadStateDict(StateDict state) { maker.loadStateDict(state); }
}
