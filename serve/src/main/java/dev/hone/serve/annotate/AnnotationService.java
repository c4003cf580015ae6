package dev.hone.serve.annotate;

import module java.base;

import dev.hone.serve.Fields;

/** Answers the requests of the annotation page. {@link AnnotationRoutes} describes them. */
public interface AnnotationService {
    Map<String, Object> about();

    Map<String, Object> status(String annotator);

    Map<String, Object> latest(String annotator);

    Map<String, Object> next(String annotator, Optional<String> queue);

    /** Stores a judgement. Returns a sentence for the annotator if it has come too late to count at once. */
    Optional<String> judge(String annotator, Fields form);

    /** @param request identifies the request, which then counts once */
    Map<String, Object> undo(String annotator, Optional<String> request);

    /** @param round the id of the round that the page shows */
    void finish(String annotator, Optional<String> round);
}
