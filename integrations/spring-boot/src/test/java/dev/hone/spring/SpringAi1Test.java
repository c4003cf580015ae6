package dev.hone.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.function.FunctionToolCallback;

class SpringAi1Test {
    /** Under Spring AI 1.1, replies to such options are not recorded. */
    @Test
    void findsOfferedTools() {
        assertThat(SpringAi1.offersTools(ToolCallingChatOptions.builder()
                .toolCallbacks(FunctionToolCallback.builder("time", () -> "nine").build()).build())).isTrue();
        assertThat(SpringAi1.offersTools(ToolCallingChatOptions.builder().build())).isFalse();
        assertThat(SpringAi1.offersTools(ChatOptions.builder().build())).isFalse();
    }
}
