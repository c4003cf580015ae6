package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.file.Row;
import dev.hone.config.io.RowList;
import dev.hone.decision.ClassSpelling;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Part;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.rating.BinaryLabel;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * The classes of some rows. Spellings that differ only in case, blanks or the form of characters are one class. A row
 * can have several labels, as a list or with separators in one cell.
 */
public final class ClassNames {
    /** What spreadsheets and data frames write for a missing value. */
    private static final Set<String> MISSING = Set.of("nan", "n/a", "#n/a", "<na>", "null", ClassColumns.UNLABELLED);
    private static final Pattern SEPARATOR = Pattern.compile("[,;|，；、]");
    /** The separator of doccano. It does not split a name such as C#. */
    private static final Pattern HASH = Pattern.compile("(?<=\\S)#(?=[^\\s#,;|])");
    private static final Pattern WHOLE = Pattern.compile("(-?\\d{1,18})(?:\\.0+)?");
    private static final Pattern CODE = Pattern.compile("(?i)\\(?(?:[a-z]|-?\\d+|yes|no|maybe)[.)]?");
    private static final Pattern SENTENCE = Pattern.compile("(?s).*(?:\\s.*[.!]|[。！])");
    private static final Pattern ANSWER = Pattern
            .compile("(.*_)?(answer|reply|response)|antwort|antwoord|réponse|respuesta|resposta|risposta|svar|ответ");
    /** Longer names are sentences. */
    private static final int NAME_BYTES = 48;

    private final ClassColumns columns;
    /** Whether a trained model knows its classes only by number, so that the names in a file do not apply. */
    private final boolean numbered;
    private final Pattern separator;
    private final boolean multiLabel;
    private final boolean answers;
    /** Whether a cell is one name, even if it has separators. */
    private final boolean whole;
    private final List<String> names = new ArrayList<>();
    /** By name, and by {@link ClassSpelling#key}. */
    private final Map<String, Integer> indices = new HashMap<>();
    private final int[] counts;

    /**
     * @param known the classes of a trained model. If it has all classes of the rows, they keep their order.
     * @param knownMultiLabel whether that model gives several labels
     */
    public ClassNames(ClassColumns columns, List<Sample> rows, List<String> known, boolean knownMultiLabel) {
        this.columns = columns;
        this.numbered = !known.isEmpty() && known.stream().allMatch(name -> name.matches("-?\\d+"))
                && !rows.stream().map(columns::cell).allMatch(cell -> known.contains(cell) || isMissing(cell));
        Map<String, Integer> cells = new LinkedHashMap<>();
        rows.forEach(row -> cells.merge(cell(row), 1, Integer::sum));
        known.forEach(this::add);
        List<String> given = cells.keySet().stream().filter(cell -> !isMissing(cell)).toList();
        boolean kept = !knownMultiLabel && !given.isEmpty() && given.stream().allMatch(cell -> index(cell) >= 0);
        boolean lists = !kept && given.stream().anyMatch(cell -> list(cell).isPresent());
        boolean hashes = known.stream().noneMatch(HASH.asPredicate())
                && (partsRecur(given, HASH, columns.namesClasses()) || (columns.several() || knownMultiLabel)
                        && given.stream().anyMatch(HASH.asPredicate())
                        && given.stream().noneMatch(SEPARATOR.asPredicate()));
        this.separator = hashes ? HASH : SEPARATOR;
        boolean joined = partsRecur(given, separator, columns.namesClasses());
        boolean sentences = !columns.namesClasses() && !lists && !joined
                && given.stream().mapToInt(cell -> cell.getBytes(StandardCharsets.UTF_8).length).average()
                        .orElse(0) > NAME_BYTES;
        this.whole = kept || sentences || !columns.several() && !knownMultiLabel && !joined;
        this.multiLabel = !kept && (columns.several() || knownMultiLabel && !sentences
                || given.stream().anyMatch(cell -> names(cell).size() != 1));
        this.answers = sentences || !multiLabel && !columns.namesClasses()
                && (2 * cells.values().stream().filter(count -> count == 1).count() > cells.size()
                        || areReplies(given));
        List<String> found = given.stream().flatMap(cell -> names(cell).stream()).toList();
        if (!found.stream().allMatch(name -> index(name) >= 0)) { replaceNames(found, storedNumbers(rows)); }
        this.counts = new int[names.size()];
        cells.forEach((cell, count) -> indices(cell).forEach(index -> counts[index] += count));
    }

