package dev.hone.cli.pipeline;

import module java.base;

import dev.hone.cli.Heartbeat;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.rlhf.RatingTeam;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.pages.RunPage;

/** Serves the rating page during the whole {@code hone rlhf}: in a terminal, or if the run has an address. */
final class RatingPage implements AutoCloseable {
    private final RlhfSettings settings;
    private final Terminal terminal;
    private final ServerSettings server;
    private final boolean hasAddress;
    private Optional<RunPage> page = Optional.empty();
    private String ending = "The run has failed. Its terminal shows the cause.";

    /** @throws ConfigException if the flags name an address that is not available. The folder then keeps its own. */
    RatingPage(RlhfSettings settings, Terminal terminal) {
        this.settings = settings;
        this.terminal = terminal;
        Map<String, Object> address = new RatingTeam(settings).address();
        this.hasAddress = Stream.of("host", "port", "public_url").anyMatch(address::containsKey);
        address.putIfAbsent("port", 0);
        this.server = ConfigReader.record(ServerSettings.class, address);
        if (hasAddress) { open(); }
    }

    private void open() {
        if (page.isEmpty() && settings.byPeople() && !settings.writeOnly()) {
            page = Optional.of(RunPage.open(settings.out(), server, terminal::note));
        }
    }

    /** Continues the pipeline each time that people have rated its answers. */
    PipelineRun run(Supplier<PipelineRun> pipeline, BooleanSupplier stop) {
        if (terminal.interactive()) { open(); }
        PipelineRun run = pipeline.get();
        while (run.waiting().isPresent() && collect(stop)) { run = pipeline.get(); }
        ending = run.stopped().isPresent() ? RunPage.STORED : run.verdict().headline();
        return run;
    }

    private boolean collect(BooleanSupplier stop) {
        Optional<RatingFolder> folder = RatingFolder.waiting(settings.out());
        if (folder.isEmpty()) { return true; }
        if (page.isEmpty() && terminal.interactive()) { // people settle a comparison, although they are not the run's rater
            page = Optional.of(RunPage.open(settings.out(), server, terminal::note));
        }
        if (page.isEmpty()) {
            terminal.note("the command below serves the page at " + RunPage.link(settings.out(), server));
            return false;
        }
        RunPage open = page.get();
        try {
            return Heartbeat.pausedDuring(terminal,
                    () -> open.collect(() -> Annotation.of(folder.get(), terminal::note),
                            link -> terminal.note("rate the answers: " + link), stop));
        } catch (ConfigException refused) { // usually the board or hone annotate already serves these answers
            Notice.warning("annotation", "the page cannot open here: " + refused.getMessage()).sendTo(terminal::note);
            return false;
        }
    }

    /** Raters who were absent find the result at their link. */
    private void keepResult(RunPage open) {
        Optional<RatingFolder> last = RatingFolder.latest(settings.out()).filter(folder -> folder.usedAt().isPresent());
        if (last.isEmpty()) { return; }
        String again = Results.commandLine(last.get().command());
        if (!terminal.interactive() || !terminal.onScreen()) {
            terminal.note("to show the result at the raters' link, run " + again);
            return;
        }
        terminal.note(
                "the raters see the result at " + open.link() + " until you press Enter; " + again + " shows it again");
        Heartbeat.pausedDuring(terminal, () -> terminal.in().lines().findFirst());
    }

    @Override public void close() {
        page.ifPresent(open -> {
            try (open) {
                open.end(ending);
                if (!ending.equals(RunPage.STORED)) { keepResult(open); }
            }
        });
    }
}
