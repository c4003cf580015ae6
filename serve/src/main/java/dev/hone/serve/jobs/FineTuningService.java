package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.Route;
import dev.hone.serve.files.FileRoutes;
import dev.hone.serve.files.FileStore;
import dev.hone.serve.files.Uploads;

/** Files, uploads and fine-tuning jobs in one folder, with their routes. */
public final class FineTuningService implements AutoCloseable {
    private final FineTuning jobs;
    private final List<Route> routes;

    /**
     * Opens the folder and continues unfinished jobs.
     *
     * @param log receives messages for the operator
     */
    public FineTuningService(FineTuningSettings settings, JudgeSettings judges, Consumer<String> log) {
        InstantSource clock = InstantSource.system();
        Path folder = settings.jobs().toAbsolutePath();
        FileStore files = new FileStore(folder.resolve("files"), clock, log);
        Uploads uploads = new Uploads(folder.resolve("uploads"), files, clock);
        this.jobs = new FineTuning(settings, judges, files, clock, log);
        this.routes = Stream.of(new FileRoutes(files, uploads, settings.plainResults()).routes(),
                new JobRoutes(jobs).routes()).flatMap(List::stream).toList();
    }

    public List<Route> routes() { return routes; }

    /** Returns the folders of trained models by their served names. */
    public Map<String, Path> models() { return jobs.models(); }

    /**
     * Deletes a trained model from disk.
     *
     * @return whether the model existed
     */
    public boolean delete(String model) { return jobs.delete(model); }

    /** Lets running jobs save a checkpoint, from which they continue at the next start. */
    @Override public void close() { jobs.close(); }
}
