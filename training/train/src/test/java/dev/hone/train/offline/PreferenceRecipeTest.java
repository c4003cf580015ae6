package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.Need;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.api.Test;

class PreferenceRecipeTest {
    /** Each answer has 2 tokens, an end token and a line break without weight; the chosen one also has a user's turn. */
    private static Example pair(boolean sharesPrompt) {
        Encoded chosen = new Encoded(new int[]{1, 2, 3, 10, 11, 0, 9, 7, 7, 12, 0, 9},
                new float[]{0, 0, 0, 1, 1, 1, 0, 0, 0, 1, 1, 0});
        Encoded rejected = new Encoded(new int[]{1, 2, 3, 20, 21, 0, 9}, new float[]{0, 0, 0, 1, 1, 1, 0});
        return new Example(Packer.branched(List.of(chosen, rejected), 3), 3, Map.of()).shared(sharesPrompt);
    }

    @Test
    void readsThePromptButNoUntrainedTokensOfAnAnswer() {
        for (boolean sharesPrompt : List.of(true, false)) {
            Example read = PreferenceRecipe.pair(pair(sharesPrompt), Set.of(Need.PROMPT_TOKENS));
            assertThat(read.sequence(0).weight()).containsExactly(0, 1, 1, 1, 1, 1, 0, 0, 0, 1, 1, 0);
            assertThat(read.packed().trained(0)).isEqualTo(7);
            assertThat(read.packed().trained(1)).isEqualTo(3);
        }
    }

    @Test
    void readsAnswersAloneForOtherObjectives() {
        assertThat(PreferenceRecipe.pair(pair(true), Set.of()).packed().trained(0)).isEqualTo(5);
    }
}
