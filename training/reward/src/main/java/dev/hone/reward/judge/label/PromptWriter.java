package dev.hone.reward.judge.label;

import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.reward.metric.Rouge;
import dev.hone.text.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Lets a chat model invent prompts like some examples (Self-Instruct, arXiv 2212.10560). It skips those that resemble a known one. */
public final class PromptWriter {
    static final int EXAMPLES = 6;
    /** The prompts that one request asks for. */
    private static final int ASKED = 5;
    private static final double SIMILAR = 0.7;
    private static final int TOGETHER = 16;

    private final Random random;
    private final List<String> examples;
    private final List<String> excluded = new ArrayList<>();

    public PromptWriter(List<String> examples, Random random) {
        this.examples = new ArrayList<>(examples);
        this.random = random;
    }

    /** The number of requests for some prompts, if no prompt is skipped. */
    public static int requests(int prompts) { return Math.ceilDiv(prompts, ASKED); }

    /** New prompts must not resemble these either. The model does not see them. */
    public void exclude(List<String> prompts) { excluded.addAll(prompts); }

    /** Writes up to this many prompts, with at most twice the usual {@link #requests}. */
    public List<String> write(int count, Function<List<List<Message>>, List<Optional<String>>> model) {
        List<String> written = new ArrayList<>();
        for (int left = 2 * requests(count); written.size() < count && left > 0;) {
            int asked = Math.min(Math.min(left, TOGETHER), requests(count - written.size()));
            int before = written.size();
            model.apply(Stream.generate(this::request).limit(asked).toList()).stream().flatMap(Optional::stream)
                    .flatMap(reply -> read(reply).stream()).filter(this::accept).forEach(written::add);
            left = written.size() == before ? 0 : left - asked;
        }
        return written.subList(0, Math.min(count, written.size()));
    }

    List<Message> request() {
        List<String> shuffled = new ArrayList<>(examples);
        Collections.shuffle(shuffled, random);
        String bullets = shuffled.stream().limit(EXAMPLES).map(task -> "* " + task.replace('\n', ' '))
                .collect(Collectors.joining("\n"));
        return List.of(Message.user("Here are tasks that people give to an assistant:\n" + bullets + "\n\nWrite "
                + ASKED
                + " new tasks of the same kind about other things."
                + " Reply with a JSON object and nothing else: {\"tasks\": [\"…\", \"…\"]}"));
    }

    static List<String> read(String reply) {
        return JudgePrompt.field(reply, List.of("tasks")).stream()
                .flatMap(list -> list.valueStream().filter(JsonNode::isString).map(JsonNode::stringValue))
                .map(String::strip).filter(task -> !task.isEmpty()).toList();
    }

    /** Whether a prompt is new. It then becomes an example. */
    boolean accept(String prompt) {
        return Stream.concat(examples.stream(), excluded.stream())
                .noneMatch(known -> prompt.equals(known) || Rouge.l(prompt, known).f() > SIMILAR)
                && examples.add(prompt);
    }
}
