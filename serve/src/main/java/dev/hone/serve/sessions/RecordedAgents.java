package dev.hone.serve.sessions;

import module java.base;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.Policy;
import dev.hone.environment.Task;
import dev.hone.reward.Score;
import dev.hone.rollout.GenerationConfig;
import dev.hone.serve.Metrics;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;

/**
 * Episodes of agents that use the policy over HTTP. Each episode has a base URL and a key of its own, and the calls to
 * this address become the rows of the training. Agents need no change and no library of Hone.
 *
 * <pre>{@code
 * Agent agent = task -> {
 *     OpenAIClient client = OpenAIOkHttpClient.builder().baseUrl(task.baseUrl()).apiKey(task.apiKey()).build();
 *     …
 *     return Optional.of(Score.of(solved));
 * };
 * Recipes.job(settings, RunContext.program().with(RecordedAgents.start(agent, EpisodeLimits.DEFAULT))).run();
 * }</pre>
 */
public final class RecordedAgents implements EpisodeSource {
    private static final System.Logger LOG = System.getLogger(RecordedAgents.class.getName());
    private static final int KEY_BYTES = 24;
    /** Time for an interrupted agent to clean up. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Optional<Agent> agent;
    private final EpisodeLimits limits;
    private final Sessions sessions = new Sessions();
    private final WebServer server;

    private RecordedAgents(Optional<Agent> agent, EpisodeLimits limits, ServerSettings settings, String key) {
        this.agent = agent;
        this.limits = limits;
        this.server = WebServer.start(settings, Optional.of(key),
                new SessionRoutes(sessions, new Metrics()).routes(),
                message -> LOG.log(System.Logger.Level.WARNING, message), sessions);
    }

    /** Agents that Hone starts, one for each episode. The server listens on a free port of this machine. */
    public static RecordedAgents start(Agent agent, EpisodeLimits limits) {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return new RecordedAgents(Optional.of(agent), limits, ServerSettings.local(),
                Base64.getUrlEncoder().withoutPadding().encodeToString(key));
    }

    /**
     * Agents that run already and ask for tasks with {@code POST /sessions}.
     *
     * @param key that the agents need to get tasks and to report rewards
     */
    public static RecordedAgents waiting(EpisodeLimits limits, ServerSettings settings, String key) {
        return new RecordedAgents(Optional.empty(), limits, settings, key);
    }

    /** The address of the server, such as {@code http://127.0.0.1:8000}. */
    public String url() { return server.url(); }

    @Override public List<Episode> play(List<Task> tasks, Policy policy, GenerationConfig generation) {
        SessionModel.Rules rules = SessionModel.Rules.of(policy, generation);
        List<Session> episodes = tasks.stream().flatMap(task -> IntStream.range(0, generation.samplesPerPrompt())
                .mapToObj(sample -> new Session(task, sample, rules, limits))).toList();
        sessions.open(episodes, agent.isEmpty());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            agent.ifPresent(each -> begin(each, episodes, threads));
            policy.engine().drive(() -> isOver(episodes));
            if (!isOver(episodes)) { throw new CancellationException("interrupted while agents worked"); }
            return episodes.stream().map(Session::episode).toList();
        } finally {
            episodes.forEach(Session::end);
            sessions.close(episodes);
            boolean interrupted = Thread.interrupted(); // an interrupted run also waits until its agents have ended
            threads.close();
            if (interrupted) { Thread.currentThread().interrupt(); }
        }
    }

    /** Called on the driving thread, several times a second. */
    private static boolean isOver(List<Session> episodes) {
        boolean over = true;
        for (Session episode : episodes) {
            episode.checkTime();
            over &= episode.isOver();
        }
        return over;
    }

    private void begin(Agent chosen, List<Session> episodes, ExecutorService threads) {
        Semaphore free = new Semaphore(limits.together(), true);
        for (Session episode : episodes) {
            threads.execute(() -> {
                try {
                    free.acquire();
                    try {
                        if (!episode.isOver()) { work(chosen, episode); }
                    } finally {
                        free.release();
                    }
                } catch (InterruptedException stopped) {
                    episode.end();
                }
            });
        }
    }

    /** Lets the agent work until the episode is over. Then interrupts it once, and waits until it has cleaned up. */
    private void work(Agent chosen, Session episode) throws InterruptedException {
        episode.begin();
        AgentTask task = episode.forAgent(server.url());
        Thread working = Thread.startVirtualThread(() -> {
            try {
                Optional<Score> reward = chosen.work(task);
                if (reward.isPresent() && !episode.isOver()) { episode.reward(reward.get(), Map.of()); }
                episode.end();
            } catch (Exception | LinkageError | StackOverflowError failure) {
                boolean counts = episode.fail("the agent failed: " + (failure instanceof AgentCommand.FailedException
                        ? failure.getMessage()
                        : failure.getClass().getSimpleName()));
                LOG.log(counts ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                        "the agent of row " + task.row() + " failed: " + withCause(failure));
            }
        });
        try {
            episode.await();
        } finally {
            working.interrupt();
            if (!working.join(GRACE)) {
                LOG.log(System.Logger.Level.WARNING, "the agent of row " + task.row() + " is still running "
                        + GRACE.toSeconds()
                        + " s after its episode ended: expected it to return when it is interrupted");
            }
        }
    }

    private static String withCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure + (cause == null ? "" : ": " + cause.getMessage());
    }

    /** Another run could get other replies, and an agent can do something else. */
    @Override public boolean isRepeatable() { return false; }

    @Override public void close() {
        sessions.end();
        server.close();
    }
}
