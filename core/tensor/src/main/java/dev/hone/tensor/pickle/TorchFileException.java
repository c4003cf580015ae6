package dev.hone.tensor.pickle;

import module java.base;

/** Thrown when a file of {@code torch.save} cannot be read. */
public final class TorchFileException extends RuntimeException {
    TorchFileException(String found, String expected, Path file, String advice) {
        super("Found " + found + ", expected " + expected + ", in " + file + ". " + advice);
    }

    TorchFileException because(Exception cause) {
        initCause(cause);
        return this;
    }
}
