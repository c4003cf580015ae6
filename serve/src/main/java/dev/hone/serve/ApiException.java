package dev.hone.serve;

import module java.base;
import dev.hone.config.HoneException;

/** An error response in the format of OpenAI's API. */
public final class ApiException extends HoneException {
    private final int status;
    private final String type;
    private final Optional<String> param;
    private final Optional<String> code;
    private final Map<String, String> headers;

    private ApiException(int status, String type, String message, Optional<String> param, Optional<String> code,
            Map<String, String> headers) {
        super(message);
        this.status = status;
        this.type = type;
        this.param = param;
        this.code = code;
        this.headers = Map.copyOf(headers);
    }

    /** Status 400. */
    public static ApiException badRequest(String message) { return of(400, message); }

    /** Status 400, caused by a field of the body or the query. */
    public static ApiException badField(String field, String message) { return of(400, message).at(field); }

    /** Status 404. */
    public static ApiException notFound(String message) { return of(404, message); }

    /** Status 429 with the time after which the client may retry. */
    public static ApiException busy(String message, int retryAfterSeconds) {
        return of(429, message).with("Retry-After", String.valueOf(retryAfterSeconds));
    }

    /** Any status; it determines the type of the error. */
    public static ApiException of(int status, String message) {
        String type = switch (status) {
            case 401 -> "authentication_error";
            case 403 -> "permission_error";
            case 429 -> "rate_limit_error";
            default -> status < 500 ? "invalid_request_error" : "server_error";
        };
        return new ApiException(status, type, message, Optional.empty(), Optional.empty(), Map.of());
    }

    /** Returns a copy that names the invalid field. */
    public ApiException at(String field) {
        return new ApiException(status, type, message(), Optional.of(field), code, headers);
    }

    /** Returns a copy with an error code for programs, such as {@code model_not_found}. */
    public ApiException code(String other) {
        return new ApiException(status, type, message(), param, Optional.of(other), headers);
    }

    /** Returns a copy with a response header. */
    public ApiException with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new ApiException(status, type, message(), param, code, more);
    }

    public int status() { return status; }

    public Map<String, String> headers() { return headers; }

    private String message() { return String.valueOf(getMessage()); }

    /** The response body: {@code {"error": {"message", "type", "param", "code"}}}. */
    public Map<String, Object> body() {
        Map<String, Object> error = new LinkedHashMap<>();
        error.put("message", message());
        error.put("type", type);
        error.put("param", Json.orNull(param));
        error.put("code", Json.orNull(code));
        return Map.of("error", error);
    }

    /** The response body in the format of Anthropic's API. */
    public Map<String, Object> anthropicBody() {
        String name = switch (status) {
            case 404 -> "not_found_error";
            case 413 -> "request_too_large";
            default -> status < 500 ? type : "api_error";
        };
        return Json.object("type", "error", "error", Json.object("type", name, "message", message()));
    }
}
