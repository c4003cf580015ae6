package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Replies follow their generation prompts, and the saved template builds these prompts from bare questions. */
class TrainedPromptTest {
    /** Only the last reply has a block of reasoning. The prompt opens it, unless the switch is off. */
    private static final ChatTemplate SWITCHED = ChatTemplate.parse("""
            {%- for m in messages %}{{ m.role + ':' }}
            {%- if m.role == 'assistant' and loop.last %}
            {{- '<think>\\n' + (m.reasoning_content or '') + '\\n</think>\\n\\n' }}{% endif %}
            {{- m.content + '<|im_end|>' }}{% endfor %}
            {%- if add_generation_prompt %}{{ 'assistant:<think>\\n' }}
            {%- if enable_thinking is false %}{{ '\\n</think>\\n\\n' }}{% endif %}{% endif %}""");
    private static final Message QUESTION = Message.user("Q");
    private static final Sample PLAIN = Sample.dialogue(QUESTION, Message.assistant("A"));
    private static final Sample REASONED = Sample.dialogue(QUESTION, Message.assistant("A").withReasoning("R"));
    private static final EncodeOptions OPTIONS = EncodeOptions.of(LossMode.ASSISTANT_ONLY, 999);

    private static Tokenizer tokenizer;

    @BeforeAll
    static void load(@TempDir Path folder) throws IOException { tokenizer = tokenizer(folder); }

    /** A tokenizer with one token for two line breaks, as published ones have. */
    static Tokenizer tokenizer(Path folder) throws IOException {
        JsonNode json = Golden.json(Golden.root().resolve("tokenizers/qwen_bytelevel/tokenizer.json"));
        ObjectNode vocabulary = (ObjectNode) json.at("/model/vocab");
        vocabulary.put("ĊĊ", vocabulary.size());
        json.get("added_tokens").forEach(token -> ((ObjectNode) token).put("id", token.get("id").asInt() + 1));
        ((ArrayNode) json.at("/model/merges")).insertArray(0).add("Ċ").add("Ċ");
        Files.writeString(folder.resolve("tokenizer.json"), json.toString());
        Tokenizer loaded = Tokenizer.load(folder);
        assertThat(loaded.encode("\n\n")).hasSize(1);
        return loaded;
    }

    /** A template that removes reasoning from replies, and whose prompt has more text than a reply's header. */
    private static ChatTemplate ending(String promptEnd) {
        return ChatTemplate
                .parse("{% for m in messages %}{{ m.role + ':' + m.content.split('</think>')[-1] }}<|im_end|>"
                        + "{% endfor %}{% if add_generation_prompt %}{{ 'assistant:" + promptEnd + "' }}{% endif %}");
    }

    private static ExampleEncoder encoder(ChatTemplate template) {
        return ExampleEncoder.of(tokenizer, Optional.of(template), OPTIONS);
    }

