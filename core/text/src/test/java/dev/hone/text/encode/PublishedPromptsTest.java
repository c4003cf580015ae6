package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With every published template, a reply is trained after the prompt that the saved model gets. */
class PublishedPromptsTest {
    private static final Message SYSTEM = Message.system("Answer briefly.");
    private static final Message QUESTION = Message.user("Which colour?");
    private static final Message ANSWER = Message.assistant("Green.");
    private static final Message REASONED = ANSWER.withReasoning("I look.");
    private static final Message CALL = Message.assistant("")
            .withToolCalls(List.of(new Message.Call("call00001", "look", Map.of("box", "apple"))));
    private static final Message RESULT = new Message(Role.TOOL, "verdant",
            Map.of("tool_call_id", "call00001", "name", "look"));
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function",
            Map.of("name", "look", "description", "Looks at a box.", "parameters", Map.of("type", "object",
                    "properties", Map.of("box", Map.of("type", "string", "description", "Its name."))))));

    /** Data sets by name. The defaults follow from all rows of one. */
    private static final Map<String, List<List<Message>>> DATA = Map.of(
            "plain", List.of(List.of(QUESTION, ANSWER)),
            "reasoning", List.of(List.of(QUESTION, REASONED)),
            "inline", List.of(List.of(QUESTION, Message.assistant("<think>\nI look.\n</think>\n\nGreen."))),
            "mixed", List.of(List.of(QUESTION, REASONED), List.of(QUESTION, ANSWER)),
            "system", List.of(List.of(SYSTEM, QUESTION, ANSWER)),
            "turns",
            List.of(List.of(SYSTEM, Message.user("Which box?"), Message.assistant("Apple."), QUESTION, ANSWER)),
            "call", List.of(List.of(QUESTION, CALL)),
            "result", List.of(List.of(QUESTION, CALL, RESULT, ANSWER)),
            "reasoned-result", List.of(List.of(QUESTION, CALL.withReasoning("I ask."), RESULT, REASONED)));

    /**
     * Rows that are not trained as they are asked.
     *
     * @param finding a regular expression for the data set and what happens with it
     * @param templates a regular expression for their names
     */
    private record Known(String finding, String templates, String reason) {}

    private static final String OPEN_PROMPTS = "deepseek_r1_distill|deepseekv3|olmo3_think";
    private static final String HISTORY = "only the prompt has the block of reasoning, so an earlier reply lacks it";
    private static final String NO_TOOLS = "gemma3?|idefics.|mistral(_v.)?|smolvlm";
    private static final List<Known> EXCEPTIONS = List.of(
            new Known("turns: EARLIER_REPLY", OPEN_PROMPTS + "|gemma4_v([6-9]|10)|lfm2_2_5_v3|qwen3_5_.*|qwen3_6.*"
                    + "|qwen3_thinking_2507", HISTORY),
            new Known("result: EARLIER_REPLY", OPEN_PROMPTS + "|gemma4_v([6-9]|10)|lfm2_2_5_v3|qwen3_thinking_2507",
                    HISTORY),
            new Known("reasoned-result: EARLIER_REPLY", OPEN_PROMPTS + "|deepseekv3_v[56]",
                    "the template removes the reasoning before a call, although its prompt asks for it"),
            new Known("inline: unreadable", "gptoss|muse_.*",
                    "these templates have channels, so tags in the content are a part of the answer"),
            new Known("(plain|reasoning|inline|mixed|system|turns): gap", "mistral_v2",
                    "its generation marks leave out the blank before a reply"),
            new Known("result: gap", "diffusion_gemma", "after a result, only the given reply has a header"),
            new Known("(system|turns): refused", "gemma|mistral_v3", "no system messages"),
            new Known("call: refused", "idefics.|mistral_v2|smolvlm", "no replies without text"),
            new Known("(reasoned-)?result: refused", NO_TOOLS, "no results of tools"));

    @Test
    void repliesFollowThePromptsOfTheSavedModel(@TempDir Path folder) throws IOException {
        Tokenizer tokenizer = TrainedPromptTest.tokenizer(folder);
        Map<String, ChatTemplate> templates = templates();
        Set<Known> unused = new HashSet<>(EXCEPTIONS);
        List<String> unexpected = new ArrayList<>();
        for (Map.Entry<String, ChatTemplate> template : templates.entrySet()) {
            String name = template.getKey().replace("_training", "");
            for (String finding : findings(tokenizer, template.getValue())) {
                List<Known> known = EXCEPTIONS.stream()
                        .filter(each -> finding.matches(each.finding()) && name.matches(each.templates())).toList();
                known.forEach(unused::remove);
                if (known.isEmpty()) { unexpected.add(template.getKey() + " / " + finding); }
            }
        }
        assertThat(unexpected).isEmpty();
        assertThat(unused).isEmpty();
    }

    private static List<String> findings(Tokenizer tokenizer, ChatTemplate template) {
        List<String> all = new ArrayList<>();
        DATA.forEach((data, rows) -> findings(tokenizer, template, rows).forEach(each -> all.add(data + ": " + each)));
        return all;
    }

    /** The published templates, and TRL's versions with generation marks of those that reason. */
    private static Map<String, ChatTemplate> templates() throws IOException {
        Map<String, ChatTemplate> templates = new TreeMap<>();
        for (String name : List.of("golden/templates", "golden/templates-next")) {
            Optional<Path> folder = Shared.path(name);
            assumeTrue(folder.isPresent(), "the published templates are not here");
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.orElseThrow(), "*.jinja")) {
                for (Path file : files) {
                    String source = Files.readString(file);
                    String stem = file.getFileName().toString().replace(".jinja", "");
                    if (!stem.endsWith("_training") || source.contains("think") && !stem.matches(".*_v\\d+_training")) {
                        templates.put(stem, parse(source));
                    }
                }
            }
        }
        assertThat(templates).hasSizeGreaterThan(100);
        return templates;
    }

    private static ChatTemplate parse(String source) {
        return ChatTemplate.parse(source).withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>"))
                .withClock(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
    }

    private static Set<String> findings(Tokenizer tokenizer, ChatTemplate template, List<List<Message>> rows) {
        List<Sample> samples = rows.stream().map(row -> sample(row, template)).toList();
        if (samples.stream().anyMatch(sample -> !accepts(template, sample))) { return Set.of("refused"); }
        PromptDefaults defaults = PromptDefaults.shared(samples, Optional.of(template)).withThinkingOf(samples,
                template);
        ChatTemplate trained = defaults.applyTo(template);
        ChatTemplate saved = defaults.equals(PromptDefaults.NONE) ? template : parse(trained.withDefaults("").source());
        ExampleEncoder encoder = ExampleEncoder.of(tokenizer, Optional.of(trained),
                EncodeOptions.of(LossMode.ASSISTANT_ONLY, 9999));
        PromptCheck check = new PromptCheck(tokenizer, template, defaults, DataKind.DEMONSTRATIONS,
                LossMode.ASSISTANT_ONLY);
        Set<String> findings = new TreeSet<>();
        for (Sample sample : samples) {
            Passage.Dialogue prompt = (Passage.Dialogue) sample.prompt();
            int[] asked = new PromptEncoder(tokenizer, Optional.of(saved))
                    .encode(prompt.with(prompt.messages().stream().filter(turn -> !turn.equals(SYSTEM)).toList()));
            Sample pair = Sample.pair(prompt, sample.answers().getFirst(), Passage.assistant("Red."));
            for (Encoded row : List.of(encoder.encode(sample),
                    encoder.encode(pair, DataKind.PREFERENCES).sequence(0))) {
                problem(tokenizer, template, asked, row, sample.messages().getLast()).ifPresent(findings::add);
            }
            check.cause(sample).ifPresent(cause -> findings.add(cause.name()));
        }
        return findings;
    }

    /** Some templates need the arguments of calls as JSON text. */
    private static Sample sample(List<Message> row, ChatTemplate template) {
        Sample sample = Sample.dialogue(row, row.stream().anyMatch(Message::hasToolCalls) ? TOOLS : List.of());
        return accepts(template, sample)
                ? sample
                : Sample.dialogue(row.stream().map(turn -> turn.withArgumentsAsText(_ -> "{\"box\": \"apple\"}"))
                        .toList(), ((Passage.Dialogue) sample.prompt()).tools());
    }

    private static boolean accepts(ChatTemplate template, Sample sample) {
        try {
            ((Passage.Dialogue) sample.prompt()).renderer(ConversationRenderer.ofTexts(template))
                    .render(sample.messages(), false);
            return true;
        } catch (TemplateException refused) {
            return false;
        }
    }

    /** The trained tokens must follow the prompt at once, and a server must read the answer from them. */
    private static Optional<String> problem(Tokenizer tokenizer, ChatTemplate template, int[] prompt, Encoded row,
            Message reply) {
        if (!PlainTokens.startsWith(row.ids(), prompt)) { return Optional.of("other prompt"); }
        String learned = tokenizer.decode(IntStream.range(0, row.length()).filter(i -> row.weight()[i] > 0)
                .map(i -> row.ids()[i]).toArray());
        if (Stream.of("Which", "briefly", "verdant").anyMatch(learned::contains)) {
            return Optional.of("question trained");
        }
        if (row.length() == prompt.length || row.weight()[prompt.length] == 0) { return Optional.of("gap"); }
        String written = tokenizer.decode(Arrays.copyOfRange(row.ids(), prompt.length, row.lastTrained() + 1));
        ReplyParts parts = template.replyFormat().read(tokenizer.decode(prompt), written);
        boolean read = reply.hasToolCalls()
                ? !parts.reasoning().contains("apple")
                : parts.text().strip().startsWith("Green.") && List.of("", "I look.").contains(parts.reasoning());
        return read ? Optional.empty() : Optional.of("unreadable");
    }
}
