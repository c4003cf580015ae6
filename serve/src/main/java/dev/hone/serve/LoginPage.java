package dev.hone.serve;

import module java.base;

/** The login page for browsers. */
final class LoginPage {
    /** The policy of the server allows this style by its hash, because the page cannot load files before the login. */
    private static final String STYLE = """
            :root { color-scheme: light dark }
            body { font: 16px system-ui, sans-serif; max-width: 26em; margin: 20vh auto; padding: 0 1em }
            input, button { font: inherit; padding: .4em .7em; margin-top: .6em }
            input { width: 100%; box-sizing: border-box }
            """;
    private static final String HTML = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Hone: log in</title>
            <style>{style}</style>
            <h1>Hone</h1>
            <p>{message}</p>
            <form method="post" action="/login">
              <label>Key<input name="key" type="password" autocomplete="current-password" autofocus required></label>
              <button>Log in</button>
            </form>
            """;

    private LoginPage() {}

    /** The style's source expression for a content security policy. */
    static String styleHash() {
        return "'sha256-" + Base64.getEncoder().encodeToString(Access.digest(STYLE)) + "'";
    }

    static Response first() {
        return page("Open the link that the server printed when it started, or enter the server's key.");
    }

    static Response refused() {
        return page("This key is wrong, or the link was used before. Enter the server's key.");
    }

    private static Response page(String message) {
        return Response.bytes(401, "text/html; charset=utf-8",
                HTML.replace("{style}", STYLE).replace("{message}", message).getBytes(StandardCharsets.UTF_8));
    }

    /** Sets the cookie and redirects to the first page. */
    static Response done(String cookie) { return home().with("Set-Cookie", cookie); }

    static Response home() { return Response.bytes(303, "text/plain", new byte[0]).with("Location", "/"); }
}
