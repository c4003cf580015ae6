package dev.hone.serve;

import module java.base;
import dev.hone.config.io.Sha256;

/**
 * Authenticates requests before routing. If a key is set, a request needs the key or the cookie of a login. A browser
 * logs in with a link or with the key. Other keys open only what {@link PathKeys} allows.
 */
final class Access {
    static final String LOGIN = "login";
    private static final String OTHER_KEY = "hone-key-";
    private static final int NAME_DIGITS = 8;
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Optional<String> key;
    private final PathKeys others;
    private final Set<String> links = ConcurrentHashMap.newKeySet();
    /** The hash of the code of a link that any number of browsers can use. */
    private final Optional<String> shared;
    /** Signs the cookies, so that logins outlast a restart with the same key. */
    private final byte[] secret;
    /** Differs between servers with different keys: browsers send the cookies of all ports of a host. */
    private final String cookie;

    /**
     * A successful login.
     *
     * @param cookie its name and value
     * @param home the first page, relative to the server
     */
    record Login(String cookie, String home) {}

    Access(Optional<String> key, PathKeys others, Optional<String> sharedCode) {
        this.key = key;
        this.others = others;
        this.shared = sharedCode.map(Access::hash);
        // With the code in the secret, a shared link opens no other server that has the same key.
        this.secret = digest(key.orElseGet(Access::token) + sharedCode.orElse(""));
        this.cookie = "hone-" + sign("name").substring(0, NAME_DIGITS);
    }

    /** @throws ApiException with status 401, or 403 for a key that opens other routes */
    void require(Request request) {
        Optional<String> given = given(request);
        if (key.isEmpty() || given.filter(this::isKey).isPresent() || hasCookie(request)) { return; }
        List<String> keys = Stream.concat(given.stream(), otherKeys(request)).toList();
        if (keys.stream().anyMatch(other -> others.open(request, other))) { return; }
        if (keys.stream().anyMatch(other -> others.home(other).isPresent())) {
            throw ApiException.of(403, others.refusal()).code("insufficient_permissions");
        }
        throw ApiException.of(401, (given.isPresent() || request.header("Authorization").isPresent()
                ? "the key is wrong: expected the server's own"
                : "the key is missing") + ", sent as Authorization: Bearer KEY")
                .code("invalid_api_key").with("WWW-Authenticate", "Bearer");
    }

    private static Optional<String> given(Request request) {
        return request.header("Authorization")
                .filter(header -> header.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length()))
                .map(header -> header.substring("Bearer ".length()).strip()).or(() -> request.header("X-Api-Key"));
    }

    private boolean isKey(String given) { return key.isEmpty() || ServerKey.same(key.get(), given); }

    /** Whether the browser has logged in with the server's own key or link. */
    boolean hasCookie(Request request) {
        return request.cookies().filter(each -> each.startsWith(cookie + "="))
                .map(each -> each.substring(cookie.length() + 1).split("\\.", 2))
                .anyMatch(parts -> parts.length == 2 && ServerKey.same(sign("login " + parts[0]), parts[1]));
    }

    /** Each of the other keys is the value of its own cookie, so a browser can have several. */
    private Stream<String> otherKeys(Request request) {
        return request.cookies().filter(each -> each.startsWith(OTHER_KEY))
                .map(each -> each.substring(each.indexOf('=') + 1))
                .filter(value -> value.length() % 2 == 0 && value.chars().allMatch(HexFormat::isHexDigit))
                .map(value -> new String(HexFormat.of().parseHex(value), StandardCharsets.UTF_8));
    }

    private String sign(String text) { return Sha256.keyed(secret, text); }

    /** Creates the path of a single-use login link. */
    String loginPath() {
        String code = token();
        links.add(hash(code));
        return "/" + LOGIN + "?code=" + code;
    }

    /** Logs a browser in, if the code of its link or the key of its form is correct. */
    Optional<Login> login(Optional<String> code, Optional<String> given) {
        if (code.map(Access::hash).filter(each -> shared.equals(Optional.of(each)) || links.remove(each)).isPresent()
                || given.filter(this::isKey).isPresent()) {
            String token = token();
            return Optional.of(new Login(cookie + "=" + token + "." + sign("login " + token), ""));
        }
        return given.or(() -> code).flatMap(other -> others.home(other).map(home -> new Login(OTHER_KEY
                + hash(other).substring(0, NAME_DIGITS) + "="
                + HexFormat.of().formatHex(other.getBytes(StandardCharsets.UTF_8)), home)));
    }

    private static String token() {
        byte[] bytes = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String hash(String token) { return HexFormat.of().formatHex(digest(token)); }

    static byte[] digest(String text) { return Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)); }
}
