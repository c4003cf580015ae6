package dev.hone.serve.pages;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import dev.hone.serve.Json;
import dev.hone.serve.ServerSettings;
import tools.jackson.databind.JsonNode;

/**
 * The address of a rating page, which its folder stores for later starts. A key from the environment is never stored.
 *
 * @param secret the key, unless the environment has one
 */
record PageAddress(ServerSettings settings, String secret) {
    private static final String FILE = ".page.json";

    /** Without a readable file, this is any port of this machine with a new key. */
    static PageAddress read(Path folder) {
        JsonNode json = TryParse.json(Json.MAPPER, folder.resolve(FILE)).orElseGet(Json.MAPPER::createObjectNode);
        ServerSettings usual = ConfigReader.record(ServerSettings.class, Map.of());
        String secret = json.path("key").asString("");
        return new PageAddress(Config.with(usual, Map.of("host", json.path("host").asString(usual.host()), "port",
                json.path("port").asInt(0), "api_key_env", json.path("api_key_env").asString(usual.apiKeyEnv()),
                "allowed_hosts", json.path("allowed_hosts").valueStream().map(each -> each.asString("")).toList())),
                secret.matches("[0-9a-f]{24,64}") ? secret : PageServer.random());
    }

    PageAddress withPort(int port) { return new PageAddress(Config.with(settings, Map.of("port", port)), secret); }

    /** Only its owner can read a temporary file, also after it is renamed. */
    void write(Path folder) {
        AtomicFiles.createFolder(folder);
        byte[] json = Json.MAPPER.writeValueAsBytes(Json.object("host", settings.host(), "port", settings.port(),
                "allowed_hosts", settings.allowedHosts(), "api_key_env", settings.apiKeyEnv(), "key", secret));
        AtomicFiles.writing(folder.resolve(FILE), () -> AtomicFiles
                .install(Files.write(Files.createTempFile(folder, FILE, ".tmp"), json), folder.resolve(FILE)));
    }

    String key() { return settings.key(System.getenv()).orElse(secret); }

    /** The code of the link. It changes with a key from the environment, but does not reveal it. */
    String code() {
        return settings.key(System.getenv())
                .map(key -> Sha256.hex((secret + key).getBytes(StandardCharsets.UTF_8)).substring(0, secret.length()))
                .orElse(secret);
    }

    /** A server that listens on all addresses is named by one that other machines can reach. */
    private String url() {
        InetAddress address = new InetSocketAddress(settings.host(), 0).getAddress();
        String host = address != null && address.isAnyLocalAddress()
                ? settings.allowedHosts().stream().findFirst().or(PageAddress::networkAddress).orElse("127.0.0.1")
                : settings.host();
        return "http://" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
                + settings.port();
    }

    String login() {
        return "open " + url() + " and enter the key "
                + (settings.key(System.getenv()).isPresent() ? "of " + settings.apiKeyEnv() : secret) + ".";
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
