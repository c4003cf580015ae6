package dev.hone.serve.pages;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerKey;
import dev.hone.serve.ServerSettings;
import tools.jackson.databind.JsonNode;

/**
 * The address of a page. A rating page's folder stores it for later starts, but never a key from the environment.
 *
 * @param secret the key, unless the environment has one
 */
record PageAddress(ServerSettings settings, ServerKey kind, String secret) {
    private static final String FILE = ".page.json";

    /** Without a readable file, this is any port of this machine with a new key. */
    static PageAddress read(Path folder) {
        JsonNode json = TryParse.json(Json.MAPPER, folder.resolve(FILE)).orElseGet(Json.MAPPER::createObjectNode);
        ServerSettings usual = ConfigReader.record(ServerSettings.class, Map.of());
        String secret = json.path("key").asString("");
        String variable = json.path("api_key_env").asString("");
        return new PageAddress(Config.with(usual, Map.of("host", json.path("host").asString(usual.host()), "port",
                json.path("port").asInt(0), "public_url", json.path("public_url").asString(""),
                // raters get the key of chat clients only if a call names it
                "api_key_env", variable.equals(ServerKey.CLIENT.variable()) ? "" : variable,
                "allowed_hosts", json.path("allowed_hosts").valueStream().map(each -> each.asString("")).toList())),
                ServerKey.RATER, secret.matches("[0-9a-f]{24,64}") ? secret : ServerKey.random());
    }

    PageAddress withPort(int port) {
        return new PageAddress(Config.with(settings, Map.of("port", port)), kind, secret);
    }

    void write(Path folder) {
        AtomicFiles.createFolder(folder);
        byte[] json = Json.MAPPER.writeValueAsBytes(Json.object("host", settings.host(), "port", settings.port(),
                "allowed_hosts", settings.allowedHosts(), "public_url", settings.publicUrl(), "api_key_env",
                settings.apiKeyEnv(), "key", secret));
        AtomicFiles.replaceSecret(folder.resolve(FILE), json);
    }

    String key() { return settings.key(kind, System.getenv()).orElse(secret); }

    /** Scripts may also rate with the key of the API, but only on a page that is not offered to other machines. */
    PathKeys localScripts(Map<String, String> environment) {
        InetAddress address = new InetSocketAddress(settings.host(), 0).getAddress();
        boolean local = address != null && address.isLoopbackAddress() && settings.publicUrl().isEmpty()
                && settings.allowedHosts().isEmpty();
        Optional<String> key = local && settings.apiKeyEnv().isEmpty()
                ? ServerKey.CLIENT.read(environment)
                : Optional.empty();
        return (request, given) -> request.header("X-Forwarded-For").isEmpty()
                && key.filter(each -> ServerKey.same(each, given)).isPresent();
    }

    /** The code of the link. It changes with a key from the environment, but does not reveal it. */
    String code() {
        return settings.key(kind, System.getenv())
                .map(key -> Sha256.hex((secret + key).getBytes(StandardCharsets.UTF_8)).substring(0, secret.length()))
                .orElse(secret);
    }

    /** A server that listens on all addresses is named by one that other machines can reach. */
    String url() {
        if (!settings.publicUrl().isEmpty()) { return settings.publicUrl(); }
        InetAddress address = new InetSocketAddress(settings.host(), 0).getAddress();
        String host = address != null && address.isAnyLocalAddress()
                ? settings.allowedHosts().stream().findFirst().or(PageAddress::networkAddress).orElse("127.0.0.1")
                : settings.host();
        return "http://" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
                + settings.port();
    }

    String login() {
        return "open " + url() + (settings.publicUrl().isEmpty() ? "" : "/") + " and enter the key "
                + (settings.key(kind, System.getenv()).isPresent() ? "of " + settings.keyVariable(kind) : secret) + ".";
    }

    URI link() { return URI.create(url() + "/login?code=" + code()); }

    /** Network cards have lower indices than the bridges of containers. */
    private static Optional<String> networkAddress() {
        try {
            return NetworkInterface.networkInterfaces().sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress()
                            && !each.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress).findFirst();
        } catch (SocketException none) {
            return Optional.empty();
        }
    }
}
