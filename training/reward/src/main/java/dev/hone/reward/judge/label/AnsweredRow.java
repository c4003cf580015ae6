package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * A row with answers to judge. Rows of {@code answers.jsonl}, which {@code hone evaluate --before} writes, have one
 * answer of each model.
 *
 * @param prompt as in the row: a text or a list of messages
 * @param answers texts
 * @param given the row's own scores, one for each answer; empty if the row has no scores
 */
record AnsweredRow(JsonNode prompt, List<Message> messages, List<String> answers, List<Double> given,
        Map<String, String> facts) {
    private static final List<String> LISTS = List.of("responses", "completions", "answers");
    private static final List<String> SINGLE = List.of("completion", "response", "answer_text");
    private static final String FORMS = "{\"prompt\", \"completion\"}, {\"prompt\", \"responses\"}, {\"prompt\", \"chosen\","
            + " \"rejected\"} or {\"messages\"}";

    /** @throws dev.hone.text.DataException for a row in another format */
    static AnsweredRow of(Row row) {
        Map<String, String> facts = row.texts(row.fields().propertyNames());
        if (row.fields().path("messages").isArray()) {
            List<Message> turns = messages(row, row.fields().path("messages"), "messages");
            if (turns.getLast().role() != Role.ASSISTANT) {
                throw row.bad("messages", "the last turn is not the assistant's, expected the answer to judge");
            }
            JsonNode prompt = row.fields().path("messages").deepCopy();
            ((ArrayNode) prompt).remove(prompt.size() - 1);
            return new AnsweredRow(prompt, turns.subList(0, turns.size() - 1), List.of(turns.getLast().content()),
                    score(row), facts);
        }
        JsonNode prompt = row.required("prompt");
        List<Message> messages = prompt.isArray()
                ? messages(row, prompt, "prompt")
                : List.of(Message.user(row.text(prompt, "prompt")));
        if (row.fields().path("after").has("completion") && row.fields().path("before").has("completion")) {
            return new AnsweredRow(prompt, messages, List.of(completion(row, "after"), completion(row, "before")),
                    List.of(1.0, 0.0), facts); // the later model counts as better, so the agreement is its win rate
        }
        if (row.fields().has("chosen") && row.fields().has("rejected")) {
            return new AnsweredRow(prompt, messages, List.of(answer(row, "chosen"), answer(row, "rejected")),
                    List.of(1.0, 0.0), facts);
        }
        Optional<String> list = LISTS.stream().filter(row.fields()::has).findFirst();
        if (list.isPresent()) {
            List<String> answers = row.list(list.get()).stream().map(each -> row.text(each, list.get())).toList();
            List<Double> given = row.fields().has("scores")
                    ? row.list("scores").stream().map(each -> row.number(each, "scores")).toList()
                    : List.of();
            if (!given.isEmpty() && given.size() != answers.size()) {
                throw row.bad("scores", given.size() + " scores for " + answers.size() + " answers, expected one score"
                        + " per answer");
            }
            return new AnsweredRow(prompt, messages, answers, given, facts);
        }
        String single = SINGLE.stream().filter(row.fields()::has).findFirst().orElseThrow(
                () -> row.bad("completion", "the row has no answer, expected a row such as " + FORMS));
        return new AnsweredRow(prompt, messages, List.of(answer(row, single)), score(row), facts);
    }

    private static List<Double> score(Row row) {
        OptionalDouble score = row.optionalNumber("score");
        return score.isPresent() ? List.of(score.getAsDouble()) : List.of();
    }

    private static String completion(Row row, String model) {
        return row.text(row.fields().path(model).path("completion"), model + ".completion");
    }

    /** Returns the text of an answer, or the last turn if it is a list of messages. */
    private static String answer(Row row, String field) {
        JsonNode value = row.required(field);
        return value.isArray() ? messages(row, value, field).getLast().content() : row.text(value, field);
    }

    private static List<Message> messages(Row row, JsonNode list, String field) {
        List<Message> messages = new ArrayList<>();
        for (JsonNode each : list) {
            Role role = Role.of(each.path("role").asString("")).orElseThrow(
                    () -> row.bad(field,
                            "a turn has the role " + each.path("role") + ", expected system, user, assistant or tool"));
            messages.add(new Message(role, row.text(each.path("content"), field + "[].content")));
        }
        if (messages.isEmpty()) { throw row.bad(field, "it has no turns"); }
        return messages;
    }

    /** Returns the answers as inputs for a judge. */
    List<RewardInput> inputs() {
        String text = messages.stream().map(Message::content).collect(Collectors.joining("\n"));
        return IntStream.range(0, answers.size())
                .mapToObj(i -> new RewardInput(messages, text, answers.get(i), new int[0],
                        new float[0], StopReason.END_TOKEN, facts, i))
                .toList();
    }
}
