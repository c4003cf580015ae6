package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.StopReason;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A row with answers to judge. Rows of {@code answers.jsonl}, which {@code hone evaluate} writes, have an answer of
 * each model.
 *
 * @param given the row's own scores, one for each answer; empty if the row has no scores
 */
record AnsweredRow(List<Message> messages, List<Passage> answers, List<Double> given, Map<String, String> facts,
        Passage asked) {
    private static final String FORMS = "{\"prompt\", \"completion\"}, {\"prompt\", \"responses\"},"
            + " {\"prompt\", \"chosen\", \"rejected\"} or {\"messages\"}";
    /** Fields with answers that are not training data; the first is that of the later model. */
    private static final List<String> OTHERS = List.of("after.completion", "before.completion", "answer_text");

    /**
     * @param sample from a reading with {@link dev.hone.text.data.ReadMode#ANY_KIND}
     * @throws DataException for a row without a prompt or without an answer
     */
    static AnsweredRow of(Sample sample) {
        if (sample.prompt().isBlank()) {
            throw new DataException(sample.origin() + ": the row has no prompt, expected a row such as " + FORMS
                    + "; name other columns with prompt_field and completion_field");
        }
        List<Message> messages = sample.prompt() instanceof Passage.Plain(String text)
                ? List.of(Message.user(text))
                : sample.prompt().messages();
        if (!sample.answers().isEmpty()) {
            return new AnsweredRow(messages, sample.answers(), given(sample), sample.fields(), sample.prompt());
        }
        List<Passage> answers = OTHERS.stream().flatMap(name -> Columns.text(sample.fields(), name).stream())
                .map(Passage::assistant).toList();
        if (answers.isEmpty()) {
            throw new DataException(sample.origin() + ": the row has no answer, expected a row such as " + FORMS
                    + "; name other columns with prompt_field and completion_field");
        }
        // the later model counts as better, so the agreement is its win rate
        return new AnsweredRow(messages, answers, answers.size() == 2 ? List.of(1.0, 0.0) : score(sample),
                sample.facts(), sample.prompt());
    }

    /** Joins the rows that have the same prompt and a single answer each. */
    static List<AnsweredRow> grouped(List<AnsweredRow> rows) {
        Map<Object, List<AnsweredRow>> groups = new LinkedHashMap<>();
        for (AnsweredRow row : rows) {
            groups.computeIfAbsent(row.answers.size() == 1 ? row.asked : groups.size(), _ -> new ArrayList<>())
                    .add(row);
        }
        return groups.values().stream().map(group -> {
            AnsweredRow first = group.getFirst();
            List<Passage> answers = group.stream().flatMap(row -> row.answers.stream()).toList();
            List<Double> given = group.stream().flatMap(row -> row.given.stream()).toList();
            return new AnsweredRow(first.messages, answers, given.size() == answers.size() ? given : List.of(),
                    first.facts, first.asked);
        }).toList();
    }

    private static List<Double> given(Sample sample) {
        if (!sample.numbers(Label.SCORE).isEmpty()) { return sample.numbers(Label.SCORE); }
        if (sample.answers().size() == 1) { return score(sample); }
        List<Double> places = sample.numbers(Label.PLACE);
        return places.size() == sample.answers().size() ? places.stream().map(place -> 1 - place).toList() : List.of();
    }

    private static List<Double> score(Sample sample) {
        Row row = new Row(JsonText.MAPPER.createObjectNode(), sample.origin());
        Columns.text(sample.fields(), "score").ifPresent(text -> row.fields().put("score", text));
        return row.optionalNumber("score").stream().boxed().toList();
    }

    /** The prompt for the labelled row: a text, or a list of messages if the row has one or needs one. */
    JsonNode prompt() {
        boolean list = Stream.of("prompt", "messages").anyMatch(name -> JsonText
                .container(facts.getOrDefault(name, "")).filter(turns -> turns.path(0).has("role")).isPresent());
        if (!list && hasOnlyTexts() && messages.size() == 1 && messages.getFirst().role() == Role.USER) {
            return StringNode.valueOf(messages.getFirst().content());
        }
        ArrayNode turns = JsonText.MAPPER.createArrayNode();
        for (Message message : messages) {
            ObjectNode turn = turns.addObject().put("role", message.role().text()).put("content", message.content());
            new TreeMap<>(message.extras())
                    .forEach((name, value) -> turn.set(name, JsonText.MAPPER.valueToTree(value)));
        }
        return turns;
    }

    private boolean hasOnlyTexts() {
        return answers.stream().map(Passage::messages).allMatch(turns -> turns.size() < 2
                && turns.stream().allMatch(turn -> turn.toolCalls().isEmpty() && turn.reasoning().isEmpty()));
    }

    /** The answers for the labelled row: texts, or lists of messages if one has tool calls or reasoning. */
    List<Object> written() {
        boolean texts = hasOnlyTexts();
        return answers.stream().<Object>map(answer -> texts || answer.messages().isEmpty()
                ? answer.text()
                : answer.messages().stream().map(Message::toMap).toList()).toList();
    }

    /** Returns the answers as inputs for a reward. */
    List<RewardInput> inputs() {
        String text = messages.stream().map(Message::content).collect(Collectors.joining("\n"));
        return IntStream.range(0, answers.size())
                .mapToObj(i -> new RewardInput(messages, text, answers.get(i).text(), new int[0], new float[0],
                        StopReason.END_TOKEN, RewardInput.withTools(facts, asked), i, "", parts(answers.get(i))))
                .toList();
    }

    private static ReplyParts parts(Passage answer) {
        ReplyParts parts = ReplyFormat.DEFAULT.read(answer.text());
        return new ReplyParts(parts.reasoning(), parts.text(), Stream.concat(parts.calls().stream(),
                answer.messages().stream().flatMap(turn -> turn.toolCalls().stream())).toList(), parts.problem());
    }
}
