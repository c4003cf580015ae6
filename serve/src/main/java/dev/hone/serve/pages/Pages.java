package dev.hone.serve.pages;

import module java.base;

import dev.hone.config.io.JarFiles;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.annotate.AnnotationRoutes;
import dev.hone.serve.annotate.AnnotationService;

/** Serves the web pages. They use the same routes as other clients. */
public final class Pages {
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final String MARKDOWN = "/META-INF/resources/webjars/markdown-it/14.1.0/dist/markdown-it.min.js";
    private static final Map<String, String> LIBRARIES = Map.of("uplot.js", UPLOT + "uPlot.esm.js", "uplot.css",
            UPLOT + "uPlot.min.css", "markdown-it.js", MARKDOWN);
    private static final List<String> SHARED = List.of("hone.css", "client.js", "dom.js", "exact.js", "stages.js");
    private static final List<String> CHAT = List.of("chat.css", "chat.js", "chat-state.js", "markdown.js",
            "markdown-it.js",
            "board.css",
            "board.js", "verdict.js", "curves.js", "uplot.js", "uplot.css");
    private static final List<String> ANNOTATE = List.of("annotate.css", "annotate.js", "review.js", "round.js",
            "rating-state.js");
    private static final Map<String, String> TYPES = Map.of("html", "text/html", "css", "text/css", "js",
            "text/javascript");

    private Pages() {}

    /** The chat page of a server for models. */
    public static List<Route> routes() { return pages(Map.of("/", "chat.html"), CHAT); }

    /** The page of {@link dev.hone.serve.board.Board}, with pages to chat with its models and to rate their answers. */
    public static List<Route> board() {
        return pages(Map.of("/", "board.html", "/chat", "chat.html", "/annotate", "annotate.html"),
                Stream.of(CHAT, ANNOTATE,
                        List.of("board-page.js", "start.js", "form-state.js", "columns.js", "ratings.js"))
                        .flatMap(List::stream).toList());
    }

    /** The page of an annotation, with its routes. */
    public static List<Route> annotation(AnnotationService service) {
        return Stream.concat(pages(Map.of("/", "annotate.html"), ANNOTATE).stream(),
                AnnotationRoutes.of(_ -> service).stream()).toList();
    }

    /** @param html the pages by their paths */
    private static List<Route> pages(Map<String, String> html, List<String> files) {
        Map<String, String> texts = new LinkedHashMap<>(html);
        Stream.concat(SHARED.stream(), files.stream())
                .forEach(file -> texts.put("/pages/" + file, LIBRARIES.getOrDefault(file, file)));
        return texts.entrySet().stream().map(entry -> {
            String file = entry.getValue();
            String type = Objects.requireNonNull(TYPES.get(file.substring(file.lastIndexOf('.') + 1)));
            String text = JarFiles.text(Pages.class, file);
            return Route.get(entry.getKey(), _ -> Response.text(type, text).with("Cache-Control", "no-cache"));
        }).toList();
    }
}
