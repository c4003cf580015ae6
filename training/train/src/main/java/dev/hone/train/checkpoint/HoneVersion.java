package dev.hone.train.checkpoint;

import module java.base;

/** The version of this build of Hone. */
public final class HoneVersion {
    private HoneVersion() {}

    public static String here() { return value("version").orElse("unknown"); }

    /** Returns the commit of this build; empty if it was built outside a git clone. */
    public static Optional<String> commit() { return value("commit"); }

    private static Optional<String> value(String key) {
        Properties properties = new Properties();
        try (InputStream file = HoneVersion.class.getResourceAsStream("/dev/hone/train/report/version.properties")) {
            properties.load(Objects.requireNonNull(file, "version.properties is missing from the jar"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.ofNullable(properties.getProperty(key))
                .filter(value -> !value.isEmpty() && !value.startsWith("$"));
    }
}
