package dev.hone.tensor;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.tensor.system.Platform;

/**
 * Thrown when libtorch cannot be loaded. The message names the missing requirement and a fix. Restart Hone afterwards.
 */
public final class EngineException extends HoneException {
    /** Size of the unpacked native libraries in bytes. */
    private static final long UNPACKED = 400L << 20;
    private static final Pattern C_LIBRARY = Pattern.compile("version `(GLIBC\\w*_[\\d.]+)' not found");

    private EngineException(String message, Throwable cause) { super(message, cause); }

    /**
     * Determines why the libraries could not be loaded.
     *
     * @param failure the exception from JavaCPP
     * @param shipped whether the class path contains the libraries for this machine
     * @param cache the folder for the unpacked libraries
     * @param free free bytes in that folder
     */
    static EngineException of(Throwable failure, Platform platform, boolean shipped, Path cache, long free) {
        String reasons = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .map(each -> String.valueOf(each.getMessage())).distinct().collect(Collectors.joining("; "));
        Matcher version = C_LIBRARY.matcher(reasons);
        String advice;
        if (platform.obstacle().isPresent()) {
            advice = platform.obstacle().get();
        } else if (!shipped) {
            advice = "Its libraries for this machine are not on the class path. Hone has them for Linux x86-64, macOS on"
                    + " arm64 and Windows: add the dependency dev.hone:hone-natives (dev.hone:hone contains it).";
        } else if (version.find()) {
            advice = "This system's C library is too old: " + version.group(1) + " was not found. Hone needs Linux with"
                    + " glibc 2.35 or newer, for example Debian 12 or Ubuntu 22.04.";
        } else if (reasons.contains("musl") || reasons.contains("ld-linux")) {
            advice = "Hone needs Linux with glibc 2.35 or newer; this system has another C library.";
        } else if (free < UNPACKED) {
            advice = cache + " has " + (free >> 20) + " MB free, and the libraries need " + (UNPACKED >> 20) + " MB"
                    + " when they are unpacked. Free some space, or choose another folder with the JVM option"
                    + " -Dorg.bytedeco.javacpp.cachedir=FOLDER (for the hone command: in HONE_JAVA_OPTS).";
        } else if (reasons.contains("failed to map segment") || reasons.contains("Operation not permitted")) {
            advice = "Programs in " + cache + " may not be executed. Choose another folder with the JVM option"
                    + " -Dorg.bytedeco.javacpp.cachedir=FOLDER (for the hone command: in HONE_JAVA_OPTS).";
        } else {
            advice = "Delete " + cache + ", then start again: the libraries are unpacked again. Hone runs on Linux"
                    + " x86-64 with glibc 2.35 or newer, macOS 15 on arm64, and Windows.";
        }
        return new EngineException("libtorch did not load. " + advice + " (" + reasons + ")", failure);
    }
}
