package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.pages.PageServer;

/** Opens the annotation page for a pipeline that waits for people's ratings. */
final class RatingPage {
    private RatingPage() {}

    /**
     * Serves the page in an interactive terminal, until all answers are rated or until Ctrl-C.
     *
     * @return whether the pipeline was waiting and can now be resumed
     */
    static boolean collect(Path out, Terminal terminal) {
        Optional<RatingFolder> folder = terminal.interactive() ? RatingFolder.waiting(out) : Optional.empty();
        if (folder.isEmpty()) { return false; }
        try (Annotation annotation = Annotation.of(folder.get(), terminal::note)) {
            terminal.note("The run continues when all answers are rated. Ctrl-C ends it, and keeps the ratings.");
            return PageServer.of(annotation).serve("rate the answers", terminal::note, annotation::isComplete) == 0;
        } catch (ConfigException refused) { // usually the board or hone annotate already serves these answers
            Notice.warning("annotation", "the page cannot open here: " + refused.getMessage()).sendTo(terminal::note);
            return false;
        }
    }
}
