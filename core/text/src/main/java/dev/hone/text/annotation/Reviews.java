package dev.hone.text.annotation;

import module java.base;

/**
 * The reviews in the folder of a recorder. A review is a {@link Judgement} whose text is the right answer. Its text is
 * empty if the reviewer has rejected the correction without naming another answer. The majority of the reviewers decides,
 * and a tie rejects the correction.
 */
public final class Reviews {
    /** The annotator of the classes that reviewers have chosen for records without a correction. */
    private static final String REVIEWERS = "review";
    private static final String CLASS_OF = "class of ";

    private final Judgements reviews = new Judgements();

    Reviews() {}

    void add(Judgement review) { reviews.add(review); }

    /** The item of the reviews that choose the class of a record without a correction. */
    public static String classItem(String record) { return CLASS_OF + record; }

    /** A judgement with the text that its reviews have decided. A rejected correction has no text. */
    Judgement apply(Judgement judgement) {
        return decision(judgement.id()).map(judgement::withText).orElse(judgement);
    }

    /** The classes that reviewers have chosen for records without a correction, as corrections. */
    Stream<Judgement> chosenClasses() {
        return reviews.items().stream().filter(item -> item.startsWith(CLASS_OF)).sorted()
                .flatMap(item -> decision(item).filter(text -> !text.isEmpty()).stream()
                        .map(text -> new Judgement(item, item.substring(CLASS_OF.length()), REVIEWERS, Instant.EPOCH,
                                Judgement.State.DONE, List.of(), false, text, List.of(), 0)));
    }

    /** Empty if the item has no review. */
    private Optional<String> decision(String item) {
        List<Judgement> done = reviews.done(item);
        if (done.isEmpty()) { return Optional.empty(); }
        Map<String, Long> votes = done.stream().collect(Collectors.groupingBy(Judgement::text, Collectors.counting()));
        return Optional.of(votes.entrySet().stream().filter(vote -> 2 * vote.getValue() > done.size())
                .map(Map.Entry::getKey).findFirst().orElse(""));
    }
}
