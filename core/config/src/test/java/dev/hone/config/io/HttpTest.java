package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpTest {
    private final List<HttpServer> servers = new ArrayList<>();

    /** {@code /STATUS?LOCATION} redirects. Each response has the credentials of its request as the body. */
    private String server() throws IOException { return server("127.0.0.1"); }

    private String server(String host) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.createContext("/", exchange -> {
            URI address = exchange.getRequestURI();
            exchange.getResponseHeaders().add("Location",
                    Objects.requireNonNullElse(address.getQuery(), address.getPath()));
            exchange.sendResponseHeaders(Integer.parseInt(address.getPath().substring(1)), 0);
            exchange.getResponseBody().write(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                    .getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        servers.add(server);
        return "http://" + host + ":" + server.getAddress().getPort() + "/";
    }

    @AfterEach
    void stop() { servers.forEach(server -> server.stop(0)); }

    private String get(String path, Http.Redirects redirects, int mostBytes) throws Exception {
        String home = server();
        try (Http http = new Http(address -> Optional.of("key").filter(_ -> address.toString().startsWith(home)))) {
            HttpResponse<byte[]> response = http.read(HttpRequest.newBuilder(URI.create(home + path)).build(),
                    redirects,
                    mostBytes, Duration.ofMinutes(1));
            return response.statusCode() + " " + new String(response.body(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE, 307?/200, 307 key", "SAME_SERVICE, 307?/200, 200 key", "SAME_SERVICE, 302?/200, 302 key",
            "SAME_SERVICE, 307?OTHER200, 307 key", "SAME_HOST, 302?/200, 200 key", "SAME_HOST, 302?OTHER200, 302 key",
            "ANY_HOST, 302?OTHER200, 200 null"})
    void credentialsStayWithTheirHost(Http.Redirects redirects, String path, String expected) throws Exception {
        assertThat(get(path.replace("OTHER", server()), redirects, 100)).isEqualTo(expected);
    }

    /** Only Linux has a second loopback address. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aRedirectReachesNoHostThatIsNotAllowed() throws Exception {
        String allowed = server("127.0.0.1");
        String closed = server("127.0.0.2");
        AtomicInteger requests = new AtomicInteger();
        servers.getLast().createContext("/private", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        try (Http http = Http.only(InetAddress.ofLiteral("127.0.0.1")::equals, new Proxies(Map.of()))) {
            Function<String, Callable<Integer>> get = target -> () -> http.read(
                    HttpRequest.newBuilder(URI.create(allowed + "302?" + target)).build(), Http.Redirects.ANY_HOST, 100,
                    Duration.ofMinutes(1)).statusCode();
            assertThat(get.apply("/200").call()).isEqualTo(200);
            assertThatThrownBy(get.apply(closed + "private")::call).hasMessage("127.0.0.2 is not a public host");
        }
        assertThat(requests).hasValue(0);
    }

    private static HttpResponse<Void> through(String proxy, String address) throws Exception {
        try (Http http = new Http(_ -> Optional.empty(), new Proxies(Map.of("http_proxy", proxy, "no_proxy", "")))) {
            return http.send(HttpRequest.newBuilder(URI.create(address)).build(), Http.Redirects.NONE,
                    HttpResponse.BodyHandlers.discarding());
        }
    }

    @Test
    void aProxyGetsItsLoginAndIsNamedInFailures() throws Exception {
        String service = server();
        String proxy = server();
        String withLogin = proxy.replace("//", "//me:secret@");
        servers.getLast().createContext("/login", exchange -> {
            String login = exchange.getRequestHeaders().getFirst("Proxy-Authorization");
            exchange.sendResponseHeaders("Basic bWU6c2VjcmV0".equals(login) ? 204 : 407, -1);
            exchange.close();
        });
        assertThat(through(withLogin, service + "login").statusCode()).isEqualTo(204);
        assertThat(through(withLogin, service + "401").statusCode()).isEqualTo(401);
        assertThatThrownBy(() -> through(proxy, service + "login")).hasMessageContaining("USER:PASSWORD@");
        assertThatThrownBy(() -> through(withLogin.replace("me:", "you:"), service + "login"))
                .isInstanceOf(Http.ProxyException.class).hasMessageContaining("correct the user")
                .hasMessageNotContaining("secret");
        servers.removeLast().stop(0);
        assertThatThrownBy(() -> through(withLogin, service)).hasMessageContaining("of http_proxy does not answer");
    }

    @Test
    void loopsInvalidAddressesAndLargeBodiesAreRefused() {
        assertThatThrownBy(() -> get("302", Http.Redirects.ANY_HOST, 100)).hasMessageContaining("more than 5 times");
        assertThatThrownBy(() -> get("302?no:where", Http.Redirects.ANY_HOST, 100))
                .hasMessageContaining("invalid address");
        assertThatThrownBy(() -> get("200", Http.Redirects.NONE, 2))
                .isInstanceOfSatisfying(IOException.class, failure -> assertThat(Http.isTooLarge(failure)).isTrue());
    }
}
