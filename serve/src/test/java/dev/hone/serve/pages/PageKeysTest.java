package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerKey;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.RunAnnotations;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RunStarter;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the keys of raters and of the board open. */
class PageKeysTest {
    private static final String JSON = "Content-Type: application/json";

    @TempDir
    private Path folder;

    /** Writes a run that waits for two ratings. */
    static RatingFolder waitingRun(Path run) throws IOException {
        RatingFolder round = new RatingFolder(run.resolve("ratings/rate"));
        round.ask(IntStream.range(0, 2).mapToObj(i -> new AnswerSet(List.of(Message.user("question " + i)),
                Stream.of("a", "b").map(text -> new AnswerSet.Answer(RatingFolder.MODEL, text, false)).toList(),
                Map.of())).toList());
        Files.writeString(run.resolve("pipeline.json"), "{}");
        return round;
    }

    private static RawClient.Answer open(String link) throws IOException {
        return new RawClient(URI.create(link)).send("GET", "/login?" + URI.create(link).getRawQuery(), "");
    }

    private static String cookie(RawClient.Answer login) {
        return "Cookie: " + login.header("Set-Cookie").split(";")[0];
    }

    @Test
    void aRaterOfTheBoardOpensOnlyTheRatingPageOfOneRun() throws IOException {
        waitingRun(folder.resolve("first"));
        waitingRun(folder.resolve("other"));
        Board board = new Board(folder, Optional.of(new RunStarter(folder, "", String::valueOf)));
        try (RunAnnotations annotations = new RunAnnotations(board, _ -> {});
                PageServer page = PageServer.board(ServerSettings.local(), board, annotations.routes(), _ -> {})) {
            RawClient client = new RawClient(URI.create(page.link()));
            String link = Json.MAPPER.readTree(client.send("POST", "/board/raters", "{\"run\":\"first\"}", JSON,
                    cookie(open(page.link()))).body()).get("link").asString();
            assertThat(open(link).header("Location")).isEqualTo("./annotate?rater&run=first");
            String key = link.substring(link.indexOf('=') + 1);
            for (String rater : List.of(cookie(open(link)), "Authorization: Bearer " + key)) {
                assertThat(
                        client.send("POST", "/annotate/next?run=first", "{\"annotator\":\"Ada\"}", JSON, rater).body())
                        .contains("question");
                for (String path : List.of("/", "/chat", "/annotate/task?run=other",
                        "/annotate/task?run=other&run=first")) {
                    assertThat(client.send("GET", path, "", rater).status()).as(path).isEqualTo(403);
                }
                for (Route route : Stream.concat(board.routes().stream(),
                        Stream.of(Route.post("/board/raters", "", _ -> Response.json("")))).toList()) {
                    assertThat(
                            client.send(route.method(), route.path().replaceAll("[{}]", "") + "?run=first", "", rater)
                                    .status())
                            .as(route.path()).isEqualTo(403);
                }
            }
            String changed = key.substring(0, 32)
                    + Base64.getUrlEncoder().encodeToString("other".getBytes(StandardCharsets.UTF_8));
            assertThat(client.send("GET", "/annotate/task?run=other", "", "X-Api-Key: " + changed).status())
                    .isEqualTo(401);
        }
    }

    @Test
    void theKeyOfChatClientsIsNeitherThatOfTheBoardNorThatOfRaters() throws IOException {
        Map<String, String> environment = Map.of("HONE_API_KEY", "key-of-clients");
        Files.writeString(folder.resolve(".page.json"), "{\"port\": 1, \"api_key_env\": \"HONE_API_KEY\"}");
        assertThat(PageAddress.read(folder).settings().key(ServerKey.RATER, environment)).isEmpty();
        assertThat(ServerSettings.local().key(ServerKey.BOARD, environment)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"host, 127.0.0.1, 200", "public_url, https://team.example, 401", "allowed_hosts, team.example, 401"})
    void scriptsRateWithTheKeyOfTheApiOnlyOnALocalPage(String setting, String value, int status) throws IOException {
        PageAddress address = new PageAddress(Config.with(ServerSettings.local(), Map.of(setting, value)),
                ServerKey.RATER, ServerKey.random());
        try (WebServer server = WebServer.start(address.settings(), Optional.of(address.secret()),
                List.of(Route.get("/", _ -> Response.json(""))), _ -> {},
                address.localScripts(Map.of("HONE_API_KEY", "key-of-clients")))) {
            RawClient client = new RawClient(server);
            assertThat(client.send("GET", "/", "", "X-Api-Key: key-of-clients").status()).isEqualTo(status);
            assertThat(client.send("POST", "/login", "key=key-of-clients").status()).isEqualTo(401);
        }
    }

    @Test
    void theFolderKeepsThePublicAddress() throws IOException {
        RatingFolder round = waitingRun(folder);
        URI link = RunPage.link(folder,
                Config.with(ServerSettings.local(), Map.of("public_url", "https://team.example/rate/")));
        assertThat(link).asString().startsWith("https://team.example/rate/login?code=");
        assertThat(RunPage.link(folder, RunPage.stored(round))).isEqualTo(link);
    }
}
