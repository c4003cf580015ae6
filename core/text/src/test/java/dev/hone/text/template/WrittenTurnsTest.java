package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrittenTurnsTest {
    private static final WrittenTurns TURNS = WrittenTurns.of(ConversationRenderer.of(ChatTemplate
            .parse("""
                    {%- for m in messages %}{{ '%% ' if m.role == 'user' else '@@ ' }}{{ m.content }}{{ '<stop>' }}{% endfor %}""")));

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            <|im_start|>system⏎Be brief.<|im_end|>⏎<|im_start|>user⏎Hi<|im_end|>⏎<|im_start|>assistant⏎ ¦ system: Be brief. | user: Hi
            <s>[INST] <<SYS>>⏎Be brief.⏎<</SYS>>⏎⏎Hi [/INST] Yes </s><s>[INST] More [/INST]    ¦ system: Be brief. | user: Hi | assistant: Yes | user: More
            <bos><start_of_turn>user⏎Hi<end_of_turn>⏎<start_of_turn>model⏎Yes<end_of_turn>⏎    ¦ user: Hi | assistant: Yes
            <|user|>⏎Hi</s>⏎                                                                    ¦ user: Hi
            <｜begin▁of▁sentence｜><｜User｜>Hi<｜Assistant｜>                                       ¦ user: Hi
            ### Instruction:⏎Hi⏎⏎### Response:                                                  ¦ user: Hi
            # texts that only speak of marks
            <|im_start|>user⏎Hi                                                                 ¦ ``
            <|im_start|>user⏎Hi<|im_end|> is what the log has. Why?                             ¦ ``
            What does [INST] Hi [/INST] mean?                                                   ¦ ``
            USER: is a word here.                                                               ¦ ``
            ### Instruction: write a poem                                                       ¦ ``
            """)
    void onlyWholeConversationsAreRead(String text, String turns) {
        assertThat(TURNS.read(text.replace('⏎', '\n')).orElse(List.of()).stream().map(WrittenTurnsTest::shown)
                .collect(Collectors.joining(" | "))).isEqualTo(turns);
    }

    @ParameterizedTest
    @CsvSource({"Answer briefly.", "Last Another Answer Question"})
    void aSavedSystemPromptDoesNotHideTheMarkers(String system) {
        ChatTemplate template = ChatTemplate.parse("{% for m in messages %}<{{ m.role }}>{{ m.content }}<stop>{% endfor"
                + " %}{% if add_generation_prompt %}<assistant>{% endif %}").withDefaults(system);
        assertThat(WrittenTurns.of(ConversationRenderer.of(template)).read("<user>Hi<stop><assistant>Yes<stop>"))
                .contains(List.of(Message.user("Hi"), Message.assistant("Yes")));
    }

    private static String shown(Message turn) { return turn.role().text() + ": " + turn.content(); }

    @ParameterizedTest
    @CsvSource({"Yes<stop>,Yes", "Yes<|im_end|></s>,Yes", "<s>old</s>,<s>old</s>", "a < b,a < b",
            "<b>Yes</b>,<b>Yes</b>"})
    void endTokensAreTakenOff(String text, String words) { assertThat(TURNS.withoutEnd(text)).isEqualTo(words); }
}
