package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Reading a reply is the inverse of the chat template: random calls come back unchanged, and answers give no call. */
class ReplyRoundTripTest {
    private static final int ROUNDS = 16;
    private static final Message QUESTION = Message.user("What now?");
    private static final Pattern END = Pattern.compile("(<\\|(im_end|eot_id|eom_id|eot|call|return|tool_response)\\|?>"
            + "|<turn\\|>|</s>|<｜end▁of▁sentence｜>)\\s*$");
    private static final List<String> WORDS = List.of("cd src; ls", "it's", "\"quoted\"", "a\\nb", "C:\\dir\\", "\n",
            "\t", " ", "True", "None", "null", "12", "1.50", "[1, 2]", "{\"a\": 1}", "}", ")", "]", ", ", ": ", "a < b",
            "&amp;", "<b>", "Südbeet", "温度", "🌱", "```", "$1", "<code>close()</code>", "</parameter>.",
            "</tool_call>.",
            "\u00a0", "\u0007");
    private static final List<String> ANSWERS = List.of("Call <code>run_it()</code> at the end.", "run_it(a=1)",
            "{\"name\": \"Ada\", \"age\": 36}", "[1, 2, 3]", "[{\"name\": \"run_it\"}]", "See [the manual](x).",
            "```json\n{\"a\": 1}\n```", "a < b; c > d", "The function run_it has parameters.", "{not JSON", "温度 🌱",
            "<answer>4</answer>", "to=be, or not");
    private static final List<String> TYPES = List.of("string", "integer", "number", "boolean", "null", "array",
            "object");

    @Test
    void publishedTemplates() throws IOException {
        SoftAssertions all = new SoftAssertions();
        int withCalls = 0;
        for (String folder : List.of("golden/templates", "golden/templates-next")) {
            Optional<Path> path = Shared.path(folder);
            assumeTrue(path.isPresent(), "public templates are not here");
            try (Stream<Path> files = Files.list(path.get())) {
                for (Path file : files.filter(each -> each.toString().matches(".*(?<!_training)\\.jinja")).toList()) {
                    if (check(parse(Files.readString(file)), file.getFileName().toString(), all)) { withCalls++; }
                }
            }
        }
        all.assertAll();
        assertThat(withCalls).as("templates that write calls").isGreaterThanOrEqualTo(64);
    }

    @Test
    void templatesOfOtherFamilies() {
        SoftAssertions all = new SoftAssertions();
        for (String name : List.of("llama3_style", "mistral_style", "qwen25_style")) {
            assertThat(check(ChatTemplate.ofModelFolder(Golden.path("chat", name)).orElseThrow(), name, all)).as(name)
                    .isTrue();
        }
        assertThat(check(ChatTemplate.named("chatml-tools"), "chatml-tools", all)).isTrue();
        all.assertAll();
    }

    /** The formats come from the template, so marks that Hone has never seen work, too. */
    @ParameterizedTest
    @ValueSource(strings = {"<use>{{ c.function | tojson }}</use>", "<function={{ f }}>{{ a | tojson }}</function>",
            "Action: {{ f }}\nAction Input: {{ a | tojson }}\n", "<|go|>{{ {f: a} | tojson }}<|stop|>",
            "<py>{{ f }}({% for k, v in a | items %}{{ k }}={{ v | tojson }}{{ ', ' if not loop.last }}{% endfor %})</py>",
            "<run>{{ {'name': f, 'arguments': a} }}</run>",
            "<|python_tag|>{{ {'name': f, 'parameters': a} | tojson }}",
            "<do tool='{{ f }}'>{% for k, v in a | items %}<set key='{{ k }}'>{{ v }}</set>{% endfor %}</do>"})
    void templatesOfOurOwn(String call) {
        SoftAssertions all = new SoftAssertions();
        assertThat(check(parse("{% for m in messages %}{{ m.role }}:\n{% if m.reasoning_content %}<muse>"
                + "{{ m.reasoning_content }}</muse>{% endif %}{{ m.content }}{% for c in m.tool_calls or [] %}"
                + "{% set f = c.function.name %}{% set a = c.function.arguments %}" + call + "{% endfor %}</s>"
                + "{% endfor %}{{ 'assistant:\n' if add_generation_prompt }}"), call, all)).isTrue();
        all.assertAll();
    }

    private static ChatTemplate parse(String source) {
        return ChatTemplate.parse(source).withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>"));
    }

