package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.text.template.ReplyFormat;
import org.junit.jupiter.api.Test;

class ArenaTest {
    private static Answer answer(double reward, double cost) {
        return new Answer("?", "!", false, Score.of(reward), Map.of("cost", Score.of(cost)),
                ReplyFormat.DEFAULT.read("!").answer());
    }

    @Test
    void eachQuestionCountsByRewardAndCost() {
        List<Answer> answers = List.of(answer(1, -1), answer(2, -3), answer(1, 1), answer(-1, -1), answer(-1, -2),
                answer(-2, -1), answer(0, 5));
        assertThat(Arena.of(answers, Collections.nCopies(7, Optional.of(answer(0, 0)))))
                .hasValue(new Arena(2, 1, 3, 0, 1));
        assertThat(Arena.of(answers, Collections.nCopies(7, Optional.empty()))).isEmpty();
    }
}
