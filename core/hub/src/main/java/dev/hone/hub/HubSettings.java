package dev.hone.hub;

import module java.base;

/**
 * The hub's address and cache folder, from the variables of the Python client: {@code HF_ENDPOINT}, {@code HF_HOME},
 * {@code HF_HUB_CACHE}, {@code HF_TOKEN} …
 *
 * @param cache holds a folder for each repository
 * @param token of the user, if set
 * @param offline whether to use only the cache
 * @param links whether files of a snapshot may be symbolic links
 */
record HubSettings(URI endpoint, Path cache, Optional<Token> token, boolean offline, boolean links) {
    private static final Set<String> TRUE = Set.of("1", "on", "yes", "true");

    /**
     * The access token. Its {@code toString} hides the secret from messages.
     *
     * @param source the variable or file that holds it
     */
    record Token(String secret, String source) {
        @Override public String toString() { return "***"; }
    }

    /**
     * Reads the settings of this process. System properties take precedence over environment variables, which Java
     * cannot set.
     *
     * @param writes whether the command needs the token, so that {@code HF_HUB_DISABLE_IMPLICIT_TOKEN} is ignored
     */
    static HubSettings here(boolean writes) { return of(HubSettings::variable, writes); }

    /** Returns the cache folder of this process. It reads no file. */
    static Path cacheFolder() { return cache(given(HubSettings::variable)); }

    static HubSettings of(Function<String, Optional<String>> variables, boolean writes) {
        Function<String, Optional<String>> given = given(variables);
        Predicate<String> on = name -> given.apply(name).filter(value -> TRUE.contains(value.toLowerCase(Locale.ROOT)))
                .isPresent();
        Path tokenFile = given.apply("HF_TOKEN_PATH").map(HubSettings::path)
                .orElseGet(() -> home(given).resolve("token"));
        return new HubSettings(endpoint(given.apply("HF_ENDPOINT").orElse("https://huggingface.co")),
                cache(given), given.apply("HF_TOKEN").map(secret -> new Token(secret, "HF_TOKEN"))
                        .or(() -> read(tokenFile).map(secret -> new Token(secret, tokenFile.toString())))
                        .filter(token -> writes || !on.test("HF_HUB_DISABLE_IMPLICIT_TOKEN")),
                on.test("HF_HUB_OFFLINE") || on.test("TRANSFORMERS_OFFLINE"),
                !on.test("HF_HUB_DISABLE_SYMLINKS"));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getProperty(name, System.getenv(name)));
    }

    /** An empty variable counts as unset. */
    private static Function<String, Optional<String>> given(Function<String, Optional<String>> variables) {
        return name -> variables.apply(name).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static Path home(Function<String, Optional<String>> given) {
        return given.apply("HF_HOME").map(HubSettings::path)
                .orElseGet(() -> path(given.apply("XDG_CACHE_HOME").orElse("~/.cache")).resolve("huggingface"));
    }

    private static Path cache(Function<String, Optional<String>> given) {
        return given.apply("HF_HUB_CACHE").or(() -> given.apply("HUGGINGFACE_HUB_CACHE")).map(HubSettings::path)
                .orElseGet(() -> home(given).resolve("hub")).toAbsolutePath();
    }

    private static URI endpoint(String address) {
        if (address.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
            return URI.create(address.replaceFirst("/+$", ""));
        }
        throw new HubException("HF_ENDPOINT is " + address + ", expected an address such as https://huggingface.co:"
                + " correct the variable or unset it");
    }

    private static Path path(String text) {
        return text.equals("~") || text.startsWith("~/")
                ? Path.of(System.getProperty("user.home") + text.substring(1))
                : Path.of(text);
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /**
     * Returns the token if the address belongs to the endpoint's host and uses HTTPS. Plain HTTP is allowed only to
     * this machine, since others could read the token.
     */
    Optional<Token> tokenFor(URI address) {
        boolean same = address.getScheme().equals(endpoint.getScheme()) && address.getPort() == endpoint.getPort()
                && endpoint.getHost().equalsIgnoreCase(address.getHost());
        boolean safe = address.getScheme().equals("https")
                || address.getHost().matches("localhost|127\\.\\d+\\.\\d+\\.\\d+|\\[::1]");
        return token.filter(secret -> same && safe);
    }
}
