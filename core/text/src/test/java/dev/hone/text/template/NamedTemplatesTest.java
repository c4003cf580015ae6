package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exact text of the named prompt forms, {@code ⏎} for a line break. */
class NamedTemplatesTest {
    private static final List<Message> TALK = List.of(Message.user("Q1"), Message.assistant("A1"), Message.user("Q2"),
            Message.assistant("A2"));

    private static RenderedText render(String name, List<Message> messages, ChatTemplate.Options options) {
        return ChatTemplate.named(name).withSpecialTokens(Map.of("eos_token", "</s>", "pad_token", "<pad>"))
                .render(messages, options);
    }

    private static String shown(String name, List<Message> messages) {
        return render(name, messages, ChatTemplate.Options.WHOLE).text().replace('\n', '⏎');
    }

    /** A prompt is the beginning of the whole, which tokens that are shared between answers need. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hh               | ⏎⏎Human: Q1⏎⏎Assistant: A1</s>⏎⏎Human: Q2⏎⏎Assistant: A2</s>
            human-assistant  | ###Human: Q1###Assistant: A1</s>###Human: Q2###Assistant: A2</s>
            question-answer  | Question: Q1⏎⏎Answer: A1</s>⏎⏎Question: Q2⏎⏎Answer: A2</s>
            safe-rlhf        | BEGINNING OF CONVERSATION: USER: Q1 ASSISTANT:A1</s>USER: Q2 ASSISTANT:A2</s>
            open-assistant   | <#prompter#>Q1</s><#assistant#>A1</s><#prompter#>Q2</s><#assistant#>A2</s>
            rwkv             | User: Q1⏎⏎Assistant: A1</s>⏎⏎User: Q2⏎⏎Assistant: A2</s>
            bob-alice        | Bob: Q1⏎⏎Alice: A1</s>⏎⏎Bob: Q2⏎⏎Alice: A2</s>
            rwkv-instruct    | Instruction: Q1⏎⏎Response: A1</s>⏎⏎Instruction: Q2⏎⏎Response: A2</s>
            t5               | Q1⏎A1⏎Q2</s><pad>A2</s>
            tldr             | Q1⏎TL;DR: A1</s>Q2⏎TL;DR: A2</s>
            summarize        | Summarize: Q1⏎A1</s>Summarize: Q2⏎A2</s>
            translate-english-german | translate English to German: Q1⏎A1</s>translate English to German: Q2⏎A2</s>
            sentence-with    | generate a sentence with: Q1.⏎A1</s>generate a sentence with: Q2.⏎A2</s>""")
    void dialogues(String name, String expected) {
        String text = expected.replace('#', name.equals("open-assistant") ? '|' : '#');
        assertThat(shown(name, TALK)).isEqualTo(text);
        String prompt = render(name, TALK.subList(0, 3), ChatTemplate.Options.PROMPT).text();
        RenderedText whole = render(name, TALK, ChatTemplate.Options.WHOLE);
        assertThat(whole.text()).startsWith(prompt);
        assertThat(whole.generated().getLast().start()).isEqualTo(prompt.length());
        assertThat(whole.generated().getLast().end()).isEqualTo(whole.text().length());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hh             | S⏎⏎Human: Q1
            open-assistant | <#system#>S</s><#prompter#>Q1</s>
            rwkv           | System: S⏎⏎User: Q1
            bob-alice      | System: S⏎⏎Bob: Q1""")
    void systemMessages(String name, String expected) {
        assertThat(shown(name, List.of(Message.system("S"), Message.user("Q1")))).isEqualTo(expected.replace('#', '|'));
    }

    @ParameterizedTest
    @CsvSource({"question-answer", "safe-rlhf", "rwkv-instruct", "tldr", "summarize", "translate-english-german",
            "sentence-with"})
    void formsWithoutAPlaceForASystemMessageSaySo(String name) {
        assertThatThrownBy(() -> shown(name, List.of(Message.system("S"), Message.user("Q1"))))
                .isInstanceOf(TemplateException.class).hasMessageContaining(name + " has no place for the role system");
    }

    @ParameterizedTest
    @CsvSource({"rwkv, User: Q⏎⏎Assistant: A⏎⏎User: Q", "rwkv-instruct, Instruction: Q⏎⏎Response: A⏎⏎Instruction: Q"})
    void anEndTokenThatIsABlankLinePartsTurnsItself(String name, String expected) {
        ChatTemplate template = ChatTemplate.named(name).withSpecialTokens(Map.of("eos_token", "\n\n"));
        List<Message> chat = List.of(Message.user("Q"), Message.assistant("A"), Message.user("Q"));
        assertThat(template.render(chat, ChatTemplate.Options.WHOLE).text().replace('\n', '⏎')).isEqualTo(expected);
    }

    @Test
    void whatRowsSayBesideTheContent() {
        Message asked = new Message(Role.USER, "I\n\nX", Map.of("instruction", "I", "input", "X"));
        assertThat(shown("alpaca", List.of(asked, Message.assistant("A")))).isEqualTo(
                "Below is an instruction that describes a task, paired with an input that provides further context. Write a"
                        + " response that appropriately completes the request.⏎⏎### Instruction:⏎I⏎⏎### Input:⏎X⏎⏎### Response:⏎A</s>");
        assertThat(shown("rwkv-instruct", List.of(asked))).isEqualTo("Instruction: I⏎⏎Input: X");
        assertThat(shown("rwkv", List.of(Message.user("a\n\nb"),
                new Message(Role.ASSISTANT, "A", Map.of("reasoning_content", "R")))))
                .isEqualTo("User: a⏎b⏎⏎Assistant: <think>⏎R⏎</think>⏎A</s>");
        assertThat(shown("open-assistant", List.of(new Message(Role.ASSISTANT, "A", Map.of("properties", "lang: en")))))
                .isEqualTo("<|system|>lang: en⏎</s><|assistant|>A</s>");
    }

    /** The texts are those of transformers with the published templates, and of FastChat for Vicuna. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            llama3  ; A1<|eot_id|>    ; <s>[system]S<|eot_id|>[user]Q1<|eot_id|>[assistant]A1<|eot_id|>[user]Q2<|eot_id|>[assistant]
            mistral ; ' A1</s>'       ; <s> [INST] S⏎⏎Q1 [/INST] A1</s> [INST] Q2 [/INST]
            gemma   ; A1<end_of_turn> ; <s>{user⏎S⏎⏎Q1}⏎{model⏎A1}⏎{user⏎Q2}⏎{model⏎
            vicuna  ; ' A1</s>'       ; <s>S USER: Q1 ASSISTANT: A1</s>USER: Q2 ASSISTANT:""")
    void templatesOfPublishedModels(String name, String trained, String expected) {
        String text = expected.replaceAll("\\[([a-z]+)]", "<|start_header_id|>$1<|end_header_id|>⏎⏎")
                .replace("{", "<start_of_turn>").replace("}", "<end_of_turn>").replace('⏎', '\n');
        ChatTemplate template = ChatTemplate.named(name)
                .withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>"));
        RenderedText found = template.render(
                Stream.concat(Stream.of(Message.system("S")), TALK.stream().limit(3)).toList(),
                ChatTemplate.Options.PROMPT);
        assertThat(found.text()).isEqualTo(text);
        assertThat(found.generated()).extracting(span -> text.substring(span.start(), span.end()))
                .containsExactly(trained);
        String standard = "A chat between a curious user and an artificial intelligence assistant. The assistant gives"
                + " helpful, detailed, and polite answers to the user's questions. ";
        assertThat(template.render(TALK.subList(0, 3), ChatTemplate.Options.PROMPT).text()).isEqualTo(text
                .replace("<s>S ", "<s>" + standard).replace("S\n\nQ1", "Q1")
                .replaceFirst("<\\|\\w+\\|>system[^S]*S<\\|eot_id\\|>", ""));
    }
}
