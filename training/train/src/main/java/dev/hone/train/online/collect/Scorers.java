package dev.hone.train.online.collect;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.loop.Resources;

/** Opened rewards that score the answers of several models. A judge compares only the answers to one prompt. */
public final class Scorers implements AutoCloseable {
    private final List<AutoCloseable> owned = new ArrayList<>();
    private final List<NamedReward> rewards = new ArrayList<>();

    /** @param given the functions of a program */
    public Scorers(List<RewardRules.Chosen> chosen, List<NamedReward> given, Judges judges) {
        try {
            chosen.forEach(each -> rewards.add(judges.open(each, owned, Optional.empty())));
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
        rewards.addAll(given);
    }

    public boolean areJudges() { return judges().size() == rewards.size(); }

    public List<JudgeReward> judges() {
        return rewards.stream().map(NamedReward::function).filter(JudgeReward.class::isInstance)
                .map(JudgeReward.class::cast).toList();
    }

    /** Lets the judges report the requests that these groups need. */
    public void plan(List<List<RewardInput>> groups) {
        judges().forEach(judge -> judge.plan(judge.requests(answers(groups), numbers(groups))));
    }

    /** @param groups the answers to each prompt */
    public RewardScores score(List<List<RewardInput>> groups) {
        return Rewards.of(rewards.stream().map(each -> each.function() instanceof JudgeReward judge
                ? new NamedReward(each.name(), judge.within(numbers(groups)), each.weight())
                : each).toArray(NamedReward[]::new)).score(answers(groups));
    }

    private static List<RewardInput> answers(List<List<RewardInput>> groups) {
        return groups.stream().flatMap(List::stream).toList();
    }

    private static List<Integer> numbers(List<List<RewardInput>> groups) {
        return IntStream.range(0, groups.size()).boxed()
                .flatMap(group -> Collections.nCopies(groups.get(group).size(), group).stream()).toList();
    }

    @Override public void close() { Resources.close(owned); }
}
