package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import module java.base;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.ChatProtocol;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A model that wants to write a given text. If the constraint forbids its next token, it chooses at random. */
@Tag("slow")
class StrictCallsTest {
    private static final Tokenizer TOKENIZER = Tokenizer.load(Golden.path("runs", "init"));
    private static final int END = 505;
    private static final String SCHEMA = """
            {"properties": {"city": {"enum": ["Oslo", "Rome"]}, "at": {"$ref": "#/$defs/time"}},
             "required": ["city", "at"], "$defs": {"time": {"required": ["hour"],
             "properties": {"hour": {"type": "number", "minimum": 0, "maximum": 24}}}}}""";
    private static final String VALID = "{\"city\": \"Rome\", \"at\": {\"hour\": 0.00025}}";
    private static final String TAGGED = "<tool_call>\n{\"name\": \"%s\", \"arguments\": %s}\n</tool_call>";

    /** The template writes no calls, so the formats of all known families count. */
    private final ChatProtocol protocol = new ChatProtocol(TOKENIZER, Optional.of(ChatTemplate.named("chatml")),
            new GenerationDefaults(Sampling.GREEDY, Set.of(END), Optional.empty()), 4096);
    private boolean forbidden;

    private static Map<String, Object> tool(String name, String schema, boolean strict) {
        return Map.of("type", "function", "function",
                Map.of("name", name, "strict", strict, "parameters", JsonMapper.shared().readValue(schema, Map.class)));
    }

    /** @param ending follows the arguments that the model has chosen at random */
    private Reply reply(String wanted, String ending) {
        ChatRequest chat = ChatRequest.of("Hi").with(
                List.of(tool("weather", SCHEMA, true), tool("weather_any", SCHEMA, false)),
                ChatRequest.ToolChoice.AUTO);
        return protocol.ask(protocol.prompt(chat), chat.options(), (request, listener) -> {
            int[] ids = write(request.generation().support().constraint(), wanted, ending);
            for (int id : ids) { listener.onToken(new Token(id, -1, -1, new int[0], new float[0], 0)); }
            return CompletableFuture.completedFuture(new Rollout(0, 0, request.ids(), ids, new float[ids.length],
                    new float[ids.length], List.of(), StopReason.END_TOKEN, Optional.empty()));
        }).await(_ -> {}).getFirst();
    }

    private int[] write(LogitsProcessor constraint, String wanted, String ending) {
        List<Integer> ids = new ArrayList<>();
        Supplier<int[]> written = () -> ids.stream().mapToInt(Integer::intValue).toArray();
        Supplier<TokenSet> allowed = () -> constraint
                .allowed(new LogitsProcessor.Written(0, 0, new int[0], written.get(), Optional.empty()));
        for (int id : TOKENIZER.encode(wanted)) {
            forbidden = !allowed.get().contains(id);
            if (forbidden) { break; }
            ids.add(id);
        }
        Random random = new Random(1);
        for (TokenSet next = allowed.get(); !next.isAll(); next = allowed.get()) {
            ids.add(next.ids()[random.nextInt(next.ids().length)]);
        }
        if (forbidden) { IntStream.of(TOKENIZER.encode(ending)).forEach(ids::add); }
        ids.add(END);
        return written.get();
    }

    @ParameterizedTest
    @ValueSource(strings = {TAGGED, "<think>Hm.</think>I look.\n" + TAGGED, "{\"name\": \"%s\", \"parameters\": %s}",
            "[TOOL_CALLS]%s[ARGS]%s", "[TOOL_CALLS]%s%s",
            "[TOOL_CALLS][{\"name\": \"weather_any\", \"arguments\": {}}, {\"name\": \"%s\", \"arguments\": %s}]"})
    void argumentsInJsonAreConstrained(String form) {
        assertThat(reply(form.formatted("weather", VALID), "").calls()).isNotEmpty();
        assertThat(forbidden).isFalse();
        for (String wrong : List.of("{\"city\": \"Paris\"}", "{}", VALID.replace("0.00025", "25"))) {
            assertThat(reply(form.formatted("weather_any", wrong), "").calls()).isNotEmpty();
            assertThat(forbidden).as("a tool that is not strict").isFalse();
            Reply reply = reply(form.formatted("weather", wrong), form.substring(form.lastIndexOf("%s") + 2));
            assertThat(forbidden).as(wrong).isTrue();
            assertThat(reply.calls()).as(reply.text()).isNotEmpty();
            assertThat(reply.calls().getLast().arguments().toString()).containsPattern("(Oslo|Rome).*hour");
        }
    }

    @Test
    void eachCallIsConstrainedButNoReasoning() {
        String wrong = TAGGED.formatted("weather", "{\"city\": 1}");
        assertThat(reply("<think>" + wrong + "</think>No.", "").text()).isEqualTo("No.");
        assertThat(forbidden).isFalse();
        assertThat(reply(TAGGED.formatted("weather", VALID) + wrong, "}</tool_call>").calls()).hasSize(2);
        assertThat(forbidden).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            at={"hour": 1e-5}, city="Oslo"               | 1
            city="Oslo", at={"hour": 0.3333333333333333} | 1
            city="Oslo", at={"hour": 24.5}               | 0
            city="Paris", at={"hour": 1}                 | 0
            city="Oslo"                                  | 0
            city="Oslo", at={"hour": 1}, day=1           | 0""")
    void otherArgumentsAreCheckedAfterwards(String arguments, int calls) {
        String call = "<code>weather(" + arguments + ")</code>";
        Reply reply = reply(call, "");
        assertThat(forbidden).isFalse();
        assertThat(reply.calls()).hasSize(calls);
        assertThat(reply.text()).isEqualTo(calls == 0 ? call : "");
    }

    @Test
    void onlyAStrictSchemaMustBeSupported() {
        Function<Boolean, ChatRequest> request = strict -> ChatRequest.of("Hi")
                .with(List.of(tool("f", "{\"if\": {}}", strict)), ChatRequest.ToolChoice.AUTO);
        assertThat(protocol.prompt(request.apply(false)).ids()).isNotEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> protocol.prompt(request.apply(true)))
                .withMessageContaining("the strict tool f: # has if");
    }
}
