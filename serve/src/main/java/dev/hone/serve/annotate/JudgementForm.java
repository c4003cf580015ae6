package dev.hone.serve.annotate;

import module java.base;

import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import tools.jackson.databind.JsonNode;

/** Converts between a {@link Judgement} and the form in the browser, which shows the answers in another order. */
final class JudgementForm {
    private static final int LONGEST = 1_000_000;

    private JudgementForm() {}

    /** Reads a request. The browser numbers answers as it shows them. */
    static Judgement read(Fields form, Item item, String annotator, List<Integer> order, Task task, int scale) {
        String state = form.requiredText("state");
        Judgement given = new Judgement(form.requiredText("id"), item.id(), annotator, Instant.now(),
                switch (state) {
                    case "done" -> Judgement.State.DONE;
                    case "draft" -> Judgement.State.DRAFT;
                    case "skipped" -> Judgement.State.SKIPPED;
                    default -> throw form.wrong("state", "done, draft or skipped");
                },
                form.items("groups").stream().map(group -> group.valueStream()
                        .map(displayed -> order.get(place(form, displayed, order.size()))).toList()).toList(),
                form.flag("all_bad").orElse(false), form.text("text").orElse("").strip(),
                unshuffled(form.items("scores"), order, form), form.number("seconds", 0, 1e9).orElse(0.0));
        if (given.text().length() > LONGEST) { throw form.wrong("text", "at most " + LONGEST + " characters"); }
        if (given.state() != Judgement.State.DONE) { return given; }
        requireComplete(given, form, item, task, scale);
        // The field begins with the answer that was best at that time. Its unchanged copy must not become a demonstration.
        boolean copiesLoser = task == Task.RANK && given.groups().stream().skip(1).flatMap(List::stream)
                .anyMatch(answer -> item.answers().get(answer).strip().equals(given.text()));
        return copiesLoser ? given.withText("") : given;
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

    private static void requireComplete(Judgement given, Fields form, Item item, Task task, int scale) {
        List<Double> scores = given.scores();
        switch (task) {
            case RANK -> {
                List<Integer> ranked = given.groups().stream().flatMap(List::stream).sorted().toList();
                if (!given.allBad() && !ranked.equals(IntStream.range(0, item.answers().size()).boxed().toList())) {
                    throw form.wrong("groups", "each answer once");
                }
            }
            case WRITE, TREE -> {
                if (given.text().isEmpty()) { throw ApiException.badField("text", "the written answer is empty"); }
            }
            case YES_NO, SCALE, REVIEW -> {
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

    /** The judgement for the browser, with the answers numbered as they are shown. */
    static Map<String, Object> view(Judgement judgement, List<Integer> order) {
        List<Double> scores = judgement.scores();
        return Json.object("state", judgement.state().text(), "groups",
                judgement.groups().stream().map(group -> group.stream().map(order::indexOf).toList()).toList(),
                "all_bad", judgement.allBad(), "text", judgement.text(), "scores", scores.isEmpty()
                        ? scores
                        : order.stream().map(answer -> Double.isNaN(scores.get(answer))
                                ? Json.orNull(Optional.empty())
                                : scores.get(answer)).toList());
    }
}
