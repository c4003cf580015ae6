package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScorerAnswersTest {
    private static final String WITH_CALLS = "{% for turn in messages %}{{ turn.role }}: {{ turn.reasoning_content }}"
            + "{{ turn.content }}{% for call in turn.tool_calls or [] %}<tool_call>{{ call.function | tojson }}"
            + "</tool_call>{{ call.id }}{% endfor %}{{ '.' }}{% endfor %}";
    private static final Passage PROMPT = new Passage.Dialogue(List.of(Message.user("Where?")),
            List.of(Map.of("type", "function", "function", Map.of("name", "find"))));

    private final Tokenizer tokenizer = Tokenizer.load(Golden.path("runs", "init"));

    private ExampleEncoder encoder(String form, String reasoning) {
        ScorerInput input = ScorerInput.PLAIN.with("reasoning", reasoning);
        return ExampleEncoder.forScores(tokenizer,
                Optional.of(form.equals("calls") ? ChatTemplate.parse(WITH_CALLS) : ChatTemplate.named("chatml")),
                EncodeOptions.of(1024), switch (form) {
                    case "text" -> input.with("format", form);
                    case "frame" -> input.with("frame", "Q {prompt} A {answer}.");
                    default -> input;
                });
    }

    private String read(ExampleEncoder encoder, Message answer) {
        Sample row = Sample.labelled(PROMPT, new Passage.Dialogue(List.of(answer)), Label.SCORE, 0);
        int[] ids = encoder.encode(row, DataKind.GRADED).sequence(0).ids();
        assertThat(encoder.encode(encoder.scored(row), DataKind.GRADED).sequence(0).ids()).isEqualTo(ids);
        return tokenizer.decode(ids);
    }

    @ParameterizedTest
    @ValueSource(strings = {"calls", "chatml", "text", "frame"})
    void allWaysToWriteAnAnswerGiveOneText(String form) {
        for (String reasoning : List.of("never", "always")) {
            ExampleEncoder encoder = encoder(form, reasoning);
            Message reply = Message.assistant("Here").withReasoning("Ponder");
            String text = read(encoder, reply);
            String call = read(encoder,
                    reply.withToolCalls(List.of(new Message.Call("x", "find", Map.of("q", "lamp")))));
            assertThat(text.contains("Ponder")).isEqualTo(reasoning.equals("always"));
            assertThat(call).contains("Here", "lamp");
            for (String start : List.of(" <think>\nPonder\n</think>\n\n", "Ponder\n</think>\n",
                    "[THINK]Ponder[/THINK]")) {
                assertThat(read(encoder, Message.assistant(start + "Here"))).isEqualTo(text);
                assertThat(read(encoder, Message.assistant(start
                        + "Here\n<tool_call>\n{\"name\": \"find\", \"arguments\": {\"q\": \"lamp\"}}\n</tool_call>")))
                        .isEqualTo(call);
            }
            assertThat(read(encoder, Message.assistant("<think>Ponder")))
                    .isEqualTo(read(encoder, Message.assistant("").withReasoning("Ponder")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Write <think>a</think> first", "End it with `</think>`", "The tag </think> ends it"})
    void aMentionedTagIsText(String answer) {
        assertThat(read(encoder("text", "never"), Message.assistant(answer))).contains(answer);
    }

    @Test
    void stepsAndModelsWithoutARecordedChoiceKeepTheirText() {
        String answer = "<think>a</think>b";
        Sample steps = Sample.labelled(PROMPT, new Passage.Plain(answer), Label.CORRECT, 1);

        assertThat(read(encoder("text", "auto"), Message.assistant(answer))).contains(answer);
        assertThat(encoder("text", "never").scored(steps)).isEqualTo(steps);
    }

    @Test
    void aPairThatDiffersOnlyInItsReasoningNamesTheSetting() {
        Sample pair = Sample.pair(PROMPT, Passage.assistant("<think>a</think>c"),
                Passage.assistant("<think>b</think>c"));

        assertThatThrownBy(() -> encoder("calls", "never").encode(pair, DataKind.PREFERENCES))
                .hasMessageContaining("reasoning=always");
        assertThat(encoder("calls", "always").encode(pair, DataKind.PREFERENCES).sequences()).hasSize(2);
    }
}
