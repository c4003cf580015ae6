package dev.hone.serve.annotate;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.Route;
import dev.hone.serve.board.Board;

/** The routes of {@link Annotation} on the board. Each request names a run, and gets the run's latest answers. */
public final class RunAnnotations implements AutoCloseable {
    private final Board board;
    private final Consumer<String> notes;
    private final Map<String, Opened> byRun = new HashMap<>();

    private record Opened(RatingFolder folder, long askedAt, Annotation annotation) {}

    public RunAnnotations(Board board, Consumer<String> notes) {
        this.board = board;
        this.notes = notes;
    }

    public List<Route> routes() { return AnnotationRoutes.of(request -> of(request.query("run").orElse(""))); }

    private synchronized Annotation of(String run) {
        RatingFolder folder = board.ratingFolder(run);
        long askedAt = folder.askedAt();
        Opened opened = byRun.get(run);
        if (opened != null) {
            if (opened.folder.equals(folder) && opened.askedAt == askedAt) { return opened.annotation; }
            byRun.remove(run);
            opened.annotation.close();
        }
        try {
            Annotation annotation = Annotation.of(folder, notes);
            byRun.put(run, new Opened(folder, askedAt, annotation));
            return annotation;
        } catch (ConfigException inUse) {
            throw ApiException.of(409, "The board cannot open these answers. If a terminal serves them, use its link. "
                    + inUse.getMessage());
        }
    }

    @Override public synchronized void close() {
        byRun.values().forEach(opened -> opened.annotation.close());
        byRun.clear();
    }
}
