package dev.hone.reward.answer;

import module java.base;

/**
 * The accuracy of each field of structured answers, and their confusions. A class is an answer with one field.
 *
 * @param fields the most frequent one first
 * @param confusions the most frequent one first
 */
public record FieldAccuracy(List<Field> fields, List<Confusion> confusions) {
    private static final String MISSING = "(none)";
    private static final int SHOWN_FIELDS = 50;
    private static final int SHOWN_CONFUSIONS = 10;

    /** @param rows those in which the expected answer or the model's answer has this field */
    public record Field(String name, int right, int rows) {
        public double accuracy() { return (double) right / rows; }
    }

    /** A wrong value in the place of an expected one. Strings of JSON keep their quotes; a missing value is {@code (none)}. */
    public record Confusion(String field, String expected, String found, int count) {
        @Override public String toString() {
            return count + " × " + (field.equals(AnswerFields.WHOLE) ? "" : field + ": ") + found + " instead of "
                    + expected;
        }
    }

    /** Compares each answer with the expected one at the same index. */
    public static FieldAccuracy of(List<String> expected, List<String> answers) {
        Map<String, Field> fields = new LinkedHashMap<>();
        Map<List<String>, Integer> counts = new LinkedHashMap<>();
        for (int row = 0; row < expected.size(); row++) {
            Map<String, String> wanted = AnswerFields.of(expected.get(row));
            Map<String, String> found = AnswerFields.of(answers.get(row));
            Set<String> names = new LinkedHashSet<>(wanted.keySet());
            found.keySet().stream().filter(name -> !name.equals(AnswerFields.WHOLE)).forEach(names::add);
            for (String name : names) {
                boolean right = Objects.equals(wanted.get(name), found.get(name));
                fields.merge(name, new Field(name, right ? 1 : 0, 1),
                        (a, b) -> new Field(name, a.right + b.right, a.rows + 1));
                if (!right) {
                    counts.merge(List.of(name, wanted.getOrDefault(name, MISSING), found.getOrDefault(name, MISSING)),
                            1, Integer::sum);
                }
            }
        }
        List<Confusion> confusions = new ArrayList<>();
        counts.forEach((key, count) -> confusions.add(new Confusion(key.get(0), key.get(1), key.get(2), count)));
        confusions.sort(Comparator.comparingInt(confusion -> -confusion.count));
        return new FieldAccuracy(
                fields.values().stream().sorted(Comparator.comparingInt(field -> -field.rows)).toList(),
                List.copyOf(confusions));
    }

    /** The most frequent fields and confusions, for a terminal. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        fields.stream().limit(SHOWN_FIELDS).forEach(field -> lines.add(String.format(Locale.ROOT,
                "%s: %.1f %% right (%,d of %,d)", field.name, 100 * field.accuracy(), field.right, field.rows)));
        if (!confusions.isEmpty()) { lines.add("most frequent confusions:"); }
        confusions.stream().limit(SHOWN_CONFUSIONS).forEach(confusion -> lines.add("  " + confusion));
        return lines;
    }
}
