package dev.hone.config;

import module java.base;
import tools.jackson.databind.json.JsonMapper;

/** Refuses versions of Jackson that do not work together. A program's build selects them, often through a BOM. */
public final class LibraryCheck {
    private static final String ANNOTATIONS = "com.fasterxml.jackson.core:jackson-annotations";
    private static final String CORE = "tools.jackson.core:jackson-core";
    private static final String DATABIND = "tools.jackson.core:jackson-databind";
    /** Jackson 3.0 belongs to the annotations 2.20, 3.1 to 2.21, and so on. */
    private static final int FIRST_ANNOTATIONS = 20;
    private static final Optional<String> PROBLEM = problem();

    /** Uses the parts of Jackson that link to the other jars. */
    record Probe(String text, Thread.State constant, List<Integer> numbers) {}

    private LibraryCheck() {}

    /** @throws HoneException with the needed version, if the class path has one that cannot work */
    public static void require() {
        if (PROBLEM.isPresent()) { throw new HoneException(PROBLEM.get()); }
    }

    private static Optional<String> problem() {
        OptionalInt databind = minor(DATABIND);
        if (databind.isEmpty()) { return Optional.empty(); }
        return older(ANNOTATIONS, 2, FIRST_ANNOTATIONS + databind.getAsInt())
                .or(() -> older(CORE, 3, databind.getAsInt())).filter(_ -> !works());
    }

    private static Optional<String> older(String artifact, int major, int needed) {
        if (minor(artifact).orElse(needed) >= needed) { return Optional.empty(); }
        return Optional.of(("found %s %s, expected %d.%d or newer for %s %s: set this version in your build, or use"
                + " a newer BOM, such as that of Spring Boot 3.5.16").formatted(artifact, version(artifact), major,
                        needed, DATABIND, version(DATABIND)));
    }

    /** Takes a tenth of a second, so it runs only if the versions are suspicious. */
    private static boolean works() {
        try {
            JsonMapper json = new JsonMapper();
            json.readValue(json.writeValueAsString(new Probe("", Thread.State.NEW, List.of(1))), Probe.class);
            return true;
        } catch (LinkageError _) {
            return false;
        }
    }

    private static OptionalInt minor(String artifact) {
        Matcher version = Pattern.compile("\\d+\\.(\\d{1,6})").matcher(version(artifact));
        return version.lookingAt() ? OptionalInt.of(Integer.parseInt(version.group(1))) : OptionalInt.empty();
    }

    /** The version that Maven has written into the jar; empty if it is unknown. */
    private static String version(String artifact) {
        Properties pom = new Properties();
        try (InputStream file = LibraryCheck.class
                .getResourceAsStream("/META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties")) {
            if (file != null) { pom.load(file); }
        } catch (IOException _) {
            return "";
        }
        return pom.getProperty("version", "");
    }
}
