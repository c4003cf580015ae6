package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.ReplyParts;
import tools.jackson.databind.JsonNode;

/**
 * A prompt with the answers that a rater compares.
 *
 * @param columns {@linkplain FurtherColumns further columns} for the rows of training
 */
public record AnswerSet(List<Message> prompt, List<Answer> answers, Map<String, Object> columns) {
    /**
     * @param model the name of its author, which raters never see
     * @param truncated whether the length limit ended it
     */
    public record Answer(String model, Message reply, boolean truncated) {
        public Answer(String model, String text, boolean truncated) { this(model, Message.assistant(text), truncated); }

        /** The form that raters read: with tool calls, and without reasoning. */
        public String text() { return ReplyParts.of(reply).answerWithCalls().strip(); }
    }

    public static AnswerSet of(Sample row, List<Answer> answers) {
        return new AnswerSet(row.prompt() instanceof Passage.Plain(String text)
                ? List.of(Message.user(text))
                : row.prompt().messages(), List.copyOf(answers), FurtherColumns.of(row));
    }

    public static AnswerSet of(Item record) {
        return new AnswerSet(record.prompt(), record.answers().stream()
                .map(text -> new Answer(record.model(), text, record.truncated().contains(text))).toList(), Map.of());
    }

    /** Prepares a row of any kind for raters: a single text without a prompt becomes the prompt. */
    public static Sample withPrompt(Sample sample) {
        if (!sample.prompt().isBlank()) { return sample; }
        if (sample.answers().size() != 1) {
            throw new DataException(sample.origin() + ": found " + sample.answers().size()
                    + " answers without a prompt, expected a prompt to show with them: name its column with"
                    + " prompt_field");
        }
        return sample.withPrompt(Passage.user(sample.answers().getFirst().text())).withAnswers(List.of());
    }

    /** Reads a row that {@link #json} wrote. */
    static AnswerSet of(JsonNode row) {
        List<Message> replies = Item.of(JsonText.MAPPER.createObjectNode().set("prompt", row.path("replies"))).prompt();
        List<Answer> answers = IntStream.range(0, replies.size()).mapToObj(i -> new Answer(
                row.path("models").path(i).asString(""), replies.get(i),
                row.path("truncated").path(i).asBoolean(false)))
                .toList();
        Map<String, Object> columns = new TreeMap<>();
        row.path("columns").forEachEntry(columns::put);
        return new AnswerSet(Item.of(row).prompt(), answers, columns);
    }

    Map<String, Object> json() {
        Map<String, Object> json = item().json();
        json.keySet().retainAll(Set.of("id", "prompt", "images"));
        json.put("models", answers.stream().map(Answer::model).toList());
        json.put("replies", Item.turns(answers.stream().map(Answer::reply).toList()));
        json.put("truncated", answers.stream().map(Answer::truncated).toList());
        json.put("columns", columns);
        return json;
    }

    /** Whether all answers are the same, so that they tie without a rater. */
    public boolean isEqual() { return answers.stream().map(Answer::text).distinct().count() < 2; }

    /** The record for the page, with each text once. Its id and its order do not depend on the authors. */
    public Item item() {
        Item item = Item.of(prompt, answers.stream().map(Answer::text).distinct()
                .sorted(Comparator.comparing(text -> Sha256.hex(text.getBytes(StandardCharsets.UTF_8)))).toList(), "");
        return new Item(item.id(), item.prompt(), item.answers(), "",
                answers.stream().filter(Answer::truncated).map(Answer::text).collect(Collectors.toSet()));
    }

    /** The row of preference data for two answers, by their indices. */
    public Map<String, Object> pair(int chosen, int rejected) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("prompt", Item.turns(prompt));
        row.put("chosen", List.of(answers.get(chosen).reply().toMap()));
        row.put("rejected", List.of(answers.get(rejected).reply().toMap()));
        FurtherColumns.addTo(row, columns);
        return row;
    }
}
