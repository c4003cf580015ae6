package shop;

import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardPlugin;
import dev.hone.reward.Score;

/** A reward that the command finds in this project's jar. */
public class Brief implements RewardPlugin {
    @Override public String name() { return "brief"; }

    @Override public Score score(RewardInput input) { return Score.of(-input.answer().length()); }
}
