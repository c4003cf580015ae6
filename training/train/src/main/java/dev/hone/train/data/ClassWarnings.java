package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.tokenizer.Tokenizer;

/** Warnings about the rows of a classifier. Each names the first rows that it is about. */
public final class ClassWarnings {
    private static final int NAMED_ROWS = 3;
    private static final int TOKENIZED_ROWS = 1000;
    /** Emoji and rare names stay below this share of unknown tokens. */
    private static final double MOST_UNKNOWN = 0.05;

    private ClassWarnings() {}

    public static List<String> of(ClassNames classes, List<Sample> rows) {
        return Stream.of(emptyTexts(classes, rows), singleRows(classes, rows), conflicts(classes, rows))
                .flatMap(Optional::stream).toList();
    }

    /** Warns if the tokenizer replaces much of the texts by its token for unknown text. */
    public static Optional<String> unknownTokens(List<Sample> rows, Tokenizer tokenizer) {
        OptionalInt unknown = tokenizer.vocabulary().unk();
        // Byte-level tokenizers read any text, and name their end token for this role.
        if (unknown.isEmpty() || unknown.equals(tokenizer.vocabulary().eos())) { return Optional.empty(); }
        record Count(Sample row, long unknown, long all) {}
        List<Count> counts = RowList.spaced(rows, TOKENIZED_ROWS).stream().map(row -> {
            int[] ids = tokenizer
                    .encode(tokenizer.longTexts().start(row.prompt().text() + "\n" + ClassColumns.text(row), 1));
            return new Count(row, IntStream.of(ids).filter(id -> id == unknown.getAsInt()).count(), ids.length);
        }).toList();
        double share = counts.stream().mapToDouble(Count::unknown).sum()
                / Math.max(1, counts.stream().mapToLong(Count::all).sum());
        return counts.stream().filter(_ -> share >= MOST_UNKNOWN).max(Comparator.comparingLong(Count::unknown))
                .map(worst -> String.format(Locale.ROOT,
                        "%.0f %% of the tokens are unknown to the model, so different texts look alike to it; see %s."
                                + " Use a model for their language, such as the multilingual"
                                + " sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2",
                        100 * share, worst.row().origin()));
    }

    private static Optional<String> emptyTexts(ClassNames classes, List<Sample> rows) {
        Predicate<Sample> isEmpty = row -> ClassColumns.text(row).isBlank();
        long empty = rows.stream().filter(isEmpty).count();
        return empty == 0
                ? Optional.empty()
                : Optional.of((empty == 1 ? "1 row has" : empty + " rows have") + " an empty text: "
                        + first(rows.stream().filter(isEmpty), classes)
                        + ". Remove such rows, because they teach nothing");
    }

    /** The places of the first rows, each with its class. */
    static String first(Stream<Sample> rows, ClassNames classes) {
        return rows.limit(NAMED_ROWS)
                .map(row -> row.origin() + " (" + ClassNames.excerpt(String.join(", ", classes.written(row))) + ")")
                .collect(Collectors.joining(", "));
    }

    private static Optional<String> singleRows(ClassNames classes, List<Sample> rows) {
        long single = IntStream.range(0, classes.names().size()).filter(k -> classes.count(k) == 1).count();
        if (single == 0 || classes.areAnswers()) { return Optional.empty(); }
        Stream<Sample> alone = rows.stream()
                .filter(row -> classes.written(row).stream().anyMatch(name -> classes.count(classes.index(name)) == 1));
        return Optional.of((single == 1 ? "1 class has" : single + " classes have")
                + " only one row, which is too few to test a class: "
                + first(alone, classes) + ". Add rows, or correct a misspelled name");
    }

    private static Optional<String> conflicts(ClassNames classes, List<Sample> rows) {
        record Seen(int row, Set<Integer> labels) {}
        Map<List<UUID>, Seen> seen = new HashMap<>();
        List<String> examples = new ArrayList<>();
        int conflicts = 0;
        for (int i = 0; i < rows.size(); i++) {
            Sample row = rows.get(i);
            Seen own = new Seen(i,
                    classes.written(row).stream().map(classes::index).collect(Collectors.toUnmodifiableSet()));
            Seen earlier = seen.putIfAbsent(
                    List.of(PromptGroups.digest(row.prompt()), PromptGroups.digest(row.answers().getFirst())), own);
            if (earlier != null && !earlier.labels.equals(own.labels) && conflicts++ < NAMED_ROWS) {
                examples.add(first(Stream.of(rows.get(earlier.row), row), classes));
            }
        }
        return conflicts == 0
                ? Optional.empty()
                : Optional.of(
                        (conflicts == 1 ? "1 row repeats" : conflicts + " rows repeat") + " a text with another label: "
                                + String.join("; ", examples)
                                + ". Keep one label, or give all labels of a text in one row, as a list");
    }
}
