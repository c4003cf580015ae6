package dev.hone.serve;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Settings for the server's address and access. */
@SettingGroup("Server")
public record ServerSettings(
        @Setting(value = "127.0.0.1", doc = "Address to listen on. 127.0.0.1 accepts only local connections; any other"
                + " address, such as 0.0.0.0 for the whole network, needs a key.")
        String host,
        @Setting(value = "8000", min = 0, max = 65535, doc = "Port to listen on; 0 = any free one.")
        int port,
        @Setting(doc = "Name of the environment variable with the key. Default: HONE_API_KEY for hone serve, which needs"
                + " no key on this machine; HONE_BOARD_KEY for the board and HONE_RATER_KEY for a rating page, which"
                + " otherwise make their own.")
        String apiKeyEnv,
        @Setting(doc = "Additional host names by which clients reach the server, such as host.docker.internal or a"
                + " domain. Requests to other names are refused.")
        List<String> allowedHosts,
        @Setting(doc = "Address at which a proxy or a tunnel offers the server, such as https://example.org/hone."
                + " Printed links begin with it. The server then needs a key.")
        String publicUrl,
        @Setting(value = "16", min = 1, max = 1024, doc = "Maximum size of a JSON request in MiB.")
        int maxRequestMb,
        @Setting(value = "1000", min = 1, doc = "Maximum number of concurrent requests, including queued ones; further"
                + " requests get status 429.")
        int maxRequests,
        @Setting(value = "30", min = 0, doc = "Seconds to wait for running requests when the server is"
                + " stopped.")
        int shutdownTimeout) {
    public ServerSettings {
        allowedHosts = List.copyOf(allowedHosts);
        publicUrl = publicUrl.replaceFirst("/+$", "");
        Checks.ranges(ServerSettings.class, host, port, apiKeyEnv, allowedHosts, publicUrl, maxRequestMb, maxRequests,
                shutdownTimeout)
                .require(publicUrl.isEmpty() || parse(publicUrl).isPresent(), "public_url", publicUrl,
                        "an address such as https://example.org/hone, without a login or a query")
                .done();
    }

    private static Optional<URI> parse(String url) {
        try {
            return Optional.of(new URI(url)).filter(uri -> url.matches("https?://[^?#]+") && uri.getHost() != null
                    && uri.getUserInfo() == null);
        } catch (URISyntaxException invalid) {
            return Optional.empty();
        }
    }

    Optional<URI> publicAddress() { return parse(publicUrl); }

    /** Listens only on this machine, on a free port and without a key: for tests and embedded servers. */
    public static ServerSettings local() {
        return new ServerSettings("127.0.0.1", 0, "", List.of(), "", 16, 1000, 30);
    }

    /** The name of the environment variable with the key of this kind of server. */
    public String keyVariable(ServerKey kind) { return apiKeyEnv.isEmpty() ? kind.variable() : apiKeyEnv; }

    /** Reads the key of this kind of server from the environment. */
    public Optional<String> key(ServerKey kind, Map<String, String> environment) {
        return ServerKey.read(keyVariable(kind), environment);
    }
}
