package dev.hone.serve;

import module java.base;
import com.sun.net.httpserver.Headers;

/**
 * Keeps the pages of other sites away from a server. The requested host must belong to it; otherwise such a page could
 * reach a local server through its own domain. An {@code Origin} must be that of the server's own pages.
 */
final class Origins {
    private static final Pattern ORIGIN = Pattern.compile("https?://(.+)");
    private static final int LONGEST_NAME = 100;

    private final Set<String> hosts;
    private final List<String> proxyNames;
    private final Optional<String> publicOrigin;
    private final Consumer<String> log;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /** @param log receives the first refusal of each kind */
    Origins(ServerSettings settings, Consumer<String> log) {
        this.proxyNames = settings.allowedHosts().stream().map(Origins::name).toList();
        this.publicOrigin = settings.publicAddress().map(Origins::origin);
        this.hosts = Stream.of(Stream.of("localhost", settings.host()), proxyNames.stream(),
                settings.publicAddress().map(URI::getHost).stream()).flatMap(Function.identity()).map(Origins::name)
                .collect(Collectors.toSet());
        this.log = log;
    }

    /** Browsers omit the scheme's usual port. */
    private static String origin(URI address) {
        String origin = (address.getScheme() + "://" + address.getRawAuthority()).toLowerCase(Locale.ROOT);
        return origin.replaceFirst(origin.startsWith("https") ? ":443$" : ":80$", "");
    }

    private static String name(String hostAndPort) {
        return hostAndPort.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
    }

    /** @throws ApiException with status 403 */
    void requireHost(Headers headers) {
        String host = name(Objects.requireNonNullElse(headers.getFirst("Host"), ""));
        boolean number = host.matches("\\[[0-9a-f:.]+]") || host.matches("\\d{1,3}(\\.\\d{1,3}){3}");
        if (!number && !hosts.contains(host)) { // DNS rebinding needs a name
            throw refusal("unknown_host", "the request names the host '" + printable(host) + "', which this server does"
                    + " not allow: set public_url to the server's address, or add the name to allowed_hosts");
        }
    }

    /** @throws ApiException with status 403 */
    void requireOrigin(Headers headers) {
        String origin = headers.getFirst("Origin");
        if (origin != null && !isOwn(origin.toLowerCase(Locale.ROOT), headers)) {
            throw refusal("foreign_origin", "the request comes from a page of " + printable(origin) + ", and only pages"
                    + " of this server may use it in a browser. If a proxy offers the server there, set public_url to"
                    + " its address");
        }
    }

    private boolean isOwn(String origin, Headers headers) {
        String site = headers.getFirst("Sec-Fetch-Site");
        // Browsers send this with HTTPS and to localhost. Pages cannot change it, and proxies need not.
        if (site != null && !site.equals("none")) { return site.equals("same-origin"); }
        Matcher parts = ORIGIN.matcher(origin);
        if (!parts.matches()) { return false; }
        String host = Objects.requireNonNullElse(headers.getFirst("Host"), "").toLowerCase(Locale.ROOT);
        // The usual $host of nginx has no port, and its default is the address of this server.
        return host.equals(parts.group(1)) || host.equals(name(parts.group(1)))
                || publicOrigin.equals(Optional.of(origin)) || proxyNames.contains(name(parts.group(1)));
    }

    /** Whether the browser uses HTTPS. A proxy need not say so. */
    boolean isEncrypted(Headers headers) {
        return Optional.ofNullable(headers.getFirst("Origin"))
                .or(() -> Optional.ofNullable(headers.getFirst("X-Forwarded-Proto"))).or(() -> publicOrigin)
                .filter(address -> address.startsWith("https")).isPresent();
    }

    private ApiException refusal(String code, String message) {
        if (logged.add(code)) { log.accept("refused: " + message); }
        return ApiException.of(403, message).code(code);
    }

    /** Strangers choose these texts, and a terminal shows them. */
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), LONGEST_NAME)).replaceAll("[^!-~]", "?");
    }
}
