package dev.hone.config;

import module java.base;

/**
 * A tool whose configurations must be converted before use, because some of its keys have another meaning in Hone.
 *
 * @param name as its makers write it
 * @param marks keys that only this tool has
 * @param dialect its keys; the section {@code _defaults} has the defaults that a converted file must contain, for
 *         {@code all} or for single commands
 */
public record ForeignTool(String name, List<String> marks, Dialect dialect) {
    /** Number of keys that identify a file of this tool. */
    private static final int ENOUGH = 2;
    private static final int NAMED = 3;
    private static final Pattern HEAD = Pattern.compile("^_name: (.+)\\R_marks: \\[(.+)]$", Pattern.MULTILINE);

    /** @param yaml the table of its keys, which begins with {@code _name} and {@code _marks} */
    public static ForeignTool of(String yaml) {
        MatchResult head = HEAD.matcher(yaml).results().findFirst().orElseThrow();
        return new ForeignTool(head.group(1), List.of(head.group(2).split(",\\s*")), Dialect.of(yaml));
    }

    /** The tool that knows most of the names; empty if every tool knows too few. */
    static Optional<ForeignTool> of(Collection<String> names, List<ForeignTool> tools) {
        return tools.stream().filter(tool -> tool.count(names) >= ENOUGH)
                .max(Comparator.comparingLong(tool -> tool.count(names)));
    }

    private long count(Collection<String> names) { return names.stream().distinct().filter(dialect::meets).count(); }

    /** One mistake for a source that belongs to another tool, instead of one per key. */
    static Optional<Problem> problem(List<Raw> source, Keys keys, Dialect here) {
        List<Raw> unknown = source.stream().filter(raw -> keys.find(raw.name()).isEmpty() && !here.meets(raw.name()))
                .toList();
        List<ForeignTool> marked = here.relatives().stream()
                .filter(tool -> unknown.stream().anyMatch(raw -> tool.marks.contains(raw.name()))).toList();
        return of(unknown.stream().map(Raw::name).toList(), marked).map(tool -> {
            List<Raw> foreign = unknown.stream().filter(raw -> tool.dialect.meets(raw.name())).toList();
            String file = foreign.getFirst().where().replaceFirst(":\\d+$", "");
            boolean flags = file.startsWith("flag ");
            return new Problem("config", foreign.size() + " keys of " + tool.name + " (" + foreign.stream().limit(NAMED)
                    .map(Raw::name).collect(Collectors.joining(", ")) + (foreign.size() > NAMED ? ", …)" : ")"),
                    "keys of Hone or TRL", flags ? "command line" : file,
                    flags
                            ? "Put the command into a file such as run.sh: hone config import run.sh writes its settings for"
                                    + " Hone."
                            : "hone config import " + file + " converts it for Hone.");
        });
    }

    /** The equivalent of another tool's key. */
    static Optional<String> advice(String name, Keys keys, Dialect here) {
        return here.relatives().stream().flatMap(tool -> tool.dialect.same(name)
                .filter(same -> Arrays.stream(same.split(" and ")).allMatch(key -> keys.find(key).isPresent()))
                .map(same -> tool.name + "'s " + name + " is called " + same + " in Hone.").stream()).findFirst();
    }
}
