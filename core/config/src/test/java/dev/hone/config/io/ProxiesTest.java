package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only chooses proxies, and opens no connection. */
class ProxiesTest {
    private static Optional<Proxies.Server> server(String host, Map<String, String> variables) throws IOException {
        return new Proxies(variables).serverFor(URI.create("https://" + host));
    }

    @ParameterizedTest
    @CsvSource({"*, a.example, true", "a.example, A.example, true", "'b.test, .example', a.example, true",
            "*.a.example, b.a.example, true", "a.example, ba.example, false", "a.example:443, a.example, true",
            "a.example:80, a.example, false", "192.0.2.0/25, 192.0.2.127, true", "192.0.2.0/25, 192.0.2.128, false",
            "2.1, 192.0.2.1, false", "2001:db8::/32, [2001:db8::1], true", "[2001:db8::1]:8, [2001:db8::1]:8, true",
            "'', a.example, false", "'', localhost, true", "'', [::1], true"})
    void exceptionsAreDomainsAddressesAndNetworks(String exceptions, String host, boolean direct) throws IOException {
        assertThat(server(host, Map.of("HTTPS_PROXY", "proxy.test", "NO_PROXY", exceptions)).isEmpty())
                .isEqualTo(direct);
    }

    @Test
    void eachSchemeHasItsVariableAndLocalServicesNeedNoException() throws IOException {
        assertThat(server("a.example", Map.of("http_proxy", "proxy.test"))).isEmpty();
        assertThat(server("localhost", Map.of("https_proxy", "localhost:3128"))).isEmpty();
        assertThat(server("localhost", Map.of("https_proxy", "socks5://proxy.test"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"me:a%40b+%C3%A4, me:a@b+ä", "me@firm:a#/:%$, me@firm:a#/:%$", "token, token:"})
    void aLoginIsDecodedAndNeverShown(String written, String login) throws IOException {
        Proxies.Server proxy = server("a.example",
                Map.of("https_proxy", "http://" + written + "@proxy.test:3128/", "HTTPS_PROXY", "other")).orElseThrow();
        assertThat(proxy).hasToString("the proxy proxy.test:3128 of https_proxy");
        assertThat(proxy.authorization())
                .contains("Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://me:secret@proxy.test", "http://me:secret", "me:secret@proxy.test:99999"})
    void anInvalidVariableIsNamedWithoutItsValue(String value) {
        assertThatThrownBy(() -> server("a.example", Map.of("https_proxy", value)))
                .hasMessageContainingAll("https_proxy", "http://HOST:PORT").hasMessageNotContaining("secret");
    }
}
