package dev.hone.config;

/**
 * One mistake in a configuration.
 *
 * @param key name of the key, as the user has written it
 * @param found the invalid value
 * @param expected the accepted values
 * @param where file and line, or flag; empty if unknown, as for a record created in code
 * @param advice a sentence that describes the fix
 */
public record Problem(String key, String found, String expected, String where, String advice) {
    /** The mistake in one line: found value, expected value, source, advice. */
    public String text() {
        return key + ": found " + UrlKeys.masked(found) + ", expected " + expected
                + (where.isEmpty() ? "" : " (" + UrlKeys.masked(where) + ")") + "."
                + (advice.isEmpty() ? "" : " " + advice);
    }

    Problem at(String place) { return new Problem(key, found, expected, place, advice); }
}
