package dev.hone.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.AddedTokens;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.assertj.core.api.SoftAssertions;

class TurnWriterTest {
    private static final List<String> ENDS = List.of("<|im_end|>", "</s>", "<|eot_id|>", "<|eom_id|>", "<end_of_turn>",
            "<turn|>", "<｜end▁of▁sentence｜>", "<|observation|>", "<|user|>", "<|end|>", "<|call|>", "<|tool_response>");
    private static final List<?> TOOLS = List.of(new ToolSpec("soil", "Measures the soil.", ArgType.object(
            Map.of("bed", Map.of("type", "string")), List.of("bed"))).json());
    private static final List<Message> ASKED = List.of(Message.user("Is it warm?"),
            new Message(Role.ASSISTANT, "", Map.of("tool_calls", List.of(Map.of("id", "call00000", "type", "function",
                    "function", Map.of("name", "soil", "arguments", Map.of("bed", "north")))))));
    private static final List<Message> RESULT = List.of(new Message(Role.TOOL, "nine degrees",
            Map.of("tool_call_id", "call00000", "name", "soil")));

    @TempDir
    Path folder;

    /** What a template writes between a sampled end token and the next reply is the same text in the whole. */
    @Test
    void publishedTemplatesContinueBehindTheSampledTokens() throws IOException {
        Optional<Path> templates = Shared.path("golden/templates");
        assumeTrue(templates.isPresent(), "public templates are not here");
        try (Stream<Path> files = Files.list(Golden.path("tokenizers", "qwen_bytelevel"))) {
            for (Path file : files.toList()) { Files.copy(file, folder.resolve(file.getFileName())); }
        }
        AddedTokens.add(folder, ENDS, _ -> true, Map.of());
        Tokenizer tokenizer = Tokenizer.load(folder);
        Set<Integer> ends = ENDS.stream().map(end -> tokenizer.encode(end)[0]).collect(Collectors.toSet());
        SoftAssertions all = new SoftAssertions();
        List<Path> found;
        try (Stream<Path> files = Files.list(templates.get())) {
            found = files.filter(file -> file.toString().endsWith(".jinja") && !file.toString().contains("_training"))
                    .sorted().toList();
        }
        int exact = 0;
        for (Path file : found) {
            ChatTemplate template = ChatTemplate.parse(Files.readString(file))
                    .withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>"));
            if (!template.writesTools()) { continue; }
            String whole;
            String prompt;
            try {
                prompt = template.render(ASKED.subList(0, 1), new ChatTemplate.Options(true, false, TOOLS, Map.of()))
                        .text();
                whole = template.render(Stream.concat(ASKED.stream(), RESULT.stream()).toList(),
                        new ChatTemplate.Options(true, false, TOOLS, Map.of())).text();
            } catch (dev.hone.text.TemplateException refused) {
                continue; // it needs another form of calls, which other tests have
            }
            int result = whole.indexOf("nine degrees");
            int call = whole.lastIndexOf("north", result);
            if (!whole.startsWith(prompt) || result < 0 || call < prompt.length()) { continue; }
            String gap = whole.substring(call, result);
            Optional<String> end = ENDS.stream().filter(gap::contains).max(Comparator.comparingInt(gap::lastIndexOf));
            if (end.isEmpty()) { continue; }
            int[] next = new TurnWriter(tokenizer, template, TOOLS, ends).between(ASKED, RESULT,
                    tokenizer.encode(end.get())[0]);
            all.assertThat(tokenizer.decode(next)).as("%s", file.getFileName())
                    .isEqualTo(whole.substring(call + gap.lastIndexOf(end.get()) + end.get().length()));
            exact++;
        }
        all.assertAll();
        assertThat(exact).as("templates that were compared, of %s", found.size()).isGreaterThan(30);
    }

    /** A reply that a stop string has ended gets the end token of the template. */
    @Test
    void aReplyWithoutEndTokenGetsTheTemplates() {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", "qwen_bytelevel"));
        int end = tokenizer.encode("<|im_end|>")[0];
        TurnWriter writer = new TurnWriter(tokenizer, ChatTemplate.named("chatml"), List.of(), Set.of(end));
        List<Message> before = List.of(Message.user("Hi"), Message.assistant("Hello"));
        List<Message> added = List.of(Message.user("More"));
        String rest = "\n<|im_start|>user\nMore<|im_end|>\n<|im_start|>assistant\n";
        assertThat(tokenizer.decode(writer.between(before, added, end))).isEqualTo(rest);
        assertThat(tokenizer.decode(writer.between(before, added, 5))).isEqualTo("<|im_end|>" + rest);
    }

    /** Such a template says nothing about tools, so the user passes the result on. */
    @Test
    void aTemplateWithoutToolMessagesGetsThemFromTheUser() {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", "qwen_bytelevel"));
        int end = tokenizer.encode("<|im_end|>")[0];
        ChatTemplate strict = ChatTemplate.parse("{% for m in messages %}{% if m.role not in ['user', 'assistant'] %}"
                + "{{ raise_exception('unknown role') }}{% endif %}<|im_start|>{{ m.role }}\n{{ m.content }}<|im_end|>"
                + "{% endfor %}{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}");
        assertThat(tokenizer.decode(new TurnWriter(tokenizer, strict, List.of(), Set.of(end)).between(ASKED, RESULT,
                end))).isEqualTo("<|im_start|>user\n<tool_response>\nnine degrees\n</tool_response><|im_end|>"
                        + "<|im_start|>assistant\n");
    }

    /** Some templates accept only replies with a text, and turns that alternate. */
    @Test
    void severalResultsAreOneMessageOfTheUser() {
        Tokenizer tokenizer = Tokenizer.load(Golden.path("tokenizers", "qwen_bytelevel"));
        int end = tokenizer.encode("<|im_end|>")[0];
        ChatTemplate strict = ChatTemplate
                .parse("{% for m in messages %}{% if m.role != ['user', 'assistant'][loop.index0"
                        + " % 2] or not m.content %}{{ raise_exception('not allowed') }}{% endif %}<|im_start|>{{ m.role }}\n"
                        + "{{ m.content }}<|im_end|>{% endfor %}{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}");
        List<Message> results = List.of(RESULT.getFirst(), new Message(Role.TOOL, "dry", Map.of()));
        assertThat(tokenizer.decode(new TurnWriter(tokenizer, strict, List.of(), Set.of(end)).between(ASKED, results,
                end))).isEqualTo("<|im_start|>user\n<tool_response>\nnine degrees\n</tool_response>\n<tool_response>\n"
                        + "dry\n</tool_response><|im_end|><|im_start|>assistant\n");
    }
}
