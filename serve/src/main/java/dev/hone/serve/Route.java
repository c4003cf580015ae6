package dev.hone.serve;

import module java.base;

/**
 * Handles requests with a method and a path.
 *
 * @param path such as {@code /v1/files/{id}/content}; {@code {name...}} at the end matches the rest of the path
 * @param contentType required type of a body; other types cause status 415
 * @param mostBytes maximum size of a body; -1 for the server's default
 * @param summary one sentence for the reference of routes; empty for the files of a page
 */
public record Route(String method, String path, String contentType, long mostBytes, String summary, Handler handler) {
    private static final String JSON = "application/json";

    /** Handles a request. An {@link ApiException} determines the error response. */
    @FunctionalInterface
    public interface Handler {
        Response handle(Request request) throws IOException, InterruptedException;
    }

    /** A GET route. It must have no side effects, since pages of other sites can cause such requests. */
    public static Route get(String path, String summary, Handler handler) {
        return new Route("GET", path, JSON, -1, summary, handler);
    }

    public static Route get(String path, Handler handler) { return get(path, "", handler); }

    /** A POST route with a JSON body. */
    public static Route post(String path, String summary, Handler handler) {
        return new Route("POST", path, JSON, -1, summary, handler);
    }

    public static Route delete(String path, String summary, Handler handler) {
        return new Route("DELETE", path, JSON, -1, summary, handler);
    }

    /** Returns a copy for bodies of another type, such as {@code multipart/form-data}, and size. */
    public Route taking(String type, long bytes) { return new Route(method, path, type, bytes, summary, handler); }

    /** Returns the path variables if the path matches this route. */
    Optional<Map<String, String>> match(List<String> parts) {
        List<String> pattern = Paths.parts(path.replace("{", "").replace("}", ""));
        List<String> written = Arrays.stream(path.split("/")).filter(part -> !part.isEmpty()).toList();
        boolean rest = path.endsWith("...}");
        if (rest ? parts.size() < pattern.size() : parts.size() != pattern.size()) { return Optional.empty(); }
        Map<String, String> found = new HashMap<>();
        for (int i = 0; i < pattern.size(); i++) {
            boolean last = rest && i == pattern.size() - 1;
            if (written.get(i).startsWith("{")) {
                found.put(pattern.get(i).replace("...", ""),
                        last ? String.join("/", parts.subList(i, parts.size())) : parts.get(i));
            } else if (!pattern.get(i).equals(parts.get(i))) { return Optional.empty(); }
        }
        return Optional.of(found);
    }
}
