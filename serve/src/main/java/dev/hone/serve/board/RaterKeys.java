package dev.hone.serve.board;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerKey;

/** The keys of a board's raters. Each opens only the rating page of one run, and lasts as long as the board's key. */
public final class RaterKeys implements PathKeys {
    private static final int SIGNATURE_DIGITS = 32;

    private final byte[] secret;

    public RaterKeys(String boardKey) { this.secret = boardKey.getBytes(StandardCharsets.UTF_8); }

    /** @param address gives the board's address for other people */
    public Route route(Board board, Supplier<String> address) {
        return Route.post("/board/raters", "Returns a `link` that opens only the rating page of a run. Body: `run`.",
                request -> {
                    String run = request.json().requiredText("run");
                    board.ratingFolder(run);
                    return Response.json(Json.object("link", address.get() + "/login?code=" + key(run)));
                });
    }

    private String key(String run) {
        return Sha256.keyed(secret, "raters of " + run).substring(0, SIGNATURE_DIGITS)
                + Base64.getUrlEncoder().withoutPadding().encodeToString(run.getBytes(StandardCharsets.UTF_8));
    }

    private Optional<String> run(String key) {
        try {
            byte[] run = Base64.getUrlDecoder().decode(key.substring(Math.min(key.length(), SIGNATURE_DIGITS)));
            return Optional.of(new String(run, StandardCharsets.UTF_8)).filter(each -> ServerKey.same(key(each), key));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    @Override public boolean open(Request request, String key) {
        Optional<String> run = run(key);
        String area = request.path().stream().findFirst().orElse("");
        return run.isPresent() && (area.equals("pages") || area.equals("annotate") && request.query("run").equals(run));
    }

    @Override public Optional<String> home(String key) {
        return run(key).map(run -> "annotate?rater&run=" + URLEncoder.encode(run, StandardCharsets.UTF_8));
    }

    @Override public String refusal() { return "a rater's key opens only the rating page of its run"; }
}
