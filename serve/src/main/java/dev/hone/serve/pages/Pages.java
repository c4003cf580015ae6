package dev.hone.serve.pages;

import module java.base;
import dev.hone.serve.Response;
import dev.hone.serve.Route;

/** Serves the web pages. They use the same routes as other clients. */
public final class Pages {
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final List<String> SHARED = List.of("hone.css", "dom.js");
    private static final List<String> CURVES = List.of("board.css", "board.js", "curves.js");
    private static final Map<String, String> TYPES = Map.of("html", "text/html", "css", "text/css", "js",
            "text/javascript");

    private Pages() {}

    /** The chat page of a server for models. */
    public static List<Route> routes() { return page("chat.html", List.of("chat.css", "chat.js"), true); }

    /** The page of {@link dev.hone.serve.board.Board}. */
    public static List<Route> board() { return page("board.html", List.of("board-page.js", "start.js"), true); }

    /** The page of {@link dev.hone.serve.annotate.Annotation}. */
    public static List<Route> annotation() {
        return page("annotate.html", List.of("annotate.css", "annotate.js"), false);
    }

    private static List<Route> page(String html, List<String> files, boolean curves) {
        Map<String, String> texts = new LinkedHashMap<>(Map.of("/", html));
        Stream.of(SHARED, files, curves ? CURVES : List.<String>of()).flatMap(List::stream)
                .forEach(file -> texts.put("/pages/" + file, file));
        if (curves) {
            texts.put("/pages/uplot.js", UPLOT + "uPlot.esm.js");
            texts.put("/pages/uplot.css", UPLOT + "uPlot.min.css");
        }
        return texts.entrySet().stream().map(entry -> {
            String file = entry.getValue();
            String type = Objects.requireNonNull(TYPES.get(file.substring(file.lastIndexOf('.') + 1)));
            String text = read(file);
            return Route.get(entry.getKey(), _ -> Response.text(type, text).with("Cache-Control", "no-cache"));
        }).toList();
    }

    private static String read(String name) {
        try (InputStream file = Pages.class.getResourceAsStream(name)) {
            return new String(Objects.requireNonNull(file, name).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
