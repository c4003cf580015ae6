package dev.hone.serve.pages;

import module java.base;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Route;
import dev.hone.serve.ServerKey;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.AnnotationService;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RaterKeys;
import dev.hone.train.report.Interrupts;

/** Serves a web page. Browsers log in with the printed link, also on this machine. */
public final class PageServer implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(200);

    private final WebServer server;
    private final PageAddress address;
    private final Consumer<String> notes;

    private PageServer(PageAddress wanted, List<Route> routes, PathKeys others, Consumer<String> notes) {
        this.server = WebServer.start(wanted.settings(), Optional.of(wanted.key()), routes, notes, others);
        this.address = wanted.withPort(server.port());
        this.notes = notes;
    }

    /** Starts a rating page. */
    public static PageServer annotation(ServerSettings settings, AnnotationService service, Consumer<String> notes) {
        PageAddress address = new PageAddress(settings, ServerKey.RATER, ServerKey.random());
        return new PageServer(address, Pages.annotation(service), address.localScripts(System.getenv()), notes);
    }

    /**
     * Starts a board, which also gives links to raters.
     *
     * @param more the routes of its rating and chat pages
     */
    public static PageServer board(ServerSettings settings, Board board, List<Route> more, Consumer<String> notes) {
        PageAddress address = new PageAddress(settings, ServerKey.BOARD, ServerKey.random());
        RaterKeys raters = new RaterKeys(address.key());
        CompletableFuture<String> url = new CompletableFuture<>();
        PageServer page = new PageServer(address, Stream.of(Pages.board(), board.routes(), more,
                List.of(raters.route(board, url::join))).flatMap(List::stream).toList(), raters, notes);
        url.complete(page.address.url());
        return page;
    }

    int port() { return server.port(); }

    /** Creates a single-use login link. */
    String link() { return server.loginUrl(); }

    /**
     * Prints the link, and serves until Ctrl-C.
     *
     * @param name of the page for messages
     * @return the exit code
     */
    public int serve(String name) {
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            notes.accept(name + ": " + link());
            notes.accept("The link works once. Other browsers " + address.login());
            while (!interrupts.requested()) { Thread.sleep(LOOK); }
            return interrupts.exitCode().orElse(0);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    @Override public void close() { server.close(); }
}
