package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.Terminal;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.PipelineProgress;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.result.StageResult;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.report.RunListener;

/**
 * Shows a pipeline in few lines: its plan, warnings, one line for each stage, and a progress bar. All messages go to
 * {@code pipeline.log}.
 */
final class JobView implements Notices {
    private static final int BAR = 20;

    private final Terminal terminal;
    private final Path file;
    private final boolean verbose;
    private final int width;
    /** A refused command changes no file, so the log begins with the first stage. */
    private final StringBuilder unwritten = new StringBuilder();
    private final Set<String> shown = new HashSet<>();
    private final Set<String> finished = new HashSet<>();
    private boolean writes;
    private String steps = "";

    /** @param verbose whether to print all messages instead, without a file */
    JobView(Terminal terminal, Path out, boolean verbose) {
        this.terminal = terminal;
        this.file = out.resolve("pipeline.log");
        this.verbose = verbose;
        this.width = terminal.onScreen() ? Math.max(BAR, terminal.width().getAsInt() - 1) : Integer.MAX_VALUE;
    }

    Path file() { return file; }

    synchronized void start(PipelineProgress progress) {
        writes = !verbose;
        if (!verbose) { Heartbeat.show(terminal, () -> progress.position().map(this::bar)); }
    }

    private String bar(PipelineProgress.Position position) {
        int full = (int) (BAR * position.share());
        String line = "█".repeat(full) + "░".repeat(BAR - full) + " " + (int) (100 * position.share()) + " % · "
                + position.secondsLeft().map(left -> "about " + RunEstimate.text(left) + " left · ").orElse("")
                + position.stage() + (position.step() > 0 ? ", step " + position.step() + "/" + position.steps() : "");
        return line.substring(0, Math.min(width, line.length()));
    }

    /** A stage's stream has only texts. Those of ranks come from other processes. */
    @Override
    public void accept(String text) { note(text, Notice.parse(text).isWarning() || text.startsWith("hone: ")); }

    @Override public void notice(Notice notice) {
        note(notice.line(), notice.isWarning() || notice.code().equals(PipelineEstimate.SUMMARY));
    }

    private synchronized void note(String text, boolean important) {
        log(text);
        if (verbose) { terminal.note(text); }
        if (important) { show(text); }
    }

    synchronized void show(String text) { if (!verbose && shown.add(text)) { terminal.note(wrapped(text)); } }

    /** Shows the summaries among a stage's notices, which its stream has already logged, and counts its steps. */
    RunListener summaries() {
        return new RunListener() {
            @Override public void notice(Notice notice) {
                if (notice.code().equals(PipelineEstimate.SUMMARY)) { show(notice.line()); }
            }

            @Override public void step(long step, Map<String, Double> values) { steps = ", " + step + " steps"; }
        };
    }

    /** After people's ratings, the pipeline passes its finished stages again. They keep their one line. */
    void ended(String title, StageResult result) {
        boolean first = finished.add(result.stage().name());
        if (first || result.state() != StageResult.State.ALREADY_DONE) {
            show(title + ": " + result.summary() + steps);
        }
        steps = "";
    }

    /** A line of the result that only the log has. */
    void detail(String text) {
        log(text);
        if (verbose) { terminal.result(text); }
    }

    void result(String text) {
        log(text);
        terminal.result(text);
    }

    /** Breaks a text between words on a screen. Commands must stay whole, so that users can copy them. */
    String wrapped(String text) {
        if (text.length() <= width) { return text; }
        return Pattern.compile("(\\S.{0," + (width - 3) + "}|\\S+)(?:\\s+|$)").matcher(text).results()
                .map(line -> line.group(1)).collect(Collectors.joining("\n  "));
    }

    synchronized void log(String text) {
        unwritten.append(UrlKeys.masked(Terminal.withoutControls(text))).append('\n');
        if (!writes) { return; }
        try {
            Files.write(file, unwritten.toString().getBytes(StandardCharsets.UTF_8), StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            unwritten.setLength(0);
        } catch (IOException failure) { // the next message tries again
            show(Notice.warning("log", file + " cannot be written: " + failure.getMessage()).line());
        }
    }
}
