package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.AddedTokens;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stop strings count only outside of reasoning, also if special tokens mark it. In the tables, ~ is a line break. */
class StopRuleTest {
    @TempDir
    private static Path folder;
    private static ReplyDecoder replies;

    @BeforeAll
    static void open() throws IOException {
        try (Stream<Path> files = Files.list(Golden.path("tokenizers", "qwen_bytelevel"))) {
            for (Path file : files.toList()) { Files.copy(file, folder.resolve(file.getFileName())); }
        }
        AddedTokens.add(folder, List.of("[THINK]", "[/THINK]"), _ -> true, Map.of());
        replies = new ReplyDecoder(Tokenizer.load(folder), ChatTemplate.parse("{% for m in messages %}{{ m.role }}:"
                + "{{ '[THINK]' ~ m.thinking ~ '[/THINK]' if m.thinking }}{{ m.content }}{% endfor %}").replyFormat());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Q:        | <think>a~~b</think>~~Four~~Q: next | ~~       | STOP_STRING | a~~b | Four
            Q:<think> | a Q: b</think>Four Q: next         | ' Q:'    | STOP_STRING | a Q: b | Four
            Q:        | [THINK]a.b[/THINK]Four. More       | .        | STOP_STRING | a.b  | Four
            Q:[THINK] | a.b[/THINK]Four. More              | .        | STOP_STRING | a.b  | Four
            Q:        | ~<think>a</think>Four~Five         | ~        | STOP_STRING | a    | Four
            Q:        | Four~Five                          | ~        | STOP_STRING | ''   | Four
            Q:        | <think>a.b and on                  | .        | LENGTH      | a.b and on | ''
            Q:        | <think>a</think>Four               | </think> | STOP_STRING | a    | ''
            """)
    void stopsOutsideOfReasoning(String question, String completion, String string, StopReason expected,
            String reasoning, String answer) {
        Tokenizer tokenizer = replies.tokenizer();
        StopRule rule = new StopRule(
                new StoppingCriteria(Set.of(), List.of(string.replace('~', '\n')), Optional.of(replies)),
                Optional.of(tokenizer::decodeWithoutSpecialTokens));
        int[] prompt = tokenizer.encode(question);
        int[] all = tokenizer.encode(completion.replace('~', '\n'));
        int count = 1;
        while (rule.reason(prompt, all, count, all.length).isEmpty()) { count++; }
        int[] ids = Arrays.copyOf(all, count);
        assertThat(rule.reason(prompt, ids, count, all.length)).contains(expected);
        ReplyParts parts = replies.read(new Rollout(0, 0, prompt, ids, new float[count], new float[count], List.of(),
                expected, rule.text(prompt, ids, expected)));
        assertThat(parts.reasoning()).isEqualTo(reasoning.replace('~', '\n'));
        assertThat(parts.answer()).isEqualTo(answer);
    }
}
