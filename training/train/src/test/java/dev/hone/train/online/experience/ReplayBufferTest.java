package dev.hone.train.online.experience;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.Scope;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.PromptRow;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;
import org.junit.jupiter.api.Test;

/** Groups that taught something stand in for those that teach nothing. */
class ReplayBufferTest {
    /** Rows as a maker gives them: the prompt's number as the only token of each answer, rewards less their mean. */
    private static final class Plain implements ExperienceMaker {
        @Override public Result make(List<RolloutGroup> groups, Turn turn) {
            return new Result(groups.stream().map(Plain::row).toList(), Map.of("reward", 1.0), List.of(), List.of());
        }

        private static Example row(RolloutGroup group) {
            double[] scores = group.scores().stream().mapToDouble(Score::total).toArray();
            double mean = Arrays.stream(scores).average().orElseThrow();
            int id = group.prompt().index();
            return Example.of(new int[]{1, 2}, Collections.nCopies(scores.length, new int[]{id}))
                    .with(Column.SAMPLED, Collections.nCopies(scores.length, new float[]{-id}))
                    .with(Column.ADVANTAGE, Arrays.stream(scores)
                            .mapToObj(score -> new float[]{(float) (score - mean)}).toList());
        }

        @Override public StateDict stateDict() { return StateDict.ofValues(Map.of("beta", 3)); }

        @Override public void loadStateDict(StateDict state) { assertThat(state.number("beta")).isEqualTo(3); }
    }

    private static RolloutGroup group(int id, double... scores) {
        List<Rollout> rollouts = IntStream.range(0, scores.length).mapToObj(i -> new Rollout(id, i, new int[]{1, 2},
                new int[]{id}, new float[]{-id}, new float[]{-id}, List.of(), StopReason.LENGTH, Optional.of("")))
                .toList();
        return new RolloutGroup(new PromptRow(id, Sample.document("?"), new int[]{1, 2}), rollouts,
                Arrays.stream(scores).mapToObj(Score::of).toList(), List.of(), Map.of(),
                rollouts.stream().map(Attempt::of).toList());
    }

    private static List<Integer> learned(ExperienceMaker maker, long generation, RolloutGroup... groups) {
        return maker.make(List.of(groups), new ExperienceMaker.Turn(generation, 0)).rows().stream()
                .map(row -> (int) -row.column(Column.BEHAVIOUR)[0]).toList();
    }

    @Test
    void flatGroupsAreReplacedByThoseThatTaughtMost() {
        ReplayBuffer buffer = new ReplayBuffer(new Plain(), 2, 7);
        assertThat(learned(buffer, 0, group(11, 0, 0), group(12, 0, 1), group(13, 0, 5), group(14, 0, 0.1)))
                .as("nothing is kept yet").containsExactly(11, 12, 13, 14);
        Map<Integer, Integer> drawn = new TreeMap<>();
        for (int generation = 1; generation <= 300; generation++) {
            List<Integer> rows = learned(buffer, generation, group(15, 2, 2));
            drawn.merge(rows.getFirst(), 1, Integer::sum);
        }
        // worth of 13 is 25 times that of 12, and 14 has left
        assertThat(drawn.keySet()).isSubsetOf(12, 13).contains(13);
        assertThat(drawn.get(13)).isGreaterThan(260);
        ExperienceMaker.Result result = buffer.make(List.of(group(16, 1, 1), group(17, 0, 9)),
                new ExperienceMaker.Turn(301, 0));
        assertThat(result.metrics()).containsEntry("replayed_groups", 1.0).containsEntry("reward", 1.0);
        assertThat(result.rows().getFirst().has(Column.SAMPLED)).isFalse();
        assertThat(result.rows().getLast().has(Column.SAMPLED)).isTrue();
    }

    @Test
    void whatIsKeptIsPartOfTheState() {
        ReplayBuffer first = new ReplayBuffer(new Plain(), 4, 7);
        learned(first, 0, group(12, 0, 1), group(13, 0, 2), group(14, 1, 2));
        ReplayBuffer second = new ReplayBuffer(new Plain(), 4, 7);
        try (Scope scope = Scope.open()) {
            second.loadStateDict(first.stateDict());
        }
        for (int generation = 1; generation < 20; generation++) {
            assertThat(learned(second, generation, group(15, 2, 2)))
                    .isEqualTo(learned(first, generation, group(15, 2, 2)));
        }
    }
}
