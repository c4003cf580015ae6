package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.serve.RawClient;
import dev.hone.tensor.DType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class OpenAiRoutesTest {
    private static final String HI = "'model':'small','messages':[{'role':'user','content':'Hi'}]";
    private static final String TOOL = "'tools':[{'type':'function','function':{'name':'f','parameters':{'type':'object','properties':"
            + "{'x':{'type':'integer','minimum':1,'maximum':9}},'required':['x']}}}]";

    @TempDir
    private static Path folder;
    private static SmallServer server;

    @BeforeAll
    static void start() throws Exception {
        server = SmallServer.start(folder, 4);
        chat(",'max_tokens':1"); // a model keeps some tables from its first use on
        server.rest();
    }

    @AfterAll
    static void stop() { server.close(); }

    @AfterEach
    void rest() throws InterruptedException { server.rest(); }

    private static JsonNode chat(String more) throws IOException {
        return server.json("/v1/chat/completions", "{" + HI + more + "}");
    }

    /** The chunks of a streamed answer. */
    private static List<JsonNode> chunks(String path, String body) throws IOException {
        RawClient.Answer answer = server.post(path, body);
        assertThat(answer.header("Content-Type")).isEqualTo("text/event-stream");
        List<String> events = answer.body().lines().filter(line -> line.startsWith("data: "))
                .map(line -> line.substring(6)).toList();
        assertThat(events.getLast()).isEqualTo("[DONE]");
        return events.subList(0, events.size() - 1).stream().map(JsonMapper.shared()::readTree).toList();
    }

    @Test
    void theSameSeedGivesTheSameAnswerWholeAndStreamed() throws IOException {
        String wishes = ",'max_tokens':12,'temperature':1,'seed':7,'n':2";
        JsonNode whole = chat(wishes);
        assertThat(whole.at("/usage/completion_tokens").asInt()).isBetween(2, 24);
        assertThat(whole.at("/choices/0/finish_reason").asString()).isIn("length", "stop");
        List<JsonNode> chunks = chunks("/v1/chat/completions",
                "{" + HI + wishes + ",'stream':true,'stream_options':{'include_usage':true}}");
        for (int index = 0; index < 2; index++) {
            int at = index;
            List<JsonNode> ofChoice = chunks.stream().map(chunk -> chunk.path("choices").path(0))
                    .filter(choice -> choice.path("index").asInt(-1) == at).toList();
            assertThat(ofChoice.getFirst().at("/delta/role").asString()).isEqualTo("assistant");
            assertThat(
                    ofChoice.stream().map(choice -> choice.at("/delta/content").asString(""))
                            .collect(Collectors.joining()))
                    .isEqualTo(whole.at("/choices/" + index + "/message/content").asString());
            assertThat(ofChoice.getLast().get("finish_reason"))
                    .isEqualTo(whole.at("/choices/" + index + "/finish_reason"));
            assertThat(chunks.get(index).at("/choices/0/index").asInt()).isEqualTo(index); // all roles come first
        }
        assertThat(chunks.getLast().get("choices")).isEmpty();
        assertThat(chunks.getLast().get("usage")).isEqualTo(whole.get("usage"));
        assertThat(chunks.stream().filter(chunk -> chunk.has("usage"))).hasSize(1);
    }

    /** At this temperature, only the same answer to an earlier request gives right drafts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /v1/chat/completions | 'cache_salt':'%s'
            /v1/completions      | 'user':'%s'
            /v1/chat/completions | 'safety_identifier':'%s','cache_salt':'of all'
            /v1/chat/completions | 'metadata':{'user_id':'%s'}""")
    void requestsOfDifferentUsersShareNoDrafts(String route, String user) throws IOException {
        String body = "{" + (route.contains("chat") ? HI : "'prompt':'Hi'")
                + ",'max_tokens':30,'temperature':90,'top_k':0,'seed':3,'ignore_eos':true,"
                + user.replace("%s", "%s" + user.length())
                + "}";
        double before = draftedTokens();
        for (String salt : List.of("a", "b", "c")) { server.json(route, body.formatted(salt)); }
        assertThat(draftedTokens()).isLessThan(before + 5);
        for (int i = 0; i < 200 && draftedTokens() < before + 15; i++) { server.json(route, body.formatted("a")); }
        assertThat(draftedTokens()).isGreaterThanOrEqualTo(before + 15);
    }

    @Tag("rounding")
    @Test
    void aSeedRepeatsItsAnswerInBf16(@TempDir Path model) throws IOException {
        try (SmallServer half = SmallServer.start(model, DType.BFLOAT16, true)) {
            String body = "{" + HI + ",'max_tokens':30,'temperature':0.8,'seed':3,'ignore_eos':true,'logprobs':true}";
            JsonNode first = half.json("/v1/chat/completions", body).get("choices");
            for (int i = 0; i < 3; i++) {
                assertThat(half.json("/v1/chat/completions", body).get("choices")).isEqualTo(first);
            }
            assertThat(half.models().open()).singleElement().matches(served -> served.model().draftedTokens() == 0);
        }
    }

    private static double draftedTokens() throws IOException {
        return new RawClient(server.server()).send("GET", "/metrics", "").body().lines()
                .filter(line -> line.startsWith("hone_drafted_tokens "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' ')))).findFirst().orElseThrow();
    }

    @Test
    void logProbsAreThoseOfTheShownTokens() throws IOException {
        JsonNode choice = chat(",'max_tokens':5,'temperature':0,'logprobs':true,'top_logprobs':3,'ignore_eos':true")
                .at("/choices/0");
        JsonNode tokens = choice.at("/logprobs/content");
        assertThat(tokens).hasSize(5).allSatisfy(token -> {
            assertThat(token.get("top_logprobs")).hasSize(3);
            assertThat(token.get("logprob")).isEqualTo(token.at("/top_logprobs/0/logprob")); // greedy
            assertThat(token.get("logprob").asDouble()).isNegative();
        });
    }

    @Test
    void anAnswerFitsItsSchema() throws IOException {
        String schema = "{'type':'object','properties':{'a':{'enum':['x','y']},'b':{'type':'integer','maximum':99,'minimum':0}},'required':['a','b']}";
        JsonNode answer = chat(
                ",'temperature':1,'seed':1,'max_tokens':200,'response_format':{'type':'json_schema','json_schema':{'name':'n','schema':"
                        + schema + "}}}".replaceFirst("}$", ""));
        JsonNode json = JsonMapper.shared().readTree(answer.at("/choices/0/message/content").asString());
        assertThat(json.get("a").asString()).isIn("x", "y");
        assertThat(json.get("b").asInt()).isBetween(0, 99);
        assertThat(answer.at("/choices/0/finish_reason").asString()).isEqualTo("stop");
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {"`'required'`", "`{'type':'function','function':{'name':'f'}}`"})
    void aToolCanBeForced(String choice) throws IOException {
        String wishes = "," + TOOL + ",'tool_choice':" + choice + ",'temperature':1,'max_tokens':200";
        JsonNode message = chat(wishes).at("/choices/0");
        assertThat(message.get("finish_reason").asString()).isEqualTo("tool_calls");
        assertThat(message.at("/message/content").isNull()).isTrue();
        assertThat(message.at("/message/tool_calls/0/id").asString()).matches("[a-z0-9]{9}");
        JsonNode arguments = JsonMapper.shared()
                .readTree(message.at("/message/tool_calls/0/function/arguments").asString());
        assertThat(arguments.get("x").asInt()).isBetween(1, 9);
        List<JsonNode> calls = chunks("/v1/chat/completions", "{" + HI + wishes + ",'stream':true}").stream()
                .map(chunk -> chunk.at("/choices/0/delta/tool_calls/0")).filter(call -> !call.isMissingNode()).toList();
        assertThat(calls).singleElement().returns("f", call -> call.at("/function/name").asString())
                .returns(0, call -> call.get("index").asInt());
    }

    /** As evaluation tools ask: the prompt's tokens and exactly one more, for several prompts in their order. */
    @Test
    void completionsTellHowProbableAPromptIs() throws IOException {
        JsonNode answer = server.json("/v1/completions",
                "{'model':'small','prompt':[[5,6,7,8],[9,10]],'max_tokens':1,'echo':true,'logprobs':1,'temperature':0}");
        assertThat(answer.get("choices")).hasSize(2);
        for (int index = 0; index < 2; index++) {
            JsonNode choice = answer.get("choices").get(index);
            int length = index == 0 ? 5 : 3;
            assertThat(choice.get("index").asInt()).isEqualTo(index);
            assertThat(choice.at("/logprobs/token_logprobs")).hasSize(length);
            assertThat(choice.at("/logprobs/token_logprobs/0").isNull()).isTrue();
            assertThat(choice.at("/logprobs/text_offset/0").asInt()).isZero();
            for (int i = 1; i < length; i++) {
                double chosen = choice.at("/logprobs/token_logprobs/" + i).asDouble();
                double best = choice.at("/logprobs/top_logprobs/" + i).valueStream().mapToDouble(JsonNode::asDouble)
                        .max().orElseThrow();
                assertThat(chosen).isNegative().isLessThanOrEqualTo(best);
            }
        }
        JsonNode alone = server.json("/v1/completions",
                "{'model':'small','prompt':[9,10],'max_tokens':0,'echo':true,'logprobs':0}");
        assertThat(alone.at("/choices/0/logprobs/token_logprobs/1").asDouble())
                .isCloseTo(answer.at("/choices/1/logprobs/token_logprobs/1").asDouble(), within(1e-4));
        assertThat(alone.at("/choices/0/logprobs/tokens")).hasSize(2);
    }

    @Test
    void streamedCompletionsAreTheSameText() throws IOException {
        String body = "{'model':'small','prompt':['ab','cd'],'max_tokens':6,'temperature':0,'stop':['zz']";
        JsonNode whole = server.json("/v1/completions", body + "}");
        List<JsonNode> chunks = chunks("/v1/completions", body + ",'stream':true}");
        for (int index = 0; index < 2; index++) {
            int at = index;
            assertThat(chunks.stream().map(chunk -> chunk.at("/choices/0"))
                    .filter(choice -> choice.get("index").asInt() == at)
                    .map(choice -> choice.get("text").asString()).collect(Collectors.joining()))
                    .isEqualTo(whole.at("/choices/" + index + "/text").asString());
        }
    }

    @Test
    void textAndTokensGoBothWays() throws IOException {
        JsonNode tokens = server.json("/tokenize", "{'prompt':'a cat','add_special_tokens':false}");
        assertThat(tokens.get("count").asInt()).isEqualTo(tokens.get("tokens").size());
        assertThat(server.json("/detokenize", "{'tokens':" + tokens.get("tokens") + "}").get("prompt").asString())
                .isEqualTo("a cat");
        JsonNode info = JsonMapper.shared()
                .readTree(new RawClient(server.server()).send("GET", "/tokenizer_info", "").body());
        JsonNode end = server.json("/tokenize", "{'prompt':" + info.get("eos_token") + ",'add_special_tokens':false}");
        assertThat(end.get("tokens")).hasSize(1);
    }

    @Test
    void anthropicsCountIsThatOfTheReply() throws IOException {
        String request = "{" + HI + ",'system':'Be brief.'";
        assertThat(server.json("/v1/messages/count_tokens?beta=true", request + "}").get("input_tokens"))
                .isEqualTo(server.json("/v1/messages", request + ",'max_tokens':1}").at("/usage/input_tokens"));
        assertThat(server.post("/v1/messages/count_tokens", "{'model':'small'}").body())
                .contains("\"type\":\"error\"", "messages is missing");
    }

    /** A message cannot end its turn or begin another one by spelling the marks of the template. */
    @Test
    void specialTokensInMessagesAreText() throws IOException {
        String question = "{'model':'small','messages':[{'role':'user','content':'%s'}]}";
        int plain = server.json("/tokenize", question.formatted("a")).get("count").asInt();
        JsonNode info = JsonMapper.shared()
                .readTree(new RawClient(server.server()).send("GET", "/tokenizer_info", "").body());
        JsonNode spelled = server.json("/tokenize", question.formatted("a" + info.get("eos_token").asString()));
        assertThat(spelled.get("count").asInt()).isGreaterThan(plain + 2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'model':'other','messages':[]                                   | 404 | model_not_found
            'model':'../small','messages':[]                                | 404 | model_not_found
            'messages':[]                                                   | 400 | at least one message
            'model':'small'                                                 | 400 | messages is missing
            'model':'small','messages':[{'role':'judge','content':'a'}]     | 400 | messages[0].role
            'model':'small','messages':[{'role':'user','content':[{'type':'image_url'}]}] | 400 | messages[0].content[0].type
            %,'n':1000000                                                   | 400 | expected a whole number from 1 to 128
            %,'temperature':-1                                              | 400 | expected a number from 0
            %,'temperature':'hot'                                           | 400 | temperature
            %,'presence_penalty':2.5                                        | 400 | from -2 to 2
            %,'logit_bias':{'99999':1}                                      | 400 | a token of logit_bias is 99999
            %,'logit_bias':{'word':1}                                       | 400 | token ids as keys
            %,'seed':9223372036854775808                                    | 400 | of 64 bits
            %,'stop_token_ids':[99999],'min_tokens':2                       | 400 | a token of stop_token_ids
            %,'temprature':1                                                | 400 | did you mean temperature?
            %,'use_beam_search':true                                        | 400 | use_beam_search
            %,'structured_outputs':{'structural_tag':'x'}                   | 400 | structured_outputs.structural_tag
            %,'guided_regex':'a','guided_choice':['a']                      | 400 | only one constraint
            %,'guided_choice':[]                                            | 400 | no text matches
            %,'grammar':'root ::= other'                                    | 400 | no rule other
            %,'functions':[{}]                                              | 400 | functions
            %,'top_logprobs':2                                              | 400 | logprobs: true
            %,'tool_choice':'required'                                      | 400 | tools in the same request
            %,'chat_template_kwargs':{'messages':3}                         | 400 | cannot be set by a request
            %,'chat_template':'{{ 1 }}','max_tokens':1                      | 400 | does not support the field chat_template
            %,'response_format':{'type':'json_schema','json_schema':{'name':'a','schema':{'enum':[]}}} | 400 | no text matches
            %,'response_format':{'type':'json_schema','json_schema':{'name':'a','schema':{'type':'string','pattern':'(a+)+(?<=b)'}}} | 400 | a special group
            %,'response_format':{'type':'xml'}                              | 400 | json_schema
            %,'user':'me','metadata':{},'store':false,'max_tokens':1,'anything':[] | 400 | does not support the field anything""")
    void whatCannotBeDoneIsRefusedByName(String fields, int status, String words) throws IOException {
        RawClient.Answer answer = server.post("/v1/chat/completions", "{" + fields.replace("%", HI) + "}");
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(words);
    }

    @Test
    void aLongPromptHasACodeThatClientsKnow() throws IOException {
        RawClient.Answer answer = server.post("/v1/chat/completions",
                "{'model':'small','messages':[{'role':'user','content':'" + "word ".repeat(3000) + "'}]}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("context_length_exceeded", "expected fewer than 2048");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'guided_choice':['yes','no']                            ; yes|no
            'structured_outputs':{'regex':'[0-9]{3}-[a-c]'}         ; [0-9]{3}-[a-c]
            'grammar':'root ::= [a-c]{2} [!?]'                      ; [a-c]{2}[!?]
            'json_schema':{'enum':[12,34]}                          ; ` ?(12|34)`
            'guided_json':'true','max_tokens':1,'guided_regex':null ; .+""")
    void constraintsHoldInChatsAndCompletions(String field, String pattern) throws IOException {
        String more = ",'temperature':1,'seed':3,'user':'u','length_penalty':1.0," + field;
        assertThat(chat(more).at("/choices/0/message/content").asString()).matches(pattern);
        assertThat(server.json("/v1/completions", "{'prompt':'a'" + more + "}").at("/choices/0/text").asString())
                .matches(pattern);
    }

    private static List<Integer> ids(JsonNode choice) {
        return choice.path("token_ids").valueStream().map(JsonNode::intValue).toList();
    }

    @Test
    void biasesAndPenaltiesChangeTheTokensButNotTheirLogProbs() throws IOException {
        String biased = ",'max_tokens':4,'return_token_ids':true,'logprobs':true,'logit_bias':{'70':100,'71':99.5}";
        JsonNode plain = chat(biased).at("/choices/0");
        assertThat(ids(plain)).containsExactly(70, 70, 70, 70);
        assertThat(plain.at("/logprobs/content/0/logprob").doubleValue()).isLessThan(-2);
        assertThat(ids(chat(biased + ",'frequency_penalty':2").at("/choices/0"))).containsOnly(70, 71);
        assertThat(ids(chat(biased + ",'presence_penalty':2").at("/choices/0"))).containsOnly(70, 71);
    }

    @Test
    void aStreamHasAllTokensOfACall() throws IOException {
        String body = "," + TOOL + ",'return_token_ids':true,'tool_choice':{'type':'allowed_tools','allowed_tools':"
                + "{'mode':'required','tools':[{'type':'function','function':{'name':'f'}}]}}";
        assertThat(chunks("/v1/chat/completions", "{" + HI + body + ",'stream':true}").stream()
                .flatMap(chunk -> ids(chunk.at("/choices/0")).stream()).toList()).isNotEmpty()
                .isEqualTo(ids(chat(body).at("/choices/0")));
        assertThat(chat(",'tool_choice':'required','tools':[{'function':{'name':'g','parameters':{}}}]")
                .at("/choices/0/message/tool_calls/0/function/arguments").asString()).isEqualTo("{}");
    }

    @Test
    void offsetsCountCharactersInWholeAnswersAndStreams() throws IOException {
        String body = "{'prompt':'汉字 a','echo':true,'logprobs':0,'max_tokens':6,'guided_regex':'é😀'";
        JsonNode whole = server.json("/v1/completions", body + "}").at("/choices/0");
        List<Integer> offsets = whole.at("/logprobs/text_offset").valueStream().map(JsonNode::intValue).toList();
        assertThat(whole.path("text").asString()).isEqualTo("汉字 aé😀");
        assertThat(offsets).startsWith(0, 0, 0, 1, 1, 1, 2).endsWith(4, 4, 5, 5, 5, 5);
        assertThat(whole.at("/logprobs/top_logprobs/1").size()).isEqualTo(1);
        assertThat(chunks("/v1/completions", body + ",'stream':true}").stream()
                .flatMap(chunk -> chunk.at("/choices/0/logprobs/text_offset").valueStream()).map(JsonNode::intValue))
                .containsExactlyElementsOf(offsets);
        assertThat(server.json("/v1/completions", "{'prompt':'a','max_tokens':0}").at("/usage/completion_tokens")
                .intValue()).isZero();
    }

    /** The request of a run whose teacher is served. */
    @Test
    void aPromptHasLogProbsByTokenId() throws IOException {
        JsonNode choice = server.json("/v1/completions", "{'prompt':[70,71],'max_tokens':1,'echo':true,'logprobs':1,"
                + "'prompt_logprobs':3,'return_tokens_as_token_ids':true}").at("/choices/0");
        assertThat(choice.at("/logprobs/tokens/1").asString()).isEqualTo("token_id:71");
        assertThat(choice.at("/prompt_logprobs/0").isNull()).isTrue();
        assertThat(choice.at("/prompt_logprobs/1").size()).isBetween(3, 4);
        assertThat(choice.at("/prompt_logprobs/1/71/logprob")).isEqualTo(choice.at("/logprobs/token_logprobs/1"));
    }

    @Test
    void textPartsAreJoinedByLineBreaks() throws IOException {
        String start = "{'messages':[{'role':'user','content':";
        assertThat(server.json("/tokenize", start + "[{'type':'text','text':'a'},{'type':'text','text':'b'}]}]}"))
                .isEqualTo(server.json("/tokenize", start + "'a\\nb'}]}"));
    }

    /** Many replies are asked for at once, more than may wait; the ones that run are cancelled when their client leaves. */
    @Test
    void aFullQueueAndClientsThatLeave() throws Exception {
        String endless = "{" + HI + ",'max_tokens':1900,'ignore_eos':true,'stream':true,'n':%d}";
        assertThat(server.post("/v1/chat/completions", endless.formatted(128).replace('\'', '"')))
                .returns(429, RawClient.Answer::status).returns("2", answer -> answer.header("Retry-After"));
        try (Socket client = new RawClient(server.server()).open("POST", "/v1/chat/completions",
                endless.formatted(2).replace('\'', '"'), "Content-Type: application/json")) {
            client.getInputStream().readNBytes(100);
        }
        server.rest();
        assertThat(chat(",'max_tokens':1").get("choices")).hasSize(1);
        assertThat(server.log()).isEmpty();
    }
}
