package dev.hone.serve.annotate;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.SyncedLog;

/**
 * The records with their judgements. Each change is in the log before it counts. Records are handed out so that each is
 * annotated by as many people as wanted; a record that somebody has open is given to others only if more people are
 * needed, or after ten minutes.
 */
final class Annotations {
    private final Task task;
    private final int wanted;
    private final InstantSource clock;
    /** The log for each record. */
    private final Function<String, SyncedLog> logs;
    private final Map<String, Item> items = new LinkedHashMap<>();
    private final Trees trees;
    /** The records from which those of {@link Task#TREE} grow. */
    private final List<Item> roots = new ArrayList<>();
    private final Judgements judgements = new Judgements();
    private final OpenRecords open;
    /** Records that an annotator has finished, for undo. */
    private final Map<String, Deque<String>> finished = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private long version;

    Annotations(Task task, AnnotationSettings settings, InstantSource clock, Function<String, SyncedLog> logs,
            OpenRecords open, List<Judgement> former) {
        this.task = task;
        this.wanted = settings.annotatorsPerRecord();
        this.trees = new Trees(settings);
        this.clock = clock;
        this.logs = logs;
        this.open = open;
        former.forEach(this::count);
    }

    private void count(Judgement judgement) {
        seen.add(judgement.id());
        version++;
        judgements.add(judgement);
        Deque<String> past = finished.computeIfAbsent(judgement.annotator(), _ -> new ArrayDeque<>());
        past.remove(judgement.item());
        if (judgement.state() != Judgement.State.UNDONE) { past.addLast(judgement.item()); }
    }

    /** Adds records; those with the same content exist once. */
    synchronized void add(Collection<Item> more) {
        if (task == Task.TREE) {
            roots.addAll(more);
            more.forEach(root -> trees.grow(root, this::done, items));
        } else {
            more.forEach(item -> items.putIfAbsent(item.id(), item));
        }
    }

    /** Removes records that a former model wrote and nobody has looked at. */
    synchronized int retire(String model) {
        int before = items.size();
        items.values().removeIf(item -> item.model().equals(model) && of(item.id()).isEmpty()
                && !open.isOpen(item.id()));
        return before - items.size();
    }

    synchronized List<Item> items() { return List.copyOf(items.values()); }

    /** Changes with each judgement. */
    synchronized long version() { return version; }

    private List<Judgement> of(String item) { return judgements.all(item); }

    /** Finished judgements of a record. */
    synchronized List<Judgement> done(String item) {
        return judgements.done(item);
    }

    synchronized Optional<Judgement> judgement(String item, String annotator) {
        return of(item).stream().filter(each -> each.annotator().equals(annotator)).findFirst();
    }

    synchronized Item require(String id) {
        return Optional.ofNullable(items.get(id)).orElseThrow(
                () -> ApiException.notFound("there is no record '" + id + "' any more"));
    }

    /** Number of records that still need an annotator. */
    synchronized int left() {
        return (int) items.values().stream().filter(item -> done(item.id()).size() < wanted).count();
    }

    /** Whether enough people have finished or skipped each record. */
    synchronized boolean isSettled() {
        return items.keySet().stream().allMatch(
                item -> of(item).stream().filter(each -> each.state() != Judgement.State.DRAFT).count() >= wanted);
    }

    /** Selects the next record for an annotator and keeps it for them. */
    synchronized Optional<Item> next(String annotator, Optional<Judgement.State> queue) {
        Instant now = clock.instant();
        open.expire(now);
        Optional<Item> next = items.values().stream().filter(item -> queue.isPresent()
                ? judgement(item.id(), annotator).map(Judgement::state).equals(queue)
                : judgement(item.id(), annotator).isEmpty()
                        && done(item.id()).size() + open.others(item.id(), annotator) < wanted)
                .findFirst();
        open.set(annotator, next.map(item -> Map.of(item.id(), now)).orElse(Map.of()));
        return next;
    }

    /** Stores a judgement. A repeated request, or one that was stored before a crash, changes nothing. */
    synchronized void submit(Judgement judgement) {
        if (seen.contains(judgement.id())) { return; }
        Item item = require(judgement.item());
        logs.apply(item.id()).append(judgement.json(task.text(), item.model(), item.order(judgement.annotator())));
        count(judgement);
        if (task == Task.TREE) {
            items.clear();
            roots.forEach(root -> trees.grow(root, this::done, items));
        }
    }

    /** Opens the annotator's latest record again. */
    synchronized Optional<Judgement> undo(String annotator) {
        Deque<String> past = finished.getOrDefault(annotator, new ArrayDeque<>());
        while (!past.isEmpty() && !items.containsKey(past.getLast())) { past.removeLast(); }
        if (past.isEmpty()) { return Optional.empty(); }
        Judgement last = judgement(past.getLast(), annotator).orElseThrow();
        submit(last.undone(clock.instant()));
        open.add(annotator, last.item(), clock.instant());
        return Optional.of(last);
    }

    /** The annotator's latest judgements, newest first. */
    synchronized List<Judgement> latest(String annotator, int count) {
        Iterable<String> past = () -> finished.getOrDefault(annotator, new ArrayDeque<>()).descendingIterator();
        return StreamSupport.stream(past.spliterator(), false).filter(items::containsKey).limit(count)
                .map(item -> judgement(item, annotator).orElseThrow()).toList();
    }

    /** Number of judgements in each state by annotator. */
    synchronized Map<String, Map<Judgement.State, Long>> annotators() {
        Map<String, Map<Judgement.State, Long>> counts = new TreeMap<>();
        items.keySet().forEach(item -> of(item).forEach(judgement -> counts
                .computeIfAbsent(judgement.annotator(), _ -> new EnumMap<>(Judgement.State.class))
                .merge(judgement.state(), 1L, Long::sum)));
        return counts;
    }
}
