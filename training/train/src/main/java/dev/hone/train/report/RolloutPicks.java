package dev.hone.train.report;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A selection of the policy's completions in {@code rollouts.jsonl} for the report. If rewards are equal, later
 * completions are preferred because they are closer to the final model.
 *
 * @param best completions with the highest rewards, best first
 * @param worst completions with the lowest rewards, worst first
 * @param random completions sampled uniformly
 */
public record RolloutPicks(List<Answer> best, List<Answer> worst, List<Answer> random) {
    /** Key for the source of a completion that the policy did not write. */
    public static final String BY = "by";
    public static final String RIVAL = "rival";

    private static final int EACH = 3;

    /**
     * A message of an episode after its prompt.
     *
     * @param speaker role, and name of the tool if there is one
     * @param text sampled tokens as text if the file has them, otherwise the content with the tool calls
     * @param trained whether the policy was trained on the text
     */
    public record Turn(String speaker, String text, boolean trained) {
        private static Turn of(JsonNode turn) {
            String role = turn.path("role").asString("");
            String name = turn.path("name").asString("");
            boolean trained = role.equals("assistant") && turn.path("weight").asDouble(1) != 0;
            return new Turn(role + (name.isEmpty() ? "" : " " + name),
                    turn.path("text").isString() ? turn.path("text").stringValue() : content(turn), trained);
        }

        private static String content(JsonNode turn) {
            return Stream.concat(Stream.of(turn.path("content").asString("")),
                    turn.path("tool_calls").valueStream().map(call -> call.path("function")).map(function -> function
                            .path("name").asString("") + " " + formatted(function.path("arguments"))))
                    .filter(part -> !part.isBlank()).collect(Collectors.joining("\n"));
        }
    }

    /**
     * One completion or episode.
     *
     * @param numbers formatted reward, reward components, advantage and KL
     * @param turns messages of an episode; empty for a completion
     */
    public record Answer(long step, String prompt, String completion, String stop, Optional<Double> reward,
            Map<String, String> numbers, List<Turn> turns) {
        public Answer { turns = List.copyOf(turns); }

        private static Answer of(JsonNode row) {
            Optional<Double> reward = row.path("reward").isNumber()
                    ? Optional.of(row.path("reward").doubleValue())
                    : Optional.empty();
            Map<String, String> numbers = new LinkedHashMap<>();
            numbers.put("reward", reward.map(Numbers::value).orElse("unusable"));
            if (row.path("rewards").size() > 1 || reward.isEmpty()) {
                row.path("rewards").forEachEntry((name, value) -> numbers.put(name, formatted(value)));
            }
            for (String name : List.of("advantage", "kl")) {
                if (row.path(name).isNumber()) { numbers.put(name, formatted(row.path(name))); }
            }
            return new Answer(row.path("step").asLong(0),
                    row.path(row.has("dialogue") ? "dialogue" : "prompt").asString(""),
                    row.path("completion").asString(""), row.path("stop").asString(""), reward, numbers,
                    row.path("turns").valueStream().map(Turn::of).toList());
        }

        private double rewardOrNaN() { return reward.orElse(Double.NaN); }
    }

    private static String formatted(JsonNode value) {
        return value.isNumber()
                ? Numbers.value(value.doubleValue())
                : value.isContainer() ? value.toString() : value.asString("");
    }

    /**
     * Selects completions from a file; empty if the file is missing or has no completions. Incomplete lines are
     * ignored.
     */
    public static Optional<RolloutPicks> read(Path file) {
        if (!Files.isRegularFile(file)) { return Optional.empty(); }
        RolloutPicks picks = new RolloutPicks(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Random draws = new Random(1);
        AtomicInteger seen = new AtomicInteger();
        AppendFile.readLines(file, line -> parse(line).ifPresent(answer -> picks.take(answer,
                seen.incrementAndGet() <= EACH ? seen.get() - 1 : draws.nextInt(seen.get()))));
        return picks.random.isEmpty() ? Optional.empty() : Optional.of(picks);
    }

    private static Optional<Answer> parse(String line) {
        try {
            JsonNode row = CheckpointJson.MAPPER.readTree(line);
            return row.isObject() && !row.path(BY).asString("").equals(RIVAL)
                    ? Optional.of(Answer.of(row))
                    : Optional.empty();
        } catch (JacksonException torn) {
            return Optional.empty();
        }
    }

    /**
     * Adds a completion to the selection. Only the selected rows are kept in memory, because the file can be very
     * large.
     *
     * @param place index in the random selection (reservoir sampling); ignored if it is too large
     */
    private void take(Answer answer, int place) {
        if (answer.reward().isPresent()) {
            keep(best, answer, Comparator.comparingDouble(Answer::rewardOrNaN).reversed());
            keep(worst, answer, Comparator.comparingDouble(Answer::rewardOrNaN));
        }
        if (place < random.size()) {
            random.set(place, answer);
        } else if (place < EACH) { random.add(answer); }
    }

    private static void keep(List<Answer> kept, Answer answer, Comparator<Answer> order) {
        kept.addFirst(answer); // the sort is stable, so later completions precede earlier ones with the same reward
        kept.sort(order);
        if (kept.size() > EACH) { kept.removeLast(); }
    }
}
