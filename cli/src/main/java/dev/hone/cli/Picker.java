package dev.hone.cli;

import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.pick.BestOf;
import dev.hone.text.DataException;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.loop.Resources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The opened scorer of best-of-n sampling.
 *
 * @param bestOf empty if nothing picks
 */
public record Picker(Optional<BestOf> bestOf, List<AutoCloseable> owned) implements AutoCloseable {
    static Picker open(int candidates, Consumer<String> notes,
            Function<List<AutoCloseable>, Optional<BestOf.Scorer>> opener) {
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            return new Picker(opener.apply(owned).map(scorer -> new BestOf(candidates, scorer, notes)), owned);
        } catch (RuntimeException refused) {
            Resources.close(owned);
            throw refused;
        }
    }

    /** Scores by rewards; empty without any. If a judge fails, the request gets the usual answer, with a warning. */
    static Optional<BestOf.Scorer> scorer(List<RewardRules.Chosen> chosen, Path model, List<AutoCloseable> owned,
            Consumer<String> notes) {
        if (chosen.isEmpty()) { return Optional.empty(); }
        Tokenizer tokenizer = ModelText.open(model, "none").tokenizer();
        Judges judges = Judges.withoutCache(notes);
        Rewards rewards = Rewards
                .of(chosen.stream().map(each -> judges.openChecked(each, owned)).toArray(NamedReward[]::new));
        boolean remote = chosen.stream().allMatch(each -> each.settings() instanceof JudgeReward.Settings
                || each.settings() instanceof GuidelineReward.Settings given && given.judge().isPresent());
        return Optional.of((prompt, answers) -> {
            List<RewardInput> inputs = answers.stream()
                    .map(answer -> RewardInput.of(prompt.messages(), answer.content(),
                            tokenizer.encode(answer.content()), StopReason.END_TOKEN, Map.of()))
                    .toList();
            try {
                synchronized (remote ? inputs : rewards) { // local rewards serve one caller at a time
                    return rewards.score(inputs).totals().stream().mapToDouble(Score::totalOrNaN).toArray();
                }
            } catch (JudgeException failed) {
                throw new DataException(String.valueOf(failed.getMessage()), failed);
            }
        });
    }

    @Override public void close() { Resources.close(owned); }
}
