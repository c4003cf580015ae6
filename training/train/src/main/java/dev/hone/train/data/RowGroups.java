package dev.hone.train.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import tools.jackson.databind.JsonNode;

/** The values of the column {@code group_by}, by the place of each row. Letter case and outer blanks do not count. */
public final class RowGroups {
    public static final RowGroups NONE = new RowGroups();
    /** The column of the groups in the rows that Hone writes. It causes no warning in a stage without a verdict. */
    public static final String COLUMN = "group";
    private static final int MOST = 50;

    private final Map<Origin, String> groups = new HashMap<>();
    private final Map<String, String> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private RowGroups() {}

    /** The groups of a run's rows. With {@code eval_data}, the training rows need no group. */
    public static RowGroups of(JobSettings settings) {
        String column = settings.run().groupBy();
        if (column.isEmpty()) { return NONE; }
        DataSettings data = settings.data();
        List<String> training = DataFolder.forTraining(data.inputs());
        return data.evalData().isEmpty()
                ? read(column, training, List.of())
                : read(column, DataFolder.forEvaluation(data.evalInputs()), training);
    }

    /**
     * @param column empty for no groups
     * @param others further inputs, which may lack the column
     * @throws DataException if no row of the inputs has the column, or if it has too many values
     */
    public static RowGroups read(String column, List<String> inputs, List<String> others) {
        if (column.isEmpty()) { return NONE; }
        RowGroups found = new RowGroups();
        Set<String> columns = new LinkedHashSet<>();
        DataFiles.find(inputs).forEach(file -> found.add(file, column, columns));
        if (found.isEmpty()) {
            throw new DataException(inputs + " has no values in a column " + column + "; the rows have "
                    + String.join(", ", columns) + ". Correct or remove group_by");
        }
        if (!others.isEmpty()) { DataFiles.find(others).forEach(file -> found.add(file, column, columns)); }
        return found;
    }

    private void add(Path file, String column, Set<String> columns) {
        try (RowReader rows = DataFiles.open(file, false)) {
            for (Optional<Row> row = next(rows); row.isPresent(); row = next(rows)) {
                if (columns.isEmpty()) { columns.addAll(row.get().fields().propertyNames()); }
                JsonNode value = Columns.value(row.get().fields(), column);
                String name = Normalizer.normalize(value.isString() ? value.stringValue() : value.toString(),
                        Normalizer.Form.NFKC).replaceAll("\\p{Cc}", " ").strip();
                if (value.isNull() || name.isEmpty()) { continue; }
                groups.put(row.get().origin(), names.computeIfAbsent(name, first -> first));
                if (names.size() > MOST) {
                    throw new DataException(row.get().origin() + ": the column " + column + " has more than " + MOST
                            + " values, expected a few groups. Name another column as group_by");
                }
            }
        }
    }

    /** The next readable row. */
    public static Optional<Row> next(RowReader rows) {
        while (true) {
            try {
                return rows.next();
            } catch (BadRowException unreadable) {
                // the reader of the samples reports it
            }
        }
    }

    public boolean isEmpty() { return groups.isEmpty(); }

    public String name(Origin row) { return groups.getOrDefault(row, "(no group)"); }

    /** Divides some rows by the names of their groups; empty without {@code group_by}. */
    public <T> SortedMap<String, List<T>> divide(List<T> rows, Function<T, Origin> origin) {
        return rows.stream().filter(_ -> !isEmpty())
                .collect(Collectors.groupingBy(row -> name(origin.apply(row)), TreeMap::new, Collectors.toList()));
    }
}
