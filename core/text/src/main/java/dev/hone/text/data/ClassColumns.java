package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/** The columns of rows that have a text and the name of its class. */
public record ClassColumns(String text, String label) {
    private static final List<String> TEXTS = List.of("text", "sentence", "content", "utterance", "review", "message",
            "comment", "ticket", "body", "description");
    private static final List<String> LABELS = List.of("label_text", "label_name", "label", "class", "category",
            "intent",
            "sentiment", "emotion");
    private static final int LONGEST_NAME = 100;

    /**
     * Finds the columns in the first rows of some files. The roles {@code completion} and {@code label} name them.
     *
     * @param certain whether the model can only classify. Numbers are then names too, and two columns can have any names.
     */
    public static Optional<ClassColumns> find(List<String> inputs, ReadOptions options, boolean certain) {
        Map<String, String> named = options.columns().parts();
        if (!Set.of("prompt", "completion", "label").containsAll(named.keySet())) { return Optional.empty(); }
        List<Row> rows = SchemaDetector.firstRows(inputs, options);
        if (rows.isEmpty()) { return Optional.empty(); }
        SampledColumns columns = new SampledColumns(rows);
        if (named.containsKey("prompt") && named.containsKey("completion")) {
            return certain && named.getOrDefault("label", named.get("completion")).equals(named.get("completion"))
                    ? Optional.of(new ClassColumns(named.get("prompt"), named.get("completion")))
                    : Optional.empty();
        }
        Optional<String> label = Optional.ofNullable(named.get("label")).or(() -> LABELS.stream()
                .flatMap(name -> columns.named(name).stream()).filter(column -> hasNames(columns, column, certain))
                .findFirst());
        Optional<String> text = Optional.ofNullable(named.getOrDefault("completion", named.get("prompt")))
                .or(() -> TEXTS.stream().flatMap(name -> columns.named(name).stream()).findFirst());
        List<String> rest = new ArrayList<>(columns.all());
        Stream.concat(label.stream(), text.stream()).forEach(rest::remove);
        rest.removeIf(column -> Part.english(column).matches("|(.*_)?(id|idx|index)"));
        if (certain && label.isEmpty() && rest.size() == (text.isPresent() ? 1 : 2)) {
            label = rest.stream().filter(column -> hasNames(columns, column, true)).min(Comparator.comparingInt(
                    column -> columns.values(column).distinct().mapToInt(value -> value.toString().length()).sum()));
            label.ifPresent(rest::remove);
        }
        if (text.isEmpty() && rest.size() == 1) { text = Optional.of(rest.removeFirst()); }
        if (text.isEmpty() || label.isEmpty() || !columns.fits(text.get(), JsonNode::isValueNode)) {
            return Optional.empty();
        }
        boolean dialogue = rest.stream().anyMatch(column -> Stream
                .of(Part.TASK, Part.QUESTION, Part.COMPLETION, Part.CHOSEN, Part.MESSAGES)
                .anyMatch(part -> part.isNamed(column)));
        return dialogue && !certain ? Optional.empty() : Optional.of(new ClassColumns(text.get(), label.get()));
    }

    private static boolean hasNames(SampledColumns columns, String column, boolean numbers) {
        List<JsonNode> values = columns.values(column).toList();
        List<JsonNode> numeric = values.stream().filter(SampledColumns::isNumber).toList();
        return !values.isEmpty()
                && values.stream().allMatch(value -> value.isValueNode() && value.asString().length() <= LONGEST_NAME)
                && (2 * numeric.size() < values.size()
                        || numbers && numeric.stream().allMatch(value -> value.asDouble(0.5) % 1 == 0));
    }

    /**
     * Reads the texts. {@link #name} gives their classes.
     *
     * @throws DataException for a row without a class, unless the options skip bad rows
     */
    public Dataset read(List<String> inputs, ReadOptions options) {
        Columns columns = new Columns(Map.of("text", text), Map.of("label", label), "");
        Dataset all = Dataset.read(inputs, options.withKind(DataKind.DEMONSTRATIONS).withColumns(columns)
                .withDialogueFormat(DialogueFormat.NONE)
                .withFields(Stream.concat(Stream.of(label), options.fields().stream()).distinct().toList()));
        List<String> problems = new ArrayList<>(all.skipped().examples());
        IntStream.Builder usable = IntStream.builder();
        for (int i = 0; i < all.size(); i++) {
            Sample sample = all.samples().get(i);
            if (!name(sample).isEmpty()) {
                usable.add(i);
            } else if (problems.size() < Dataset.Skipped.EXAMPLES) {
                BadRowException bad = new BadRowException(sample.origin(),
                        "found no " + label + ", expected the name of a class");
                if (!options.skipBadRows()) { throw bad; }
                problems.add(bad.problem());
            }
        }
        List<Sample> samples = RowList.part(all.samples(), usable.build().toArray());
        if (samples.isEmpty()) {
            throw new DataException("no row of " + inputs + " has a class in the column " + label);
        }
        return new Dataset(samples, all.schema(),
                new Dataset.Skipped(all.skipped().rows() + all.size() - samples.size(), problems));
    }

    /** The class of a sample. */
    public String name(Sample sample) { return Columns.text(sample.fields(), label).orElse("").strip(); }

    /** The text of a sample. */
    public static String text(Sample sample) { return sample.answers().getFirst().text(); }
}
