package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;

/** The generated builders follow the settings records. {@code -Dhone.docs=write} rewrites them. */
class BuilderSourcesTest {
    private static final Path FOLDER = Clone.path("api/src/main/java/dev/hone");

    @Test
    void theSourcesAreUpToDate() throws IOException {
        Map<String, String> files = new TreeMap<>(BuilderSources.files());
        String entry = Files.readString(FOLDER.resolve("Hone.java"));
        files.put("Hone", entry.substring(0, entry.indexOf(BuilderSources.MARK)) + BuilderSources.MARK
                + BuilderSources.factories());
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path source = FOLDER.resolve(file.getKey() + ".java");
            if ("write".equals(System.getProperty("hone.docs"))) { Files.writeString(source, file.getValue()); }
            assertThat(source).as("a setting or method has changed; run ./mvnw -pl :hone -am test"
                    + " -Dtest=BuilderSourcesTest -Dsurefire.failIfNoSpecifiedTests=false -Dhone.docs=write")
                    .hasContent(file.getValue());
        }
    }
}
