package dev.hone.text.annotation;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * An annotator's judgement of a record. Answers are numbered as in the record, not as they were shown.
 *
 * @param id chosen by the browser, so that a repeated request counts once
 * @param groups answers from best to worst; answers in the same group are equal
 * @param allBad whether no answer is acceptable
 * @param text a written answer; empty if there is none
 * @param scores a label for each answer: from 0 (bad) to 1 (good), or a value of the scale
 * @param seconds time that the record was open
 */
public record Judgement(String id, String item, String annotator, Instant time, State state, List<List<Integer>> groups,
        boolean allBad, String text, List<Double> scores, double seconds) {
    /** Whether a judgement counts. */
    public enum State {
        DONE,
        DRAFT,
        SKIPPED,
        /** Taken back: the record is open again. */
        UNDONE;

        public String text() { return name().toLowerCase(Locale.ROOT); }
    }

    public static Judgement of(JsonNode row) {
        return new Judgement(row.path("id").asString(""), row.path("item").asString(""),
                row.path("annotator").asString(""), Instant.parse(row.path("time").asString("1970-01-01T00:00:00Z")),
                State.valueOf(row.path("state").asString("").toUpperCase(Locale.ROOT)),
                row.path("groups").valueStream().map(group -> group.valueStream().map(JsonNode::intValue).toList())
                        .toList(),
                row.path("all_bad").asBoolean(false), row.path("text").asString(""),
                row.path("scores").valueStream().map(score -> score.isNumber() ? score.doubleValue() : Double.NaN)
                        .toList(),
                row.path("seconds").asDouble(0));
    }

    /**
     * The row in {@link AnnotationFolder#judgements}.
     *
     * @param task the name of the folder's task
     * @param model the model that wrote the answers
     * @param order the order in which the answers were shown
     */
    public Map<String, Object> json(String task, String model, List<Integer> order) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("item", item);
        json.put("annotator", annotator);
        json.put("time", time.toString());
        json.put("state", state.text());
        json.put("task", task);
        json.put("model", model);
        json.put("order", order);
        json.put("groups", groups);
        json.put("all_bad", allBad);
        json.put("text", text);
        json.put("scores", scores);
        json.put("seconds", seconds);
        return json;
    }

    public Judgement undone(Instant now) { return repeated(State.UNDONE, now); }

    /** A new judgement with the same content. */
    public Judgement repeated(State other, Instant now) {
        return new Judgement(UUID.randomUUID().toString(), item, annotator, now, other, groups, allBad, text, scores,
                seconds);
    }

    public Judgement withText(String other) {
        return new Judgement(id, item, annotator, time, state, groups, allBad, other, scores, seconds);
    }

    /** Whether this judgement of a recorded reply names the right answer. */
    public boolean corrects() { return !text.isBlank(); }

    /**
     * The rating of a recorded answer, from 0 to 1; NaN if there is none. A correction rates the answer as bad, unless it
     * repeats it.
     */
    public double rating(int index, String answer) {
        if (corrects()) { return answer.strip().equals(text) ? 1 : 0; }
        return index < scores.size() ? scores.get(index) : Double.NaN;
    }

    /** Place of each answer, 0 for the best; empty if the answers are not ranked. */
    public List<Integer> places(int answers) {
        if (allBad || groups.isEmpty()) { return List.of(); }
        Integer[] places = new Integer[answers];
        Arrays.fill(places, groups.size());
        for (int place = 0; place < groups.size(); place++) {
            for (int answer : groups.get(place)) { places[answer] = place; }
        }
        return List.of(places);
    }
}
