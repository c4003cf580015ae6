package dev.hone.hub;

import module java.base;

/**
 * The name of a model or data set on the hub: {@code org/name}, {@code org/name@revision}, or {@code org/name:part}.
 *
 * @param repository with its owner, which a few old repositories lack
 * @param revision a branch, tag or commit
 * @param part of a data set: a split, a configuration and a split ({@code main/test}), or a file; empty = train. Of a
 *     model: a GGUF file, or its type ({@code Q4_K_M})
 */
public record HubName(String repository, String revision, String part) {
    static final String MAIN = "main";
    private static final String WORD = "[A-Za-z0-9][\\w.-]*";
    private static final Pattern NAME = Pattern
            .compile("((?:" + WORD + "/)?" + WORD + ")(?:@(" + WORD + "(?:/" + WORD + ")*))?(?::([\\w./+-]+))?");
    /** Names with these endings are files, so a mistyped file name causes no request. */
    private static final Pattern FILE = Pattern
            .compile(
                    "(?i).*\\.(json|jsonl|ndjson|csv|tsv|txt|xls[xm]?|parquet|gz|zst|ya?ml|safetensors|gguf|bin|jinja)");

    /** Parses a name; returns empty if the text is not a valid name. */
    static Optional<HubName> of(String text) {
        Matcher name = NAME.matcher(text);
        if (!name.matches() || text.contains("..") || name.group(1).contains("--")
                || FILE.matcher(name.group(1)).matches()) {
            return Optional.empty();
        }
        return Optional.of(new HubName(name.group(1), Objects.requireNonNullElse(name.group(2), MAIN),
                Objects.requireNonNullElse(name.group(3), "")));
    }

    /** Whether the name has no owner, so that it could also be an ordinary word. */
    boolean isWord() { return !repository.contains("/"); }

    @Override public String toString() {
        return repository + (revision.equals(MAIN) ? "" : "@" + revision) + (part.isEmpty() ? "" : ":" + part);
    }
}
