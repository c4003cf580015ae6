package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ConversationRenderer;

/**
 * The place of a row, for messages.
 *
 * @param number from 1: the first line of the row, or the index of the row in files without lines (Parquet)
 * @param unit {@code line} or {@code row}
 */
public record Origin(Path file, long number, String unit) {
    /** For samples without a file. */
    public static final Origin NOWHERE = new Origin(Path.of(""), 0, "row");

    public static Origin line(Path file, long number) { return new Origin(file, number, "line"); }

    static Origin row(Path file, long number) { return new Origin(file, number, "row"); }

    @Override public String toString() { return file + ", " + unit + " " + number; }

    /**
     * An error in the row, with its place. If the template cannot render even a simple question and answer, the error
     * is in the template and no row is named.
     */
    public DataException at(DataException problem, Optional<ConversationRenderer> renderer) {
        if (problem instanceof TemplateException && renderer.isPresent()) {
            try {
                renderer.get().render(List.of(Message.user("Question"), Message.assistant("Answer")), false);
            } catch (TemplateException broken) {
                return new TemplateException(
                        broken.getMessage() + ": it cannot render a question with its answer; correct the"
                                + " template, or choose another one with chat_template",
                        broken);
            }
        }
        return new DataException(this + ": " + problem.getMessage(), problem);
    }
}
