package dev.hone.config.io;

import module java.base;
import java.net.Proxy;

/**
 * Chooses a proxy from the variables {@code https_proxy}, {@code http_proxy} and {@code no_proxy}. A proxy in Java's
 * own settings takes precedence. {@code packaging/launcher/proxy.sh} reads the same variables for Maven.
 */
final class Proxies extends ProxySelector {
    /** The login ends at the last {@code @}, because many passwords are not percent-encoded. */
    private static final Pattern ADDRESS = Pattern.compile("(?i)(?:http://|(?!\\w+://))(?:(?<login>.*)@)?"
            + "(?<host>[\\w.-]+|\\[[\\da-f:.]+])(?::(?<port>\\d{1,5}))?/?");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):(\\d{1,5})");
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

    private final Map<String, String> environment;

    /**
     * A proxy. Its text has no login.
     *
     * @param authorization the value of the header {@code Proxy-Authorization}
     */
    record Server(String variable, String host, int port, Optional<String> authorization) {
        @Override public String toString() { return "the proxy " + host + ":" + port + " of " + variable; }
    }

    Proxies(Map<String, String> environment) { this.environment = environment; }

    /**
     * The proxy that the variables name for an address.
     *
     * @throws Http.ProxyException if the address needs a variable that is invalid
     */
    Optional<Server> serverFor(URI address) throws Http.ProxyException {
        boolean encrypted = address.getScheme().equalsIgnoreCase("https");
        String scheme = encrypted ? "https" : "http";
        Optional<String> variable = spellings(scheme + "_proxy").filter(name -> !value(name).isEmpty()).findFirst();
        if (variable.isEmpty() || address.getHost() == null || System.getProperty(scheme + ".proxyHost") != null
                || ofJava(address).stream().anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
            return Optional.empty();
        }
        String host = address.getHost().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        int port = address.getPort() >= 0 ? address.getPort() : encrypted ? 443 : 80;
        String exceptions = spellings("no_proxy").map(this::value).filter(list -> !list.isEmpty()).findFirst()
                .orElse("").toLowerCase(Locale.ROOT);
        if (Stream.of(exceptions.split("[,\\s]+")).anyMatch(entry -> covers(entry, host, port))) {
            return Optional.empty();
        }
        Optional<Server> server = parse(variable.get());
        if (isLoopback(host)) { // a proxy on another machine cannot reach it
            return server.filter(proxy -> isLoopback(proxy.host())
                    && spellings("no_proxy").anyMatch(environment::containsKey));
        }
        return Optional.of(server.orElseThrow(() -> new Http.ProxyException(variable.get()
                + " is not the address of an HTTP proxy: set it to http://HOST:PORT or http://USER:PASSWORD@HOST:PORT,"
                + " or add " + host + " to no_proxy")));
    }

    @Override public List<Proxy> select(URI address) {
        try {
            return serverFor(address).map(server -> InetSocketAddress.createUnresolved(server.host(), server.port()))
                    .map(socket -> List.of(new Proxy(Proxy.Type.HTTP, socket))).orElseGet(() -> ofJava(address));
        } catch (Http.ProxyException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    @Override public void connectFailed(URI address, SocketAddress proxy, IOException failure) {
        // There is no second proxy to try.
    }

    private static List<Proxy> ofJava(URI address) {
        ProxySelector selector = ProxySelector.getDefault();
        return selector == null ? List.of(Proxy.NO_PROXY) : selector.select(address);
    }

    private static Stream<String> spellings(String name) { return Stream.of(name, name.toUpperCase(Locale.ROOT)); }

    private String value(String variable) { return environment.getOrDefault(variable, "").strip(); }

    private Optional<Server> parse(String variable) {
        Matcher parts = ADDRESS.matcher(value(variable));
        if (!parts.matches()) { return Optional.empty(); }
        int port = Integer.parseInt(Objects.requireNonNullElse(parts.group("port"), "80"));
        Optional<String> authorization = Optional.ofNullable(parts.group("login")).map(Proxies::basic);
        return Optional.of(new Server(variable, parts.group("host"), port, authorization)).filter(_ -> port < 1 << 16);
    }

    private static String basic(String login) {
        byte[] encoded = (login.contains(":") ? login : login + ":").getBytes(StandardCharsets.UTF_8);
        String bytes = ESCAPE.matcher(new String(encoded, StandardCharsets.ISO_8859_1))
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
        return "Basic " + Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** @param entry of {@code no_proxy}: a domain or an IP address, each with an optional port, a network, or a star */
    private static boolean covers(String entry, String host, int port) {
        if (entry.equals("*")) { return true; }
        Matcher withPort = WITH_PORT.matcher(entry);
        if (withPort.matches()) {
            return Integer.parseInt(withPort.group(2)) == port && covers(withPort.group(1), host, port);
        }
        String domain = entry.replaceAll("^\\*?\\.|\\.$", "");
        return literal(host).map(address -> inNetwork(entry, address))
                .orElseGet(() -> host.equals(domain) || host.endsWith("." + domain));
    }

    static boolean inNetwork(String entry, InetAddress address) {
        String[] parts = entry.split("/(?=\\d{1,3}$)", 2);
        byte[] bytes = address.getAddress();
        int hostBits = parts.length == 1 ? 0 : 8 * bytes.length - Integer.parseInt(parts[1]);
        return literal(parts[0]).map(InetAddress::getAddress).filter(network -> network.length == bytes.length
                && new BigInteger(1, network).xor(new BigInteger(1, bytes)).bitLength() <= hostBits).isPresent();
    }

    private static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || literal(host).filter(each -> each.isLoopbackAddress() || each.isAnyLocalAddress()).isPresent();
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }
}
