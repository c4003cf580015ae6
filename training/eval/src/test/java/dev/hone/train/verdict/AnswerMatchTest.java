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
    void structuredAnswersAreRecognised(String answer, boolean structured) {
        assertThat(AnswerForm.isStructured(answer)).isEqualTo(structured);

    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SHORT      | red                | It is red, of course.                      | true
            SHORT      | red                | It is reddish.                             | false
            SHORT      | 7                  | There are 7 of them.                       | true
            SHORT      | 7                  | It is -7.                                  | false
            LONG       | 3 + 4 = 7 #### 7   | We add both numbers, so the answer is 7.   | true
            LONG       | 3 + 4 = 7 #### 7   | 3 + 4 = 8 #### 8                           | false
            LABELS     | billing            | <think>shipping?</think>That is billing.   | true
            LABELS     | billing            | Shipping or billing.                       | false
            LABELS     | billing            | billing error                              | false
            STRUCTURED | {"a": 1}           | Here you are: { "a":1 } Anything else?     | true
            STRUCTURED | SELECT a FROM t    | Use ```sql select a from t; ```            | true
            STRUCTURED | SELECT a FROM t    | SELECT a FROM t WHERE b                    | false
            """)
    void theAnswerIsFoundInAReply(AnswerForm form, String expected, String reply, boolean right) {
        assertThat(new AnswerMatch(form, List.of("billing", "billing error", "shipping"))
                .isRight(ReplyFormat.DEFAULT.read(reply), ReplyFormat.DEFAULT.read(expected))).isEqualTo(right);
    }

    @Test
    void theBuiltInSetsAreDisjointAndGiveNoAnswerAway() {
        List<GeneralQuestions.Question> all = Stream.of(GeneralQuestions.VERDICT, GeneralQuestions.TUNING)
                .flatMap(name -> GeneralQuestions.builtIn(name, true).stream()).toList();
        assertThat(all).hasSize(76).doesNotHaveDuplicates()
                .noneMatch(each -> AnswerMatch.contains(each.text(), each.answers()));
    }
}
