package dev.hone.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebServerTest {
    private static final String KEY = "a-key-of-this-test";
    private static final String JSON = "Content-Type: application/json";

    private final List<String> log = Collections.synchronizedList(new ArrayList<>());
    private final CountDownLatch released = new CountDownLatch(1);
    private final List<Route> routes = List.of(
            Route.get("/v1/models/{id...}", request -> Response.json(Map.of("id", request.part("id")))),
            Route.get("/v1/files/{id}/content", request -> Response.text("text/plain", "file " + request.part("id"))),
            Route.get("/", _ -> Response.text("text/html", "page")),
            Route.post("/v1/echo", "", request -> Response.json(Map.of("got", request.json().requiredText("text")))),
            Route.post("/v1/small", "",
                    request -> Response.json(Map.of("length", request.body().readAllBytes().length)))
                    .taking("application/json", 10),
            Route.post("/v1/broken", "", _ -> {
                throw new IllegalStateException("a bug");
            }),
            Route.get("/v1/slow", _ -> {
                released.await();
                return Response.json(Map.of("slow", true));
            }));
    private WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(), routes, log::add,
            PathKeys.NONE);

    @AfterEach
    void close() {
        released.countDown();
        server.close();
    }

    private RawClient client() { return new RawClient(server); }

    private void restart(Optional<String> key, String... hosts) {
        server.close();
        server = WebServer.start(new ServerSettings("127.0.0.1", 0, "KEY", List.of(hosts), "", 16, 1000, 30), key,
                routes, log::add, PathKeys.NONE);
    }

    @ParameterizedTest
    @CsvSource({"/v1/models/org/name, '{\"id\":\"org/name\"}'", "/v1/models/org%2Fname%20x, '{\"id\":\"org/name x\"}'",
            "/v1//files/a+b/content, file a+b"})
    void findsRoutesByTheirPath(String path, String body) throws IOException {
        assertThat(client().send("GET", path, "").body()).isEqualTo(body);
    }

    /** The client of the JDK offers HTTP/2 in each request; the body must be read all the same. */
    @Test
    void readsTheBodyBesideAnOfferOfHttp2() throws IOException {
        assertThat(client().send("POST", "/v1/echo", "{\"text\":\"ä\"}", JSON, "Connection: Upgrade, HTTP2-Settings",
                "Upgrade: h2c", "HTTP2-Settings: AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA"))
                .returns(200, RawClient.Answer::status).returns("{\"got\":\"ä\"}", RawClient.Answer::body);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /v1/echo          | {"text":3}   | 400 | text is 3, expected a string
            POST | /v1/echo          | {}           | 400 | text is missing
            POST | /v1/echo          | {"text":     | 400 | not valid JSON
            POST | /v1/echo          | [1]          | 400 | expected a JSON object
            POST | /v1/echo?a=%zz    | {"text":"a"} | 400 | ''
            POST | /v1/small         | {"text":"a"} | 413 | larger than 10 bytes
            POST | /echo             | {}           | 404 | base URL must end with /v1
            GET  | /v1/nothing       | ''           | 404 | there is no /v1/nothing
            GET  | /v1/files/%ff%/x  | ''           | 400 | ''
            GET  | /v1/echo          | ''           | 405 | POST
            POST | /v1/broken        | {}           | 500 | its log has the reason""")
    void answersMistakesInOpenAisForm(String method, String path, String body, int status, String words)
            throws IOException {
        RawClient.Answer answer = client().send(method, path, body, JSON);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).contains(words).doesNotContain("a bug");
    }

    @Test
    void aFailureIsInTheLogAndTheServerGoesOn() throws IOException {
        assertThat(client().send("POST", "/v1/broken", "{}", JSON).body())
                .contains("\"type\":\"server_error\"", "\"param\":null");
        assertThat(log).singleElement().asString().contains("POST /v1/broken", "a bug");
        assertThat(client().send("GET", "/", "").status()).isEqualTo(200);
    }

    @Test
    void aBodyWithoutLengthIsBoundedToo() throws IOException {
        String chunks = "8\r\n{\"text\":\r\n8\r\n\"aaaaaa\"\r\n0\r\n\r\n";
        try (Socket socket = client().open("POST", "/v1/small", chunks, JSON, "Transfer-Encoding: chunked",
                "Content-Length: ")) {
            assertThat(RawClient.read(socket).status()).isIn(400, 413);
        }
    }

    @Test
    void deepJsonIsRefused() throws IOException {
        String deep = "{\"text\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}";
        assertThat(client().send("POST", "/v1/echo", deep, JSON).status()).isEqualTo(400);
    }

    @Test
    void tooManyHeadersAreRefusedAndTheServerGoesOn() throws IOException {
        String[] many = IntStream.range(0, 500).mapToObj(i -> "X-" + i + ": a").toArray(String[]::new);
        try {
            assertThat(client().send("GET", "/", "", many).status()).isBetween(400, 499);
        } catch (IOException closed) {
            // the server may end the connection before it has read them all
        }
        assertThat(client().send("GET", "/", "").status()).isEqualTo(200);
    }

    /** A page of another site that makes its own domain point to this machine sends its own name as Host. */
    @ParameterizedTest
    @ValueSource(strings = {"evil.example", "evil.example:8000", "localhost.evil.example", "127.0.0.1.evil.example", "",
            "[", "1"})
    void foreignHostsAreRefused(String host) throws IOException {
        assertThat(client().send("GET", "/v1/models/m", "", "Host: " + host).status()).isIn(400, 403);
        assertThat(client().send("POST", "/login", "key=x", "Host: " + host).status()).isIn(400, 403);
    }

    @Test
    void furtherHostsCanBeAllowed() throws IOException {
        restart(Optional.empty(), "host.docker.internal");
        assertThat(client().send("GET", "/", "", "Host: Host.docker.internal:8000").status()).isEqualTo(200);
        assertThat(client().send("GET", "/", "", "Host: LOCALHOST").status()).isEqualTo(200);
        assertThat(client().send("GET", "/", "", "Host: [::1]:80").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "http://evil.example", "http://127.0.0.1:1", "file://", "http://localhost"})
    void pagesOfOtherSitesAreRefused(String origin) throws IOException {
        RawClient.Answer answer = client().send("POST", "/v1/echo", "{\"text\":\"a\"}", JSON, "Origin: " + origin);
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.headers().keySet()).noneMatch(name -> name.startsWith("access-control"));
        assertThat(client().send("OPTIONS", "/v1/echo", "", "Origin: " + origin).status()).isEqualTo(403);
    }

    @Test
    void pagesOfItsOwnMayAsk() throws IOException {
        assertThat(client().send("POST", "/v1/echo", "{\"text\":\"a\"}", JSON, "Origin: " + server.url()).status())
                .isEqualTo(200);
    }

    /** A form of another site can send these types without asking the browser's permission. */
    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "application/x-www-form-urlencoded", "multipart/form-data; boundary=x", ""})
    void onlyJsonIsTaken(String type) throws IOException {
        assertThat(client().send("POST", "/v1/echo", "{\"text\":\"a\"}", "Content-Type: " + type).status())
                .isEqualTo(415);
    }

    @Test
    void everyRouteNeedsTheKey() throws IOException {
        restart(Optional.of(KEY));
        for (Route route : routes) {
            String path = route.path().replaceAll("\\{.*?}", "x");
            for (String header : List.of("X-None: 1", "Authorization: Bearer wrong", "Authorization: " + KEY,
                    "Authorization: Bearer ", "Cookie: hone=wrong")) {
                RawClient.Answer answer = client().send(route.method(), path, "", header);
                assertThat(answer.status()).as(route + " " + header).isEqualTo(401);
                assertThat(answer.body()).contains("invalid_api_key").doesNotContain(KEY);
            }
        }
        assertThat(client().send("GET", "/unknown", "").status()).isEqualTo(401);
        assertThat(client().send("GET", "/", "", "Authorization: Bearer " + KEY).status()).isEqualTo(200);
        assertThat(client().send("GET", "/", "", "authorization: bearer " + KEY).status()).isEqualTo(200);
    }

    @Test
    void aBrowserLogsInByALinkThatWorksOnce() throws IOException {
        restart(Optional.of(KEY));
        assertThat(client().send("GET", "/", "", "Accept: text/html")).returns(401, RawClient.Answer::status)
                .extracting(RawClient.Answer::body).asString().contains("<form");
        String link = server.loginUrl().substring(server.url().length());
        RawClient.Answer login = client().send("GET", link, "");
        assertThat(login.status()).isEqualTo(303);
        assertThat(login.header("Set-Cookie")).contains("HttpOnly", "SameSite=Lax");
        String cookie = "Cookie: a=b; " + login.header("Set-Cookie").split(";")[0];
        assertThat(client().send("GET", "/", "", cookie).body()).isEqualTo("page");
        assertThat(client().send("GET", link, "").status()).isEqualTo(401);
        assertThat(client().send("POST", "/login", "key=wrong").status()).isEqualTo(401);
        assertThat(client().send("POST", "/login", "key=" + KEY).status()).isEqualTo(303);
    }

    /** An annotator or a watcher goes on after a restart. Browsers send the cookies of all ports of a host. */
    @Test
    void aLoginLastsAsLongAsTheKeyAndLeavesOtherServersAlone() throws IOException {
        restart(Optional.of(KEY));
        String cookie = client().send("POST", "/login", "key=" + KEY).header("Set-Cookie").split(";")[0];
        restart(Optional.of(KEY));
        assertThat(client().send("GET", "/", "", "Cookie: " + cookie).status()).isEqualTo(200);
        assertThat(client().send("GET", "/", "", "Cookie: " + cookie + "0").status()).isEqualTo(401);
        restart(Optional.of("another-key-of-this-test"));
        assertThat(client().send("GET", "/", "", "Cookie: " + cookie).status()).isEqualTo(401);
        String other = client().send("POST", "/login", "key=another-key-of-this-test").header("Set-Cookie");
        assertThat(other.split("=")[0]).isNotEqualTo(cookie.split("=")[0]);
        assertThat(client().send("GET", "/", "", "Cookie: " + cookie + "; " + other.split(";")[0]).status())
                .isEqualTo(200);
    }

    @Test
    void aServerForTheNetworkNeedsAKey() {
        ServerSettings open = new ServerSettings("0.0.0.0", 0, "HONE_API_KEY", List.of(), "", 16, 1000, 30);
        assertThatThrownBy(() -> WebServer.start(open, Optional.empty(), routes, log::add, PathKeys.NONE))
                .isInstanceOf(ConfigException.class).hasMessageContaining("HONE_API_KEY");
        assertThatThrownBy(() -> open.key(ServerKey.CLIENT, Map.of("HONE_API_KEY", "short")))
                .isInstanceOf(ConfigException.class);
        assertThat(open.key(ServerKey.CLIENT, Map.of("HONE_API_KEY", " "))).isEmpty();
    }

    @Test
    void tooManyRequestsAreToldToWait() throws IOException {
        server.close();
        server = WebServer.start(new ServerSettings("127.0.0.1", 0, "", List.of(), "", 16, 1, 30), Optional.empty(),
                routes, log::add, PathKeys.NONE);
        try (Socket slow = client().open("GET", "/v1/slow", "")) {
            while (server.running() == 0) { Thread.onSpinWait(); }
            assertThat(client().send("GET", "/", "")).returns(429, RawClient.Answer::status)
                    .returns("1", answer -> answer.header("Retry-After"));
            released.countDown();
            assertThat(RawClient.read(slow).body()).isEqualTo("{\"slow\":true}");
        }
    }

    @Test
    void runningAnswersAreFinishedBeforeTheEnd() throws Exception {
        try (Socket slow = client().open("GET", "/v1/slow", "")) {
            while (server.running() == 0) { Thread.onSpinWait(); }
            Thread closing = Thread.startVirtualThread(server::close);
            RawClient.Answer refused = client().send("GET", "/", "");
            while (refused.status() == 200) { refused = client().send("GET", "/", ""); }
            assertThat(refused.status()).isEqualTo(503);
            released.countDown();
            assertThat(RawClient.read(slow).body()).isEqualTo("{\"slow\":true}");
            closing.join();
        }
    }
}
