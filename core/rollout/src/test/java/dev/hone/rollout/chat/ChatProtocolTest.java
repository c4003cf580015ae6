package dev.hone.rollout.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.Token;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.StreamDecoder;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Conversations with an engine that repeats an answer. */
class ChatProtocolTest {
    private static final Tokenizer TOKENIZER = Tokenizer.load(Golden.path("runs", "init"));
    private static final int END = 505;

    private final ChatProtocol protocol = new ChatProtocol(TOKENIZER, Optional.of(ChatTemplate.named("chatml")),
            new GenerationDefaults(Sampling.of(0.7, 0), Set.of(END), Optional.of(9)), 60);
    private final List<Request> requests = new ArrayList<>();

    private ChatProtocol.Requests answering(String text) {
        int[] ids = IntStream.concat(IntStream.of(TOKENIZER.encode(text)), IntStream.of(END)).toArray();
        return (request, listener) -> {
            requests.add(request);
            for (int id : ids) { listener.onToken(new Token(id, -1, -1, new int[0], new float[0], 0)); }
            return CompletableFuture.completedFuture(new Rollout(0, 0, request.ids(), ids, new float[ids.length],
                    new float[ids.length], List.of(), StopReason.END_TOKEN, Optional.empty()));
        };
    }

    @Test
    void readsRepliesOfAnyEngine() {
        ChatRequest question = ChatRequest.of("Hi");
        Reply reply = protocol.ask(protocol.prompt(question), question.options(), answering("<think>So</think>Yes"))
                .await(event -> {}).getFirst();
        assertThat(reply.text()).isEqualTo("Yes");
        assertThat(reply.reasoning()).isEqualTo("So");
        Request asked = requests.getFirst();
        assertThat(TOKENIZER.decode(asked.ids()))
                .isEqualTo("<|im_start|>user\nHi<|im_end|>\n<|im_start|>assistant\n");
        assertThat(asked.generation().maxNewTokens()).isEqualTo(9);
        assertThat(asked.generation().sampling().temperature()).isEqualTo(0.7);
        assertThat(asked.generation().stop().tokens()).containsExactly(END);
    }

    @Test
    void knownTokensStayAsTheyAre() {
        int[] known = TOKENIZER.encode("<|im_start|>assistant\n<think>");
        assertThat(protocol.prompt(ChatRequest.of("Hi"), known).ids()).isEqualTo(known);
        int[] typed = protocol
                .prompt(ChatRequest.of("Hi").withSchema(JsonMapper.shared().readTree("{\"type\":\"boolean\"}")), known)
                .ids();
        assertThat(typed).startsWith(known);
        assertThat(TOKENIZER.decode(typed)).endsWith("<think>\n</think>\n\n");
    }

    @Test
    void aForcedCallClosesOpenedReasoningOnce() {
        ChatTemplate thinking = ChatTemplate.parse("{% for m in messages %}{{ m.role }}:"
                + "{{ '<think>\n\n</think>\n\n' if m.role == 'assistant' }}{{ m.content }}"
                + "{% for c in m.tool_calls or [] %}<tool_call>{{ c.function | tojson }}</tool_call>{% endfor %}<|im_end|>"
                + "{% endfor %}{{ 'assistant:<think>\n' if add_generation_prompt }}");
        ChatProtocol thinkingProtocol = new ChatProtocol(TOKENIZER, Optional.of(thinking),
                new GenerationDefaults(Sampling.GREEDY, Set.of(END), Optional.empty()), 500);
        ChatRequest request = ChatRequest.of("Hi").with(List.of(Map.of("type", "function", "function",
                Map.of("name", "f"))), ChatRequest.ToolChoice.REQUIRED);
        Reply reply = thinkingProtocol
                .ask(thinkingProtocol.prompt(request), request.options(),
                        answering("{\"name\": \"f\", \"arguments\": {}}"))
                .await(event -> {}).getFirst();
        assertThat(TOKENIZER.decode(requests.getFirst().ids()))
                .endsWith("assistant:<think>\n\n</think>\n\n<tool_call>");
        assertThat(reply.text()).isEmpty();
        assertThat(reply.calls()).extracting(call -> call.name()).containsExactly("f");
    }

    @Test
    void refusesPromptsWithoutRoom() {
        ChatRequest longer = ChatRequest.of("Hi ".repeat(60));
        assertThatThrownBy(() -> protocol.ask(protocol.prompt(longer), longer.options(), answering("")))
                .isInstanceOf(PromptTooLongException.class);
    }

    @Test
    void sampledIdsBeyondTheVocabularyHaveNoText() {
        int[] ids = IntStream.concat(IntStream.of(TOKENIZER.vocabulary().size()), IntStream.of(TOKENIZER.encode("Yes")))
                .toArray();
        assertThat(TOKENIZER.decodeWithoutSpecialTokens(ids)).isEqualTo("Yes");
        assertThat(IntStream.of(ids).mapToObj(new StreamDecoder(TOKENIZER)::next).collect(Collectors.joining()))
                .isEqualTo("Yes");
    }

    /** @param later what the template does with a system message that is not the first message */
    private static String withSystemMessages(String later) {
        ChatTemplate template = ChatTemplate
                .parse("{% for m in messages %}{% if m.role == 'system' and not loop.first %}"
                        + later + "{% else %}[{{ m.content }}]{% endif %}{% endfor %}");
        return Prompts.of(TOKENIZER, Optional.of(template), 4096).write(new ChatRequest(
                List.of(Message.system("Be brief."), Message.user("Hi"), Message.system("Use French.")),
                ReplyOptions.DEFAULT)).text();
    }

    @Test
    void systemMessagesAreJoinedIfTheTemplateWritesOnlyTheFirst() {
        assertThat(List.of(withSystemMessages("{{ raise_exception('late') }}"), withSystemMessages("")))
                .containsOnly("[Be brief.\n\nUse French.][Hi]");
        assertThat(withSystemMessages("({{ m.content }})")).isEqualTo("[Be brief.][Hi](Use French.)");
    }
}
