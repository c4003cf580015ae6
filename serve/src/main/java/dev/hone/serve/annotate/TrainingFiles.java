package dev.hone.serve.annotate;

import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps the files of {@link TrainingRows} in step with the judgements. It writes only the rows of the records that have changed. */
final class TrainingFiles {
    private final AnnotationSettings settings;
    private final Task task;
    private final Annotations annotations;
    private final Map<String, AnswerSet> sets;
    private final List<Item> retired;
    private final Map<String, RowFile> files = new LinkedHashMap<>();
    /** The rated records whose rows depend on each other. */
    private final Map<Object, Set<Item>> groups = new LinkedHashMap<>();
    private boolean lists;
    private boolean current;
    private boolean patched;

    /**
     * @param sets the tool calls and further columns of some records, by id
     * @param retired rated records that the page no longer shows
     */
    TrainingFiles(AnnotationSettings settings, Task task, Annotations annotations, Map<String, AnswerSet> sets,
            List<Item> retired) {
        this.settings = settings;
        this.task = task;
        this.annotations = annotations;
        this.sets = sets;
        this.retired = retired;
        Stream.of("pairs", "rankings", "labels", "scores", "demonstrations", "written-prompts", "trees")
                .forEach(name -> files.put(name, new RowFile(settings.out().resolve(name + ".jsonl"))));
    }

    /**
     * @param tidy whether to put the rows into the order of the records, without blanks
     * @return the number of rows by file name; empty if nothing was written
     */
    Map<String, Integer> update(boolean tidy) {
        List<Item> changed = annotations.takeChanged().stream().flatMap(id -> annotations.find(id).stream()).toList();
        boolean pruned = annotations.takePruned();
        boolean whole = !current || pruned || tidy && (patched || !changed.isEmpty());
        if (!whole && changed.isEmpty()) { return Map.of(); }
        whole |= task == Task.SCALE && !lists && changed.stream().anyMatch(item -> item.answers().size() > 1)
                || !files.values().stream().allMatch(RowFile::isIntact);
        current = false;
        if (whole) {
            writeAll();
        } else {
            for (Object key : changed.stream().flatMap(item -> join(item).stream()).distinct().toList()) {
                Map<String, List<Map<String, Object>>> rows = rows(key);
                files.forEach((name, file) -> file.replace(key, rows.getOrDefault(name, List.of())));
            }
        }
        current = true;
        patched = !whole;
        Map<String, Integer> counts = new LinkedHashMap<>();
        files.forEach((name, file) -> { if (file.exists()) { counts.put(name + ".jsonl", file.rows()); } });
        return counts;
    }

    /** Adds a record to its groups, and returns their keys. A group is a tree, or the labels for one prompt. */
    private List<?> join(Item item) {
        List<?> keys = task == Task.TREE
                ? annotations.done(item.id()).stream().map(each -> Trees.tree(item, each)).toList()
                : List.of(task == Task.YES_NO || task == Task.SCALE ? item.prompt() : item.id());
        keys.forEach(key -> groups.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(item));
        return keys;
    }

    private Map<String, List<Map<String, Object>>> rows(Object key) {
        Map<Item, List<Judgement>> judged = new LinkedHashMap<>();
        groups.getOrDefault(key, Set.of()).forEach(item -> judged.put(item, annotations.done(item.id())));
        judged.values().removeIf(List::isEmpty);
        return task == Task.TREE ? Trees.rows(key, judged) : TrainingRows.of(settings, task, sets, lists, judged);
    }

    private void writeAll() {
        List<Item> rated = Stream.concat(retired.stream(), annotations.items().stream())
                .filter(item -> !annotations.done(item.id()).isEmpty()).toList();
        lists = rated.stream().anyMatch(item -> item.answers().size() > 1);
        groups.clear();
        rated.forEach(this::join);
        Map<String, SequencedMap<Object, List<Map<String, Object>>>> byFile = new HashMap<>();
        groups.keySet().forEach(key -> rows(key)
                .forEach((name, own) -> byFile.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put(key, own)));
        files.forEach((name, file) -> file.write(byFile.getOrDefault(name, new LinkedHashMap<>())));
    }
}
