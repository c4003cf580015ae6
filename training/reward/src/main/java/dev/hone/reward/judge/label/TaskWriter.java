package dev.hone.reward.judge.label;

import module java.base;

import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.text.Message;

/**
 * Generates dialogues from a few seed tasks (Self-Instruct, arXiv 2212.10560): a chat model invents tasks like the
 * examples, answers them, and asks further questions as the user. Tasks that are too similar to earlier ones are
 * skipped.
 */
public final class TaskWriter {
    /** Number of requests without a new task after which the writer stops. */
    private static final int IDLE = 10;

    private final JudgeReward model;
    private final int turns;
    private final Random random;
    private final List<String> seeds;
    private final PromptWriter tasks;
    private final Map<String, Integer> left = new TreeMap<>();

    /**
     * @param seeds example tasks, at least one
     * @param turns number of user questions in each dialogue
     */
    public TaskWriter(JudgeReward model, List<String> seeds, int turns, long seed) {
        if (seeds.isEmpty() || turns < 1) {
            throw new IllegalArgumentException(seeds.size() + " seed tasks and " + turns
                    + " turns: expected at least one of each");
        }
        this.model = model;
        this.turns = turns;
        this.random = new Random(seed);
        this.seeds = seeds;
        this.tasks = new PromptWriter(seeds, random);
    }

    /**
     * Writes dialogues until {@code count} is reached or the model repeats itself.
     *
     * @param out receives rows of the form {@code {"messages": […]}}
     * @return the number of written dialogues
     * @throws JudgeException if the model wrote none
     */
    public int write(int count, Consumer<Map<String, Object>> out) {
        model.forecast("the dialogues", count * (2L * turns - 1) + PromptWriter.requests(count),
                model.request(seeds.stream().limit(PromptWriter.EXAMPLES).map(Message::user).toList(),
                        OptionalLong.empty()),
                (turns - 1L) * model.settings().maxTokens());
        int written = 0;
        for (int idle = 0; written < count && idle < IDLE; idle++) {
            for (String task : invented()) {
                if (written == count) { break; }
                if (!tasks.accept(task)) {
                    left.merge("too similar to another task", 1, Integer::sum);
                    continue;
                }
                Optional<List<Message>> dialogue = dialogue(task);
                if (dialogue.isEmpty()) { continue; }
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("messages", dialogue.get().stream().map(TaskWriter::turn).toList());
                row.put("written_by", model.settings().label());
                out.accept(row);
                written++;
                idle = 0;
            }
        }
        if (written == 0) { throw new JudgeException("wrote no dialogue", left); }
        return written;
    }

    /** Number of skipped tasks and answers, by reason. */
    public Map<String, Integer> left() { return Collections.unmodifiableMap(left); }

    private static Map<String, Object> turn(Message message) {
        Map<String, Object> turn = new LinkedHashMap<>();
        turn.put("role", message.role().text());
        turn.put("content", message.content());
        return turn;
    }

    private List<String> invented() {
        ChatReply reply = ask(tasks.request());
        if (reply.text().isEmpty()) {
            left.merge("no reply: " + reply.failure(), 1, Integer::sum);
            return List.of();
        }
        List<String> found = PromptWriter.read(reply.text().get());
        if (found.isEmpty()) { left.merge("a reply without tasks", 1, Integer::sum); }
        return found;
    }

    private Optional<List<Message>> dialogue(String task) {
        List<Message> dialogue = new ArrayList<>(List.of(Message.user(task)));
        for (int turn = 1;; turn++) {
            Optional<String> answer = replyTo(dialogue);
            if (answer.isEmpty()) { return Optional.empty(); }
            dialogue.add(Message.assistant(answer.get()));
            if (turn == turns) { return Optional.of(dialogue); }
            String before = dialogue.stream().map(message -> message.role().text() + ": " + message.content())
                    .collect(Collectors.joining("\n\n"));
            Optional<String> question = replyTo(
                    List.of(Message.user("Here is a conversation between a user and an assistant:\n\n"
                            + before + "\n\nWrite the user's next message, and nothing else.")));
            if (question.isEmpty()) { return Optional.empty(); }
            dialogue.add(Message.user(question.get()));
        }
    }

    private Optional<String> replyTo(List<Message> messages) {
        ChatReply reply = ask(messages);
        Optional<String> text = reply.text().map(String::strip).filter(each -> !each.isEmpty());
        if (text.isEmpty()) {
            left.merge(reply.failure().isEmpty() ? "an empty answer" : "no reply: " + reply.failure(), 1, Integer::sum);
        }
        return text;
    }

    private ChatReply ask(List<Message> messages) {
        return model.ask(List.of(model.request(messages, OptionalLong.of(random.nextInt(Integer.MAX_VALUE)))))
                .getFirst();
    }
}
