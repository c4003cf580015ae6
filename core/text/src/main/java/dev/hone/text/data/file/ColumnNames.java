package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;

/**
 * Usual names of columns in datasets. The readers use them to find the header of a table and the rows of a JSON
 * document; the meaning of columns is not decided here.
 */
final class ColumnNames {
    private static final Set<String> USUAL = Set
            .of(("accepted answer best worst answers article better candidates category chat choice chosen "
                    + "chosen_response class comparison completion completions content context conversation "
                    + "conversations correct desirable dialog dialogue dispreferred document documents feedback "
                    + "functions generations grade helpfulness highlights history id input inputs instruction "
                    + "is_correct is_good kto_tag label labels liked loser margin message messages non_preferred "
                    + "non_preferred_output output outputs overall overall_score passage post preference preferred "
                    + "preferred_output prefix problem prompt quality query question rank ranks rating ratings "
                    + "reference rejected rejected_response replies reply response "
                    + "responses reward rewards score scores selected sentence "
                    + "solution source stars steps summaries summary system system_message system_prompt target "
                    + "targets text thumb thumbs thumbs_up tools turns user_input user_prompt verdict vote weight "
                    + "winner").split(" "));
    /** Columns whose value is a list in a single row. */
    private static final Set<String> LISTS = Set.of("messages", "conversation", "conversations", "dialogue", "answers",
            "responses", "completions", "replies", "output", "outputs", "scores", "rewards", "labels", "steps", "tools",
            "prefix");
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*([_.-][a-z0-9]+)*");

    /** A sentence, which few columns have as their name. */
    private static final Pattern TEXT = Pattern.compile("[.?!]$|\\n|.{60}");

    private ColumnNames() {}

    /** The names in the cells of a header; empty for a column without a name. */
    static List<String> ofHeader(List<String> cells, Origin origin) {
        List<String> names = cells.stream().map(ColumnNames::clean).toList();
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!name.isEmpty() && !seen.add(name)) {
                throw new DataException(
                        origin + ": the header names a column twice: " + cells + "; every column needs its own name");
            }
        }
        return names;
    }

    /** A message about a header that looks like values or has text above it; otherwise empty. */
    static String note(Collection<String> names, Origin header, List<String> above) {
        if (names.stream().noneMatch(ColumnNames::isUsual)
                && names.stream().anyMatch(name -> TEXT.matcher(name).find())) {
            return "the header is read as " + CellReader.shortened(String.join(", ", names))
                    + "; if these are values, add a first " + header.unit() + " with names";
        }
        if (above.isEmpty()) { return ""; }
        return "the header is on " + header.unit() + " " + header.number() + ", the " + header.unit()
                + "s above it are ignored: "
                + CellReader.shortened(String.join(" ⏎ ", above));
    }

    /** A name in a header without the blanks around it. */
    static String clean(String cell) {
        return cell.replaceAll("^[\\s\\p{Z}\\uFEFF]+|[\\s\\p{Z}]+$", "");
    }

    static boolean isUsual(String cell) {
        String name = clean(cell).toLowerCase(Locale.ROOT).replaceAll("[\\s-]+", "_");
        return USUAL.contains(name) || USUAL.contains(name.replaceFirst("_?\\d$|_[a-z]$", "")); // answer_1, response_b
    }

    static boolean isList(String name) { return LISTS.contains(name.toLowerCase(Locale.ROOT)); }

    /** Whether cells are surely the header of a table: two of them are usual names, and none comes twice. */
    static boolean areHeader(List<String> cells) { return names(cells).filter(ColumnNames::isUsual).count() > 1; }

    /** Whether the first cells of a file may be its header: they all look like names, and one is usual. */
    static boolean mayBeHeader(List<String> cells) {
        return areHeader(cells) || names(cells).count() > 1 && names(cells).anyMatch(ColumnNames::isUsual)
                && names(cells).allMatch(name -> NAME.matcher(name).matches());
    }

    private static Stream<String> names(List<String> cells) {
        List<String> names = cells.stream().map(ColumnNames::clean).filter(cell -> !cell.isEmpty()).toList();
        return new HashSet<>(names).size() == names.size() ? names.stream() : Stream.empty();
    }
}
