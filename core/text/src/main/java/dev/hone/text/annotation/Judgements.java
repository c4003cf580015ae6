package dev.hone.text.annotation;

import module java.base;

/** The judgements that count: each annotator's latest one of a record. Not thread-safe. */
public final class Judgements {
    private final Map<String, List<Judgement>> byItem = new HashMap<>();

    /** Applies the next row of the log. */
    public void add(Judgement judgement) { byItem.put(judgement.item(), with(all(judgement.item()), judgement)); }

    /** The judgements of a record after the next row of the log. */
    public static List<Judgement> with(List<Judgement> former, Judgement next) {
        List<Judgement> all = new ArrayList<>(former);
        int place = all.stream().map(Judgement::annotator).toList().indexOf(next.annotator());
        if (place < 0) {
            all.add(next);
        } else {
            all.set(place, next);
        }
        all.removeIf(each -> each.state() == Judgement.State.UNDONE);
        return List.copyOf(all);
    }

    Set<String> items() { return byItem.keySet(); }

    /** The judgements of a record, including drafts. */
    public List<Judgement> all(String item) { return byItem.getOrDefault(item, List.of()); }

    /** The finished judgements of a record. */
    public List<Judgement> done(String item) { return done(all(item)); }

    private static List<Judgement> done(List<Judgement> all) {
        return all.stream().filter(judgement -> judgement.state() == Judgement.State.DONE).toList();
    }

    /** Whether more than half of a record's finished judgements call all answers bad. */
    public static boolean allBad(List<Judgement> done) {
        return 2 * done.stream().filter(Judgement::allBad).count() > done.size();
    }

    /** The finished judgements that count for a recorded reply: its corrections, or else its ratings. */
    public static List<Judgement> deciding(List<Judgement> all) {
        List<Judgement> done = done(all);
        List<Judgement> corrections = done.stream().filter(Judgement::corrects).toList();
        return corrections.isEmpty() ? done : corrections;
    }

    /**
     * The mean label of each answer; empty if nobody labelled them.
     *
     * @param labels for each judgement, one label for each answer, or none
     */
    public static List<Double> means(Stream<List<Double>> labels, int answers) {
        List<List<Double>> all = labels.filter(each -> each.size() == answers).toList();
        return all.isEmpty()
                ? List.of()
                : IntStream.range(0, answers)
                        .mapToObj(i -> all.stream().mapToDouble(each -> each.get(i)).average().orElseThrow()).toList();
    }
}
