package dev.hone.serve.pages;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.RunRounds;
import dev.hone.text.annotation.AnnotationFolder;

/** The rating page of a pipeline or a blind comparison. Its link is the same for all raters, rounds and restarts. */
public final class RunPage implements AutoCloseable {
    /** The end of a page whose run has stopped. */
    public static final String STORED = "The ratings are stored. This page continues when the run is resumed.";
    private static final Duration LOOK = Duration.ofMillis(200);
    /** The number of messages about the progress of a round. */
    private static final int REPORTS = 5;

    private final RunRounds rounds;
    private final WebServer server;
    private final PageAddress address;
    private final Consumer<String> notes;

    private RunPage(RunRounds rounds, PageAddress wanted, Consumer<String> notes) {
        this.rounds = rounds;
        this.notes = notes;
        this.server = WebServer.startShared(wanted.settings(), wanted.key(), wanted.code(), Pages.annotation(rounds),
                notes, wanted.localScripts(System.getenv()));
        this.address = wanted.withPort(server.port());
    }

    /**
     * Starts the server of a pipeline.
     *
     * @param settings the port 0 means that of the last start, or else any free one
     * @throws ConfigException if the address is not available
     */
    public static RunPage open(Path out, ServerSettings settings, Consumer<String> notes) {
        return open(new RunRounds(out, notes), out.resolve(AnnotationFolder.ROUNDS), settings, notes);
    }

    /** Starts the server for one folder. A round of a pipeline gets the pipeline's link. */
    public static RunPage open(RatingFolder folder, ServerSettings settings, Consumer<String> notes) {
        return open(new RunRounds(run(folder).orElse(folder.path()), notes), store(folder), settings, notes);
    }

    private static RunPage open(RunRounds rounds, Path store, ServerSettings settings, Consumer<String> notes) {
        PageAddress wanted = address(store, settings);
        RunPage page;
        try {
            page = new RunPage(rounds, wanted, notes);
        } catch (ConfigException refused) {
            if (wanted.settings().port() == settings.port()) { throw refused; }
            page = new RunPage(rounds, wanted.withPort(0), notes);
            Notice.warning("annotation", "the port " + wanted.settings().port() + " of the former link is taken, so the"
                    + " link differs this time. To keep a new link, set --port").sendTo(notes);
            return page;
        }
        try {
            page.address.write(store);
        } catch (UncheckedIOException unwritable) {
            page.close();
            throw unwritable;
        }
        return page;
    }

    private static PageAddress address(Path store, ServerSettings settings) {
        PageAddress stored = PageAddress.read(store);
        PageAddress given = new PageAddress(settings, stored.kind(), stored.secret());
        return settings.port() == 0 ? given.withPort(stored.settings().port()) : given;
    }

    private static Optional<Path> run(RatingFolder folder) { return new AnnotationFolder(folder.path()).run(); }

    private static Path store(RatingFolder folder) {
        return run(folder).map(run -> run.resolve(AnnotationFolder.ROUNDS)).orElse(folder.path());
    }

    /** The settings of a folder's last page; the port is 0 if it had none. */
    public static ServerSettings stored(RatingFolder folder) { return PageAddress.read(store(folder)).settings(); }

    /** The link that the page of a pipeline will have. The first call chooses its port and its key. */
    public static URI link(Path out, ServerSettings settings) {
        Path store = out.resolve(AnnotationFolder.ROUNDS);
        PageAddress address = address(store, settings);
        if (address.settings().port() == 0) {
            try (RunPage page = open(out, settings, _ -> {})) {
                return page.link();
            }
        }
        address.write(store);
        return address.link();
    }

    /** Logs any number of browsers in. */
    public URI link() { return address.link(); }

    /** Tells how to log in without the link. */
    public String login() { return address.login(); }

    /**
     * Serves a round until a rater finishes it, or until it is complete and nobody changes it.
     *
     * @param ready receives the link when people can rate
     * @return false if it was stopped, or if this thread is interrupted
     */
    public boolean collect(Supplier<Annotation> opener, Consumer<URI> ready, BooleanSupplier stop) {
        Annotation annotation = rounds.begin(opener);
        try {
            ready.accept(link());
            int total = annotation.records();
            int reported = REPORTS * (total - annotation.left()) / Math.max(1, total);
            while (!annotation.isOver()) {
                if (stop.getAsBoolean() || !sleep()) { return false; }
                int done = total - annotation.left();
                int part = annotation.isComplete() ? REPORTS + 1 : REPORTS * done / total;
                if (part > reported) {
                    reported = part;
                    notes.accept(done + " of " + total + " screens are rated"
                            + (part > REPORTS ? ". Press Finish on the page, or wait" : ""));
                }
            }
            return true;
        } finally {
            rounds.pause();
        }
    }

    private static boolean sleep() {
        try {
            Thread.sleep(LOOK);
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Shows the result, and waits a few seconds at most until the open pages have it. */
    public void end(String headline) {
        rounds.end(headline);
        while (!rounds.isDelivered() && sleep()) { /* the pages ask for it */ }
    }

    /**
     * Shows that a pipeline can now be resumed, or the count of a blind comparison.
     *
     * @param count its lines, with the headline last
     */
    public void end(RatingFolder folder, Supplier<List<String>> count) {
        end(run(folder).isPresent() ? STORED : String.join("\n", count.get().reversed()));
    }

    @Override public void close() { server.close(); }
}
