package dev.hone.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewardInputTest {
    private static Rollout rollout(Optional<String> text) {
        return new Rollout(3, 2, new int[]{9},
                new int[]{5, 6}, new float[]{-1, -2}, new float[]{-1, -2}, List.of(),
                StopReason.LENGTH, text);
    }

    @Test
    void takesWhatTheEngineMade() {
        RewardInput input = RewardInput.of(List.of(Message.system("Be brief."), Message.user("Two?")),
                rollout(Optional.of("2")), Map.of("answer", "2"));
        assertThat(input.prompt()).isEqualTo("Be brief.\nTwo?");
        assertThat(input.completion()).isEqualTo("2");
        assertThat(input.completionIds()).containsExactly(5, 6);
        assertThat(input.logProbs()).containsExactly(-1, -2);
        assertThat(input.stop()).isEqualTo(StopReason.LENGTH);
        assertThat(input.sample()).isEqualTo(2);
        assertThat(input.fact("answer")).contains("2");
        assertThat(input.fact("other")).isEmpty();
    }

    @Test
    void refusesARolloutWithoutWords() {
        assertThatThrownBy(() -> RewardInput.of(List.of(), rollout(Optional.empty()), Map.of()))
                .hasMessageContaining("prompt 3").hasMessageContaining("TokenText");
    }

    /** In these texts ~ is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '#', value = {"Two?<|end|>assistant: <think>~ # a</think>b # <think>~a</think>b",
            "<think> # a # a", "Two? # a</think>b # a</think>b",
            "<assistant>~<think>~ # a</think>b # <think>~a</think>b",
            "<assistant>~ # a # a", "<|im_start|>assistant~<think>~~</think>~~ # b # <think>~~</think>~~b",
            "assistant~</think>~~ # b # b", "a < b > # c # c"})
    void aReplyHasTheTagsThatItsPromptOpened(String prompt, String completion, String reply) {
        assertThat(RewardInput.text("", completion, Map.of()).after(prompt.replace('~', '\n')).reply())
                .isEqualTo(reply.replace('~', '\n'));
    }
}
