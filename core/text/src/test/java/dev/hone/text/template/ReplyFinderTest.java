package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replies in templates without generation marks: what is trained on stands between ⟦ and ⟧. */
class ReplyFinderTest {
    private static final List<Message> WITH_CALL = List.of(Message.user("Sum?"),
            Message.assistant("").withToolCalls(List.of(new Message.Call("a", "add", Map.of()))),
            new Message(Role.TOOL, "4"), Message.assistant("Four."));
    private static final Message THOUGHT = new Message(Role.ASSISTANT, "Four.", Map.of("reasoning_content", "2 + 2"));
    private static final List<Message> TALK = List.of(Message.user("Sum?"), THOUGHT, Message.user("Sure?"),
            new Message(Role.ASSISTANT, "Yes.", Map.of("reasoning", "I count")));
    private static final String LOOP = "{% for m in messages %}";

    private static String learned(String source, List<Message> messages) {
        ConversationRenderer renderer = ConversationRenderer
                .of(ChatTemplate.parse(source).withSpecialTokens(Map.of("eos_token", "</s>")));
        RenderedText rendered = renderer.render(messages, false);
        StringBuilder text = new StringBuilder(rendered.text());
        for (Span span : new ReplySpans(renderer, messages, rendered).all().reversed()) {
            text.insert(span.end(), '⟧').insert(span.start(), '⟦');
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            # words without special tokens
            {{ 'A: ' if m.role == 'assistant' else 'Q: ' }}{{ m.content }}. {% endfor %}{{ 'A: ' if add_generation_prompt }} ¦ \
            `Q: Sum?. A: ⟦Four.. ⟧Q: Sure?. A: ⟦Yes.. ⟧`
            # texts that are cut and changed
            <|{{ m.role }}|>{{ m.content|trim('.')|upper }}</s>{% endfor %}{{ '<|assistant|>' if add_generation_prompt }} ¦ \
            <|user|>SUM?</s><|assistant|>⟦FOUR</s>⟧<|user|>SURE?</s><|assistant|>⟦YES</s>⟧
            # the mark of the next turn ends a reply
            <|{{ m.role }}|>{{ m.content }}{% endfor %}{{ '<|assistant|>' if add_generation_prompt }} ¦ \
            <|user|>Sum?<|assistant|>⟦Four.<|user|>⟧Sure?<|assistant|>⟦Yes.⟧
            # an end of the whole conversation, and a count of its turns
            {{ messages|length if loop.first }}<{{ m.role }}>{{ m.content }}<end>{% endfor %}{{ '<assistant>' if add_generation_prompt else '</s>' }} ¦ \
            4<user>Sum?<end><assistant>⟦Four.<end>⟧<user>Sure?<end><assistant>⟦Yes.<end></s>⟧
            # a prompt is always open
            [{{ m.role }}] {{ m.content }}</s>{% endfor %}[assistant]  ¦ \
            [user] Sum?</s>[assistant]⟦ Four.</s>⟧[user] Sure?</s>[assistant]⟦ Yes.</s>⟧[assistant]
            # reasoning in the newest reply alone, which the prompt opens
            <{{ m.role }}>{{ '<think>' ~ m.thinking ~ '</think>' if loop.last and m.thinking }}{{ m.content }}</s>{% endfor %}{{ '<assistant><think>' if add_generation_prompt }} ¦ \
            <user>Sum?</s><assistant>⟦Four.</s>⟧<user>Sure?</s><assistant><think>⟦I count</think>Yes.</s>⟧
            # the question ends with the prompt, which closes the reasoning of earlier replies
            {% if m.role == 'user' %}<user>{{ m.content }}</s>{% if add_generation_prompt or not loop.last %}<assistant>{{ '<think>' if loop.revindex < 3 else '</think>' }}{% endif %}\
            {% else %}{{ m.thinking ~ '</think>' if loop.last }}{{ m.content }}</s>{% endif %}{% endfor %} ¦ \
            <user>Sum?</s><assistant></think>⟦Four.</s>⟧<user>Sure?</s><assistant><think>⟦I count</think>Yes.</s>⟧
            # a prompt that closes an empty thinking block, as every reply has one
            <{{ m.role }}>{{ '<think>' ~ m.reasoning_content ~ '</think>' if m.role == 'assistant' }}{{ m.content }}</s>{% endfor %}\
            {{ '<assistant><think></think>' if add_generation_prompt }} ¦ \
            <user>Sum?</s><assistant><think>2 + 2</think>⟦Four.</s>⟧<user>Sure?</s><assistant><think>I count</think>⟦Yes.</s>⟧
            """)
    void repliesAreFoundInTheWholeText(String body, String expected) {
        assertThat(learned(LOOP + body, TALK)).isEqualTo(expected);
    }

    @Test
    void onlyTheFirstWordsOfAReplyCount() {
        String summary = LOOP + "<{{ m.role }}>{{ m.content }}</s>{% endfor %}"
                + "{{ '<assistant>' if add_generation_prompt }}{{ '<note>' ~ messages[1].content if messages|length > 3 }}";
        assertThat(learned(summary, TALK))
                .startsWith("<user>Sum?</s><assistant>⟦Four.</s>⟧<user>Sure?</s><assistant>⟦Yes.");
    }

    @Test
    void aCallKeepsItsOwnEndToken() {
        String source = LOOP
                + "<start>{{ m.role }}:{{ m.content }}{% if m.tool_calls %}{{ m.tool_calls[0].function.name }}"
                + "<call>{% else %}<end>{% endif %}{% endfor %}{{ '<start>assistant:' if add_generation_prompt }}";
        assertThat(learned(source, WITH_CALL)).isEqualTo("<start>user:Sum?<end><start>assistant:⟦add<call>⟧"
                + "<start>tool:4<end><start>assistant:⟦Four.<end>⟧");
    }

    @Test
    void aCallThatIsNotWrittenDoesNotJoinTheNextReply() {
        String source = LOOP + "{% if m.role != 'tool' %}<{{ m.role }}>{{ m.content }}{{ '</s>' if loop.last and"
                + " m.role == 'assistant' else '<end>' }}{% endif %}{% endfor %}"
                + "{{ '<assistant><think>' if add_generation_prompt }}";
        assertThat(learned(source, WITH_CALL)).isEqualTo("<user>Sum?<end><assistant>⟦<end>⟧<assistant>⟦Four.</s>⟧");
    }

    @Test
    void repliesInARowAndEmptyOnes() {
        String source = LOOP
                + "<{{ m.role }}>{{ m.content }}</s>{% endfor %}{{ '<assistant>' if add_generation_prompt }}";
        List<Message> talk = List.of(Message.assistant("Hello."), Message.user("Hi."), Message.assistant("One."),
                Message.assistant("Two."), Message.user(""), Message.assistant(""), Message.user("Bye."));
        assertThat(learned(source, talk)).isEqualTo("<assistant>⟦Hello.</s>⟧<user>Hi.</s><assistant>⟦One.</s>⟧"
                + "<assistant>⟦Two.</s>⟧<user></s><assistant>⟦</s>⟧<user>Bye.</s>");
    }

    @Test
    void turnsThatATemplateJoins() {
        String joined = "{% set ns = namespace(role='') %}" + LOOP
                + "{{ ('<end>' if ns.role) ~ '<' ~ m.role ~ '>' if m.role != ns.role else '\\n' }}{{ m.content }}"
                + "{% set ns.role = m.role %}{% endfor %}<end>{{ '<assistant>' if add_generation_prompt }}";
        List<Message> talk = List.of(Message.user("Hi."), Message.assistant("One."), Message.assistant("Two."),
                Message.user("Bye."), Message.assistant("Bye."));
        assertThat(learned(joined, talk).replace("⟧⟦", ""))
                .isEqualTo("<user>Hi.<end><assistant>⟦One.\nTwo.<end>⟧<user>Bye.<end><assistant>⟦Bye.<end>⟧");
    }
}
