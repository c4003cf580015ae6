package dev.hone.onnx;

import java.nio.file.Path;

/** The native code does not load, a folder cannot be opened, or its model does not support the call. */
public final class OnnxException extends RuntimeException {
    OnnxException(String message) { super(message); }

    OnnxException(String message, Throwable cause) { super(message, cause); }

    static OnnxException unreadable(Path file, Exception cause) {
        return new OnnxException(file + " cannot be read (" + cause + "): copy or export the folder again", cause);
    }

    static OnnxException notLoaded(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) { root = root.getCause(); }
        return new OnnxException("the native code of hone-onnx did not load on " + System.getProperty("os.name") + " "
                + System.getProperty("os.arch") + " (" + root + "). It needs Apple silicon, Windows on x86-64, or Linux"
                + " on x86-64 or arm64 with glibc 2.34 or newer; Alpine has no glibc. On Windows, install the latest"
                + " update of your JDK: its msvcp140.dll must have version 14.40 or newer. The code is unpacked into "
                + System.getProperty("java.io.tmpdir") + " and ~/.djl.ai, which must be writable and allow programs to"
                + " run. -Djava.io.tmpdir=FOLDER and -DDJL_CACHE_DIR=FOLDER name other folders.", failure);
    }
}
