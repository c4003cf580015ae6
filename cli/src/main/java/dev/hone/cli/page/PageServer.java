package dev.hone.cli.page;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.train.report.Interrupts;

/** Serves a web page until Ctrl-C. Browsers log in with the printed link, also on this machine. */
final class PageServer {
    private static final Duration LOOK = Duration.ofMillis(200);
    private static final int KEY_BYTES = 12;

    private PageServer() {}

    /**
     * @param name of the page for messages
     * @return the exit code
     */
    static int serve(String name, ServerSettings settings, List<Route> routes, Terminal terminal) {
        Optional<String> configured = settings.key(System.getenv());
        String key = configured.orElseGet(PageServer::random);
        try (Interrupts interrupts = Interrupts.listen(_ -> {});
                WebServer server = WebServer.start(settings, Optional.of(key), routes, terminal::note)) {
            terminal.note(name + ": " + server.loginUrl());
            terminal.note("The link works once. Other browsers open " + server.url() + " and enter "
                    + (configured.isPresent() ? "the key of " + settings.apiKeyEnv() : "the key " + key) + ".");
            while (!interrupts.requested()) { Thread.sleep(LOOK); }
            return interrupts.exitCode().orElse(0);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private static String random() {
        byte[] bytes = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
