package dev.hone.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.AddedTokens;
import dev.hone.text.tokenizer.Tokenizer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whole episodes with two tool calls. The calls have the form of the chat template, in tokens that its tokenizer would
 * not choose. The sampler's log-probs must be those of a training step that reads the episode as one sequence.
 */
@Tag("slow")
class TemplateEpisodesTest {
    /** The largest difference that the first step of a training accepts. */
    private static final double BOUND = 1e-3;
    private static final List<String> ENDS = List.of("<|im_end|>", "</s>", "<|eot_id|>", "<|eom_id|>", "<end_of_turn>",
            "<turn|>", "<｜end▁of▁sentence｜>", "<|observation|>", "<|user|>", "<|end|>", "<|call|>", "<|tool_response>",
            "<end_of_utterance>", "<|eot|>");
    private static final ToolSpec SOIL = new ToolSpec("soil", "Measures the soil.",
            ArgType.object(Map.of("bed", Map.of("type", "string")), List.of("bed")));
    private static final List<String> BEDS = List.of("north", "south");
    private static final Pattern PIECE = Pattern.compile(".{1,8}", Pattern.DOTALL);
    private static final Message QUESTION = Message.user("Is it warm?");

    @TempDir
    private static Path folder;
    private static Scripted policy;
    private static Policy player;
    private static Set<Integer> ends;

    @BeforeAll
    static void open() throws IOException {
        try (Stream<Path> files = Files.list(Golden.path("tokenizers", "qwen_bytelevel"))) {
            for (Path file : files.toList()) { Files.copy(file, folder.resolve(file.getFileName())); }
        }
        AddedTokens.add(folder, ENDS, _ -> true, Map.of());
        policy = Scripted.of(Tokenizer.load(folder), ChatTemplate.named("chatml"), "</s>");
        player = policy.policy();
        ends = ENDS.stream().map(end -> policy.tokenizer().encode(end)[0]).collect(Collectors.toSet());
        player.engine().generate(List.of(new PromptTokens(0, new int[5900])), policy.replies(1, 1, "x")); // fills position tables
    }

    @AfterAll
    static void close() { policy.close(); }

    /** Answers with the temperature of a bed, and remembers the calls. */
    private record Garden(List<ToolCall> calls) implements Environment {
        @Override public List<ToolSpec> tools() { return List.of(SOIL); }

        @Override public Observation call(ToolCall call) {
            calls.add(call);
            return Observation.of("nine degrees, " + call.arguments().get("bed"));
        }

        @Override public Optional<Score> reward() { return Optional.of(Score.of(1)); }
    }

    /** A reply with a call, as the template writes it in a conversation, or in the usual form if it writes none. */
    private static String call(ChatTemplate template, String bed) {
        Message call = Message.assistant("")
                .withToolCalls(List.of(new Message.Call(Message.Call.id(0), "soil", Map.of("bed", bed))));
        List<?> tools = List.of(SOIL.json());
        String reply = "<tool_call>\n{\"name\": \"soil\", \"arguments\": {\"bed\": \"" + bed + "\"}}\n</tool_call></s>";
        String prompt = "";
        try {
            prompt = template.render(List.of(QUESTION), new ChatTemplate.Options(true, false, tools, Map.of())).text();
            String whole = written(template, call, tools) + "</s>"; // some templates have no end token
            int argument = whole.lastIndexOf(bed);
            int end = ENDS.stream().mapToInt(each -> whole.indexOf(each, argument) + each.length())
                    .filter(place -> place > argument + bed.length()).min().orElse(-1);
            // from the place where the conversation leaves the prompt, or from the mark that lies across it
            for (int from = common(prompt, whole); argument >= 0 && end >= 0 && from >= 0; from--) {
                String written = whole.substring(from, end);
                String mark = ENDS.stream().filter(written::endsWith).findFirst().orElseThrow();
                if (template.replyFormat().withTools(tools).read(written.substring(0, written.length() - mark.length()))
                        .calls().size() == 1) {
                    reply = written;
                    break;
                }
            }
        } catch (TemplateException refused) {
            // the template has no calls
        }
        return (prompt.stripTrailing().endsWith("<think>") && !reply.contains("</think>") ? "Well.</think>" : "")
                + reply;
    }

