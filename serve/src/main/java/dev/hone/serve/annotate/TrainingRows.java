package dev.hone.serve.annotate;

import module java.base;

import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;

/**
 * Turns judgements into rows for training, and into Open-Assistant's message trees. If several people annotated a
 * record, the majority decides; ties yield no row. Labels of equal answers to one prompt count together, also if the
 * answers are in different records.
 */
final class TrainingRows {
    /** The files with their rows; a file without rows is not written. */
    private final Map<String, List<Map<String, Object>>> files = new LinkedHashMap<>();
    /** All labels of an answer, by prompt and text. */
    private final Map<List<Object>, DoubleSummaryStatistics> labels = new HashMap<>();
    private final Set<List<Object>> labelled = new HashSet<>();
    private final boolean lists;
    private final Task task;
    private final int scale;
    private final boolean keepTruncated;
    private final Map<String, AnswerSet> sets;

    private TrainingRows(Task task, AnnotationSettings settings, Map<String, AnswerSet> sets, boolean lists) {
        this.lists = lists;
        this.sets = sets;
        this.task = task;
        this.scale = settings.highest();
        this.keepTruncated = settings.keepTruncated();
    }

    /**
     * The rows of some records, by the names of their files.
     *
     * @param lists whether any record has several answers. Otherwise scores are no lists.
     */
    static Map<String, List<Map<String, Object>>> of(AnnotationSettings settings, Task task,
            Map<String, AnswerSet> sets, boolean lists,
            Map<Item, List<Judgement>> judged) {
        TrainingRows rows = new TrainingRows(task, settings, sets, lists);
        judged.forEach(rows::count);
        judged.forEach(rows::add);
        return rows.files;
    }

    private void row(String file, Object... keysAndValues) {
        files.computeIfAbsent(file, _ -> new ArrayList<>()).add(Json.object(keysAndValues));
    }

    private static List<Map<String, Object>> reply(String text) { return Item.turns(List.of(Message.assistant(text))); }

    /** Whether a text may be a good example. A truncated one would teach the model to stop within a sentence. */
    private boolean mayTeach(Item item, String text) { return keepTruncated || !item.truncated().contains(text); }

    /** The indices of the answers that may be good examples. */
    private List<Integer> usable(Item item) {
        return IntStream.range(0, item.answers().size()).filter(i -> mayTeach(item, item.answers().get(i))).boxed()
                .toList();
    }

    private static List<Object> key(Item item, int answer) {
        return List.of(item.prompt(), item.answers().get(answer).strip());
    }

    private void count(Item item, List<Judgement> done) {
        for (Judgement each : done) {
            if (each.scores().size() != item.answers().size()) { continue; }
            for (int i = 0; i < each.scores().size(); i++) {
                labels.computeIfAbsent(key(item, i), _ -> new DoubleSummaryStatistics()).accept(each.scores().get(i));
            }
        }
    }

    private void add(Item item, List<Judgement> done) {
        List<Map<String, Object>> prompt = Item.turns(item.prompt());
        List<Double> values = values(item, done);
        switch (task) {
            case RANK -> ranks(item, prompt, done, values);
            case YES_NO -> {
                for (int i = 0; i < values.size(); i++) {
                    if (!labelled.add(key(item, i))) { continue; }
                    if (values.get(i) < 0.5 || values.get(i) > 0.5 && mayTeach(item, item.answers().get(i))) {
                        row("labels", "prompt", prompt, "completion", reply(item.answers().get(i)), "label",
                                values.get(i) > 0.5);
                    }
                }
            }
            case SCALE -> {
                List<Integer> usable = usable(item);
                if (!usable.isEmpty() && !lists) {
                    row("scores", "prompt", prompt, "completion", reply(item.answers().getFirst()), "score",
                            values.getFirst());
                } else if (!usable.isEmpty()) {
                    row("scores", "prompt", prompt, "responses", usable.stream().map(item.answers()::get).toList(),
                            "scores", usable.stream().map(values::get).toList());
                }
            }
            case WRITE, TREE, REVIEW -> {
                /* written answers follow */ }
        }
        written(item, done).map(Judgement::text).distinct()
                .forEach(text -> row("demonstrations", "messages",
                        Stream.concat(prompt.stream(), reply(text).stream()).toList()));
        files.computeIfAbsent("trees", _ -> new ArrayList<>()).add(tree(item, done, values));
    }

