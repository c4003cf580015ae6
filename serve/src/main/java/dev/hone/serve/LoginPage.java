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
            <form method="post" action="{root}login">
              <label>Key<input name="key" type="password" autocomplete="current-password" autofocus required></label>
              <button>Log in</button>
            </form>
            """;

    private LoginPage() {}

    /** The style's source expression for a content security policy. */
    static String styleHash() {
        return "'sha256-" + Base64.getEncoder().encodeToString(Access.digest(STYLE)) + "'";
    }

    /** @param depth the number of parts in the path of the requested page */
    static Response first(int depth) {
        return page("Open the link that the server printed when it started, or enter the server's key.",
                "../".repeat(Math.max(0, depth - 1)));
    }

    static Response refused() {
        return page("This key is wrong, or the link was used before. Enter the server's key.", "");
    }

    private static Response page(String message, String root) {
        return Response.bytes(401, "text/html; charset=utf-8",
                HTML.replace("{style}", STYLE).replace("{message}", message).replace("{root}", root)
                        .getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sets the cookie and redirects to the first page. Without a path, the cookie applies below the server's public
     * address. It is not strict, because people click links on other sites, such as a chat or a notebook.
     */
    static Response done(Access.Login login, boolean encrypted) {
        return Response.redirect("./" + login.home()).with("Set-Cookie",
                login.cookie() + "; HttpOnly; SameSite=Lax" + (encrypted ? "; Secure" : ""));
    }
}