    /**
     * Whether short cells that several rows share are answers. They are if they end like sentences, or if their column is
     * named like an answer. Yes and no, numbers and the letters of choices are classes.
     */
    private boolean areReplies(List<String> cells) {
        boolean asked = !columns.isPair()
                && (Part.QUESTION.isNamed(columns.text()) && Part.COMPLETION.isNamed(columns.label())
                        || ANSWER.matcher(Part.english(columns.label())).matches());
        long replies = cells.stream()
                .filter(cell -> BinaryLabel.of(StringNode.valueOf(cell)).isEmpty() && !CODE.matcher(cell).matches())
                .filter(cell -> asked || SENTENCE.matcher(cell).matches()).count();
        return 2 * replies > cells.size();
    }

    private String cell(Sample row) {
        String named = columns.cell(row);
        return numbered && !named.equals(ClassColumns.UNLABELLED) ? columns.rawCell(row) : named;
    }

    private void add(String name) {
        indices.put(name, names.size());
        indices.putIfAbsent(ClassSpelling.key(name), names.size());
        names.add(name);
    }

    /** The number under which a Parquet file stores each class, by its {@link ClassSpelling#key}. */
    private Map<String, Long> storedNumbers(List<Sample> rows) {
        Map<String, Long> numbers = new HashMap<>();
        for (Sample row : rows) {
            String stored = columns.rawCell(row);
            if (!stored.equals(cell(row)) && stored.matches("\\d{1,9}")) {
                numbers.putIfAbsent(ClassSpelling.key(cell(row)), Long.valueOf(stored));
            }
        }
        return numbers;
    }

    /** A class has its first spelling. Numbers are sorted by value, also those behind names, so the outputs match the data. */
    private void replaceNames(List<String> found, Map<String, Long> numbers) {
        Map<String, String> spellings = new TreeMap<>(Comparator
                .<String>comparingLong(key -> numbers.getOrDefault(key,
                        WHOLE.matcher(key).matches() ? Long.parseLong(key) : Long.MAX_VALUE))
                .thenComparing(Comparator.naturalOrder()));
        found.forEach(
                name -> spellings.putIfAbsent(ClassSpelling.key(name), answers ? name : ClassSpelling.tidy(name)));
        names.clear();
        indices.clear();
        spellings.values().forEach(this::add);
    }

    private boolean isMissing(String cell) {
        return !names.contains(cell)
                && (ClassSpelling.key(cell).isEmpty() || MISSING.contains(ClassSpelling.key(cell)));
    }

    /** Label Studio writes several labels as {@code {"choices": […]}}, and a taxonomy's labels as lists of their parents. */
    static JsonNode choices(JsonNode value) {
        JsonNode taxonomy = (value.isArray() && value.size() == 1 ? value.path(0) : value).path("taxonomy");
        if (taxonomy.isArray()) {
            return JsonText.MAPPER.valueToTree(taxonomy.valueStream()
                    .map(path -> path.valueStream().map(name -> name.asString("")).collect(Collectors.joining(" > ")))
                    .toList());
        }
        return value.size() == 1 && value.path("choices").isArray() ? value.path("choices") : value;
    }

    private Optional<List<String>> list(String cell) {
        return JsonText.container(cell).map(ClassNames::choices)
                .filter(value -> value.isArray() && value.valueStream().allMatch(JsonNode::isValueNode))
                .map(value -> value.valueStream().filter(name -> !name.isNull()).map(JsonNode::asString).toList())
                .map(ClassNames::positions);
    }

