package dev.hone.text.annotation;

import module java.base;

/** The judgements that count: each annotator's latest one of a record. Not thread-safe. */
public final class Judgements {
    private final Map<String, Map<String, Judgement>> byItem = new HashMap<>();

    /** Applies the next row of the log. */
    public void add(Judgement judgement) {
        Map<String, Judgement> byAnnotator = byItem.computeIfAbsent(judgement.item(), _ -> new LinkedHashMap<>());
        if (judgement.state() == Judgement.State.UNDONE) {
            byAnnotator.remove(judgement.annotator());
        } else {
            byAnnotator.put(judgement.annotator(), judgement);
        }
    }

    /** The judgements of a record by annotator, including drafts. */
    public Map<String, Judgement> of(String item) { return byItem.getOrDefault(item, Map.of()); }

    /** The finished judgements of a record. */
    public List<Judgement> done(String item) {
        return of(item).values().stream().filter(judgement -> judgement.state() == Judgement.State.DONE).toList();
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
