package dev.hone.tensor.system;

import module java.base;

/**
 * An operating system and the architecture of a JVM, by their names in JavaCPP.
 *
 * @param version of the operating system
 */
public record Platform(String system, String arch, String version) {
    public static final String LINUX = "linux";
    public static final String MACOS = "macosx";
    public static final String WINDOWS = "windows";
    public static final Platform HERE = of(System.getProperty("os.name"), System.getProperty("os.arch"),
            System.getProperty("os.version"));

    /** Translates the values of Java's system properties. */
    public static Platform of(String name, String arch, String version) {
        String system = name.toLowerCase(Locale.ROOT).replace(" ", "");
        return new Platform(system.startsWith(WINDOWS) ? WINDOWS : system,
                Map.of("amd64", "x86_64", "aarch64", "arm64").getOrDefault(arch, arch), version);
    }

    /** For example {@code macosx-arm64}. */
    public String name() { return system + "-" + arch; }

    /** Why Hone's libtorch does not load here, with the alternatives. Empty on a supported platform. */
    public Optional<String> obstacle() {
        String server = " call hone serve on Linux x86-64, Apple silicon or Windows.";
        return switch (name()) {
            case "linux-x86_64", "windows-x86_64" -> Optional.empty();
            case "macosx-arm64" -> version.matches("1[0-4](\\..*)?")
                    ? Optional.of("It is built for macOS 15, and this is macOS " + version + ". Update macOS.")
                    : Optional.empty();
            case "macosx-x86_64" -> Optional.of("This JDK is for Intel processors. On Apple silicon, use a JDK for"
                    + " arm64. On an Intel Mac, use Hone's Docker image, or" + server);
            case "windows-arm64" -> Optional.of("This JDK is for arm64. Use a JDK for x64, or" + server);
            case "linux-arm64" -> Optional.of("Hone has none for Linux on arm64. Run classifiers and scorers here"
                    + " after hone export --type onnx (see docs/shipping.md), or" + server);
            default -> Optional.of("Hone has none for " + name() + ". Programs here can" + server);
        };
    }
}