    /** A list of 0 and 1 with a repeated value marks the labels by their positions. */
    private static List<String> positions(List<String> values) {
        boolean marks = values.size() > 2
                && values.stream().allMatch(value -> ClassSpelling.tidy(value).matches("[01]"));
        return marks
                ? IntStream.range(0, values.size()).filter(i -> ClassSpelling.tidy(values.get(i)).equals("1"))
                        .mapToObj(Integer::toString).toList()
                : values;
    }

    /**
     * Whether separators join labels. Then the parts are no more than their combinations, or a part also occurs alone. A
     * class such as "Cards, lost or stolen" has parts that occur nowhere else.
     *
     * @param ofClasses false if the cells may be answers, such as "Yes" and "Yes, on Mondays"
     */
    private static boolean partsRecur(List<String> cells, Pattern separator, boolean ofClasses) {
        Set<String> keys = cells.stream().map(ClassSpelling::key).collect(Collectors.toSet());
        List<String> joined = keys.stream().filter(key -> separator.matcher(key).find()).toList();
        Set<String> parts = joined.stream().flatMap(separator::splitAsStream).map(String::strip)
                .collect(Collectors.toSet());
        long alone = parts.stream().filter(keys::contains).count();
        return !joined.isEmpty() && (parts.size() <= joined.size() || ofClasses && 2 * alone >= parts.size());
    }

    private List<String> names(String cell) {
        if (isMissing(cell)) { return List.of(); }
        if (whole && index(cell) >= 0) { return List.of(cell); }
        return list(cell).orElseGet(() -> whole ? List.of(cell) : List.of(separator.split(cell))).stream()
                .map(String::strip).filter(name -> !isMissing(name)).toList();
    }

    private IntStream indices(String cell) {
        return names(cell).stream().mapToInt(this::index).filter(index -> index >= 0).distinct().sorted();
    }

    /** In the order of a model's outputs. */
    public List<String> names() { return Collections.unmodifiableList(names); }

    /** The number of rows that have a class. */
    public int count(int index) { return counts[index]; }

    /** Whether a row can have any number of labels. */
    public boolean isMultiLabel() { return multiLabel; }

    /** Whether the classes are the answers of a FAQ. They keep their exact text. */
    public boolean areAnswers() { return answers; }

    /** The index of a class, or -1. */
    public int index(String name) {
        Integer exact = indices.get(name);
        return exact != null ? exact : indices.getOrDefault(ClassSpelling.key(name), -1);
    }

    /** The names in a row, as it writes them. */
    public List<String> written(Sample row) { return names(cell(row)); }

    /**
     * Leaves out the rows without a class. A placeholder such as {@code nan} gives a warning. With several labels, such a
     * row has none of them, and stays.
     *
     * @throws DataException for an empty cell, unless bad rows are skipped
     */
    public Dataset labelled(Dataset all, boolean skipBadRows) {
        if (multiLabel) { return all; }
        List<String> problems = new ArrayList<>(all.skipped().examples());
        IntStream.Builder usable = IntStream.builder();
        for (int i = 0; i < all.size(); i++) {
            Sample row = all.samples().get(i);
            String cell = cell(row);
            if (!names(cell).isEmpty()) {
                usable.add(i);
                continue;
            }
            BadRowException bad = new BadRowException(row.origin(), "found "
                    + (cell.isEmpty() ? "no " + columns.label() : "the " + columns.label() + " " + cell)
                    + ", expected the name of a class");
            if (cell.isEmpty() && !skipBadRows) { throw bad; }
            if (problems.size() < Dataset.Skipped.EXAMPLES) { problems.add(bad.problem()); }
        }
        List<Sample> samples = RowList.part(all.samples(), usable.build().toArray());
        if (samples.isEmpty()) {
            throw new DataException(
                    "no row has a class in the column " + columns.label() + "; the first: " + problems.getFirst());
        }
        return new Dataset(samples, all.mapping(),
                new Dataset.Skipped(all.skipped().rows() + all.size() - samples.size(), problems));
    }

    /** The beginning of a text, in one line. */
    public static String excerpt(String text) { return Row.excerpt(text, 60); }
}
