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
 * needed, if they take it over, or after ten minutes.
 */
final class Annotations {
    private final Task task;
    private final int wanted;
    private final InstantSource clock;
    /** The log for each record. */
    private final Function<String, SyncedLog> logs;
    private final SequencedMap<String, Item> items = new LinkedHashMap<>();
    private final Trees trees;
    /** The records from which those of {@link Task#TREE} grow. */
    private final List<Item> roots = new ArrayList<>();
    private final Judgements judgements = new Judgements();
    private final OpenRecords open;
    /** Records that an annotator has finished, for undo. */
    private final Map<String, SequencedSet<String>> finished = new HashMap<>();
    /** By annotator and state, the drafts and the skipped records, from the one that has waited longest. */
    private final Map<List<Object>, SequencedSet<String>> postponed = new HashMap<>();
    /** What an annotator has taken back, by annotator and record. It is offered again. */
    private final Map<List<String>, Judgement> undone = new HashMap<>();
    /** The records whose judgements have changed since {@link #takeChanged}. */
    private final Set<String> changed = new LinkedHashSet<>();
    private final boolean keepTruncated;
    private Tally tally;
    private boolean pruned;
    private final Set<String> seen = new HashSet<>();
    /** The finished judgements that later ones have replaced, by the ids of these. */
    private final Map<String, Judgement> replaced = new HashMap<>();

    /** The records from which an annotator takes the next one. {@code HELD} adds those that others have open. */
    enum Queue {
        OPEN, HELD, DRAFT, SKIPPED
    }

    Annotations(Task task, AnnotationSettings settings, InstantSource clock, Function<String, SyncedLog> logs,
            OpenRecords open, List<Judgement> former) {
        this.task = task;
        this.wanted = settings.rules().annotatorsPerRecord();
        this.keepTruncated = settings.keepTruncated();
        this.tally = new Tally(task, wanted, keepTruncated);
        this.trees = new Trees(settings);
        this.clock = clock;
        this.logs = logs;
        this.open = open;
        former.forEach(this::count);
    }

    private void count(Judgement judgement) {
        seen.add(judgement.id());
        String id = judgement.item();
        List<Judgement> before = of(id);
        judgement(id, judgement.annotator()).ifPresent(former -> {
            postponed(former.annotator(), former.state()).remove(id);
            if (former.state() == Judgement.State.DONE) { replaced.put(judgement.id(), former); }
        });
        judgements.add(judgement);
        changed.add(id);
        Optional.ofNullable(items.get(id)).ifPresent(item -> tally.update(item, before, of(id)));
        past(judgement.annotator()).remove(id);
        undone.remove(List.of(judgement.annotator(), id));
        switch (judgement.state()) {
            case UNDONE -> undone.put(List.of(judgement.annotator(), id), judgement);
            case DRAFT, SKIPPED -> postponed(judgement.annotator(), judgement.state()).add(id);
            case DONE -> {
            }
        }
        if (judgement.state() != Judgement.State.UNDONE) { past(judgement.annotator()).add(id); }
    }

    private SequencedSet<String> past(String annotator) {
        return finished.computeIfAbsent(annotator, _ -> new LinkedHashSet<>());
    }

    private SequencedSet<String> postponed(String annotator, Judgement.State state) {
        return postponed.computeIfAbsent(List.of(annotator, state), _ -> new LinkedHashSet<>());
    }

    /** Counts anew, after records have gone or moved. */
    private void recount() {
        tally = new Tally(task, wanted, keepTruncated);
        items.values().forEach(item -> tally.update(item, List.of(), of(item.id())));
    }

    /** Adds records; those with the same content exist once. */
    synchronized void add(Collection<Item> more) {
        if (task == Task.TREE) {
            roots.addAll(more);
            more.forEach(this::plant);
        } else {
            more.forEach(this::include);
        }
    }

    private boolean include(Item item) {
        boolean isNew = items.putIfAbsent(item.id(), item) == null;
        if (isNew) { tally.update(item, List.of(), of(item.id())); }
        return isNew;
    }

    private void plant(Item root) { if (include(root)) { grow(root); } }

    /** Adds the records for the turns that follow a record. */
    private void grow(Item item) {
        for (Item child : trees.children(item, this::done)) {
            if (!include(child)) { continue; }
            tally.follow(child, item);
            changed.add(child.id()); // a turn that returns brings its rows back
            grow(child);
        }
    }

    /** Removes records that a former model wrote and nobody has looked at. */
    synchronized int retire(String model) {
        int before = items.size();
        items.values().removeIf(item -> item.model().equals(model) && of(item.id()).isEmpty()
                && !open.isOpen(item.id()));
        if (items.size() < before) { recount(); }
        return before - items.size();
    }

