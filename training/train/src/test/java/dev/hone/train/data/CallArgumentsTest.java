package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CallArgumentsTest {
    private static final String CALL = "{%% for m in messages %%}{%% for c in m.tool_calls %%}{{ 'f' + %s }}{%% endfor %%}{%% endfor %%}";

    @TempDir
    Path folder;

    /** OpenAI writes the arguments as JSON text; what a template expects differs. */
    @Test
    void eachTemplateGetsTheFormThatItWrites() throws IOException {
        Path file = Files.writeString(folder.resolve("a.jsonl"),
                """
                        {"messages": [{"role": "user", "content": "Weather?"}, {"role": "assistant", "content": null, "tool_calls": \
                        [{"type": "function", "function": {"name": "f", "arguments": "{\\"city\\": \\"Rome\\", \\"days\\": [1, 2]}"}}]}]}
                        """);
        Dataset read = DatasetReader.read(List.of(file.toString()), ReadOptions.defaults());
        for (String form : List.of("c.function.arguments | tojson", "c.function.arguments")) {
            ChatTemplate template = ChatTemplate.parse(CALL.formatted(form));
            Dataset fitted = CallArguments.fit(read, Optional.of(template));
            assertThat(template.render(fitted.samples().getFirst().messages(), ChatTemplate.Options.WHOLE).text())
                    .isEqualTo("f{\"city\": \"Rome\", \"days\": [1, 2]}");
        }
    }
}
