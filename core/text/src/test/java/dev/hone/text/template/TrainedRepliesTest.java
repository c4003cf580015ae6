package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tokens on which a reply trains contain its reasoning and its call, and are read as that reply again. */
class TrainedRepliesTest {
    private static final String REASONING = "The weather is unknown.";
    private static final Message.Call CALL = new Message.Call(Message.Call.id(0), "weather",
            Map.of("city", "Köln", "days", 2));
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function",
            Map.of("name", "weather", "description", "The forecast", "parameters", Map.of("type", "object",
                    "properties", Map.of("city", Map.of("type", "string", "description", "Its name"), "days",
                            Map.of("type", "integer", "description", "How many"))))));
    private static final Pattern END = Pattern
            .compile("(<\\|(im_end|end_of_text|endoftext|call|return|tool_response)\\|?>|<turn\\|>|</s>)\\s*$");

    /** Gemma 4 writes reasoning only before calls. */
    @ParameterizedTest
    @CsvSource({"templates/qwen3_5_think, true, true", "templates/qwen3_6, true, true", "templates/qwen3_8, true, true",
            "templates-next/gptoss, true, true", "templates/gemma4, true, false", "templates/glm4moe, true, true",
            "templates/glm4_7, true, true", "templates/lfm2_2_5_v4, true, true", "templates/qwen3_vl, false, false",
            "templates/nemotron_3_nano, true, true", "templates/nemotron_3_super, true, true"})
    void publishedTemplates(String name, boolean beforeCalls, boolean beforeText) throws IOException {
        Optional<Path> file = Shared.path("golden/" + name + ".jinja");
        assumeTrue(file.isPresent(), "public templates are not here");
        check(Files.readString(file.get()), beforeCalls ? REASONING : "", beforeText ? REASONING : "");
    }

    /** Like Ministral 3, it reads reasoning only as a part of the content. */
    @Test
    void aTemplateWithThinkingParts() { check("""
            {{- '[AVAILABLE_TOOLS]' + tools | tojson if tools }}{% for m in messages %}
            {%- if m.role == 'user' %}[INST]{{ m.content }}[/INST]
            {%- else %}{% if m.content is string %}{{ m.content }}{% else %}{% for part in m.content %}
            {{- '[THINK]' + part.thinking + '[/THINK]' if part.type == 'thinking' else part.text }}
            {%- endfor %}{% endif %}{% for call in m.tool_calls or [] %}
            {{- '[TOOL_CALLS]' + call.function.name + '[ARGS]' + call.function.arguments | tojson }}
            {%- endfor %}{{ eos_token }}{% endif %}{% endfor %}""", REASONING, REASONING); }

    /** Like OLMo 3, it writes calls in Python's syntax, one on each line. */
    @Test
    void aTemplateWithCallsInPython() { check("""
            {{- '<functions>' + tools | tojson + '</functions>' if tools }}{% for m in messages %}
            {{- '<|im_start|>' + m.role + ' ' + m.content }}{% if m.tool_calls %}<function_calls>
            {%- for call in m.tool_calls %}{{ call.function.name }}({% for k, v in call.function.arguments | items %}
            {{- k }}={{ v | tojson }}{{ ', ' if not loop.last }}{% endfor %}){{ '\\n' if not loop.last }}
            {%- endfor %}</function_calls>{% endif %}<|im_end|>{% endfor %}
            {{- '<|im_start|>assistant ' if add_generation_prompt }}""", "", ""); }

    private static void check(String source, String beforeCalls, String beforeText) {
        ChatTemplate template = ChatTemplate.parse(source)
                .withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>"));
        assertThat(read(template, Message.assistant("").withReasoning(beforeCalls).withToolCalls(List.of(CALL))))
                .isEqualTo(List.of(beforeCalls, "", List.of(new Message.Call("", CALL.name(), CALL.arguments()))));
        assertThat(read(template, Message.assistant("It rains.").withReasoning(beforeText)))
                .isEqualTo(List.of(beforeText, "It rains.", List.of()));
    }

    /** The reasoning, the text and the calls in the trained span of a reply. */
    private static List<?> read(ChatTemplate template, Message reply) {
        ConversationRenderer renderer = ConversationRenderer.ofTexts(template).withTools(TOOLS);
        List<Message> messages = List.of(Message.user("Will it rain?"), reply);
        RenderedText rendered = renderer.render(messages, false);
        List<Span> spans = new ReplySpans(renderer, messages, rendered).all();
        String trained = rendered.text().substring(spans.getFirst().start(), spans.getLast().end());
        ReplyParts parts = template.replyFormat().withTools(TOOLS)
                .read(rendered.text().substring(0, spans.getFirst().start()), END.matcher(trained).replaceFirst(""));
        return List.of(parts.reasoning().strip(), parts.text().strip(), parts.calls());
    }
}
