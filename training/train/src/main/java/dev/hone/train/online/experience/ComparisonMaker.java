package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.RowColumns;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Pairs completions of the same prompt. Without a rival, it pairs the best and the worst completion of the policy and
 * skips prompts with equal scores; TRL treats the first completion as the better one. With a rival, it compares each
 * completion of the policy with one of the rival.
 *
 * @param penalty subtracted if a completion does not end
 * @param endedOnly whether to ignore truncated completions of the policy
 * @param rival generates the other completions
 * @param mixture settings of the rival if the policy learns from its win probability; empty to learn from pairs
 * @param sharesPrompt whether completions share the forward pass of their prompt
 * @param referred adds the reference's log-probs if the loss needs them
 */
public record ComparisonMaker(MissingEosPenalty penalty, boolean endedOnly, Optional<RolloutCollector> rival,
        Optional<MixturePolicy> mixture, boolean sharesPrompt,
        UnaryOperator<List<Example>> referred) implements ExperienceMaker {
    /** A completion of the policy and its opponent. */
    private record Match(Rollout policy, Rollout other, double policyScore, double otherScore) {
        double margin() { return policyScore - otherScore; }
    }

    /** The score of a completion; empty if it has none or is ignored. */
    private OptionalDouble score(RolloutGroup group, int answer, boolean onlyEnded) {
        boolean ended = group.rollouts().get(answer).stop() != StopReason.LENGTH;
        return group.scores().get(answer).usable() && (ended || !onlyEnded)
                ? OptionalDouble.of(group.score(answer, penalty))
                : OptionalDouble.empty();
    }

    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        List<List<Map<String, Double>>> log = new ArrayList<>();
        List<RolloutGroup> rivals = rival.map(other -> answers(other, groups, turn, metrics)).orElse(List.of());
        List<List<Match>> matches = rivals.isEmpty()
                ? groups.stream().map(this::bestAndWorst).toList()
                : IntStream.range(0, groups.size()).mapToObj(g -> pairs(groups.get(g), rivals.get(g), log)).toList();
        List<Match> all = matches.stream().flatMap(List::stream).toList();
        all.stream().mapToDouble(Match::margin).average()
                .ifPresent(mean -> metrics.put("objective/scores_margin", mean));
        List<Example> rows = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            if (!matches.get(g).isEmpty()) { rows.addAll(rows(groups.get(g).prompt().ids(), matches.get(g))); }
        }
        if (mixture.isEmpty()) {
            metrics.put("pairs", (double) rows.size());
            metrics.put("pairs/left_out", (double) (rivals.isEmpty() ? groups.size() : all.size()) - rows.size());
        } else if (!all.isEmpty()) {
            metrics.put("rival/probability", all.stream().mapToDouble(this::wins).average().orElseThrow());
        }
        return new Result(referred.apply(rows), metrics, log, rivals);
    }

    private List<Match> bestAndWorst(RolloutGroup group) {
        int[] judged = IntStream.range(0, group.rollouts().size()).filter(i -> score(group, i, endedOnly).isPresent())
                .boxed().sorted(Comparator.comparingDouble(i -> -score(group, i, endedOnly).orElseThrow()))
                .mapToInt(Integer::intValue).toArray();
        if (judged.length < 2) { return List.of(); }
        Match match = match(group, judged[0], group, judged[judged.length - 1]);
        return match.margin() == 0 ? List.of() : List.of(match);
    }

    private Match match(RolloutGroup policy, int answer, RolloutGroup other, int another) {
        return new Match(policy.attempts().get(answer).rows().getLast(), other.attempts().get(another).rows().getLast(),
                score(policy, answer, false).orElseThrow(), score(other, another, false).orElseThrow());
    }

    /** The rival's completions of the same prompts, scored by the same rewards. */
    private static List<RolloutGroup> answers(RolloutCollector rival, List<RolloutGroup> groups, Turn turn,
            Map<String, Double> metrics) {
        RolloutCollector.Result found = rival.collect(groups.stream().map(RolloutGroup::prompt).toList(),
                groups.getFirst().rollouts().size(), turn.generation(), turn.attempt());
        for (String name : List.of("reward", "completions/mean_length")) {
            Optional.ofNullable(found.metrics().get(name)).ifPresent(value -> metrics.put("rival/" + name, value));
        }
        metrics.put("time/rival",
                found.metrics().getOrDefault("time/rollout", 0.0) + found.metrics().getOrDefault("time/reward", 0.0));
        return found.groups();
    }

    /** Pairs completions by index. Truncated completions of the rival are included, with the penalty. */
    private List<Match> pairs(RolloutGroup policy, RolloutGroup other, List<List<Map<String, Double>>> log) {
        log.add(IntStream.range(0, other.rollouts().size()).mapToObj(i -> score(other, i, false)).map(
                score -> score.isPresent() ? Map.of("rival_reward", score.getAsDouble()) : Map.<String, Double>of())
                .toList());
        return IntStream.range(0, policy.rollouts().size())
                .filter(i -> score(policy, i, endedOnly).isPresent() && score(other, i, false).isPresent())
                .mapToObj(i -> match(policy, i, other, i)).toList();
    }

    private double wins(Match match) { return mixture.orElseThrow().wins(match.policyScore(), match.otherScore()); }

    private List<Example> rows(int[] prompt, List<Match> matches) {
        return mixture.isPresent()
                ? List.of(chances(prompt, matches))
                : matches.stream().filter(match -> match.margin() != 0).map(match -> pair(prompt, match)).toList();
    }

    /** Both completions, the better one first. */
    private Example pair(int[] prompt, Match match) {
        boolean lost = match.margin() < 0;
        return Attempt.example(prompt, lost
                ? List.of(match.other(), match.policy())
                : List.of(match.policy(), match.other())).shared(sharesPrompt)
                .with(Label.MARGIN, List.of(Math.abs(match.margin())))
                .with(Label.RIVAL, lost ? List.of(1.0, 0.0) : List.of(0.0, 1.0));
    }

    /** The policy's completions. Each token has the advantage P − ½; P is the win probability of the completion. */
    private Example chances(int[] prompt, List<Match> matches) {
        List<float[]> advantages = matches.stream()
                .map(match -> RowColumns.constant(match.policy().completionIds().length, (float) (wins(match) - 0.5)))
                .toList();
        float[] ones = RowColumns.constant(advantages.stream().mapToInt(advantage -> advantage.length).sum(), 1);
        return Example.of(prompt, matches.stream().map(match -> match.policy().completionIds()).toList())
                .shared(sharesPrompt)
                .with(Column.SAMPLED, matches.stream().map(match -> match.policy().policyLogProbs()).toList())
                .with(Column.ADVANTAGE, advantages).with(Column.WEIGHT, ones);
    }
}
