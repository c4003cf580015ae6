package dev.hone.text.encode;

import module java.base;

import dev.hone.decision.ReasoningFilter;
import dev.hone.decision.ReasoningFilter.Split;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;

/**
 * Gives answers the one form in which a reward model reads them. A file, a request and a policy can each have reasoning
 * and tool calls in the text or in fields.
 */
final class ScorerAnswers {
    private static final Message.Call PROBE = new Message.Call(Message.Call.id(0), "probe7f3a", Map.of("a", "b"));
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function", Map.of("name", "other",
            "description", "Probe", "parameters", Map.of("type", "object", "properties", Map.of()))));

    private final ReplyFormat format;
    private final ReasoningFilter reasoning;
    private final boolean rendersCalls;
    /** Some models have another template for prompts with tools. */
    private final boolean rendersOfferedCalls;

    /** @param renderer empty if the model reads plain text */
    ScorerAnswers(ScorerInput input, Optional<ConversationRenderer> renderer) {
        this.format = renderer.map(ConversationRenderer::replyFormat).orElse(ReplyFormat.DEFAULT);
        this.reasoning = format.reasoningFilter(input.reasoning() == ScorerInput.Reasoning.ALWAYS);
        Optional<ConversationRenderer> used = renderer.filter(_ -> input.frame().isEmpty());
        this.rendersCalls = used.filter(each -> rendersCalls(each, List.of())).isPresent();
        this.rendersOfferedCalls = used.filter(each -> rendersCalls(each, TOOLS)).isPresent();
    }

    private static boolean rendersCalls(ConversationRenderer renderer, List<?> tools) {
        try {
            return renderer.withTools(tools)
                    .render(List.of(Message.user("Question"), Message.assistant("").withToolCalls(List.of(PROBE))),
                            false)
                    .text().contains(PROBE.name());
        } catch (TemplateException refused) {
            return false;
        }
    }

    ReasoningFilter reasoning() { return reasoning; }

    /** Filters the reasoning of all replies, and moves the calls of the answers from their text into fields. */
    Sample separated(Sample row) {
        Sample filtered = withReplies(row, this::filtered);
        return filtered.withAnswers(filtered.answers().stream().<Passage>map(answer -> switch (answer) {
            case Passage.Plain(String text) -> new Passage.Plain(reasoning.apply(text));
            case Passage.Dialogue turns -> withCallsInFields(turns, tools(row));
        }).toList());
    }

    /** Writes calls as lines of JSON, unless the chat template writes them. */
    Sample withVisibleCalls(Sample row) {
        return (tools(row).isEmpty() ? rendersCalls : rendersOfferedCalls)
                ? row
                : withReplies(row, reply -> withText(reply, ReplyParts.of(reply).answerWithCalls())
                        .withToolCalls(List.of()));
    }

    private static List<?> tools(Sample row) {
        return row.prompt() instanceof Passage.Dialogue prompt ? prompt.tools() : List.of();
    }

    private Message filtered(Message reply) {
        Split parts = reasoning.split(reply.content());
        return withText(reply.withReasoning(""),
                reasoning.write(parts.reasoning().isEmpty() ? new Split(reply.reasoning(), parts.answer()) : parts));
    }

    /** The calls get the ids that those of a policy have, because some templates write them. */
    private Passage withCallsInFields(Passage.Dialogue answer, List<?> tools) {
        List<Message> turns = new ArrayList<>(answer.messages());
        if (turns.isEmpty() || turns.getLast().role() != Role.ASSISTANT) { return answer; }
        Message reply = turns.removeLast();
        Split text = reasoning.split(reply.content());
        ReplyParts parts = reply.hasToolCalls() || tools.isEmpty()
                ? ReplyParts.of(withText(reply, text.answer()))
                : calls(text.answer(), tools);
        if (parts.calls().isEmpty() && !parts.isMalformed()) { return answer; }
        turns.add(withText(reply, reasoning.write(new Split(text.reasoning(), parts.answer().strip())))
                .withToolCalls(parts.toMessage(0).toolCalls()));
        return answer.with(turns);
    }

    /** The answer can come from a model of another family. */
    private ReplyParts calls(String answer, List<?> tools) {
        ReplyParts own = format.withoutReasoning().withTools(tools).read(answer);
        if (!own.calls().isEmpty()) { return own; }
        ReplyParts foreign = ReplyFormat.DEFAULT.withoutReasoning().withTools(tools).read(answer);
        return foreign.calls().isEmpty() ? own : foreign;
    }

    static Message withText(Message turn, String text) {
        if (text.equals(turn.content())) { return turn; }
        Map<String, Object> extras = new HashMap<>(turn.extras());
        extras.remove("content"); // the former text in parts
        return new Message(turn.role(), text, extras);
    }

    private static Sample withReplies(Sample row, UnaryOperator<Message> change) {
        return ScorerParts.map(row, passage -> passage instanceof Passage.Dialogue turns
                ? turns.with(turns.messages().stream()
                        .map(turn -> turn.role() == Role.ASSISTANT ? change.apply(turn) : turn).toList())
                : passage);
    }
}
