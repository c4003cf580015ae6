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
        @Setting(value = "HONE_API_KEY", doc = "Name of the environment variable with the key that clients must send."
                + " If the variable is not set, local clients need no key.")
        String apiKeyEnv,
        @Setting(doc = "Additional host names by which clients reach the server, such as host.docker.internal or a"
                + " domain. Requests to other names are refused.")
        List<String> allowedHosts,
        @Setting(value = "16", min = 1, max = 1024, doc = "Maximum size of a JSON request in MiB.")
        int maxRequestMb,
        @Setting(value = "1000", min = 1, doc = "Maximum number of concurrent requests, including queued ones; further"
                + " requests get status 429.")
        int maxRequests,
        @Setting(value = "30", min = 0, doc = "Seconds to wait for running requests when the server is"
                + " stopped.")
        int shutdownTimeout) {
    private static final int SHORTEST_KEY = 8;

    public ServerSettings {
        allowedHosts = List.copyOf(allowedHosts);
        Checks.ranges(ServerSettings.class, host, port, apiKeyEnv, allowedHosts, maxRequestMb, maxRequests,
                shutdownTimeout).done();
    }

    /** Listens only on this machine, on a free port and without a key: for tests and embedded servers. */
    public static ServerSettings local() { return new ServerSettings("127.0.0.1", 0, "", List.of(), 16, 1000, 30); }

    /** Reads the key from the environment. */
    public Optional<String> key(Map<String, String> environment) {
        Optional<String> key = Optional.ofNullable(environment.get(apiKeyEnv)).map(String::strip)
                .filter(text -> !text.isEmpty());
        new Checks().require(key.isEmpty() || key.get().length() >= SHORTEST_KEY, "api_key_env", apiKeyEnv,
                "a variable with a key of at least " + SHORTEST_KEY + " characters",
                "Generate a random key, for example with: openssl rand -hex 24").done();
        return key;
    }
}
