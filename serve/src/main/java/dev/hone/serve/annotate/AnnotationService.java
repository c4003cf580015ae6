package dev.hone.serve.annotate;

import module java.base;
import dev.hone.serve.Fields;

/** Answers the requests of the annotation page. {@link AnnotationRoutes} describes them. */
public interface AnnotationService {
    Map<String, Object> about();

    Map<String, Object> status(String annotator);

    Map<String, Object> latest(String annotator);

    Map<String, Object> next(String annotator, Optional<String> queue);

    void judge(String annotator, Fields form);

    Map<String, Object> undo(String annotator);

    /** @param round the id of the round that the page shows */
    void finish(String annotator, Optional<String> round);
}
