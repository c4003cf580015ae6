package dev.hone.runtime;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/**
 * Finds models that the Maven plugin has added to the resources of a program. A model in a jar is unpacked once into a
 * temporary folder, which is deleted when the JVM ends.
 */
public final class JarModels {
    /** Resource folder of the models. */
    public static final String ROOT = "META-INF/hone/";
    /** Lists the files of a model, one per line. */
    public static final String INDEX = "files.txt";

    private static final Map<String, Path> UNPACKED = new ConcurrentHashMap<>();

    private JarModels() {}

    /** Whether the resources contain a model with this name. */
    public static boolean exists(String name) { return index(name).isPresent(); }

    private static Optional<URL> index(String name) {
        ClassLoader loader = Optional.ofNullable(Thread.currentThread().getContextClassLoader())
                .orElseGet(JarModels.class::getClassLoader);
        return name.isBlank() ? Optional.empty() : Optional.ofNullable(loader.getResource(ROOT + name + "/" + INDEX));
    }

    /**
     * Returns the folder of a model, for use in other methods.
     *
     * @param name of its settings file in {@code src/main/model}, without the extension
     */
    public static Path folder(String name) {
        URL index = index(name).orElseThrow(() -> new IllegalArgumentException("no model " + name
                + " among the resources: expected " + ROOT + name + ", which the goal hone:train writes"));
        return UNPACKED.computeIfAbsent(name, key -> folder(index));
    }

    private static Path folder(URL index) {
        try {
            if (index.getProtocol().equals("file")) { return Path.of(index.toURI()).resolveSibling(""); }
            String base = index.toString().substring(0, index.toString().length() - INDEX.length());
            Map<String, URL> files = new LinkedHashMap<>();
            try (InputStream names = index.openStream()) {
                for (String file : new String(names.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                    files.put(file, URI.create(base + file).toURL());
                }
            }
            return unpack(files);
        } catch (IOException | URISyntaxException failure) {
            throw new IllegalStateException("the model " + index + " cannot be unpacked: " + failure.getMessage(),
                    failure);
        }
    }

    /** Copies resources into a temporary folder. The keys are their paths in this folder. */
    public static Path unpack(Map<String, URL> files) throws IOException {
        Path folder = AtomicFiles.temporaryFolder("hone-model-");
        for (Map.Entry<String, URL> file : files.entrySet()) {
            Path target = folder.resolve(file.getKey()).normalize();
            if (!target.startsWith(folder)) { throw new IOException("a file outside of the model: " + file.getKey()); }
            Files.createDirectories(target.resolveSibling(""));
            try (InputStream content = file.getValue().openStream()) {
                Files.copy(content, target);
            }
        }
        return folder;
    }
}
