package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.serve.Route;
import dev.hone.serve.files.FileRoutes;
import dev.hone.serve.files.FileStore;
import dev.hone.serve.files.Uploads;
import dev.hone.serve.openai.ServedModels;

/** Files, uploads and fine-tuning jobs in one folder, with their routes. */
public final class FineTuningService implements ServedModels.Offer, AutoCloseable {
    private final JobsLock lock;
    private final FineTuning jobs;
    private final List<Route> routes;

    /**
     * Opens the folder and continues unfinished jobs.
     *
     * @param log receives messages for the operator
     * @throws ConfigException if another server uses the folder
     */
    public FineTuningService(FineTuningSettings settings, JudgeSettings judges, Consumer<String> log) {
        this(JobsLock.take(settings.jobs(), log).orElseThrow(() -> new ConfigException(new Problem("jobs",
                settings.jobs().toString(), "a folder that no other server uses", "",
                "Stop the other server, or choose another folder with --jobs."))), settings, judges, log);
    }

    /** Opens the jobs of a server. Without base models, it opens them only if they exist and no other server has them. */
    public static Optional<FineTuningService> open(FineTuningSettings settings, JudgeSettings judges,
            Consumer<String> log) {
        if (!settings.baseModels().isEmpty()) { return Optional.of(new FineTuningService(settings, judges, log)); }
        if (!Files.isDirectory(settings.jobs().resolve("runs"))) { return Optional.empty(); }
        Optional<JobsLock> lock = JobsLock.take(settings.jobs(), log);
        if (lock.isEmpty()) {
            log.accept("another server uses the folder " + settings.jobs() + ", so this one has no fine-tuning jobs");
        }
        return lock.map(taken -> new FineTuningService(taken, settings, judges, log));
    }

    private FineTuningService(JobsLock lock, FineTuningSettings settings, JudgeSettings judges, Consumer<String> log) {
        this.lock = lock;
        InstantSource clock = InstantSource.system();
        Path folder = settings.jobs().toAbsolutePath();
        try {
            FileStore files = new FileStore(folder.resolve("files"), clock, log);
            Uploads uploads = new Uploads(folder.resolve("uploads"), files, clock);
            this.jobs = new FineTuning(settings, judges, files, clock, log);
            this.routes = Stream.of(new FileRoutes(files, uploads, settings.plainResults()).routes(),
                    new JobRoutes(jobs).routes()).flatMap(List::stream).toList();
        } catch (RuntimeException refused) {
            lock.close();
            throw refused;
        }
    }

    public List<Route> routes() { return routes; }

    @Override public Map<String, Path> models() { return jobs.models(); }

    @Override public boolean delete(String model) { return jobs.delete(model); }

    /** Lets running jobs save a checkpoint, from which they continue at the next start. */
    @Override public void close() {
        try (lock) {
            jobs.close();
        }
    }
}
