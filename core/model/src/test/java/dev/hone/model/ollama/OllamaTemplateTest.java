package dev.hone.model.ollama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.testkit.Shared;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dhone.exports.out=DIR} keeps the results for {@code testing/checks/exports/check.py}, which asks Ollama. */
class OllamaTemplateTest {
    private static final String TURNS = "{% for m in messages %}[{{ m.role }}]{{ m.content }};{% endfor %}";

    private static OllamaTemplate convert(String source, String begin) {
        return new OllamaTemplate(ChatTemplate.parse(source)
                .withSpecialTokens(Map.of("bos_token", begin, "eos_token", "</s>")), begin, GgufArchitecture.LLAMA,
                true);
    }

    private static String complete(String name, String source) throws IOException {
        OllamaTemplate converted = convert(source, "");
        assertThat(converted.warnings()).as(name).isEmpty();
        String out = System.getProperty("hone.exports.out");
        if (out != null) {
            Files.writeString(Files.createDirectories(Path.of(out)).resolve(name + ".jinja"), source);
            Files.writeString(Path.of(out, name + ".instructions"), converted.instructions());
        }
        return converted.instructions();
    }

    @Test
    void theEndOfAFinishedDialogueIsNoPartOfAPrompt() throws IOException {
        assertThat(complete("closed", TURNS + "{{ '[assistant]' if add_generation_prompt else eos_token }}"))
                .contains(";[user]{{ .Content }}", "[system]{{ $.System }}", "\"reply\" }};[assistant]\n")
                .doesNotContain("</s>", ".Tools");
    }

    @Test
    void aRefusedSystemMessageBeginsTheFirstQuestion() throws IOException {
        assertThat(complete("no-system",
                "{% if messages[0].role == 'system' %}{{ raise_exception('no') }}{% endif %}" + TURNS))
                .contains("[user]{{ $.System }}\n\n{{ .Content }}");
    }

    @Test
    void bracesAndQuotesStayText() throws IOException {
        String text = complete("quotes", "{{ '{{ .Prompt }} \"\"\" \\t\\r {' }}" + TURNS + "{{ '\" ' }}");
        assertThat(text).doesNotContain("{{ .Prompt", "\r");
        assertThat(text.split("\"\"\"", -1)).hasSize(3);
    }

    @Test
    void toolsCallsAndResultsAreWritten() throws IOException {
        assertThat(complete("chatml-tools", ChatTemplate.named("chatml-tools").source())).contains("range $.Tools",
                "{{ if .ToolCalls }}<tool_call>{{ end }}", "{{ .Function.Name }}", "<tool_response>\n{{ .Content }}");
    }

    @Test
    void callsThatATemplateExpectsInTheContentAreWrittenThere() throws IOException {
        assertThat(complete("calls-as-text",
                "{% if tools %}Use <tool_call>:{% for tool in tools %} {{ tool | string }}{% endfor %}{% endif %}"
                        + TURNS))
                .contains("'parameters': ", "[assistant]<tool_call>\n{\"name\": \"{{ .Function.Name }}");
    }

    @Test
    void everyBuiltInTemplateIsConverted() throws IOException {
        for (String name : ChatTemplate.names()) {
            if (name.equals("t5")) { continue; } // encoder-decoders are not exported
            assertThat(complete("built-in-" + name, ChatTemplate.named(name).source())).contains("{{ .Content }}");
        }
    }

    @Test
    void withoutConversionOllamaRunsTheTemplateOfTheFile() {
        OllamaTemplate kept = new OllamaTemplate(ChatTemplate.parse(TURNS).withDefaults("Be brief."), "",
                GgufArchitecture.LLAMA, false);
        assertThat(kept.instructions()).isEqualTo("SYSTEM \"\"\"Be brief.\"\"\"\n");
        assertThat(kept.warnings()).isEmpty();
    }

    @Test
    void theBeginTokenIsLeftToOllama() {
        assertThat(convert("{{ bos_token }}" + TURNS, "<s>").instructions()).contains("[user]").doesNotContain("<s>");
        assertThat(convert(TURNS, "<s>").warnings()).singleElement().asString().contains("put <s> before each prompt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{ loop.index }}{{ m.content }}", "{{ m.content | upper }}", "{{ m.content * 2 }}",
            "none"})
    void aTemplateThatCannotBeConvertedGetsAWarning(String turn) {
        OllamaTemplate converted = convert("{% for m in messages %}" + turn + "{% endfor %}", "");
        assertThat(converted.instructions()).isEmpty();
        assertThat(converted.warnings()).singleElement().asString().contains("has no TEMPLATE");
    }

    @Test
    void toolsInAnUnknownFormGetAWarning() {
        OllamaTemplate converted = convert("{% for tool in tools or [] %}{{ tool.function.name }}{% endfor %}" + TURNS,
                "");
        assertThat(converted.instructions()).contains("[user]").doesNotContain(".Tools");
        assertThat(converted.warnings()).singleElement().asString().contains("has no tools");
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama3", "llama3_1", "llama3_2", "smollm2", "smolvlm", "mistral", "mistral_v3", "qwen2_5",
            "qwen2_5_vl", "qwen3", "qwen3_vl", "qwen3_thinking_2507", "qwen3_coder", "qwen3_5_think", "qwen3_5_nothink",
            "gemma", "gemma3", "gemma4", "phi3", "phi3_5", "lfm2", "lfm2_2_5", "lfm2_2_5_v4",
            "qwen3_coder_v2", "qwen3_coder_next", "../templates-next/gptoss"})
    void publishedTemplatesAreComplete(String name) throws IOException {
        Optional<Path> file = Shared.path("golden/templates/" + name + ".jinja");
        assumeTrue(file.isPresent());
        String source = Files.readString(file.orElseThrow());
        assertThat(complete(Path.of(name).getFileName().toString(), source))
                .containsAnyOf("RENDERER", source.contains("tools") ? "range $.Tools" : "TEMPLATE");
    }
}
