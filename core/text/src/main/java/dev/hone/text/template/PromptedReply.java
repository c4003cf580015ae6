package dev.hone.text.template;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.template.ReasoningMarks.Tags;

/**
 * A conversation in which one reply continues its generation prompt, as it does when a model writes it. Many templates
 * write a given reply differently: only their prompt has an opening {@code <think>}, an empty block of reasoning, or
 * the system message. Then the prompt replaces the text before the reply. If the prompt opens the reasoning, the reply
 * closes it.
 */
public final class PromptedReply {
    private final ReplySpans whole;
    private final int index;
    private final RenderedText prompt;
    /** The text between the prompt and the part of the conversation that stays. */
    private final String inserted;
    /** The part of the reply that stays, as a range of the rendered conversation. All later text stays too. */
    private final Span kept;

    private PromptedReply(ReplySpans whole, int index, RenderedText prompt, String inserted, Span kept) {
        this.whole = whole;
        this.index = index;
        this.prompt = prompt;
        this.inserted = inserted;
        this.kept = kept;
    }

    /** The indexes of the messages that begin a trained reply. Adjacent messages of the assistant are one reply. */
    public static List<Integer> trained(List<Message> messages) {
        List<Integer> starts = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i).role() != Role.ASSISTANT) {
                start = i + 1;
            } else if (messages.get(i).isTrained() && start > 0 && (starts.isEmpty() || starts.getLast() != start)) {
                starts.add(start);
            }
        }
        return starts;
    }

    /** As {@link #of}, for the last trained reply. */
    public static Optional<PromptedReply> last(ReplySpans whole) {
        List<Integer> starts = trained(whole.messages());
        return starts.isEmpty() ? Optional.empty() : of(whole, starts.getLast());
    }

    /**
     * @param index of the message that begins the reply
     * @return empty if the template has no prompt for this reply, or if the reply cannot continue it: for example, if
     *         the reply has reasoning and the prompt has closed the reasoning
     */
    public static Optional<PromptedReply> of(ReplySpans whole, int index) {
        List<Message> messages = whole.messages();
        if (index == 0 || messages.get(index).role() != Role.ASSISTANT) { return Optional.empty(); }
        try {
            return joined(whole, index, whole.renderer().render(messages.subList(0, index), true));
        } catch (DataException impossible) {
            return Optional.empty();
        }
    }

    private static Optional<PromptedReply> joined(ReplySpans whole, int index, RenderedText prompt) {
        String text = whole.rendered().text();
        ReplyFormat format = whole.renderer().replyFormat();
        Optional<Tags> opened = format.reasoning().openedBy(prompt.text());
        boolean continues = text.startsWith(prompt.text());
        if (continues && opened.isEmpty()) {
            return Optional.of(new PromptedReply(whole, index, prompt, "",
                    new Span(prompt.text().length(), text.length())));
        }
        Optional<Span> found = whole.separate(index);
        if (found.isEmpty() || whole.messages().get(index - 1).role() == Role.ASSISTANT) { return Optional.empty(); }
        int start = continues ? prompt.text().length() : found.get().start();
        int end = Math.max(start, found.get().end());
        String reply = text.substring(start, end);
        String inserted = "";
        if (opened.isEmpty()) {
            Optional<Tags> closed = format.reasoning().closedBy(prompt.text());
            int block = closed.map(tags -> tags.emptyBlockLength(reply)).orElse(0);
            if (block == 0 && closed.filter(tags -> reply.contains(tags.close())).isPresent()) {
                return Optional.empty();
            }
            start += block;
        } else {
            start += opened.get().openingLength(reply);
            if (!reply.contains(opened.get().close())) {
                inserted = omittedReasoning(whole.messages().get(index), reply, format)
                        + format.answerOpening(prompt.text());
            }
        }
        return Optional.of(new PromptedReply(whole, index, prompt, inserted, new Span(start, end)));
    }

    /** Some templates open reasoning in the prompt, but remove it from every given reply. */
    private static String omittedReasoning(Message message, String written, ReplyFormat format) {
        String reasoning = message.reasoning().isBlank()
                ? format.read(message.content()).reasoning()
                : message.reasoning().strip();
        return message.reasoning().isBlank() && written.contains(message.content().strip()) ? "" : reasoning;
    }

    /** The generation prompt, with which {@link #text} begins. */
    public String prompt() { return prompt.text(); }

    /** The whole conversation. */
    public String text() { return prompt.text() + inserted + whole.rendered().text().substring(kept.start()); }

    /**
     * Converts the ranges of replies in the rendered conversation to ranges in {@link #text}. A reply that must close
     * the prompt's reasoning begins right after the prompt, even if the template marks less.
     */
    public List<Span> spans(List<Span> rendered) {
        String before = whole.rendered().text();
        int length = prompt.text().length();
        if (before.startsWith(prompt.text())
                && whole.renderer().replyFormat().reasoning().openedBy(prompt.text()).isEmpty()) {
            return rendered;
        }
        int words = whole.wordsBefore(index);
        List<Span> spans = new ArrayList<>(
                rendered.stream().filter(span -> span.start() < words || span.end() <= kept.start()).toList());
        if (!spans.isEmpty() && !before.regionMatches(0, prompt.text(), 0, spans.getLast().end())) {
            spans = new ArrayList<>(new ReplySpans(whole.renderer(), whole.messages().subList(0, index), prompt).all());
        }
        int shift = length + inserted.length() - kept.start();
        boolean first = true;
        for (Span span : rendered) {
            if (span.end() <= kept.start()) { continue; }
            spans.add(new Span(first && span.start() < kept.end() ? length : span.start() + shift, span.end() + shift));
            first = false;
        }
        return spans;
    }
}