    synchronized List<Item> items() { return List.copyOf(items.values()); }

    synchronized int size() { return items.size(); }

    synchronized Optional<Item> find(String id) { return Optional.ofNullable(items.get(id)); }

    /** The ids of the records whose judgements have changed since the last call. */
    synchronized List<String> takeChanged() {
        List<String> ids = List.copyOf(changed);
        changed.clear();
        return ids;
    }

    private List<Judgement> of(String item) { return judgements.all(item); }

    /** Finished judgements of a record. */
    synchronized List<Judgement> done(String item) {
        return judgements.done(item);
    }

    synchronized Optional<Judgement> judgement(String item, String annotator) {
        return of(item).stream().filter(each -> each.annotator().equals(annotator)).findFirst();
    }

    /** What a record's form begins with: the annotator's judgement, or else the one that they have taken back. */
    synchronized Optional<Judgement> entered(String item, String annotator) {
        return judgement(item, annotator).or(() -> Optional.ofNullable(undone.get(List.of(annotator, item))));
    }

    synchronized boolean has(String id) { return items.containsKey(id); }

    synchronized Item require(String id) { return Optional.ofNullable(items.get(id)).orElseThrow(() -> missing(id)); }

    static ApiException missing(String id) { return ApiException.notFound("there is no record '" + id + "' any more"); }

    synchronized List<Integer> order(Item item, String annotator) { return open.order(item, annotator); }

    /** Number of records that still need an annotator. */
    synchronized int left() { return tally.left(); }

    synchronized int pairs() { return tally.pairs(); }

    synchronized Agreement agreement() { return tally.agreement(); }

    /** Whether enough people have finished or skipped each record. */
    synchronized boolean isSettled() {
        return tally.isSettled();
    }

    /** Whether somebody has opened a record that lacks judgements. */
    synchronized boolean isBeingRated() {
        open.expire(clock.instant());
        return open.all().anyMatch(item -> items.containsKey(item) && done(item).size() < wanted);
    }

    /** The number of records that need this annotator, including those that others have open. */
    synchronized long needing(String annotator) {
        return tally.countNeeding(annotator);
    }

    private Stream<Item> queue(Queue queue, String annotator) {
        return switch (queue) {
            case DRAFT, SKIPPED ->
                postponed(annotator, Judgement.State.valueOf(queue.name())).stream().flatMap(id -> find(id).stream());
            case HELD -> tally.needing(annotator);
            case OPEN -> tally.needing(annotator)
                    .filter(item -> open.isOpen(item.id(), annotator)
                            || done(item.id()).size() + open.others(item.id(), annotator) < wanted);
        };
    }

    /** Selects the next record for an annotator and keeps it for them. */
    synchronized Optional<Item> next(String annotator, Queue queue) {
        Instant now = clock.instant();
        open.expire(now);
        Optional<Item> next = queue(queue, annotator).findFirst();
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
        boolean surplus = task != Task.REVIEW && judgement.state() == Judgement.State.DONE
                && done(judgement.item()).size() >= wanted
                && done(judgement.item()).stream().noneMatch(each -> each.annotator().equals(judgement.annotator()));
        if (surplus) { // it could cancel the rating of the person who has taken the record over
            store(judgement.repeated(Judgement.State.DRAFT, clock.instant()));
            throw ApiException.of(409, "Somebody else has finished that record meanwhile, and their rating counts."
                    + " Your entry is among your drafts.").code("taken_over");
        }
        store(judgement);
    }

    private void store(Judgement judgement) {
        Item item = require(judgement.item());
        logs.apply(item.id()).append(judgement.json(task.text(), item.model(), order(item, judgement.annotator())));
        List<Judgement> before = done(item.id());
        count(judgement);
        if (task != Task.TREE) { return; }
        if (done(item.id()).containsAll(before)) {
            grow(item);
        } else { // the turns below a withdrawn one go too, unless another conversation leads to them
            items.clear();
            recount();
            roots.forEach(this::plant);
            pruned = true;
        }
    }

    /** Whether a turn of a tree was withdrawn since the last call. */
    synchronized boolean takePruned() {
        boolean was = pruned;
        pruned = false;
        return was;
    }

    /** Opens the annotator's latest record again. A judgement that the latest one has replaced counts again. */
    synchronized Optional<Judgement> undo(String annotator) {
        SequencedSet<String> past = past(annotator);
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
        return past(annotator).reversed().stream().filter(items::containsKey).limit(count)
                .map(item -> judgement(item, annotator).orElseThrow()).toList();
    }

    /** Number of judgements in each state by annotator. */
    synchronized Map<String, Map<Judgement.State, Long>> annotators() {
        return tally.annotators();
    }
}
