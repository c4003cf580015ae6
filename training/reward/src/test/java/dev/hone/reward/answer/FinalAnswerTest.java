package dev.hone.reward.answer;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FinalAnswerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"\\boxed{\\frac{1}{2}} of it|\\frac{1}{2}", "\\boxed{1} then \\boxed{2}|2",
            "\\boxed{1} and \\boxed{2}|1, 2", "\\boxed 7|7", "\\boxed{\\{1, 2\\}}|\\{1, 2\\}", "a #### 5|5",
            "#### 4 \\boxed{3}|3",
            "The answer is 5|5", "Answer: 5|5", "The answer to the question is: 5|5",
            "So the final answer (in cm) is 5|5",
            "**Answer:** 5|5", "Die richtige Antwort ist 5|5", "Antwort: 5|5", "La réponse est 5|5",
            "La respuesta correcta es 5|5",
            "A resposta é 5|5", "La risposta è 5|5", "Правильный ответ: 5|5", "Ответ — 5|5", "答案是5|5", "答案：5|5",
            "答案应为5|5",
            "答えは5|5", "정답: 5|5", "الجواب هو 5|5", "คำตอบคือ 5|5", "Đáp án là 5|5", "Jawabannya adalah 5|5",
            "Cevap: 5|5"})
    void isMarked(String text, String answer) { assertThat(FinalAnswer.marked(text)).contains(answer); }

    @ParameterizedTest
    @ValueSource(strings = {"To answer this, add 3 and 4: 7 eggs.", "I will answer the question now",
            "The answer is not 5",
            "\\boxed{}", "\\boxed{5", "Two answers exist", "5 is the answer"})
    void isNotMarked(String text) { assertThat(FinalAnswer.marked(text)).isEmpty(); }

    @Test
    void theAnswerMayBeInTheNextLineAndAfterTheReasoning() {
        assertThat(FinalAnswer.marked("**Final Answer:**\n\n42\n")).contains("42");
        assertThat(FinalAnswer.marked("<think>\\boxed{6}?</think>\nThe answer is 7")).contains("7");
        assertThat(FinalAnswer.marked("<think>\\boxed{6}</think>")).contains("6");
    }
}
