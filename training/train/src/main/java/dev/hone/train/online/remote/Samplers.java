package dev.hone.train.online.remote;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.RemoteSampler;
import dev.hone.rollout.Request;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.image.ImageTokens;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.loop.Run;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.SamplerSettings;
import org.jspecify.annotations.Nullable;

/**
 * The inference servers of a run. Only the first rank talks to them, because a server has one version of the weights at
 * a time and must be idle to change it. A failed request is repeated on another server, so no completion is lost. The
 * methods for weights are called on the training thread.
 */
public final class Samplers implements AutoCloseable {
    /** Failures of one request, in addition to one for each server, after which the run ends. */
    private static final int MOST_FAILURES = 5;
    private static final Duration LOOK = Duration.ofMillis(100);

    private final Decoder policy;
    private final TokenText words;
    private final double timeout;
    private final Probe probe;
    private final WeightFolder folder;
    /** Empty on all ranks but the first. */
    private final List<SamplerServer> servers;
    private final AtomicInteger retries = new AtomicInteger();
    /** The time since which requests have found no server. */
    private final AtomicReference<@Nullable Long> goneSince = new AtomicReference<>();
    private @Nullable Version written;
    private @Nullable Version used;
    private double writingSeconds;

    /**
     * Contacts no server yet.
     *
     * @param sampling of the run's completions
     * @throws dev.hone.config.ConfigException if prompts have images, or if the key is not in the environment
     */
    public Samplers(JobSettings job, SamplerSettings settings, Decoder policy, PromptText text, Sampling sampling,
            Run run) {
        text.training().stream().filter(row -> ImageTokens.any(row.ids(), 0, row.ids().length)).findFirst()
                .ifPresent(row -> new Checks().require(false, "samplers", settings.samplers(),
                        "no value if prompts have images, as prompt " + (row.index() + 1) + " does",
                        "Samplers get only token ids. Train without samplers; max_staleness still works.").done());
        this.policy = policy;
        this.words = text.words();
        this.timeout = settings.samplerTimeout();
        this.probe = Probe.of(text.training(), policy);
        this.folder = new WeightFolder(job, settings);
        folder.warning().ifPresent(warning -> run.listener().notice(Notice.warning("sampler", warning)));
        SamplerChecks.Expected expected = new SamplerChecks.Expected(text.tokenizer(), policy.vocabulary(), sampling,
                probe, settings.samplerTolerance());
        this.servers = settings.roots().stream().filter(root -> run.ranks().isFirst())
                .map(root -> new SamplerServer(root, settings,
                        settings.token(), new SamplerChecks(expected),
                        folder::isOfThisRun, GenerationDefaults.suppressed(policy)))
                .toList();
    }

    /**
     * Writes the policy's weights to the shared folder, unless this version is there. The servers keep their weights.
     *
     * @param version number of generations that the policy has learned from
     */
    public void write(long version) {
        if (servers.isEmpty() || written != null && written.number() == version) { return; }
        long begun = System.nanoTime();
        folder.keepOnly(Stream.concat(Stream.ofNullable(used), servers.stream().flatMap(each -> each.held().stream()))
                .toList());
        written = folder.write(policy, Math.toIntExact(version), probe);
        writingSeconds += (System.nanoTime() - begun) / 1e9;
    }

    /**
     * Gives the servers the policy's weights. From now on, all engines sample with them.
     *
     * @param version number of generations that the policy has learned from
     */
    public void use(long version) {
        write(version);
        used = written;
        servers.forEach(server -> server.use(Objects.requireNonNull(used)));
    }

    /**
     * An engine for one generation, for any thread. Its requests throw an {@link UnavailableException} if no server answers
     * in time, or if a server does not compute what the trainer computes.
     */
    public RolloutEngine engine() {
        return RolloutEngine.builder(policy).text(words).remote(new Generation()).build();
    }

    /** The metrics since the last call. */
    public Map<String, Double> metrics() {
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("samplers/available", (double) available().size());
        metrics.put("samplers/retries", (double) retries.getAndSet(0));
        servers.stream().flatMapToDouble(server -> server.difference().stream()).max()
                .ifPresent(gap -> metrics.put("samplers/logp_difference", gap));
        metrics.put("time/weights", writingSeconds);
        writingSeconds = 0;
        return metrics;
    }

    private List<SamplerServer> available() {
        return servers.stream().filter(server -> server.failure().isEmpty()).toList();
    }

    /** Waits until there is a server. */
    private List<SamplerServer> awaitAvailable() throws InterruptedException {
        while (true) {
            List<SamplerServer> available = available();
            for (SamplerServer server : servers) {
                server.mismatch().ifPresent(problem -> { throw new UnavailableException(problem); });
            }
            if (!available.isEmpty()) {
                goneSince.set(null);
                return available;
            }
            long now = System.nanoTime();
            if (now - Objects.requireNonNullElse(goneSince.compareAndExchange(null, now), now) > timeout * 1e9) {
                throw new UnavailableException("no sampler has answered for " + Connection.seconds(timeout)
                        + " (sampler_timeout): " + servers.stream().flatMap(server -> server.failure().stream())
                                .collect(Collectors.joining("; "))
                        + ". Start the samplers, or correct their addresses");
            }
            Thread.sleep(LOOK);
        }
    }

    /** Spreads the groups of a generation evenly. A group stays on its server, which has its tokens in the cache. */
    private final class Generation implements RemoteSampler {
        private final Map<Integer, SamplerServer> places = new HashMap<>();
        private final Map<SamplerServer, Integer> groups = new HashMap<>();

        @Override public Tokens sample(Request request) throws InterruptedException {
            for (int failures = 1;; failures++) {
                try {
                    return place(request.key().prompt(), awaitAvailable()).sample(request);
                } catch (IOException failure) {
                    if (failures == MOST_FAILURES + servers.size()) {
                        throw new UnavailableException("a request has failed " + failures + " times, last because "
                                + failure.getMessage() + ". Check the log of the sampler");
                    }
                    retries.incrementAndGet();
                }
            }
        }

        private synchronized SamplerServer place(int prompt, List<SamplerServer> available) {
            SamplerServer known = places.get(prompt);
            if (known != null && available.contains(known)) { return known; }
            SamplerServer chosen = Collections.min(available,
                    Comparator.comparingInt(server -> groups.getOrDefault(server, 0)));
            places.put(prompt, chosen);
            groups.merge(chosen, 1, Integer::sum);
            return chosen;
        }
    }

    /** Removes the run's adapters from the servers and its weights from the shared folder. */
    @Override public void close() {
        if (servers.isEmpty()) { return; }
        servers.forEach(SamplerServer::stop);
        try {
            for (SamplerServer server : servers) { server.awaitStop(); }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        folder.close();
    }
}
