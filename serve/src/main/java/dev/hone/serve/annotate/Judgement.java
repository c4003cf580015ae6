package dev.hone.serve.annotate;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/**
 * An annotator's judgement of a record. Answers are numbered as in the record, not as they were shown.
 *
 * @param id chosen by the browser, so that a repeated request counts once
 * @param groups answers from best to worst; answers in the same group are equal
 * @param allBad whether no answer is acceptable
 * @param text a written answer; empty if there is none
 * @param scores a label for each answer: 0 or 1, or a value of the scale
 * @param seconds time that the record was open
 */
record Judgement(String id, String item, String annotator, Instant time, State state, List<List<Integer>> groups,
        boolean allBad, String text, List<Double> scores, double seconds) {
    private static final int LONGEST = 1_000_000;

    /** Whether a judgement counts. */
    enum State {
        DONE,
        DRAFT,
        SKIPPED,
        /** Taken back: the record is open again. */
        UNDONE;

        String text() { return name().toLowerCase(Locale.ROOT); }
    }

    /** Reads a request. The browser numbers answers as it shows them. */
    static Judgement of(Fields form, Item item, String annotator, Task task, int scale, Instant now) {
        List<Integer> order = item.order(annotator);
        String state = form.requiredText("state");
        Judgement given = new Judgement(form.requiredText("id"), item.id(), annotator, now,
                switch (state) {
                    case "done" -> State.DONE;
                    case "draft" -> State.DRAFT;
                    case "skipped" -> State.SKIPPED;
                    default -> throw form.wrong("state", "done, draft or skipped");
                },
                form.items("groups").stream().map(group -> group.valueStream()
                        .map(displayed -> order.get(place(form, displayed, order.size()))).toList()).toList(),
                form.flag("all_bad").orElse(false), form.text("text").orElse("").strip(),
                unshuffled(form.items("scores"), order, form), form.number("seconds", 0, 1e9).orElse(0.0));
        if (given.text.length() > LONGEST) { throw form.wrong("text", "at most " + LONGEST + " characters"); }
        if (given.state == State.DONE) { given.requireComplete(form, item, task, scale); }
        return given;
    }

    private static int place(Fields form, JsonNode displayed, int size) {
        if (!displayed.isIntegralNumber() || displayed.intValue() < 0 || displayed.intValue() >= size) {
            throw form.wrong("groups", "lists of answer indices, from 0 to " + (size - 1));
        }
        return displayed.intValue();
    }

    private static List<Double> unshuffled(List<JsonNode> displayed, List<Integer> order, Fields form) {
        if (displayed.isEmpty()) { return List.of(); }
        if (displayed.size() != order.size()) { throw form.wrong("scores", order.size() + " values"); }
        Double[] scores = new Double[order.size()];
        for (int i = 0; i < scores.length; i++) {
            scores[order.get(i)] = displayed.get(i).isNumber() ? displayed.get(i).doubleValue() : Double.NaN;
        }
        return List.of(scores);
    }

    private void requireComplete(Fields form, Item item, Task task, int scale) {
        switch (task) {
            case RANK -> {
                List<Integer> ranked = groups.stream().flatMap(List::stream).sorted().toList();
                if (!allBad && !ranked.equals(IntStream.range(0, item.answers().size()).boxed().toList())) {
                    throw form.wrong("groups", "each answer once");
                }
            }
            case WRITE, TREE -> {
                if (text.isEmpty()) { throw ApiException.badField("text", "the written answer is empty"); }
            }
            case YES_NO, SCALE -> {
                double least = task == Task.SCALE ? 1 : 0;
                double most = task == Task.SCALE ? scale : 1;
                if (scores.size() != item.answers().size()
                        || !scores.stream().allMatch(score -> score >= least && score <= most
                                && score == Math.rint(score))) {
                    throw form.wrong("scores", "a whole number from " + (int) least + " to " + (int) most
                            + " for each answer");
                }
            }
        }
    }

    static Judgement of(JsonNode row) {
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

    /** The row of the log, with the order in which the answers were shown. */
    Map<String, Object> json(Item record, Task task) {
        return Json.object("id", id, "item", item, "annotator", annotator, "time", time.toString(), "state",
                state.text(), "task", task.text(), "model", record.model(), "order", record.order(annotator), "groups",
                groups, "all_bad", allBad, "text", text, "scores", scores, "seconds", seconds);
    }

    /** The judgement for the browser, with the answers numbered as they are shown. */
    Map<String, Object> view(Item record) {
        List<Integer> order = record.order(annotator);
        return Json.object("state", state.text(), "groups",
                groups.stream().map(group -> group.stream().map(order::indexOf).toList()).toList(), "all_bad", allBad,
                "text", text, "scores", scores.isEmpty()
                        ? scores
                        : order.stream().map(answer -> Double.isNaN(scores.get(answer))
                                ? Json.orNull(Optional.empty())
                                : scores.get(answer)).toList());
    }

    Judgement undone(Instant now) {
        return new Judgement(UUID.randomUUID().toString(), item, annotator, now, State.UNDONE, groups, allBad, text,
                scores, seconds);
    }

    /** Place of each answer, 0 for the best; empty if the answers are not ranked. */
    List<Integer> places(int answers) {
        if (allBad || groups.isEmpty()) { return List.of(); }
        Integer[] places = new Integer[answers];
        Arrays.fill(places, groups.size());
        for (int place = 0; place < groups.size(); place++) {
            for (int answer : groups.get(place)) { places[answer] = place; }
        }
        return List.of(places);
    }
}
