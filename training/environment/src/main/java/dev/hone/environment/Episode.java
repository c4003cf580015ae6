package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * One attempt at a task.
 *
 * @param task {@link Task#index}
 * @param sample index among the episodes of the task, from 0
 * @param rows the conversation with its sampled and appended tokens; several if a later prompt did not continue the
 *         earlier tokens; empty if the episode could not start, which requires an unusable reward
 * @param turns messages after those of the task: what the environment adds to the prompt, replies, tool calls and
 *         results
 * @param reward from the environment; empty if only the configured rewards score the episode
 * @param metrics of this episode, such as the number of tool calls; their means are reported
 */
public record Episode(int task, int sample, List<Rollout> rows, List<Message> turns, Optional<Score> reward,
        Map<String, Double> metrics) {
    public Episode {
        rows = List.copyOf(rows);
        turns = List.copyOf(turns);
        metrics = Collections.unmodifiableMap(new LinkedHashMap<>(metrics));
        if (rows.isEmpty() && reward.map(Score::usable).orElse(true)) {
            throw new IllegalArgumentException("episode " + sample + " of task " + task + " has no tokens: expected"
                    + " tokens, or a reward that is marked unusable");
        }
    }

    /** The whole conversation, for example as training data. */
    public List<Message> conversation(Task played) { return joined(played.messages(), turns); }

    /**
     * The sampled tokens of each reply as text, with special tokens.
     *
     * @param without tokens to omit, such as end tokens
     */
    public List<String> replies(Tokenizer tokenizer, Set<Integer> without) {
        int known = tokenizer.vocabulary().size(); // the head of a model can have more ids
        List<String> texts = new ArrayList<>();
        for (Rollout row : rows) {
            float[] weights = row.weights();
            for (int start = 0, end; start < weights.length; start = end) {
                end = start;
                while (end < weights.length && weights[end] == weights[start]) { end++; }
                if (weights[start] != 0) {
                    texts.add(tokenizer.decode(Arrays.stream(row.completionIds(), start, end)
                            .filter(id -> id < known && !without.contains(id)).toArray()));
                }
            }
        }
        return texts;
    }

    /** Appends messages. Templates reject two successive messages of the user, so these become one. */
    static List<Message> joined(List<Message> first, List<Message> then) {
        List<Message> all = new ArrayList<>(first);
        for (Message next : then) {
            if (!all.isEmpty() && next.role() == Role.USER && all.getLast().role() == Role.USER) {
                Message before = all.removeLast();
                all.add(new Message(Role.USER, before.content() + "\n" + next.content(), before.extras()));
            } else {
                all.add(next);
            }
        }
        return all;
    }

    /** An episode that could not start or whose environment failed. It is left out of the training and counted. */
    public static Episode unusable(int task, int sample, String reason) {
        return new Episode(task, sample, List.of(), List.of(), Optional.of(Score.unusable(reason)), Map.of());
    }
}