    /** Returns whether the template writes calls. */
    private static boolean check(ChatTemplate template, String name, SoftAssertions all) {
        Random random = new Random(name.hashCode());
        boolean writes = false;
        for (int round = 0; round < ROUNDS; round++) {
            List<Object> tools = new ArrayList<>();
            List<Message.Call> calls = new ArrayList<>();
            for (String tool : List.of("run_it", "files.read-all").subList(0, 1 + random.nextInt(2))) {
                calls.add(call(tool, calls.size(), random, tools));
            }
            String reasoning = random.nextBoolean() ? "I ponder." : "";
            Message reply = Message.assistant(random.nextBoolean() ? "I look." : "").withReasoning(reasoning);
            Optional<Written> written = Written.of(template, reply.withToolCalls(calls), tools);
            if (written.isPresent() && written.get().reply.contains("run_it")) {
                writes = true;
                String text = written.get().reply;
                ReplyParts parts = written.get().read(template, tools, random);
                // some templates write only the first call, or leave out reasoning or text
                all.assertThat(parts).as(name + ": " + text).isEqualTo(new ReplyParts(
                        text.contains("I ponder.") ? reasoning : parts.reasoning(), parts.text(),
                        calls.stream().filter(call -> text.contains(call.name()))
                                .map(call -> new Message.Call("", call.name(), call.arguments())).toList(),
                        Optional.empty()));
                all.assertThat(parts.text().strip()).as(name + ": " + text)
                        .isEqualTo(text.contains("I look.") && !parts.reasoning().equals("I look.") ? "I look." : "");
            }
            String answer = pick(ANSWERS, random) + (random.nextBoolean() ? "" : " " + pick(ANSWERS, random));
            Written.of(template, Message.assistant(answer).withReasoning(reasoning), tools)
                    .filter(plain -> plain.reply.endsWith(answer)).map(plain -> plain.read(template, tools, random))
                    .ifPresent(parts -> all.assertThat(List.of(parts.answer().strip(), parts.calls())).as(name)
                            .isEqualTo(List.of(answer, List.of())));
        }
        return writes;
    }

    /** A reply as the model would write it after a prompt. */
    private record Written(String prompt, String reply) {
        static Optional<Written> of(ChatTemplate template, Message reply, List<?> tools) {
            ConversationRenderer renderer = ConversationRenderer.ofTexts(template).withTools(tools);
            Message first = Message.assistant("").withToolCalls(reply.toolCalls().stream().limit(1).toList());
            for (Message form : List.of(reply, reply.withArgumentsAsText(JsonMapper.shared()::writeValueAsString),
                    first)) {
                try {
                    String whole = renderer.render(List.of(QUESTION, form), false).text();
                    String prompt = renderer.render(List.of(QUESTION), true).text();
                    int start = Arrays.mismatch(prompt.toCharArray(), whole.toCharArray());
                    if (start < 0) { return Optional.empty(); }
                    if (start < prompt.length()
                            && prompt.lastIndexOf('<', start) > prompt.lastIndexOf('>', start - 1)) {
                        start = prompt.lastIndexOf('<', start);
                    }
                    return Optional
                            .of(new Written(whole.startsWith("</think>", start) ? prompt : whole.substring(0, start),
                                    END.matcher(whole.substring(start)).replaceFirst("")));
                } catch (TemplateException refused) {
                    // the template needs the next form
                }
            }
            return Optional.empty();
        }

        /** Reads the reply as a whole and in random pieces, which must agree. */
        ReplyParts read(ChatTemplate template, List<?> tools, Random random) {
            ReplyFormat format = template.replyFormat().withTools(tools);
            ReplyParser parser = format.parser(prompt, List.of());
            StringBuilder streamed = new StringBuilder();
            for (int from = 0; from < reply.length();) {
                int to = Math.min(reply.length(), from + 1 + random.nextInt(6));
                streamed.append(parser.add(reply.substring(from, to)).text());
                from = to;
            }
            streamed.append(parser.finish().text());
            ReplyParts parts = format.read(prompt, reply);
            assertThat(parser.parts()).as(reply).isEqualTo(parts);
            assertThat(streamed.toString()).as(reply).isEqualTo(parts.text());
            return parts;
        }
    }

    /** A random call. Its tool is added to the list. */
    private static Message.Call call(String tool, int index, Random random, List<Object> tools) {
        Map<String, Object> arguments = new LinkedHashMap<>();
        Map<String, Object> properties = new LinkedHashMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            String type = random.nextInt(3) == 0 ? "string" : pick(TYPES, random);
            arguments.put("arg_" + i, value(type, random, 2));
            properties.put("arg_" + i, type.equals("string") && random.nextBoolean()
                    ? Map.of("description", "A text", "anyOf", List.of(Map.of("type", type)))
                    : Map.of("description", "A value", "type", type));
        }
        tools.add(Map.of("type", "function", "function", Map.of("name", tool, "description", "Does it", "parameters",
                Map.of("type", "object", "properties", properties))));
        return new Message.Call(Message.Call.id(index), tool, arguments);
    }

    private static Object value(String type, Random random, int depth) {
        int size = depth == 0 ? 0 : random.nextInt(4);
        return switch (type) {
            case "string" -> Stream.generate(() -> pick(WORDS, random)).limit(random.nextInt(4))
                    .collect(Collectors.joining());
            case "integer" ->
                random.nextBoolean() ? (Object) (random.nextInt(200) - 100) : (Object) (random.nextLong() | 1L << 40);
            case "number" -> random.nextGaussian() * Math.pow(10, random.nextInt(50) - 25);
            case "boolean" -> random.nextBoolean();
            case "array" -> Stream.generate(() -> value(pick(TYPES, random), random, depth - 1)).limit(size).toList();
            case "object" -> {
                Map<String, Object> object = new LinkedHashMap<>();
                for (String key : List.of("a", "two words", "größe").subList(0, size)) {
                    object.put(key, value(pick(TYPES, random), random, depth - 1));
                }
                yield object;
            }
            default -> null;
        };
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
