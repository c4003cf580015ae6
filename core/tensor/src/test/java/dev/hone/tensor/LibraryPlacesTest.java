package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryPlacesTest {
    private static final URL IN_JAR = Test.class.getResource("Test.class");

    @TempDir
    private Path folder;

    @Test
    void remembersPlacesInJarsAndMissingLibrariesForTheSameSetup() throws IOException {
        new LibraryPlaces(folder, "a").write(Map.of("torch@.1", new URL[]{IN_JAR}, "absent", new URL[0], "system",
                new URL[]{folder.toUri().toURL()}));
        Map<String, URL[]> places = new LibraryPlaces(folder, "a").read();
        assertThat(places).containsOnlyKeys("torch@.1", "absent");
        assertThat(places.get("torch@.1")).extracting(URL::toString).containsExactly(IN_JAR.toString());
        assertThat(new LibraryPlaces(folder, "\u00a1").read()).as("another setup with the same file").isEmpty();
    }

    @Test
    void forgetsAllPlacesIfOneIsGone() throws IOException {
        LibraryPlaces places = new LibraryPlaces(folder, "a");
        places.write(Map.of("torch", new URL[]{URI.create(IN_JAR + ".old").toURL()}, "absent", new URL[0]));
        assertThat(places.read()).isEmpty();
    }
}
