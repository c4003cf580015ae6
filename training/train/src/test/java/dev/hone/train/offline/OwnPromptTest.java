package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.offline.SpoiledWins.Version;
import dev.hone.train.settings.Deadline;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import org.junit.jupiter.api.Test;

class OwnPromptTest {
    /** Two prompts share each inn, and differ in the price. */
    private static final List<Answer> ANSWERS = IntStream.range(0, 40)
            .mapToObj(i -> new Answer("name inn" + i / 2 + " price " + i, "inn" + i / 2 + " costs " + i)).toList();

    private static OwnPrompt test(List<Answer> answers, Predicate<Version> liked) {
        return OwnPrompt.of(answers, Deadline.NONE,
                versions -> versions.stream().mapToDouble(each -> liked.test(each) ? 1 : 0).toArray());
    }

    @Test
    void onlyAModelThatReadsTheDetailsWins() {
        assertThat(test(ANSWERS, each -> each.text().endsWith(" " + each.row()))).isEqualTo(new OwnPrompt(40, 1));
        assertThat(test(ANSWERS, each -> each.text().startsWith("inn" + each.row() / 2 + " ")).numbers())
                .containsEntry("own_prompt", 0.5);
    }

    @Test
    void tooFewPromptsGiveNoFigure() {
        assertThat(test(ANSWERS.subList(0, 4), _ -> true).render()).contains("not tested");
    }
}
