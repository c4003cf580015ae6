package dev.hone.serve;

import module java.base;
import com.sun.net.httpserver.Headers;
import dev.hone.config.io.Sha256;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticates requests before routing. The requested host must belong to this server; otherwise a page of another
 * site could reach a local server through its own domain. An {@code Origin} must be the server's own. If a key is set,
 * the request needs the key or the cookie of a login. A browser logs in with a link or with the key. Other
 * keys open only the paths that {@link PathKeys} allows.
 */
final class Access {
    static final String LOGIN = "/login";
    private static final String MAC = "HmacSHA256";
    private static final int NAME_DIGITS = 8;
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Set<String> hosts;
    private final Optional<byte[]> key;
    private final PathKeys others;
    private final Set<String> links = ConcurrentHashMap.newKeySet();
    /** The hash of the code of a link that any number of browsers can use. */
    private final Optional<String> shared;
    /** Signs the cookies, so that logins outlast a restart with the same key. */
    private final byte[] secret;
    /** Differs between servers with different keys: browsers send the cookies of all ports of a host. */
    private final String cookie;

    /** @param hosts further names of the server; {@code localhost} and numeric addresses are always allowed */
    Access(Collection<String> hosts, Optional<String> key, PathKeys others, Optional<String> sharedCode) {
        this.hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        this.key = key.map(Access::digest);
        this.others = others;
        this.shared = sharedCode.map(Access::hash);
        // With the code in the secret, a shared link opens no other server that has the same key.
        this.secret = digest(key.orElseGet(Access::token) + sharedCode.orElse(""));
        this.cookie = "hone-" + sign("name").substring(0, NAME_DIGITS);
    }

    /**
     * @param path the decoded parts of the requested path
     * @throws ApiException with status 401 or 403
     */
    void require(Headers headers, List<String> path) {
        requireOwnPage(headers);
        Optional<String> given = given(headers);
        if (given.filter(this::isKey).isPresent() || key.isEmpty() || hasCookie(headers)
                || given.filter(other -> others.open(path, other)).isPresent()) {
            return;
        }
        throw ApiException.of(401, (given.isPresent() || headers.containsKey("Authorization")
                ? "the key is wrong: expected the server's own"
                : "the key is missing") + ", sent as Authorization: Bearer KEY")
                .code("invalid_api_key").with("WWW-Authenticate", "Bearer");
    }

    /** Checks host and origin. These checks also apply to logins. */
    void requireOwnPage(Headers headers) {
        String host = Optional.ofNullable(headers.getFirst("Host")).orElse("");
        if (!isOurs(host)) {
            throw ApiException.of(403, "the request names the host '" + host + "', which this server does not allow:"
                    + " add it to allowed_hosts to let clients use this name").code("unknown_host");
        }
        Optional<String> origin = Optional.ofNullable(headers.getFirst("Origin"));
        if (origin.isPresent() && !Set.of("http://" + host, "https://" + host).contains(origin.get())) {
            throw ApiException.of(403, "the request comes from a page of " + origin.get()
                    + ": only pages of this server may use it in a browser").code("foreign_origin");
        }
    }

    private boolean isOurs(String hostAndPort) {
        String host = hostAndPort.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
        boolean number = host.matches("\\[[0-9a-f:.]+]") || host.matches("\\d{1,3}(\\.\\d{1,3}){3}");
        return number || host.equals("localhost") || hosts.contains(host); // DNS rebinding needs a name
    }

    private static Optional<String> given(Headers headers) {
        return Optional.ofNullable(headers.getFirst("Authorization"))
                .filter(header -> header.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length()))
                .map(header -> header.substring("Bearer ".length()).strip())
                .or(() -> Optional.ofNullable(headers.getFirst("X-Api-Key")));
    }

    private boolean isKey(String given) { return key.isEmpty() || MessageDigest.isEqual(key.get(), digest(given)); }

    boolean hasCookie(Headers headers) {
        List<String> cookies = headers.getOrDefault("Cookie", List.of()).stream()
                .flatMap(line -> Arrays.stream(line.split(";"))).map(String::strip).toList();
        return cookies.stream().filter(each -> each.startsWith(cookie + "="))
                .map(each -> each.substring(cookie.length() + 1).split("\\.", 2))
                .anyMatch(parts -> parts.length == 2 && MessageDigest.isEqual(digest(sign("login " + parts[0])),
                        digest(parts[1])));
    }

    private String sign(String text) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret, MAC));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Creates the path of a single-use login link. */
    String loginPath() {
        String code = token();
        links.add(hash(code));
        return LOGIN + "?code=" + code;
    }

    /**
     * Logs a browser in.
     *
     * @return the cookie, if the code or the key is correct
     */
    Optional<String> login(Optional<String> code, Optional<String> given) {
        if (code.map(Access::hash).filter(each -> shared.equals(Optional.of(each)) || links.remove(each)).isEmpty()
                && given.filter(this::isKey).isEmpty()) {
            return Optional.empty();
        }
        String token = token();
        // People click a shared link on other sites, such as a chat. The redirect would then lack a strict cookie.
        return Optional.of(cookie + "=" + token + "." + sign("login " + token) + "; Path=/; HttpOnly; SameSite="
                + (shared.isPresent() ? "Lax" : "Strict"));
    }

    private static String token() {
        byte[] bytes = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String hash(String token) { return HexFormat.of().formatHex(digest(token)); }

    static byte[] digest(String text) { return Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)); }
}
