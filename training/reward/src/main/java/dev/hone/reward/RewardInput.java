package dev.hone.reward;

import module java.base;

import dev.hone.config.Internal;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Passage;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;

/**
 * A completion with its context.
 *
 * @param messages messages of the prompt; empty for plain text
 * @param prompt text of the prompt, without template markers
 * @param completion the whole text of the completion, with its reasoning. To score the answer, use {@link #answer()}.
 * @param completionIds [T] tokens of the completion
 * @param logProbs [T] nats, see {@link dev.hone.rollout.Rollout#logProbs}
 * @param stop why the completion ended
 * @param facts other columns of the row as text, such as {@code answer}; several texts are a JSON list
 * @param sample index among the completions of the prompt, from 0
 * @param opening tags at the end of the prompt, such as {@code <think>} if the chat template opens the reasoning; see
 *         {@link #reply()}
 * @param parts the completion as reasoning, text and tool calls
 */
public record RewardInput(List<Message> messages, String prompt, String completion, int[] completionIds,
        float[] logProbs, StopReason stop, Map<String, String> facts, int sample, String opening, ReplyParts parts) {
    /** The fact with the tools of a prompt, if the column {@code tools} lacks them or has another form. */
    private static final String TOOLS = "prompt_tools";
    private static final Pattern OPENING = Pattern.compile("(?:</?[A-Za-z][\\w-]{0,40}+>\\s*+)++$");
    private static final Pattern TAG = Pattern.compile("<([A-Za-z][\\w-]*+)>\\s*+");

    /** For a prompt that opens no tag. */
    public RewardInput(List<Message> messages, String prompt, String completion, int[] completionIds,
            float[] logProbs, StopReason stop, Map<String, String> facts, int sample) {
        this(messages, prompt, completion, completionIds, logProbs, stop, facts, sample, "");
    }

    /** For a completion whose chat template is unknown. */
    public RewardInput(List<Message> messages, String prompt, String completion, int[] completionIds,
            float[] logProbs, StopReason stop, Map<String, String> facts, int sample, String opening) {
        this(messages, prompt, completion, completionIds, logProbs, stop, facts, sample, opening,
                opening.isEmpty()
                        ? ReplyFormat.DEFAULT.read(completion)
                        : ReplyFormat.DEFAULT.read(opening, completion));
    }

    public RewardInput {
        messages = List.copyOf(messages);
        facts = Map.copyOf(facts);
        if (logProbs.length != completionIds.length) {
            throw new IllegalArgumentException(completionIds.length + " completion ids with " + logProbs.length
                    + " log-probs: expected the same number");
        }
    }

    /**
     * Creates the input from a generated conversation.
     *
     * @throws IllegalArgumentException for a rollout without text, which requires an engine with {@code TokenText}
     */
    public static RewardInput of(List<Message> messages, Rollout rollout, Map<String, String> facts) {
        String prompt = messages.stream().map(Message::content).collect(Collectors.joining("\n"));
        String text = rollout.text().orElseThrow(() -> new IllegalArgumentException(
                "prompt " + rollout.prompt() + " has a completion without text: create the engine with a TokenText"));
        return new RewardInput(messages, prompt, text, rollout.completionIds(), rollout.logProbs(), rollout.stop(),
                facts, rollout.sample());
    }

    /**
     * Creates the input from a generated conversation, and reads the completion in the format of the model.
     *
     * @param replies see {@link dev.hone.rollout.ModelText#replies}
     */
    public static RewardInput of(Passage prompt, Rollout rollout, Map<String, String> facts, ReplyDecoder replies) {
        RewardInput input = of(prompt.messages(), rollout, facts);
        ReplyDecoder decoder = prompt instanceof Passage.Dialogue dialogue
                ? replies.withTools(dialogue.tools())
                : replies;
        return new RewardInput(input.messages, input.prompt, input.completion, input.completionIds, input.logProbs,
                input.stop, withTools(facts, prompt), input.sample, opening(replies.promptEnd(rollout.promptIds())),
                decoder.read(rollout));
    }

    /** The columns of a row, with the tools of its prompt under the name that {@link #tools} reads. */
    @Internal
    public static Map<String, String> withTools(Map<String, String> facts, Passage prompt) {
        return prompt instanceof Passage.Dialogue dialogue && !dialogue.tools().isEmpty()
                && !dialogue.tools().equals(tools(facts))
                        ? RowTexts.with(facts, TOOLS, JsonText.MAPPER.writeValueAsString(dialogue.tools()))
                        : facts;
    }

    /** The functions that the prompt offers, as JSON values; empty if it offers none. */
    public List<?> tools() { return tools(facts); }

    private static List<?> tools(Map<String, String> facts) {
        return JsonText.container(facts.getOrDefault(TOOLS, facts.getOrDefault("tools", ""))).map(JsonText::plain)
                .orElse(null) instanceof List<?> list
                        ? list
                        : List.of();
    }

    /** An answer whose log-probs are unknown. */
    @Internal
    public static RewardInput of(List<Message> messages, String completion, int[] ids, StopReason stop,
            Map<String, String> facts) {
        return new RewardInput(messages, messages.stream().map(Message::content).collect(Collectors.joining("\n")),
                completion, ids,
                new float[ids.length], stop, facts, 0);
    }

    /** A question with its answer, without tokens; sufficient for rules about text. */
    public static RewardInput text(String prompt, String completion, Map<String, String> facts) {
        return new RewardInput(List.of(Message.user(prompt)), prompt, completion, new int[0], new float[0],
                StopReason.END_TOKEN, facts, 0);
    }

    /** The text without reasoning and tool calls. It is empty if the completion ends inside one of them. */
    public String answer() { return parts.answer(); }

    /** The answer, followed by one line of JSON for each tool call. */
    public String answerWithCalls() { return parts.answerWithCalls(); }

    /** A column of the row. Case does not matter, and {@code meta.level} is a field inside a column. */
    public Optional<String> fact(String name) { return Columns.text(facts, name); }

    /** The same prompt with another text as the completion, without tokens. */
    public RewardInput answered(String text) {
        return new RewardInput(messages, prompt, text, new int[0], new float[0], stop, facts, sample, opening);
    }

    /** @param read the prompt with template markers, or its end */
    public RewardInput after(String read) {
        return new RewardInput(messages, prompt, completion, completionIds, logProbs, stop, facts, sample,
                opening(read));
    }

    /** The tags at the end of a prompt with the blanks after them; empty if it ends with other text. */
    public static String opening(String read) {
        Matcher end = OPENING.matcher(read);
        return end.find() ? end.group() : "";
    }

    /**
     * The completion with the tags that the prompt has opened for it: {@code <think>…</think>…}, regardless of who
     * wrote the first tag. A tag that is never closed belongs to the template and is omitted.
     */
    public String reply() {
        String tags = opening;
        while (!tags.isEmpty()) {
            Matcher first = TAG.matcher(tags);
            String rest = first.lookingAt() ? tags.substring(first.end()) : "";
            if (first.lookingAt() && (rest + completion).contains("</" + first.group(1) + ">")) { break; }
            tags = rest;
        }
        return tags + completion;
    }
}
