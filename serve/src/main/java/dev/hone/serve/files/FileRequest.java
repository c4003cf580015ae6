package dev.hone.serve.files;

import module java.base;
import dev.hone.serve.ApiException;

/** Validates the form fields of an uploaded file. */
final class FileRequest {
    private static final Set<String> OTHERS = Set.of("assistants", "batch", "vision", "user_data", "evals");
    private static final long SHORTEST = 3600;
    private static final long LONGEST = 2_592_000;

    private FileRequest() {}

    /** Returns the purpose if the server supports it. */
    static String purpose(String given) {
        if (!given.equals(StoredFile.FINE_TUNE)) {
            throw ApiException.badField("purpose", OTHERS.contains(given)
                    ? "this server accepts files for fine-tuning only: expected the purpose fine-tune, found " + given
                    : "purpose is '" + given.replaceAll("\\p{Cntrl}", " ") + "', expected fine-tune");
        }
        return given;
    }

    /** Parses the lifetime of a file in seconds. */
    static OptionalLong lifetime(String given) {
        if (!given.matches("\\d{1,9}") || Long.parseLong(given) < SHORTEST || Long.parseLong(given) > LONGEST) {
            throw ApiException.badField("expires_after",
                    "expires_after.seconds is '" + given.replaceAll("\\p{Cntrl}", " ")
                            + "', expected a number from " + SHORTEST + " to " + LONGEST);
        }
        return OptionalLong.of(Long.parseLong(given));
    }
}
