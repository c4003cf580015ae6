package dev.hone.onnx;

import java.nio.file.Path;

/** A folder cannot be opened, or its model does not support the call. */
public final class OnnxException extends RuntimeException {
    OnnxException(String message) { super(message); }

    OnnxException(String message, Throwable cause) { super(message, cause); }

    static OnnxException unreadable(Path file, Exception cause) {
        return new OnnxException(file + " cannot be read (" + cause + "): copy or export the folder again", cause);
    }
}
