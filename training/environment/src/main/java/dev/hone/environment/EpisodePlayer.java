package dev.hone.environment;

import module java.base;
import dev.hone.environment.guard.FailureLog;
import dev.hone.environment.guard.HarmlessText;
import dev.hone.environment.guard.TimedCalls;
import dev.hone.rollout.GenerationConfig;
import dev.hone.text.DataException;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Plays episodes in environments. Each episode has a virtual thread; the calling thread computes the replies of all
 * episodes together.
 */
public final class EpisodePlayer implements EpisodeSource {
    private final EnvironmentFactory environments;
    private final EpisodeLimits limits;
    private final FailureLog log = new FailureLog();
    private final Semaphore free;

    public EpisodePlayer(EnvironmentFactory environments, EpisodeLimits limits) {
        this.environments = environments;
        this.limits = limits;
        this.free = new Semaphore(limits.together(), true);
    }

    @Override public List<Episode> play(List<Task> tasks, Policy policy, GenerationConfig generation) {
        HarmlessText harmless = HarmlessText.of(policy.tokenizer().vocabulary());
        int samples = generation.samplesPerPrompt();
        AtomicInteger left = new AtomicInteger(tasks.size() * samples);
        List<Future<Episode>> episodes = new ArrayList<>();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (Task task : tasks) {
                for (int sample = 0; sample < samples; sample++) {
                    PlayedEpisode episode = new PlayedEpisode(task, sample, policy, harmless, generation, limits, log);
                    episodes.add(threads.submit(() -> {
                        try {
                            free.acquire();
                            try {
                                return episode.play(environments);
                            } finally {
                                free.release();
                            }
                        } finally {
                            if (left.decrementAndGet() == 0) { policy.engine().wake(); }
                        }
                    }));
                }
            }
            policy.engine().drive(() -> left.get() == 0);
            if (left.get() > 0) { throw new CancellationException("interrupted while running episodes"); }
            return episodes.stream().map(EpisodePlayer::result).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * The tools of a task, as JSON values.
     *
     * @throws DataException if the environment does not start
     */
    public List<?> tools(Task task) {
        return task.tools().isEmpty()
                ? started(task, environment -> environment.tools().stream().map(ToolSpec::json).toList())
                : task.tools();
    }

    /** @throws DataException if the environment does not start, so that a run with a mistake ends at once */
    @Override public int promptLength(Task task, Tokenizer tokenizer, ChatTemplate template) {
        return started(task, environment -> PlayedEpisode.Start.of(task, environment.open(), environment.tools(),
                new PlayedEpisode.Written(tokenizer, template, HarmlessText.of(tokenizer.vocabulary()), Set.of()))
                .ids().length);
    }

    /** Asks an environment that has just started. */
    @FunctionalInterface
    private interface Question<T> {
        T ask(Environment environment) throws Exception;
    }

    private <T> T started(Task task, Question<T> question) {
        try (Environment environment = TimedCalls.call("start", limits.callTime(),
                () -> environments.create(task, 0))) {
            return question.ask(environment);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while an environment started");
        } catch (Exception failed) {
            throw new DataException("the environment does not start: " + failed.getMessage()
                    + ". Correct the environment or the columns of the data", failed);
        }
    }

    private static Episode result(Future<Episode> episode) {
        try {
            return episode.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while running episodes");
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case RuntimeException unchecked -> throw unchecked;
                case Error fatal -> throw fatal;
                case null, default -> throw new IllegalStateException(failed);
            }
        }
    }
}
