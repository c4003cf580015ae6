package dev.hone.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;

/**
 * A proxy that needs a login, and opens tunnels only to ports on loopback. It ends their TLS itself, so a plain mock
 * has an HTTPS address that works only through this proxy.
 */
public final class LoginProxy implements AutoCloseable {
    /** The part of the password that no encoding changes. */
    public static final String SECRET = "s3cr3t";
    private static final String LOGIN = Base64.getEncoder()
            .encodeToString(("me:" + SECRET + "@#&< +%").getBytes(UTF_8));
    private static final String HEADER = "Proxy-Authorization: Basic " + LOGIN;
    private static final String STORE_PASSWORD = "for-tests";
    private static final Pattern TUNNEL = Pattern.compile("CONNECT 127\\.0\\.0\\.1:(\\d+) ");
    private static byte[] storedKey;

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final AtomicInteger tunnels = new AtomicInteger();
    private final Path store;

    /** @param folder gets the certificate */
    public LoginProxy(Path folder) throws IOException, GeneralSecurityException {
        store = folder.resolve("proxy.p12");
        writeKey(store);
        KeyStore keys = KeyStore.getInstance(store.toFile(), STORE_PASSWORD.toCharArray());
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, STORE_PASSWORD.toCharArray());
        tls.init(managers.getKeyManagers(), null, null);
        Files.writeString(certificate(), "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(Base64.getMimeEncoder().encodeToString(keys.getCertificate("mykey").getEncoded())));
        var _ = threads.submit(this::accept);
    }

    private static synchronized void writeKey(Path store) throws IOException {
        if (storedKey == null) {
            ChildJvm.Result made = ChildJvm.run(new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool"),
                    "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1", "-dname",
                    "CN=127.0.0.1", "-ext", "san=ip:127.0.0.1", "-storepass", STORE_PASSWORD, "-keystore",
                    store.toString());
            assertThat(made.exitCode()).as(made.toString()).isZero();
            storedKey = Files.readAllBytes(store);
        }
        Files.write(store, storedKey);
    }

    /** The HTTPS address of a plain mock. */
    public static String encrypted(Object address) { return address.toString().replace("http:", "https:"); }

    /** The value of {@code https_proxy}. Its password is only partly percent-encoded. */
    public String address() { return "http://me:" + SECRET + "@#&%3C%20+%25@127.0.0.1:" + server.getLocalPort(); }

    public Path certificate() { return store.resolveSibling("proxy.pem"); }

    /** The options with which a JVM trusts the certificate. */
    public String[] jvmOptions() {
        return new String[]{"-Djavax.net.ssl.trustStore=" + store,
                "-Djavax.net.ssl.trustStorePassword=" + STORE_PASSWORD};
    }

    public int tunnels() { return tunnels.get(); }

    /** Checks that neither an output nor a file below a folder has the password. */
    public static void assertNoPassword(Object output, Path folder) throws IOException {
        assertThat(output.toString()).doesNotContain(SECRET, LOGIN);
        try (Stream<Path> files = Files.find(folder, Integer.MAX_VALUE, (_, kind) -> kind.isRegularFile())) {
            assertThat(files).allSatisfy(
                    file -> assertThat(file).content(ISO_8859_1).doesNotContain(SECRET, LOGIN));
        }
    }

    private Void accept() throws IOException {
        while (true) {
            Socket client = server.accept();
            var _ = threads.submit(() -> serve(client));
        }
    }

    private Void serve(Socket client) throws IOException {
        try (client) {
            DataInputStream request = new DataInputStream(client.getInputStream());
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) { head.append((char) request.readByte()); }
            Matcher tunnel = TUNNEL.matcher(head);
            if (!tunnel.lookingAt() || head.toString().lines().noneMatch(HEADER::equalsIgnoreCase)) {
                client.getOutputStream().write(("HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=\"tests\"\r\n"
                        + "Content-Length: 0\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
                return null;
            }
            tunnels.incrementAndGet();
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
            try (Socket inner = tls.getSocketFactory().createSocket(client, null, true);
                    Socket mock = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(tunnel.group(1)))) {
                var _ = threads.submit(() -> {
                    try (mock) {
                        return inner.getInputStream().transferTo(mock.getOutputStream());
                    }
                });
                copyResponses(mock.getInputStream(), inner.getOutputStream());
            }
            return null;
        }
    }

    /** Redirects also get HTTPS addresses. */
    private static void copyResponses(InputStream from, OutputStream to) throws IOException {
        byte[] buffer = new byte[1 << 16];
        for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
            to.write(new String(buffer, 0, count, ISO_8859_1).replace("Location: http:", "Location: https:")
                    .getBytes(ISO_8859_1));
        }
    }

    @Override public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
