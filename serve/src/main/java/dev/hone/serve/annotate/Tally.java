package dev.hone.serve.annotate;

import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The counts and queues of some records. A judgement changes only the entries of its record, so its cost does not grow with
 * the collection. Bits stand for the records in their order.
 */
final class Tally {
    private final Task task;
    private final int wanted;
    private final boolean keepTruncated;
    private final List<Item> items = new ArrayList<>();
    private final Map<String, Integer> places = new HashMap<>();
    private final BitSet lacking = new BitSet();
    /** The turns of trees, each with the place of its first record. */
    private final Map<Integer, Integer> roots = new HashMap<>();
    private final BitSet turns = new BitSet();
    private final BitSet unsettled = new BitSet();
    private final Map<String, BitSet> judged = new HashMap<>();
    private final Map<String, Map<Judgement.State, Long>> states = new TreeMap<>();
    private final Agreement.Counts agreement;
    private int pairs;

    Tally(Task task, int wanted, boolean keepTruncated) {
        this.task = task;
        this.wanted = wanted;
        this.keepTruncated = keepTruncated;
        this.agreement = new Agreement.Counts(task);
    }

    /** Counts the judgements of a record in the place of its former ones. */
    void update(Item item, List<Judgement> former, List<Judgement> now) {
        if (places.putIfAbsent(item.id(), items.size()) == null) { items.add(item); }
        int place = place(item);
        count(item, place, former, -1);
        lacking.set(place, count(item, place, now, 1) < wanted);
        unsettled.set(place, !Ranking.isSettled(now, wanted));
    }

    /** Returns the number of finished judgements. */
    private int count(Item item, int place, List<Judgement> all, int sign) {
        for (Judgement each : all) {
            judged.computeIfAbsent(each.annotator(), _ -> new BitSet()).set(place, sign > 0);
            states.computeIfAbsent(each.annotator(), _ -> new EnumMap<>(Judgement.State.class)).merge(each.state(),
                    (long) sign, Long::sum);
        }
        List<Judgement> done = all.stream().filter(each -> each.state() == Judgement.State.DONE).toList();
        agreement.add(done, item.answers().size(), sign);
        if (task == Task.RANK && !done.isEmpty()) {
            pairs += sign * Ranking.byPeople(AnswerSet.of(item), item, done).pairs(keepTruncated).size();
        }
        return done.size();
    }

    private BitSet needed(String annotator) {
        BitSet needed = (BitSet) lacking.clone();
        needed.andNot(judged.getOrDefault(annotator, new BitSet()));
        return needed;
    }

    /** Moves a counted record to the end of the tree that has another one. */
    void follow(Item item, Item above) {
        int place = place(item);
        roots.put(place, roots.getOrDefault(place(above), place(above)));
        turns.set(place);
    }

    private int place(Item item) { return Objects.requireNonNull(places.get(item.id())); }

    /** The records that lack a judgement, and have none of this annotator. Only the open turns of trees are sorted. */
    Stream<Item> needing(String annotator) {
        BitSet needed = needed(annotator);
        BitSet open = (BitSet) needed.clone();
        open.and(turns);
        Map<Integer, List<Integer>> below = open.stream().boxed().collect(Collectors.groupingBy(roots::get));
        BitSet first = (BitSet) needed.clone();
        first.andNot(turns);
        below.keySet().forEach(first::set);
        return first.stream().boxed()
                .flatMap(root -> Stream.concat(Stream.of(root), below.getOrDefault(root, List.of()).stream()))
                .filter(needed::get).map(items::get);
    }

    int countNeeding(String annotator) { return needed(annotator).cardinality(); }

    int left() { return lacking.cardinality(); }

    boolean isSettled() { return unsettled.isEmpty(); }

    int pairs() { return pairs; }

    Agreement agreement() { return agreement.result(); }

    /** The number of judgements in each state, for each annotator who has any. */
    Map<String, Map<Judgement.State, Long>> annotators() {
        Map<String, Map<Judgement.State, Long>> copy = new TreeMap<>();
        states.forEach((name, counts) -> {
            if (counts.values().stream().anyMatch(count -> count > 0)) { copy.put(name, Map.copyOf(counts)); }
        });
        return copy;
    }
}
