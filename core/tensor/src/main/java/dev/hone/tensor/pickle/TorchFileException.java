package dev.hone.tensor.pickle;

import module java.base;
import dev.hone.config.HoneException;

/** Thrown when a file of {@code torch.save} cannot be read. */
public final class TorchFileException extends HoneException {
    TorchFileException(String found, String expected, Path file, String advice) {
        super("Found " + printable(found) + ", expected " + expected + ", in " + file + ". " + advice);
    }

    TorchFileException because(Exception cause) {
        initCause(cause);
        return this;
    }

    /** Names from a file can be very long, or contain control characters. */
    private static String printable(String text) {
        return (text.length() > 300 ? text.substring(0, 300) + "…" : text).replaceAll("\\p{Cc}", " ");
    }
}
