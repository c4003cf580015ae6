package dev.hone.config.io;

import module java.base;

/** The system properties of Hone's own processes. They affect the whole JVM, so only a main method may set them. */
public final class JvmDefaults {
    private JvmDefaults() {}

    /** Sets the properties that the user has not set. Their readers read them only once. */
    public static void apply() {
        Properties properties = System.getProperties();
        properties.putIfAbsent("slf4j.internal.verbosity", "ERROR"); // SLF4J warns if it finds no provider
        properties.putIfAbsent(Http.DISABLED_LOGINS, "");
        properties.putIfAbsent("sun.net.httpserver.nodelay", "true"); // otherwise small events are delayed by 40 ms
        properties.putIfAbsent("sun.net.httpserver.maxReqHeaders", "100");
        properties.putIfAbsent("sun.net.httpserver.maxReqHeaderSize", "65536");
        properties.putIfAbsent("sun.net.httpserver.maxReqTime", "600"); // seconds for receiving a request
        properties.putIfAbsent("sun.net.httpserver.maxIdleConnections", "1000");
    }
}
