package dev.hone.train.online;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ActorCritic;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Rewards.MissingScores;
import dev.hone.reward.Rewards.RewardLimits;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptRow;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.experience.NormalisedRewards;
import dev.hone.train.online.experience.RolloutReader;
import dev.hone.train.plan.AdvantagePlan;

/**
 * The answers of a step with the rewards that TRL's run gave them. TRL shuffles answers after it has judged them: which
 * reward belongs to which answer is the one order of rewards that leads to the advantages that it saved.
 */
record GoldenRewards(List<RolloutGroup> groups, RewardScores scores) {
    private static final int SIZE = 4;

    /**
     * What rewards said.
     *
     * @param values [N·2] in the order of the data
     * @param weights of both rewards
     */
    record Table(float[] values, double[] weights) {
        double sum(int row) { return weighted(row, 0) + weighted(row, 1); }

        /** The scores of each group and reward with mean 0 and standard deviation 1. */
        Table normalised() {
            float[] scaled = new float[values.length];
            for (int i = 0; i < scaled.length; i++) {
                int first = i / (2 * SIZE) * 2 * SIZE + i % 2;
                RunningMeanStd group = RunningMeanStd.NONE.plus(IntStream.range(0, SIZE)
                        .mapToDouble(row -> values[first + 2 * row]).filter(Double::isFinite).toArray());
                scaled[i] = (float) ((values[i] - group.mean()) / (group.standardDeviation() + 1e-4));
            }
            return new Table(scaled, weights);
        }

        private double weighted(int row, int column) {
            float value = values[2 * row + column];
            return Float.isNaN(value) ? 0 : weights[column] * value;
        }
    }

    /** What reads the answers. */
    record Models(ActorCritic policy, Decoder reference) {}

    static GoldenRewards of(GoldenRollouts step, Table table, Models models, AdvantagePlan method) {
        List<List<Integer>> groups = step.groups();
        List<Example> rows = step.rows(true);
        List<Example> said = new RolloutReader(models.policy, 1, ValueBins.NONE,
                new Microbatches(1000, Collective.ALONE), ModelPlacement.everywhere(Collective.ALONE)).reading(rows)
                .get();
        List<Example> referred = new CompletionReader(models.reference, 1).withReference(rows,
                new Microbatches(1000, Collective.ALONE));
        double[] prices = new double[groups.size() * SIZE];
        for (int i = 0; i < prices.length; i++) {
            float[] behaviour = rows.get(i / SIZE).packed().split(said.get(i / SIZE).column(Column.BEHAVIOUR))
                    .get(i % SIZE);
            Example row = referred.get(i / SIZE);
            float[] reference = row.packed().split(row.column(Column.REFERENCE)).get(i % SIZE);
            for (int t = 0; t < behaviour.length; t++) {
                prices[i] += method.kl().beta() * (behaviour[t] - reference[t]);
            }
        }
        int[] places = places(step, method.normalisesEachReward() ? table.normalised() : table, prices, method);
        List<RewardInput> inputs = new ArrayList<>();
        List<List<Rollout>> rollouts = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            List<Rollout> group = new ArrayList<>();
            for (int i = 0; i < SIZE; i++) {
                float[] logProbs = rows.get(g).packed().split(said.get(g).column(Column.BEHAVIOUR)).get(i);
                int answer = groups.get(g).get(i);
                group.add(new Rollout(g, i, step.prompts()[answer], step.completions()[answer], logProbs,
                        logProbs, List.of(), StopReason.LENGTH, Optional.of("")));
                inputs.add(RewardInput.of(List.of(), group.getLast(),
                        Map.of("place", String.valueOf(places[g * SIZE + i]))));
            }
            rollouts.add(group);
        }
        RewardScores scores = rewards(table).score(inputs);
        List<RolloutGroup> judged = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            int from = g * SIZE;
            judged.add(new RolloutGroup(prompt(step.prompts()[groups.get(g).getFirst()], g), rollouts.get(g),
                    scores.totals().subList(from, from + SIZE), List.of(), scores.byName().entrySet().stream().collect(
                            Collectors.toMap(Map.Entry::getKey, each -> each.getValue().subList(from, from + SIZE))),
                    rollouts.get(g).stream().map(Attempt::of).toList()));
        }
        return new GoldenRewards(judged, scores);
    }

    static UnaryOperator<RolloutGroup> totals(double[] weights, AdvantagePlan method) {
        return method.normalisesEachReward()
                ? new NormalisedRewards(rewards(new Table(new float[0], weights)).rewards(), 0)
                : UnaryOperator.identity();
    }

    private static Rewards rewards(Table table) {
        List<NamedReward> functions = new ArrayList<>();
        for (int f = 0; f < 2; f++) {
            int column = f;
            functions.add(new NamedReward("reward_" + "ab".charAt(f),
                    input -> Score.of(table.values[2 * Integer.parseInt(input.facts().get("place")) + column]),
                    table.weights[f]));
        }
        return new Rewards(functions, RewardLimits.defaults(), MissingScores.SUM_OTHERS);
    }

    /** For each answer, groups end to end, the row of its rewards. */
    private static int[] places(GoldenRollouts step, Table table, double[] prices, AdvantagePlan method) {
        List<Integer> answers = step.groups().stream().flatMap(List::stream).toList();
        List<int[]> orders = orders(List.of(0, 1, 2, 3));
        int[] best = {};
        double least = Double.POSITIVE_INFINITY;
        for (int first : new int[]{0, SIZE}) {
            for (int[] one : orders) {
                for (int[] other : orders) {
                    int[] places = new int[2 * SIZE];
                    for (int i = 0; i < SIZE; i++) {
                        places[i] = first + one[i];
                        places[SIZE + i] = SIZE - first + other[i];
                    }
                    double miss = miss(step, answers, advantages(places, table, prices, method));
                    if (miss < least) {
                        least = miss;
                        best = places;
                    }
                }
            }
        }
        return best;
    }

    private static double[][] advantages(int[] places, Table table, double[] prices, AdvantagePlan method) {
        int[] groups = new int[places.length];
        double[][] rewards = new double[places.length][1];
        for (int i = 0; i < places.length; i++) {
            groups[i] = i / SIZE;
            rewards[i][0] = method.shaping().score(table.sum(places[i]), true) - prices[i];
        }
        return method.advantage().of(new Experience(groups, rewards, new double[0][])).advantages();
    }

    private static double miss(GoldenRollouts step, List<Integer> answers, double[][] advantages) {
        double miss = 0;
        for (int i = 0; i < advantages.length; i++) {
            miss += Math.abs(advantages[i][0] - step.advantages()[answers.get(i)]);
        }
        return miss;
    }

    private static List<int[]> orders(List<Integer> left) {
        if (left.isEmpty()) { return List.of(new int[0]); }
        List<int[]> orders = new ArrayList<>();
        for (Integer first : left) {
            for (int[] rest : orders(left.stream().filter(each -> !each.equals(first)).toList())) {
                int[] order = new int[rest.length + 1];
                order[0] = first;
                System.arraycopy(rest, 0, order, 1, rest.length);
                orders.add(order);
            }
        }
        return orders;
    }

    private static PromptRow prompt(int[] ids, int index) {
        return new PromptRow(index, Sample.dialogue(Message.user("")).at(new Origin(Path.of("fixture"), index, "row")),
                ids);
    }
}
