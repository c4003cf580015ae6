package dev.hone.testkit;

import module java.base;

/** One class archive for all {@code hone} processes of a module's tests. It saves a short run a third of its time. */
public final class ClassArchive {
    private static final String MAIN = "dev.hone.cli.main.Main";

    private ClassArchive() {}

    /**
     * Adds the archive to a {@link ChildJvm#command} without arguments. The first call writes the archive. An archive holds
     * only classes from jars, so the command stays unchanged if Hone is not packaged.
     */
    public static synchronized List<String> addTo(List<String> command) throws IOException {
        URL main = ClassLoader.getSystemResource(MAIN.replace('.', '/') + ".class");
        if (main == null || !main.getProtocol().equals("jar")) { return command; }
        int classPath = command.indexOf("-cp") + 1;
        List<File> entries = Stream.of(command.get(classPath).split(File.pathSeparator)).map(File::new).toList();
        List<File> jars = entries.stream().filter(File::isFile).toList();
        int version = jars.stream().map(jar -> jar + " " + jar.lastModified()).toList().hashCode();
        Path folder = Files.createDirectories(Path.of("target", "class-archive").toAbsolutePath());
        Path archive = folder.resolve(Integer.toHexString(version) + ".jsa");
        try (FileChannel lock = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE); FileLock _ = lock.lock()) {
            if (!Files.exists(archive)) { write(archive, command.subList(0, classPath), jars); }
        }
        List<String> changed = new ArrayList<>(command);
        // The class path must begin with the jars of the archive.
        changed.set(classPath, joined(Stream.concat(jars.stream(), entries.stream()).distinct()));
        changed.addAll(1, List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:disable", "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0"));
        return changed;
    }

    /** Archives the classes that a short training run loads. */
    private static void write(Path archive, List<String> java, List<File> jars) throws IOException {
        ProcessBuilder training = new ProcessBuilder(new ArrayList<>(java));
        training.command().removeIf(option -> option.startsWith("-Xmx")); // the first caller may test a small heap
        training.command().add(1, "-XX:ArchiveClassesAtExit=" + archive);
        ChildJvm.Result result = ChildJvm.run(training, joined(jars.stream()), MAIN, "dpo", "--model",
                Golden.path("runs", "init").toString(), "--data", Clone.path("examples/capital-pairs.jsonl").toString(),
                "--out", archive.resolveSibling("run").toString(), "--overwrite", "--max_steps", "2", "--verdict",
                "false",
                "--device", "cpu");
        if (!Files.exists(archive)) { throw new AssertionError("No class archive was written: " + result); }
    }

    private static String joined(Stream<File> files) {
        return files.map(File::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
