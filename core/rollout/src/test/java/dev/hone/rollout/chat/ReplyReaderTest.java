package dev.hone.rollout.chat;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.Token;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParser;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyReaderTest {
    private static final Tokenizer TOKENIZER = Tokenizer.load(Golden.path("tokenizers", "gpt2_bytelevel"));

    /** What is streamed, put together, is the whole reply, and nothing of a mark or a stop text ever appears. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', ignoreLeadingAndTrailingWhitespace = false, textBlock = """
            Just text, 1 < 2.|false||Just text, 1 < 2.
            <think>\u2028Hm.</think>\u2028\u2028It is 4.|false|Hm.|It is 4.
            Hm, so</think>It is 4.|true|Hm, so|It is 4.
            <think>The END?</think>No END|false|The END?|`No `
            <think>never ends|false|never ends|``
            Some <b>text</b> END and more|false||`Some <b>text</b> `
            I look.\u2028<tool_call>{"name": "f", "arguments": {}}</tool_call>|false||I look.
            {"name": "f", "arguments": {}}|false||``
            {"a": 3}|false||{"a": 3}""")
    void tellsTheParts(String written, boolean thinking, String reasoning, String text) {
        String reply = written.replace('\u2028', '\n');
        ReplyDecoder decoder = new ReplyDecoder(TOKENIZER, ReplyFormat.DEFAULT.withTools(List.of(Map.of("name", "f"))));
        ReplyReader reader = new ReplyReader(
                new ReplyReader.Form(decoder, Set.of(0), List.of("END"), thinking ? "<think>" : "", ""));
        StringBuilder streamed = new StringBuilder();
        StringBuilder thoughts = new StringBuilder();
        int[] ids = TOKENIZER.encode(reply);
        for (int id : ids) {
            ReplyParser.Delta delta = reader.add(new Token(id, 0, 0, new int[0], new float[0], 0));
            streamed.append(delta.text());
            thoughts.append(delta.reasoning());
        }
        Map.Entry<ReplyParser.Delta, Reply> end = reader
                .finish(new Rollout(0, 0, new int[]{1}, ids, new float[0], new float[0], List.of(),
                        reply.contains("END") ? StopReason.STOP_STRING : StopReason.COMPLETE, Optional.empty()));
        assertThat(streamed + end.getKey().text()).isEqualTo(text).isEqualTo(end.getValue().text());
        assertThat((thoughts + end.getKey().reasoning()).strip()).isEqualTo(reasoning == null ? "" : reasoning);
        assertThat(end.getValue().end()).isEqualTo(reply.contains("\"f\"") ? Reply.End.TOOL_CALLS : Reply.End.STOP);
    }
}