    /** The judgements with a written answer. An unchanged copy of a bad answer is none. */
    private Stream<Judgement> written(Item item, List<Judgement> done) {
        List<String> answers = item.answers().stream().map(String::strip).toList();
        return done.stream().filter(each -> !each.text().isEmpty() && mayTeach(item, each.text())
                && !((each.allBad() || Judgements.allBad(done)) && answers.contains(each.text())));
    }

    /** Mean label, or mean place for ranks, of each answer; empty if nobody labelled them. */
    private List<Double> values(Item item, List<Judgement> done) {
        int answers = item.answers().size();
        if (task == Task.RANK) {
            if (Judgements.allBad(done)) { return List.of(); }
            return Judgements.means(
                    done.stream().map(each -> each.places(answers).stream().map(Integer::doubleValue).toList()),
                    answers);
        }
        List<Double> means = IntStream.range(0, answers).boxed()
                .flatMap(i -> Stream.ofNullable(labels.get(key(item, i))))
                .map(DoubleSummaryStatistics::getAverage).toList();
        return means.size() == answers ? means : List.of();
    }

    private void ranks(Item item, List<Map<String, Object>> prompt, List<Judgement> done, List<Double> places) {
        AnswerSet set = Objects.requireNonNullElseGet(sets.get(item.id()), () -> AnswerSet.of(item));
        files.computeIfAbsent("pairs", _ -> new ArrayList<>())
                .addAll(Ranking.byPeople(set, item, done).pairs(keepTruncated));
        // of equal answers, a ranked list has one
        List<String> order = usable(item).stream().filter(i -> i < places.size())
                .collect(Collectors.toMap(places::get, item.answers()::get, (first, _) -> first, TreeMap::new))
                .values().stream().toList();
        if (order.size() > 1) { row("rankings", "prompt", prompt, "answers", order); }
    }

    private Map<String, Object> tree(Item item, List<Judgement> done, List<Double> values) {
        List<Map<String, Object>> replies = new ArrayList<>();
        for (int i : Judgements.allBad(done) ? List.<Integer>of() : usable(item)) {
            Map<String, Object> reply = node(item.id() + "-" + i, Role.ASSISTANT, item.answers().get(i));
            reply.put("synthetic", !item.model().isEmpty());
            if (!item.model().isEmpty()) { reply.put("model_name", item.model()); }
            if (!values.isEmpty() && task == Task.RANK) {
                double value = values.get(i);
                reply.put("rank", values.stream().filter(other -> other < value).distinct().count());
            } else if (!values.isEmpty()) {
                reply.put("labels", Map.of("quality", Json.object("value",
                        task == Task.SCALE ? (values.get(i) - 1) / (scale - 1) : values.get(i), "count", done.size())));
            }
            replies.add(reply);
        }
        written(item, done).forEach(
                each -> replies.add(node(item.id() + "-" + each.id(), Role.ASSISTANT, each.text())));
        List<Message> turns = item.prompt().stream().filter(turn -> turn.role() != Role.SYSTEM).toList();
        List<Map<String, Object>> below = replies;
        for (int i = turns.size() - 1; i >= 0; i--) {
            Map<String, Object> node = node(item.id() + "-turn-" + i, turns.get(i).role(), turns.get(i).content());
            String parent = String.valueOf(node.get("message_id"));
            below.forEach(each -> each.put("parent_id", parent));
            node.put("replies", below);
            below = new ArrayList<>(List.of(node));
        }
        return Json.object("message_tree_id", item.id(), "tree_state", "ready_for_export", "prompt",
                below.isEmpty() ? Json.orNull(Optional.empty()) : below.getFirst());
    }

    static Map<String, Object> node(String id, Role role, String text) {
        return Json.object("message_id", id, "text", text, "role", role == Role.ASSISTANT ? "assistant" : "prompter",
                "replies", List.of());
    }
}
