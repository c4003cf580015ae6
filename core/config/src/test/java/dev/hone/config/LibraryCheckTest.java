package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

class LibraryCheckTest {
    /** Hone and Jackson, with annotations that claim a version and lack some classes. */
    private static void require(String annotations, String... missing) throws Exception {
        URL[] jars = Stream.of(LibraryCheck.class, JsonNode.class, JsonParser.class, JsonProperty.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation()).toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()) {
            @Override protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (Stream.of(missing).anyMatch(name::endsWith)) { throw new ClassNotFoundException(name); }
                return super.findClass(name);
            }

            @Override public InputStream getResourceAsStream(String name) {
                return name.endsWith("jackson-annotations/pom.properties")
                        ? new ByteArrayInputStream(("version=" + annotations).getBytes(StandardCharsets.UTF_8))
                        : super.getResourceAsStream(name);
            }
        }) {
            loader.loadClass(LibraryCheck.class.getName()).getMethod("require").invoke(null);
        }
    }

    @Test
    void olderAnnotationsAreRefusedWithTheNeededVersion() {
        assertThatThrownBy(() -> require("2.19.4", ".JsonSerializeAs")).cause().hasMessageContaining(
                "found com.fasterxml.jackson.core:jackson-annotations 2.19.4, expected 2.21 or newer");
    }

    @Test
    void anOlderVersionThatWorksIsAccepted() { assertThatCode(() -> require("2.20")).doesNotThrowAnyException(); }
}
