package dev.hone.serve.sessions;

import module java.base;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.EpisodeSources;
import dev.hone.serve.ServerKey;
import dev.hone.serve.ServerSettings;

/**
 * Agents by the names of the setting {@code environment}: {@code agent:COMMAND} starts a command for each episode, and
 * {@code agents:PORT} or {@code agents:HOST:PORT} waits for agents that run already.
 */
public final class AgentSources implements EpisodeSources {
    private static final String STARTED = "agent:";
    private static final Pattern WAITING = Pattern.compile("agents:(?:(.+):)?(\\d{1,5})");
    /** Names of the host in containers. */
    private static final List<String> HOSTS = List.of("host.docker.internal", "host.containers.internal");

    @Override public Optional<EpisodeSource> named(String name, EpisodeLimits limits) {
        if (name.startsWith(STARTED)) {
            String command = name.substring(STARTED.length()).strip();
            if (command.isEmpty()) { throw new IllegalArgumentException("write the command after agent:"); }
            return Optional.of(RecordedAgents.start(new AgentCommand(command), limits));
        }
        if (!name.startsWith("agents:")) { return Optional.empty(); }
        Matcher address = WAITING.matcher(name);
        if (!address.matches()) {
            throw new IllegalArgumentException("write agents:PORT, or agents:HOST:PORT to listen on another address"
                    + " than 127.0.0.1");
        }
        String host = Objects.requireNonNullElse(address.group(1), "127.0.0.1");
        ServerSettings usual = ServerSettings.local();
        ServerSettings settings = new ServerSettings(host, Integer.parseInt(address.group(2)), "", HOSTS, "",
                usual.maxRequestMb(), usual.maxRequests(), 1);
        String key = ServerKey.AGENT.read(System.getenv())
                .orElseThrow(() -> new IllegalArgumentException("set the environment"
                        + " variable " + ServerKey.AGENT.variable()
                        + " to a random key, which the agents send to get tasks"));
        return Optional.of(RecordedAgents.waiting(limits, settings, key));
    }
}
