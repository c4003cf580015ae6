package dev.hone.tensor;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/**
 * Remembers between processes in which jars JavaCPP has found its libraries. Its search asks every jar for dozens of
 * names of each library, which takes longer than loading them. A missing or damaged file only costs this search.
 */
final class LibraryPlaces {
    private static final String SETUP = "#setup";
    private static final String JAR = "jar:";
    /** Class paths share this many files, so that the folder does not grow. */
    private static final int FILES = 64;

    private final Path file;
    private final String setup;

    /** @param setup describes all that the search depends on, such as the class path */
    LibraryPlaces(Path folder, String setup) {
        this.file = folder.resolve(".hone-libraries-" + Math.floorMod(setup.hashCode(), FILES));
        this.setup = setup;
    }

    /** The places by the name of the library. Empty if they are unknown, or if one of them is gone. */
    Map<String, URL[]> read() {
        Properties stored = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            stored.load(in);
            if (!setup.equals(stored.remove(SETUP))) { return Map.of(); }
            Map<String, URL[]> places = new HashMap<>();
            for (String name : stored.stringPropertyNames()) {
                List<URL> urls = new ArrayList<>();
                for (String line : stored.getProperty(name).lines().toList()) {
                    urls.add(URI.create(line).toURL());
                    urls.getLast().openConnection().connect();
                }
                places.put(name, urls.toArray(URL[]::new));
            }
            return places;
        } catch (IOException | IllegalArgumentException unusable) {
            return Map.of();
        }
    }

    /** Leaves out the libraries of the system, which can change at any time. The caller holds the lock of the cache. */
    void write(Map<String, URL[]> places) {
        Properties stored = new Properties();
        stored.setProperty(SETUP, setup);
        places.forEach((name, urls) -> {
            if (Stream.of(urls).allMatch(url -> url.toString().startsWith(JAR))) {
                stored.setProperty(name, Stream.of(urls).map(URL::toString).collect(Collectors.joining("\n")));
            }
        });
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            stored.store(bytes, null);
            AtomicFiles.replace(file, bytes.toByteArray());
        } catch (IOException | UncheckedIOException readOnly) {
            // the next process searches again
        }
    }
}
