package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.train.checkpoint.OutFolder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabelCommandTest {
    @TempDir
    Path folder;

    private final ByteArrayOutputStream told = new ByteArrayOutputStream();
    private final AtomicInteger requests = new AtomicInteger();
    private HttpServer server;

    /** A judge that likes the answer "yes", and has one idea. */
    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/chat/completions", exchange -> {
            requests.incrementAndGet();
            String asked = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String reply = asked.contains("new tasks") || asked.contains("other ways")
                    ? "{\\\"tasks\\\": [\\\"Name a river\\\"], \\\"requests\\\": [\\\"Name a river\\\"]}"
                    : asked.contains("[answer A]\\nyes") ? "A" : asked.contains("[answer B]\\nyes") ? "B" : "The Nile";
            byte[] body = ("{\"choices\":[{\"message\":{\"content\":\"" + reply
                    + "\"}}],\"usage\":{\"total_tokens\":7}}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() { server.stop(0); }

    private int label(String rows, String... more) throws IOException {
        Path data = Files.writeString(folder.resolve("data.jsonl"), rows);
        List<String> words = new ArrayList<>(List.of("label", "--data", data.toString(), "--judge",
                "judge(url=\"http://127.0.0.1:" + server.getAddress().getPort() + "/v1\", mode=pairs)", "--out",
                folder.resolve("out.jsonl").toString()));
        words.addAll(List.of(more));
        PrintStream out = new PrintStream(told, true, StandardCharsets.UTF_8);
        return Main.run(words, InputStream.nullInputStream(), out, out);
    }

    @Test
    void labelsPairsAndTellsTheAgreement() throws IOException {
        assertThat(label("{\"prompt\":\"q\",\"chosen\":\"no\",\"rejected\":\"yes\"}\n"
                + "{\"prompt\":\"q\",\"chosen\":\"yes\",\"rejected\":\"no\"}\n")).as(told::toString).isZero();
        assertThat(folder.resolve("out.jsonl")).content().contains("\"chosen\":\"yes\",\"rejected\":\"no\"")
                .doesNotContain("\"chosen\":\"no\"");
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("2 rows labelled", "50.0 % of 2 pairs",
                "used 21 tokens");
    }

    @Test
    void writesDialoguesUntilTheModelHasNoMoreIdeas() throws IOException {
        assertThat(label("{\"prompt\":\"Write a poem\"}\n", "--dialogues", "2")).as(told::toString).isZero();
        assertThat(folder.resolve("out.jsonl")).content()
                .startsWith("{\"messages\":[{\"role\":\"user\",\"content\":\"Name a river\"},{\"role\":\"assistant\","
                        + "\"content\":\"The Nile\"}]");
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("1 dialogues written of 2", "too similar");
    }

    @Test
    void aBadLastRowIsRefusedBeforeAnyRequest() throws IOException {
        String row = "{\"prompt\":\"q\",\"answer_a\":\"no\",\"answer_b\":\"yes\",\"winner\":\"B\"}\n";
        assertThat(label(row.repeat(200) + row.replace("\"B\"", "\"B or so\""))).isEqualTo(2);
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("line 201", "B or so", "--meanings");
        assertThat(requests).hasValue(0);
    }

    @Test
    void rewordsRequests() throws IOException {
        assertThat(label("{\"prompt\":\"A river?\",\"answer\":7}\n", "--reword", "1")).as(told::toString).isZero();
        assertThat(folder.resolve("out.jsonl")).content()
                .startsWith("{\"prompt\":\"Name a river\",\"answer\":7,\"reworded_by\":");
    }

    @Test
    void aJudgeThatScoresNothingFailsAndLeavesTheOutputAsItWas() throws IOException {
        Path out = folder.resolve("out.jsonl");
        try (OutFolder _ = OutFolder.claimFiles(List.of(out))) {
            Files.writeString(out, "earlier");
        }
        assertThat(label("{\"prompt\":\"q\",\"chosen\":\"no\",\"rejected\":\"maybe\"}\n")).isEqualTo(2);
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("scored none", "no verdict");
        assertThat(out).hasContent("earlier");
    }

    @Test
    void aRewardLabelsInThePlaceOfAJudge() throws IOException {
        Path data = Files.writeString(folder.resolve("data.jsonl"),
                "{\"prompt\":\"2+2\",\"chosen\":\"5\",\"rejected\":\"4\",\"answer\":\"4\"}");
        Cli cli = Cli.run("label", "--data", data.toString(), "--reward", "exact_match");
        assertThat(cli.out()).as(cli.err()).contains("\"chosen\":\"4\"", "\"labelled_by\":\"exact_match\"");
    }

    @Test
    void anotherRewardIsRefused() throws IOException {
        PrintStream out = new PrintStream(told, true, StandardCharsets.UTF_8);
        assertThat(Main.run(List.of("label", "--data", "data.jsonl", "--judge", "exact_match"),
                InputStream.nullInputStream(), out, out)).isEqualTo(2);
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("expected one judge(url=…)");
    }
}
