package dev.hone.train.online.remote;

import module java.base;
import dev.hone.rollout.RemoteSampler;
import dev.hone.rollout.Request;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.settings.SamplerSettings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One sampler. A background thread connects to it, gives it each new version of the weights and checks the result.
 * After a failure, this thread starts again from the beginning, because the server may have been restarted. Requests
 * pass only while the server has the checked weights, and weights change only while no request runs.
 */
final class SamplerServer {
    private static final System.Logger LOG = System.getLogger(SamplerServer.class.getName());
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration PING = Duration.ofSeconds(5);
    /** Seconds after which a silent server counts as gone. */
    private static final double SILENCE = 30;
    private static final Duration FAREWELL = Duration.ofSeconds(10);

    private final String root;
    private final SamplerSettings settings;
    private final Optional<String> token;
    private final SamplerChecks checks;
    private final Predicate<String> ofThisRun;
    private final Map<String, Integer> bias;
    private final Semaphore slots;
    private final Thread keeper;

    private @Nullable Version wanted;
    /** The versions whose files the server can still read. */
    private final Set<Version> held = new HashSet<>();
    private @Nullable Session session;
    /** Why the server gets no requests. It gets them at the start, so that the first groups are spread over all. */
    private Optional<String> failure = Optional.empty();
    private Optional<String> mismatch = Optional.empty();
    private OptionalDouble difference = OptionalDouble.empty();
    private boolean closing;
    /** Whether the server has ever loaded weights of this run. Only the background thread uses it. */
    private boolean hasLoaded;

    /** The time from a contact to the next failure. The lock of the server guards its fields. */
    private static final class Session {
        final Connection connection;
        final Protocol protocol;
        @Nullable
        Version loaded;
        int running;
        Optional<IOException> end = Optional.empty();

        Session(Connection connection, Protocol protocol) {
            this.connection = connection;
            this.protocol = protocol;
        }
    }

    /** @param ofThisRun whether an adapter on the server belongs to this run */
    SamplerServer(String root, SamplerSettings settings, Optional<String> token, SamplerChecks checks,
            Predicate<String> ofThisRun, TokenSet suppressed) {
        this.root = root;
        this.settings = settings;
        this.token = token;
        this.checks = checks;
        this.ofThisRun = ofThisRun;
        this.bias = Protocol.bias(suppressed);
        this.slots = new Semaphore(settings.samplerConcurrency(), true);
        this.keeper = Thread.ofVirtual().name("sampler " + root).unstarted(this::keep);
    }

    /** Makes the server load a version as soon as its running requests have ended. */
    synchronized void use(Version version) {
        if (wanted == null) { keeper.start(); }
        wanted = version;
        notifyAll();
    }

    synchronized List<Version> held() { return List.copyOf(held); }

    /** Why the server gets no requests now. */
    synchronized Optional<String> failure() {
        return failure.map(this::about);
    }

    /** Why the run cannot use the server at all. */
    synchronized Optional<String> mismatch() {
        return mismatch.map(this::about);
    }

    /** The last difference between its log-probs and the trainer's, in nats per token. */
    synchronized OptionalDouble difference() {
        return difference;
    }

    private String about(String problem) { return "the sampler at " + root + " " + problem; }

    /**
     * Samples with the newest weights.
     *
     * @throws IOException if the request can be tried again, here or on another server
     * @throws UnavailableException if the server refuses this request
     */
    RemoteSampler.Tokens sample(Request request) throws IOException, InterruptedException {
        slots.acquire();
        try {
            Lease lease = enter();
            try {
                Protocol.Completion completion = complete(lease, request);
                return new RemoteSampler.Tokens(completion.ids(), completion.logProbs(), lease.version.number());
            } catch (IOException failed) {
                end(lease.session, failed);
                throw failed;
            } finally {
                leave(lease.session);
            }
        } catch (IOException failed) {
            throw new IOException(about(String.valueOf(failed.getMessage())), failed);
        } finally {
            slots.release();
        }
    }

    private record Lease(Session session, Version version) {}

    private synchronized Lease enter() throws IOException, InterruptedException {
        while (failure.isEmpty()) {
            Session now = session;
            Version version = wanted;
            if (now != null && version != null && version.equals(now.loaded)) {
                now.running++;
                return new Lease(now, version);
            }
            wait();
        }
        throw new IOException(failure.get());
    }

    private synchronized void leave(Session left) { if (--left.running == 0) { notifyAll(); } }

    private Protocol.Completion complete(Lease lease, Request request) throws IOException, InterruptedException {
        try {
            return checks.complete(lease.session.protocol, request, lease.version);
        } catch (MismatchException wrong) {
            if (!wrong.isRefusal()) { throw wrong; }
            if (lease.version.isAdapter() && !names(models(lease.session.connection)).contains(lease.version.name())) {
                throw new IOException("has lost its adapter", wrong);
            }
            throw new UnavailableException(about(String.valueOf(wrong.getMessage())));
        }
    }

    /** Ends a session with all its requests. */
    private void end(Session ended, IOException cause) {
        synchronized (this) {
            if (ended.end.isPresent()) { return; }
            ended.end = Optional.of(cause);
            fail(cause);
        }
        ended.connection.close();
    }

    private synchronized void fail(IOException cause) {
        if (failure.isEmpty() && !closing && !(cause instanceof MismatchException)) {
            LOG.log(System.Logger.Level.WARNING, about(cause.getMessage() + "; it gets no requests until it is back."
                    + " Without any sampler, the run waits for " + Connection.seconds(settings.samplerTimeout())));
        }
        session = null;
        failure = Optional.of(String.valueOf(cause.getMessage()));
        notifyAll();
    }

