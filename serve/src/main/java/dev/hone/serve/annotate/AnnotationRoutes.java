package dev.hone.serve.annotate;

import module java.base;

import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.text.Image;

/** The routes of the annotation page. */
public final class AnnotationRoutes {
    /** The longer side of an image on the page, in pixels. */
    private static final int PREVIEW = 1280;
    private static final int LONGEST_NAME = 60;

    private AnnotationRoutes() {}

    /** @param of finds the service that a request is for */
    public static List<Route> of(Function<Request, AnnotationService> of) {
        return List.of(Route.get("/annotate/task", "Describes the task and its guidelines.",
                request -> Response.json(of.apply(request).about())),
                Route.get("/annotate/status", "Returns the progress of `?annotator=`.",
                        request -> Response.json(of.apply(request).status(annotator(request.query("annotator"))))),
                Route.get("/annotate/latest", "Returns the latest annotations of `?annotator=`.",
                        request -> Response.json(of.apply(request).latest(annotator(request.query("annotator"))))),
                Route.post("/annotate/next", "Returns the next `item` with its `prompt` and `answers`. Body:"
                        + " `annotator`, and optionally `queue` (`draft`, `skipped`, or `held` by others).",
                        request -> Response.json(next(of.apply(request), request.json()))),
                Route.get("/annotate/image", "Returns the image of a record by its `?tag=`, as PNG.",
                        request -> Response.bytes(200, "image/png", request.query("tag").flatMap(Image::find)
                                .orElseThrow(() -> ApiException.notFound("there is no such image")).preview(PREVIEW))),
                Route.post("/annotate/judge", "Stores an annotation, and returns the next record. Body: a unique `id`,"
                        + " `annotator`, the record's `item` and `replaces`, and `state` (`done`, `draft` or"
                        + " `skipped`). The task needs `text`, `scores`, `all_bad` or `groups`: `[[1], [0]]` prefers"
                        + " the second answer, and `[[0, 1]]` is a tie. A late annotation gets a `notice`.",
                        request -> {
                            Fields form = request.json();
                            AnnotationService service = of.apply(request);
                            Optional<String> notice = service.judge(annotator(form.text("annotator")), form);
                            Map<String, Object> next = new LinkedHashMap<>(next(service, form));
                            notice.ifPresent(text -> next.put("notice", text));
                            return Response.json(next);
                        }),
                Route.post("/annotate/undo",
                        "Takes the latest annotation back. Body: `annotator`, and optionally a unique `id`.",
                        request -> {
                            Fields form = request.json();
                            return Response
                                    .json(of.apply(request).undo(annotator(form.text("annotator")), form.text("id")));
                        }),
                Route.post("/annotate/finish", "Ends a round with the ratings so far. Body: `annotator`.", request -> {
                    Fields form = request.json();
                    of.apply(request).finish(annotator(form.text("annotator")), form.text("round"));
                    return Response.json(Map.of("finished", true));
                }));
    }

    private static Map<String, Object> next(AnnotationService service, Fields form) {
        return service.next(annotator(form.text("annotator")), form.text("queue"));
    }

    private static String annotator(Optional<String> name) {
        String text = name.map(String::strip).filter(each -> !each.isEmpty()).orElseThrow(
                () -> ApiException.badField("annotator", "the name of the annotator is missing"));
        if (text.length() > LONGEST_NAME) {
            throw ApiException.badField("annotator", "the name has " + text.length() + " characters, expected at most "
                    + LONGEST_NAME);
        }
        return text;
    }
}
