package dev.hone.architecture;

import module java.base;
import dev.hone.testkit.Clone;

/** The files of the project, as they lie in the clone. */
final class Project {
    /** The top packages of the product. Most are one Maven module; {@code train} spans four. */
    static final List<String> MODULES = List.of("config", "decision", "onnx", "hub", "text", "tensor", "objective",
            "model", "rollout",
            "runtime", "reward", "environment", "train", "eval", "stored", "tracker", "pipeline", "serve", "cli");

    private static final Map<String, List<Path>> SOURCES = new ConcurrentHashMap<>();
    private static final Map<String, Optional<Path>> FOUND = new ConcurrentHashMap<>();

    private Project() {}

    static Path root() { return Clone.root(); }

    /** The folders of the Maven modules in {@code core}, in {@code training} and at the root. */
    private static Stream<Path> folders() {
        return Stream.of(Clone.path("core"), Clone.path("training"), root()).map(Path::toFile)
                .flatMap(group -> Stream.of(Objects.requireNonNull(group.listFiles()))).map(File::toPath);
    }

    /** The binary names of the types that programs may use. */
    static List<String> publicTypes() {
        return read(Clone.path("testing/architecture/api/types.txt")).lines().toList();
    }

    /** Every main source of a module, sorted. */
    static List<Path> sources(String module) {
        return SOURCES.computeIfAbsent(module,
                _ -> folders().map(folder -> folder.resolve("src/main/java/dev/hone/" + module))
                        .filter(Files::isDirectory).flatMap(folder -> files(folder, ".java").stream()).sorted()
                        .toList());
    }

    /** The main source of a type, in whichever package of the module. */
    static Optional<Path> source(String module, String type) {
        return FOUND.computeIfAbsent(module + " " + type, _ -> find(module, type));
    }

    private static Optional<Path> find(String module, String type) {
        Pattern declared = Pattern.compile("\\b(?:record|class|enum|interface) " + type + "[ (<]");
        return sources(module).stream().filter(file -> file.endsWith(type + ".java")).findFirst()
                .or(() -> sources(module).stream().filter(file -> declared.matcher(read(file)).find()).findFirst());
    }

    /** Every file below a folder with this ending, sorted. */
    static List<Path> files(Path folder, String ending) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A path from the root on, with slashes. */
    static String name(Path file) { return root().relativize(file).toString().replace('\\', '/'); }
}
