package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.text.template.ReplyFormat;
import dev.hone.train.task.AnswerForm;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerMatchTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            27 days.         | 27  Days      | true
            7                | -7            | false
            25               | 2.5           | false
            [3, 1, 2]        | [3,1,2]       | true
            [3, 1, 2]        | 3             | false
            {"a": 1, "b": 2} | {"b":2,"a":1} | true
            {"a": "X"}       | {"a": "x"}    | false
            {"a": 1}         | {"a": 1} more | false
            """)
    void onlyTheFormMayDiffer(String expected, String reply, boolean equal) {
        assertThat(AnswerMatch.key(ReplyFormat.DEFAULT.read(expected))
                .equals(AnswerMatch.key(ReplyFormat.DEFAULT.read(reply)))).isEqualTo(equal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {"team": "billing"}      | true
            {'team': 'billing'}      | true
            <team>billing</team>     | true
            [play(genre="jazz")]     | true
            shop.refund(7)           | true
            Ask billing (room 7)     | false
            [1] explains the refund. | false
            """)
    void theRulesAndTheVerdictAgreeOnStructuredAnswers(String answer, boolean structured) {
        assertThat(AnswerForm.isStructured(answer)).isEqualTo(structured);
        assertThat(AnswerMatch.isStructured(ReplyFormat.DEFAULT.read(answer))).isEqualTo(structured);
    }

    @Test
    void theBuiltInSetsAreDisjointAndGiveNoAnswerAway() {
        List<GeneralQuestions.Question> all = Stream.of(GeneralQuestions.VERDICT, GeneralQuestions.TUNING)
                .flatMap(name -> GeneralQuestions.builtIn(name, true).stream()).toList();
        assertThat(all).hasSize(76).doesNotHaveDuplicates()
                .noneMatch(each -> AnswerMatch.contains(each.text(), each.answers()));
    }
}
