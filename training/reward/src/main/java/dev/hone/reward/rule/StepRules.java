package dev.hone.reward.rule;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;

/** Rewards for visible reasoning, with the names of open-r1. */
public final class StepRules {
    private StepRules() {}

    /**
     * The share of tags that occur exactly once and on a separate line: for {@code think,answer} a quarter for each of
     * the four tags.
     */
    @SettingGroup("tag_count")
    public record TagCount(
            @Setting(value = "think,answer", doc = "Names of the tags, in their order.")
            List<String> tags) implements RewardFunction {
        public TagCount {
            tags = List.copyOf(tags);
            new Checks().require(!tags.isEmpty(), "tags", tags, "names of tags, without < and >").done();
        }

        @Override public Score score(RewardInput input) {
            String text = input.reply();
            long found = IntStream.range(0, tags.size())
                    .mapToLong(i -> once(text, (i == 0 ? "" : "\n") + "<" + tags.get(i) + ">\n")
                            + once(text, "\n</" + tags.get(i) + ">" + (i == tags.size() - 1 ? "" : "\n")))
                    .sum();
            return Score.of(found / (2.0 * tags.size()));
        }

        private static int once(String text, String part) {
            int first = text.indexOf(part);
            return first >= 0 && text.indexOf(part, first + part.length()) < 0 ? 1 : 0;
        }
    }

    /** The number of marked steps ("Step 1:", list items, "First,") divided by {@code steps}, at most 1. */
    @SettingGroup("reasoning_steps")
    public record ReasoningSteps(
            @Setting(value = "3", min = 1, doc = "Number of steps needed for the full reward.")
            int steps) implements RewardFunction {
        private static final Pattern STEP = Pattern
                .compile("Step \\d+:|\\A\\d+\\.|\\n[-*]|(?:First|Second|Next|Finally),");

        @Override public Score score(RewardInput input) {
            return Score.of(Math.min(1, STEP.matcher(input.completion()).results().count() / (double) steps));
        }
    }
}