    private static String written(ChatTemplate template, Message call, List<?> tools) {
        ChatTemplate.Options options = new ChatTemplate.Options(false, false, tools, Map.of());
        try {
            return template.render(List.of(QUESTION, call), options).text();
        } catch (TemplateException needsText) {
            return template.render(List.of(QUESTION, call.withArgumentsAsText(JsonMapper.shared()::writeValueAsString)),
                    options).text();
        }
    }

    private static int common(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    /** The tokens of each eight characters, with the end token in one piece. */
    private static int[] pieces(String reply) {
        String end = ENDS.stream().filter(reply::endsWith).findFirst().orElseThrow();
        Stream<String> pieces = PIECE.matcher(reply.substring(0, reply.length() - end.length())).results()
                .map(MatchResult::group);
        return Stream.concat(pieces, Stream.of(end))
                .flatMapToInt(piece -> Arrays.stream(policy.tokenizer().encode(piece))).toArray();
    }

    private static void play(ChatTemplate template, String name, SoftAssertions all) {
        List<ToolCall> calls = Collections.synchronizedList(new ArrayList<>());
        String answer = "Well.</think>Yes.</s>"; // the prompt can have opened the reasoning
        List<int[]> replies = Stream.concat(BEDS.stream().map(bed -> call(template, bed)), Stream.of(answer))
                .map(TemplateEpisodesTest::pieces).toList();
        Task task = new Task(0, List.of(QUESTION), List.of(), new int[]{1}, Map.of(), Map.of());
        Episode episode;
        try (EpisodePlayer episodes = new EpisodePlayer((any, seed) -> new Garden(calls), EpisodeLimits.DEFAULT)) {
            episode = episodes.play(List.of(task), new Policy(player.engine(), policy.tokenizer(), template),
                    policy.replies(3000, 1, ends, replies)).getFirst();
        } catch (RuntimeException failed) {
            all.fail(name + ": " + failed.getMessage(), failed);
            return;
        }
        all.assertThat(calls).as(name)
                .isEqualTo(BEDS.stream().map(bed -> new ToolCall("soil", Map.of("bed", bed))).toList());
        if (episode.rows().isEmpty()) {
            all.fail(name + ": " + episode.reward());
            return;
        }
        Rollout row = episode.rows().getFirst();
        all.assertThat(policy.tokenizer().decode(row.completionIds())).as(name).contains("nine degrees, north",
                "nine degrees, south");
        float[] weights = row.weights();
        all.assertThat(IntStream.range(0, weights.length).filter(i -> weights[i] == 1).map(i -> row.completionIds()[i])
                .toArray()).as(name).isEqualTo(replies.stream().flatMapToInt(Arrays::stream).toArray());
        float[] exact = policy.logProbs(row);
        all.assertThat(IntStream.range(0, exact.length).mapToDouble(i -> Math.abs(exact[i] - row.policyLogProbs()[i]))
                .max().orElseThrow()).as(name).isLessThan(BOUND);
    }

    @Test
    void publishedTemplates() throws IOException {
        Optional<Path> templates = Shared.path("golden/templates");
        assumeTrue(templates.isPresent(), "public templates are not here");
        List<Path> files;
        try (Stream<Path> found = Files.list(templates.get())) {
            files = found.filter(file -> file.toString().endsWith(".jinja") && !file.toString().contains("_training"))
                    .sorted().toList();
        }
        assertThat(files).hasSize(84);
        SoftAssertions all = new SoftAssertions();
        for (Path file : files) {
            play(ChatTemplate.parse(Files.readString(file))
                    .withSpecialTokens(Map.of("bos_token", "<s>", "eos_token", "</s>")),
                    file.getFileName().toString(), all);
        }
        all.assertAll();
    }

    @Test
    void templatesOfOtherFamilies() {
        SoftAssertions all = new SoftAssertions();
        for (String name : List.of("chatml", "deepseek_style", "gemma_style", "llama2_style", "llama3_style",
                "mistral_style", "phi_macro_style", "qwen25_style", "qwen3_style_thinking", "zephyr_style")) {
            play(ChatTemplate.ofModelFolder(Golden.path("chat", name)).orElseThrow(), name, all);
        }
        all.assertAll();
    }
}
