package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongRequestsTest {
    private static SmallServer server;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException { server = SmallServer.start(folder, 8); }

    @AfterAll
    static void close() { server.close(); }

    /** The message has no number of tokens, because nothing has counted them. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            /v1/chat/completions      ; 'messages':[{'role':'user','content':'LONG'}]
            /v1/chat/completions      ; 'messages':[{'role':'user','content':'HALF'},{'role':'user','content':'HALF'}]
            /v1/completions           ; 'prompt':['Hi','LONG']
            /v1/responses             ; 'input':'LONG'
            /v1/messages              ; 'max_tokens':1,'messages':[{'role':'user','content':'LONG'}]
            /v1/messages/count_tokens ; 'messages':[{'role':'user','content':'LONG'}]
            /tokenize                 ; 'prompt':'LONG'""")
    void aVeryLongPromptIsNotTokenized(String route, String fields) throws IOException {
        RawClient.Answer answer = server.post(route,
                "{'model':'small'," + fields.replace("LONG", "HALFHALF").replace("HALF", "word ".repeat(60_000)) + "}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("characters, expected fewer than 2048 tokens");
    }

    @Test
    void deepJsonIsRefusedInPlainWords() throws IOException {
        assertThat(server.post("/v1/completions", "{'prompt':" + "[".repeat(200) + "]".repeat(200) + "}").body())
                .contains("the body has more than 100 levels of lists and objects: flatten them");
    }

    /** The second prompt would get another message. */
    @Test
    void aListEndsAtItsFirstLongPrompt() throws IOException {
        assertThat(
                server.post("/v1/completions", "{'model':'small','prompt':['" + "word ".repeat(3000) + "',{}]}").body())
                .contains("context_length_exceeded");
    }
}
