package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.http.HttpRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuthoritiesTest {
    @TempDir
    static Path folder;
    private static HttpsServer server;
    private static Path der;

    @BeforeAll
    static void serveWithANewCertificate() throws Exception {
        List<String> command = new ArrayList<>(List.of(("-genkeypair -keyalg EC -dname CN=Company -ext san=ip:127.0.0.1"
                + " -keystore keys -storepass secret").split(" ")));
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(folder.resolve("keys").toFile(), "secret".toCharArray());
        der = Files.write(folder.resolve("company.cer"), store.getCertificate("mykey").getEncoded());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, "secret".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
    }

    @AfterAll
    static void stop() { server.stop(0); }

    private static int status(String host, String variable, Path value) throws Exception {
        try (Http http = new Http(_ -> Optional.empty(), new Proxies(Map.of()),
                new Authorities(Map.of(variable, value.toString())))) {
            URI address = URI.create("https://" + host + ":" + server.getAddress().getPort());
            return http.read(HttpRequest.newBuilder(address).build(), Http.Redirects.NONE, 1, Duration.ofMinutes(1))
                    .statusCode();
        }
    }

    @Test
    void trustsBundlesSingleFilesAndFolders() throws Exception {
        String block = "# Société\r\n-----BEGIN CERTIFICATE-----\r\n%s\r\n-----END CERTIFICATE-----\r\n";
        Path bundle = Files.writeString(folder.resolve("bundle.pem"), block.formatted("damaged")
                + block.formatted(Base64.getMimeEncoder().encodeToString(Files.readAllBytes(der))));
        assertThat(status("127.0.0.1", "SSL_CERT_FILE", bundle)).isEqualTo(204);
        assertThat(status("127.0.0.1", "REQUESTS_CA_BUNDLE", der)).isEqualTo(204);
        assertThat(status("127.0.0.1", "SSL_CERT_DIR", folder)).isEqualTo(204);
    }

    @Test
    void refusesOtherAuthoritiesAndOtherNamesWithARemedy() {
        assertThatThrownBy(() -> status("127.0.0.1", "SSL_CERT_FILE", folder.resolve("absent")))
                .isInstanceOf(Http.UntrustedException.class)
                .hasMessageContainingAll("unknown authority: set SSL_CERT_FILE", "absent, which has no readable");
        assertThatThrownBy(() -> status("localhost", "SSL_CERT_FILE", der)).isInstanceOf(Http.UntrustedException.class)
                .hasMessageContaining("check the host's name");
    }

    /** A store of the type that Java offers on Windows. */
    @Test
    void trustsTheRootsOfWindows() throws Exception {
        KeyStore roots = KeyStore.getInstance(folder.resolve("keys").toFile(), "secret".toCharArray());
        KeyStoreSpi store = new WindowsRoots(roots.getCertificate("mykey"));
        Provider windows = new Provider("Windows", "1", "") {
            {
                putService(new Service(this, "KeyStore", "Windows-ROOT", "", null, null) {
                    @Override
                    public Object newInstance(Object parameter) { return store; }
                });
            }
        };
        Security.addProvider(windows);
        try {
            assertThat(status("127.0.0.1", "SSL_CERT_FILE", folder.resolve("absent"))).isEqualTo(204);
        } finally {
            Security.removeProvider(windows.getName());
        }
    }
}
