package dev.hone.serve.pages;

import module java.base;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.train.report.Interrupts;

/** Serves a web page. Browsers log in with the printed link, also on this machine. */
public record PageServer(ServerSettings settings, List<Route> routes) {
    private static final Duration LOOK = Duration.ofMillis(200);
    private static final int KEY_BYTES = 12;

    /**
     * Serves until the work is done, or until Ctrl-C.
     *
     * @param name of the page for messages
     * @return the exit code
     */
    public int serve(String name, Consumer<String> notes, BooleanSupplier done) {
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            boolean ended = serve(link -> notes.accept(name + ": " + link), notes,
                    () -> interrupts.requested() || done.getAsBoolean());
            return ended ? interrupts.exitCode().orElse(0) : 1;
        }
    }

    /** Serves until the work is done, without handling signals. Returns false if this thread is interrupted. */
    private boolean serve(Consumer<URI> link, Consumer<String> notes, BooleanSupplier done) {
        String key = settings.key(System.getenv()).orElseGet(PageServer::random);
        try (WebServer server = WebServer.start(settings, Optional.of(key), routes, notes)) {
            link.accept(URI.create(server.loginUrl()));
            notes.accept("The link works once. Other browsers "
                    + new PageAddress(settings, key).withPort(server.port()).login());
            while (!done.getAsBoolean()) { Thread.sleep(LOOK); }
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    static String random() {
        byte[] bytes = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
