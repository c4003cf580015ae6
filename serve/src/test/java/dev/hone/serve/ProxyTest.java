package dev.hone.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that a server gets from a proxy. */
class ProxyTest {
    private static final String KEY = "a-key-of-this-test";
    private static final String BEARER = "Authorization: Bearer " + KEY;
    private static final List<Route> ROUTES = List.of(Route.get("/", _ -> Response.text("text/html", "page")),
            Route.get("/pages/a.js", _ -> Response.text("text/javascript", "")),
            Route.post("/board/stop", "", _ -> Response.json(Map.of())));

    private final List<String> log = new CopyOnWriteArrayList<>();

    private WebServer start(Map<String, ?> settings) {
        return WebServer.start(Config.with(ServerSettings.local(), settings), Optional.of(KEY), ROUTES, log::add,
                PathKeys.NONE);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            127.0.0.1:8000,   https://pod.example,       '',          200
            pod.example,      https://pod.example:8443,  '',          200
            127.0.0.1:8000,   https://team.example,      '',          200
            team.example,     https://team.example,      '',          200
            192.0.2.7,        http://192.0.2.7:8080,     '',          200
            127.0.0.1:8000,   https://tunnel.example,    same-origin, 200
            127.0.0.1:8000,   https://tunnel.example,    '',          403
            127.0.0.1:8000,   https://team.example:8443, '',          403
            127.0.0.1:8000,   https://pod.example.other, '',          403
            192.0.2.7:8000,   http://192.0.2.7:8080,     '',          403
            pod.example,      https://pod.example:8443,  same-site,   403
            127.0.0.1:8000,   null,                      cross-site,  403
            tunnel.example,   https://tunnel.example,    same-origin, 403""")
    void onlyItsOwnPagesMayAsk(String host, String origin, String site, int status) throws IOException {
        try (WebServer server = start(
                Map.of("allowed_hosts", List.of("pod.example"), "public_url", "https://Team.example:443/rate/"))) {
            assertThat(
                    new RawClient(server).send("POST", "/board/stop", "", BEARER, "Host: " + host, "Origin: " + origin,
                            site.isEmpty() ? "X-None: 1" : "Sec-Fetch-Site: " + site).status())
                    .isEqualTo(status);
        }
    }

    @Test
    void theFirstRefusalIsLoggedAndThePageCanShowIt() throws IOException {
        try (WebServer server = start(Map.of())) {
            RawClient client = new RawClient(server);
            for (String name : List.of("first", "second")) {
                assertThat(client.send("POST", "/board/stop", "", BEARER, "Origin: http://" + name).body())
                        .contains("public_url");
            }
            assertThat(log).singleElement().asString().contains("http://first", "public_url");
            assertThat(client.send("GET", "/pages/a.js", "", BEARER, "Origin: http://first").status()).isEqualTo(200);
        }
    }

    /** The path of the address is also the beginning of a route. */
    @ParameterizedTest
    @ValueSource(strings = {"", "/board"})
    void aLoginStaysBelowThePublicAddress(String passed) throws IOException {
        try (WebServer server = start(Map.of("public_url", "https://team.example/board/"))) {
            RawClient client = new RawClient(server);
            URI link = URI.create(server.loginUrl());
            assertThat(link).asString().startsWith("https://team.example/board/login?code=");
            RawClient.Answer login = client.send("GET", passed + "/login?" + link.getQuery(), "");
            assertThat(link.resolve(login.header("Location"))).hasToString("https://team.example/board/");
            assertThat(login.header("Set-Cookie")).contains("Secure").doesNotContain("Path");
            String cookie = "Cookie: " + login.header("Set-Cookie").split(";")[0];
            assertThat(client.send("GET", passed + "/", "", cookie).body()).isEqualTo("page");
            assertThat(client.send("POST", passed + "/board/stop", "", cookie).status()).isEqualTo(200);
            assertThat(client.send("GET", passed + "/pages/a.js", "", "Accept: text/html").body())
                    .contains("action=\"../login\"");
        }
    }

    @ParameterizedTest
    @CsvSource({"/hone?run=a, /hone/?run=a", "/hone/chat/?model=a, /hone/chat?model=a"})
    void aPageGetsTheSlashThatItsRelativeAddressesNeed(String asked, String corrected) throws IOException {
        try (WebServer server = start(Map.of("public_url", "https://team.example/hone"))) {
            assertThat(URI.create(asked)
                    .resolve(new RawClient(server).send("GET", asked, "", "Accept: text/html").header("Location")))
                    .hasToString(corrected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"team.example", "ftp://team.example", "https://a:b@team.example", "https://team.example/?a",
            "https://team.example/a b"})
    void anInvalidAddressIsRefused(String url) {
        assertThatThrownBy(() -> start(Map.of("public_url", url))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("public_url");
    }

    @Test
    void aPublicServerNeedsAKey() {
        assertThatThrownBy(
                () -> WebServer.start(Config.with(ServerSettings.local(), Map.of("public_url", "https://team.example")),
                        Optional.empty(), ROUTES, log::add, PathKeys.NONE))
                .isInstanceOf(ConfigException.class).hasMessageContaining("HONE_API_KEY");
    }
}