    private static String shown(Encoded row) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < row.length(); i++) {
            String token = tokenizer.decode(new int[]{row.ids()[i]});
            text.append(row.weight()[i] > 0 ? "⟦" + token + "⟧" : token);
        }
        return text.toString().replace("⟧⟦", "").replace("<|im_end|>", "¶").replace('\n', '⏎');
    }

    private static PromptDefaults defaults(ChatTemplate template, Sample... rows) {
        return PromptDefaults.shared(List.of(rows), Optional.of(template)).withThinkingOf(List.of(rows), template);
    }

    private static List<String> warnings(ChatTemplate template, LossMode loss, Sample... rows) {
        return new PromptCheck(tokenizer, template, defaults(template, rows), DataKind.DEMONSTRATIONS, loss)
                .warnings(List.of(rows));
    }

    private static Sample with(Map<String, Object> variables, Sample row) {
        return row.withPrompt(new Passage.Dialogue(row.prompt().messages(), List.of(), variables));
    }

    private static Sample told(String system) {
        return Sample.dialogue(Message.system(system), QUESTION, Message.assistant("A"));
    }

    @Test
    void noTokenCrossesTheEndOfThePrompt() {
        assertThat(shown(encoder(SWITCHED).encode(PLAIN))).isEqualTo("user:Q¶assistant:<think>⏎⟦⏎</think>⏎⏎A¶⟧");
    }

    @Test
    void textThatOnlyThePromptHasStandsBeforeEveryAnswer() {
        ExampleEncoder encoder = encoder(ending("<think></think>"));
        assertThat(shown(encoder.encode(PLAIN))).isEqualTo("user:Q¶assistant:<think></think>⟦A¶⟧");
        Example pair = encoder.encode(Sample.pair(PLAIN.prompt(), Passage.assistant("A"), Passage.assistant("B")),
                DataKind.PREFERENCES);
        assertThat(shown(pair.sequence(1))).isEqualTo("user:Q¶assistant:<think></think>⟦B¶⟧");
    }

    @Test
    void aReplyClosesTheReasoningThatItsPromptOpens() {
        ExampleEncoder encoder = encoder(ending("<think>\\n"));
        assertThat(shown(encoder.encode(PLAIN))).isEqualTo("user:Q¶assistant:<think>⏎⟦⏎</think>⏎⏎A¶⟧");
        for (Sample row : List.of(REASONED, Sample.dialogue(QUESTION, Message.assistant("<think>R</think>A")))) {
            assertThat(shown(encoder.encode(row))).isEqualTo("user:Q¶assistant:<think>⏎⟦R⏎</think>⏎⏎A¶⟧");
        }
    }

    @Test
    void earlierRepliesStayTrained() {
        Sample row = Sample.dialogue(QUESTION, Message.assistant("A"), QUESTION, Message.assistant("B"));
        assertThat(shown(encoder(ending("<think></think>")).encode(row)))
                .isEqualTo("user:Q¶assistant:⟦A¶⟧user:Q¶assistant:<think></think>⟦B¶⟧");
        assertThat(warnings(SWITCHED, LossMode.ASSISTANT_ONLY, PLAIN, row)).singleElement().asString()
                .startsWith("1 of 2 rows train a reply after other tokens").contains("completion_only_loss");
        assertThat(warnings(SWITCHED, LossMode.COMPLETION_ONLY, PLAIN, row)).isEmpty();
    }

    @Test
    void anAnswerAfterABlankGetsNoSecondOne() {
        Tokenizer pieces = Tokenizer.load(Golden.root().resolve("tokenizers/llama_spm_bytefallback"));
        Optional<ChatTemplate> template = Optional.of(ChatTemplate.parse("{% for m in messages %}{{ m.role }}:"
                + " {{ m.content }}.{% endfor %}{% if add_generation_prompt %}assistant: {% endif %}"));
        int[] ids = ExampleEncoder.of(pieces, template, OPTIONS)
                .encode(Sample.dialogue(QUESTION, Message.assistant("the end"))).ids();
        assertThat(ids).startsWith(new PromptEncoder(pieces, template).encode("Q"));
        assertThat(pieces.decode(ids)).isEqualTo("user: Q.assistant: the end.");
    }

    @Test
    void scoresKeepTheWholeConversation() {
        ChatTemplate template = ending("<think></think>");
        Example pair = ExampleEncoder.forScores(tokenizer, Optional.of(template), OPTIONS, ScorerInput.PLAIN).encode(
                Sample.pair(PLAIN.prompt(), Passage.assistant("A"), Passage.assistant("B")), DataKind.PREFERENCES);
        assertThat(shown(pair.sequence(1))).isEqualTo("user:Q¶assistant:⟦B¶⟧");
    }

    @Test
    void theRowsSetTheSwitchUnlessTheUserDoes() {
        Map<String, Object> off = Map.of("enable_thinking", false);
        Map<String, Object> on = Map.of("enable_thinking", true);
        assertThat(defaults(SWITCHED, PLAIN).variables()).isEqualTo(off);
        assertThat(defaults(SWITCHED, PLAIN, with(on, REASONED)).variables()).isEqualTo(off);
        assertThat(defaults(SWITCHED, PLAIN, REASONED).variables()).isEmpty();
        assertThat(defaults(SWITCHED.withVariables(on), PLAIN).variables()).isEmpty();
        assertThat(defaults(SWITCHED, with(on, PLAIN)).variables()).isEqualTo(on);
        assertThat(defaults(SWITCHED, Sample.dialogue(QUESTION)).variables()).isEmpty();
        ChatTemplate saved = defaults(SWITCHED, PLAIN).applyTo(SWITCHED).withDefaults("");
        assertThat(defaults(saved, REASONED).variables()).as("a second stage").isEqualTo(on);
    }

    @Test
    void reasoningAfterAClosedPromptIsReported() {
        assertThat(warnings(SWITCHED.withVariables(Map.of("enable_thinking", false)), LossMode.ALL, PLAIN, REASONED))
                .singleElement().asString().startsWith("1 of 2 rows").contains("enable_thinking=true");
        assertThat(warnings(SWITCHED, LossMode.ALL, PLAIN, REASONED)).isEmpty();
    }

    @Test
    void onlyTheSystemMessageOfAllRowsIsSaved() {
        assertThat(defaults(SWITCHED, told("S"), told("S")).applyTo(SWITCHED).withDefaults("unused").systemPrompt())
                .contains("S");
        assertThat(defaults(SWITCHED, told("S"), told("T")).systemPrompt()).isEmpty();
        assertThat(defaults(SWITCHED, told("S"), PLAIN).systemPrompt()).isEmpty();
    }
}