    /** The body of the background thread. A mismatch must occur twice, because a restart can look like one. */
    private void keep() {
        try {
            boolean suspect = false;
            while (true) {
                try (Connection connection = new Connection(root, token, settings.samplerRequestTimeout())) {
                    serve(connection);
                    return;
                } catch (MismatchException wrong) {
                    if (suspect && difference().isEmpty()) { // no version has passed the checks since the last one
                        giveUp(wrong);
                        return;
                    }
                    suspect = true;
                } catch (IOException gone) {
                    suspect = false;
                    fail(gone);
                }
                forget();
                Thread.sleep(RETRY);
            }
        } catch (InterruptedException closed) {
            // the run has ended
        } catch (RuntimeException unexpected) {
            giveUp(new MismatchException("gives an answer that cannot be read (" + unexpected + ")"));
        }
    }

    private synchronized void forget() {
        session = null;
        difference = OptionalDouble.empty();
        held.clear();
    }

    private synchronized void giveUp(MismatchException wrong) {
        mismatch = Optional.of(String.valueOf(wrong.getMessage()));
        fail(wrong);
    }

    /** Runs one session. It returns only at the end of the run. */
    private void serve(Connection connection) throws IOException, InterruptedException {
        List<JsonNode> models = models(connection);
        Session current = new Session(connection, protocol(connection, models));
        Thread watch = Thread.startVirtualThread(() -> watch(current));
        try {
            checks.requireTokenizer(current.protocol);
            for (String adapter : names(models).stream().filter(ofThisRun).toList()) {
                current.protocol.unload(adapter);
            }
            for (Optional<Version> next = next(current); next.isPresent(); next = next(current)) {
                load(current, next.get());
            }
            unload(current);
        } finally {
            synchronized (this) {
                current.end = current.end.or(() -> Optional.of(new IOException("was disconnected")));
            }
            watch.interrupt();
        }
    }

    private List<JsonNode> models(Connection connection) throws IOException, InterruptedException {
        return connection.get("/v1/models", SILENCE,
                "Set samplers to the addresses of vLLM, SGLang or hone serve").path("data").valueStream().toList();
    }

    /** The names of the adapters. SGLang also names its model after the folder that it has loaded last. */
    private static List<String> names(List<JsonNode> models) {
        return models.stream().skip(1).map(model -> model.path("id").asString("")).toList();
    }

    private Protocol protocol(Connection connection, List<JsonNode> models) throws MismatchException {
        JsonNode first = models.stream().findFirst().filter(model -> model.path("id").isString())
                .orElseThrow(() -> new MismatchException("lists no model at /v1/models. Set samplers to the addresses"
                        + " of vLLM, SGLang or hone serve"));
        String owner = first.path("owned_by").asString("");
        return owner.equals("sglang")
                ? new Sglang(connection, bias)
                : new Vllm(connection, first.path("id").stringValue(), owner.equals("hone"), bias);
    }

    /** Notices a host that has vanished without closing its connections. */
    private void watch(Session watched) {
        try {
            while (true) {
                Thread.sleep(PING);
                models(watched.connection);
            }
        } catch (IOException gone) {
            end(watched, gone);
        } catch (InterruptedException ended) {
            // the session is over
        }
    }

    /** Waits until the server is idle and needs another version. Returns empty at the end of the run. */
    private synchronized Optional<Version> next(Session current) throws IOException, InterruptedException {
        while (!closing) {
            if (current.end.isPresent()) { throw current.end.get(); }
            Version version = wanted;
            if (version != null && !version.equals(current.loaded) && current.running == 0) {
                held.add(version);
                return Optional.of(version);
            }
            wait();
        }
        return Optional.empty();
    }

    private void load(Session current, Version version) throws IOException, InterruptedException {
        boolean first = current.loaded == null;
        unload(current);
        try {
            current.protocol.load(version);
        } catch (ServerErrorException error) {
            throw hasLoaded
                    ? error
                    : new MismatchException(error.getMessage() + ". " + current.protocol.remedy(version));
        }
        hasLoaded = true;
        double gap = checks.requireWeights(current.protocol, version);
        if (first && !(current.protocol instanceof Vllm vllm && vllm.hone())) {
            checks.requireLogProbMode(current.protocol, version);
        }
        synchronized (this) {
            if (current.end.isPresent()) { throw current.end.get(); }
            if (failure.isPresent()) { LOG.log(System.Logger.Level.INFO, about("is back")); }
            current.loaded = version;
            held.retainAll(Set.of(version));
            session = current;
            failure = Optional.empty();
            difference = OptionalDouble.of(gap);
            notifyAll();
        }
    }

    private static void unload(Session current) throws IOException, InterruptedException {
        Version loaded = current.loaded;
        if (loaded != null && loaded.isAdapter()) { current.protocol.unload(loaded.name()); }
    }

    /** Lets the background thread remove the run's adapter from the server and end. */
    synchronized void stop() {
        closing = true;
        if (session == null) { keeper.interrupt(); }
        notifyAll();
    }

    /** Waits for a short time after {@link #stop}. */
    void awaitStop() throws InterruptedException {
        try {
            if (keeper.isAlive()) { keeper.join(FAREWELL); }
        } finally {
            keeper.interrupt();
        }
    }
}
