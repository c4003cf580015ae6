package dev.hone.rollout.chat;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;

class PromptsTest {
    @Test
    void theBeginningOfAReplyKeepsTheTokensOfThePrompt() {
        Tokenizer tokenizer = Tokenizer.load(Golden.root().resolve("tokenizers/qwen_bytelevel"));
        assertThat(tokenizer.encode(".\n")).hasSize(1);
        int[] ids = Prompts.of(tokenizer, Optional.empty(), 4096).encode(new Prompts.Written("Yes.", List.of()),
                "\nNo");
        assertThat(ids).startsWith(tokenizer.encode("Yes."));
        assertThat(tokenizer.decode(ids)).isEqualTo("Yes.\nNo");
    }
}
