package dev.hone.serve.annotate;

import module java.base;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.serve.ApiException;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.SyncedLog;

/**
 * The records with their judgements. Each change is in the log before it counts. Records are handed out so that each is
 * annotated by as many people as wanted; a record that somebody has open is given to others only if more people are
 * needed, if they take it over, or after ten minutes.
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
    /** The finished judgements that later ones have replaced, by the ids of these. */
    private final Map<String, Judgement> replaced = new HashMap<>();
    private long version;

    /** The records from which an annotator takes the next one. {@code HELD} adds those that others have open. */
    enum Queue {
        OPEN, HELD, DRAFT, SKIPPED
    }

    Annotations(Task task, AnnotationSettings settings, InstantSource clock, Function<String, SyncedLog> logs,
            OpenRecords open, List<Judgement> former) {
        this.task = task;
        this.wanted = settings.rules().annotatorsPerRecord();
        this.trees = new Trees(settings);
        this.clock = clock;
        this.logs = logs;
        this.open = open;
        former.forEach(this::count);
    }

    private void count(Judgement judgement) {
        seen.add(judgement.id());
        version++;
        judgement(judgement.item(), judgement.annotator()).filter(former -> former.state() == Judgement.State.DONE)
                .ifPresent(former -> replaced.put(judgement.id(), former));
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

    synchronized boolean has(String id) { return items.containsKey(id); }

    synchronized Item require(String id) { return Optional.ofNullable(items.get(id)).orElseThrow(() -> missing(id)); }

    static ApiException missing(String id) { return ApiException.notFound("there is no record '" + id + "' any more"); }

    synchronized List<Integer> order(Item item, String annotator) { return open.order(item, annotator); }

    /** Number of records that still need an annotator. */
    synchronized int left() {
        return (int) items.values().stream().filter(item -> done(item.id()).size() < wanted).count();
    }

    /** Whether enough people have finished or skipped each record. */
    synchronized boolean isSettled() {
        return items.keySet().stream().allMatch(item -> Ranking.isSettled(of(item), wanted));
    }

    /** Whether somebody has opened a record that lacks judgements. */
    synchronized boolean isBeingRated() {
        open.expire(clock.instant());
        return items.keySet().stream().anyMatch(item -> open.isOpen(item) && done(item).size() < wanted);
    }

    /** The number of records that need this annotator, including those that others have open. */
    synchronized long needing(String annotator) {
        return items.keySet().stream().filter(item -> isIn(Queue.HELD, item, annotator)).count();
    }

    private boolean isIn(Queue queue, String item, String annotator) {
        Optional<Judgement.State> state = judgement(item, annotator).map(Judgement::state);
        return switch (queue) {
            case DRAFT -> state.equals(Optional.of(Judgement.State.DRAFT));
            case SKIPPED -> state.equals(Optional.of(Judgement.State.SKIPPED));
            case HELD -> state.isEmpty() && done(item).size() < wanted;
            case OPEN -> state.isEmpty()
                    && done(item).size() + (open.isOpen(item, annotator) ? 0 : open.others(item, annotator)) < wanted;
        };
    }

    /** Selects the next record for an annotator and keeps it for them. */
    synchronized Optional<Item> next(String annotator, Queue queue) {
        Instant now = clock.instant();
        open.expire(now);
        Optional<Item> next = items.values().stream().filter(item -> isIn(queue, item.id(), annotator)).findFirst();
        open.set(annotator, next.map(item -> Map.of(item.id(), now)).orElse(Map.of()));
        return next;
    }

    /**
     * Stores a judgement. A repeated request, or one that was stored before a crash, changes nothing.
     *
     * @param replaces the id of the judgement that the client has seen, or an empty text for none. If a client does not
     *         send it, only a finished judgement replaces a finished one
     */
    synchronized void submit(Judgement judgement, Optional<String> replaces) {
        if (seen.contains(judgement.id())) { return; }
        boolean stale = judgement(judgement.item(), judgement.annotator())
                .filter(former -> former.state() != Judgement.State.SKIPPED)
                .filter(former -> replaces.map(id -> !id.equals(former.id()))
                        .orElse(former.state() == Judgement.State.DONE && judgement.state() != Judgement.State.DONE))
                .isPresent();
        if (stale) {
            throw ApiException.of(409, "You have already stored that record in another window, and that entry stays."
                    + " To change it, open it under My latest records.").code("stale_record");
        }
        store(judgement);
    }

    private void store(Judgement judgement) {
        Item item = require(judgement.item());
        logs.apply(item.id()).append(judgement.json(task.text(), item.model(), order(item, judgement.annotator())));
        count(judgement);
        if (task == Task.TREE) {
            items.clear();
            roots.forEach(root -> trees.grow(root, this::done, items));
        }
    }

    /** Opens the annotator's latest record again. A judgement that the latest one has replaced counts again. */
    synchronized Optional<Judgement> undo(String annotator) {
        Deque<String> past = finished.getOrDefault(annotator, new ArrayDeque<>());
        while (!past.isEmpty() && !items.containsKey(past.getLast())) { past.removeLast(); }
        if (past.isEmpty()) { return Optional.empty(); }
        Judgement last = judgement(past.getLast(), annotator).orElseThrow();
        store(last.undone(clock.instant()));
        Optional<Judgement> former = Optional.ofNullable(replaced.get(last.id()));
        former.ifPresent(each -> store(each.repeated(Judgement.State.DONE, clock.instant())));
        open.add(annotator, last.item(), clock.instant());
        return Optional.of(former.orElse(last));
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
