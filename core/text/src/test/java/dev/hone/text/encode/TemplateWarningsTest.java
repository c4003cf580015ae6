package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import org.junit.jupiter.api.Test;

/** What is reported of a template that does not fit the data. */
class TemplateWarningsTest {
    private static final String HEAD = "{% for m in messages %}<|{{ m.role }}|>";
    private static final Optional<ChatTemplate> PLAIN = Optional
            .of(ChatTemplate.parse(HEAD + "{{ m.content.split('</think>')[-1] }}<end>{% endfor %}"));

    private static Dataset dataset(Sample... samples) {
        return new Dataset(List.of(samples), Mapping.of(new Schema(Shape.MESSAGES, Map.of())), Dataset.Skipped.none());
    }

    private static Sample talk(Message... turns) { return Sample.dialogue(turns); }

    @Test
    void lostReasoningIsCounted() {
        Message thought = new Message(Role.ASSISTANT, "Four.", Map.of("reasoning", "Two and two"));
        Sample inFields = talk(Message.user("Sum?"), thought);
        Sample inText = talk(Message.user("Sum?"), Message.assistant("<think>Two and three</think>Five."));
        Sample without = talk(Message.user("Sum?"), Message.assistant("<think></think>Six."));
        assertThat(LostWords.warning(dataset(without, inFields, inText), PLAIN, true)).hasValueSatisfying(
                warning -> assertThat(warning).contains("2 of 3 rows: the reasoning of replies", "\"Two and two\""));
        assertThat(LostWords.warning(dataset(without), PLAIN, true)).isEmpty();
        Optional<ChatTemplate> whole = Optional
                .of(ChatTemplate.parse(HEAD + "{{ m.thinking }}{{ m.content }}<end>{% endfor %}"));
        assertThat(LostWords.warning(dataset(inFields, inText), whole, true)).isEmpty();
        assertThat(LostWords.warning(dataset(inFields), Optional.empty(), true)).isEmpty();
    }

    @Test
    void reasoningThatIsLostInEarlierRepliesHasItsOwnWayOut() {
        Optional<ChatTemplate> newest = Optional.of(
                ChatTemplate.parse(HEAD + "{{ m.thinking if loop.last }}{{ m.content }}<end>{% endfor %}"));
        Message thought = new Message(Role.ASSISTANT, "Four.", Map.of("thinking", "Two and two"));
        assertThat(LostWords.warning(dataset(talk(Message.user("Sum?"), thought, Message.user("Sure?"),
                new Message(Role.ASSISTANT, "Yes.", Map.of("thinking", "I count")))), newest, true))
                .hasValueSatisfying(warning -> assertThat(warning).contains("the reasoning of earlier replies",
                        "make each reply a separate row"));
    }

    @Test
    void repliesThatATemplateDoesNotWriteAtAll() {
        Optional<ChatTemplate> heads = Optional.of(ChatTemplate.parse(HEAD + "{% endfor %}"));
        assertThat(LostWords.warning(dataset(talk(Message.user("Sum?"), Message.assistant("Four."))), heads, true))
                .hasValueSatisfying(warning -> assertThat(warning).contains("words of replies, words of other turns"));
    }

    @Test
    void textsThatWentThroughATemplateGetTheirTurnsBack() {
        RewrittenSamples samples = new RewrittenSamples(ConversationRenderer.of(PLAIN.orElseThrow()));
        Sample clean = Sample.pair(Passage.user("What do cows eat?"), Passage.assistant("Grass."),
                Passage.assistant("Sand."));
        Sample written = Sample.pair(Passage.user("<|user|>What do cows eat?<end><|assistant|>"),
                Passage.assistant("Grass.<end>"), Passage.assistant("Sand.<end>\n"));
        String head = "<|im_start|>user\nWhat do cows eat?<|im_end|>\n<|im_start|>assistant\n";
        Sample whole = Sample.pair(new Passage.Plain(""), new Passage.Plain(head + "Grass.<|im_end|>"),
                new Passage.Plain(head + "Sand.<|im_end|>"));
        assertThat(samples.plain(written)).isEqualTo(clean);
        assertThat(samples.plain(whole)).isEqualTo(clean);
        assertThat(samples.plain(clean)).isSameAs(clean);
        assertThat(RewrittenSamples.warning(dataset(clean, written), PLAIN))
                .hasValueSatisfying(warning -> assertThat(warning).startsWith("1 of 2 rows already went through"));
        assertThat(RewrittenSamples.warning(dataset(clean), PLAIN)).isEmpty();
    }
}
