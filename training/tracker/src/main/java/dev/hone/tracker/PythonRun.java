package dev.hone.tracker;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;
import dev.hone.train.settings.RunSettings;
import tools.jackson.databind.json.JsonMapper;

/** A run that a process of Python passes on to its tracker. */
final class PythonRun implements RunListener {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String TRACKIO = "trackio";
    /** In the run's folder: the name of its run in Trackio. */
    private static final String NAME_FILE = "trackio-run.txt";
    /** The bridge writes it when the tracker has started, followed by the run's name as JSON. */
    private static final String READY = "hone-ready ";

    private final String module;
    private final String project;
    private final RunSettings settings;
    private final String python;
    private final Consumer<String> messages;
    private final Outbox outbox;
    private final Path log;
    private volatile Optional<Process> process = Optional.empty();

    PythonRun(String module, String project, RunSettings settings, String python, Consumer<String> messages) {
        this.module = module;
        this.project = project;
        this.settings = settings;
        this.python = python;
        this.messages = messages;
        this.outbox = new Outbox(module, Duration.ofSeconds(1));
        try {
            this.log = Files.createTempFile("hone-" + module, ".log");
        } catch (IOException full) {
            throw new UncheckedIOException(full);
        }
    }

    @Override public void started(RunManifest run, long totalSteps) {
        Map<String, Object> first = new LinkedHashMap<>();
        first.put("project", project);
        String folder = settings.out().toAbsolutePath().normalize().getFileName().toString();
        first.put("name", settings.runName().orElse(folder));
        first.put("config", run.configuration());
        if (module.equals(TRACKIO)) { first.putAll(trackioRun(folder)); }
        outbox.add(() -> start(first));
    }

    /**
     * Trackio finds a run by its name alone. So a new run gets a unique name, and only a run with a checkpoint continues
     * the one that its folder names.
     */
    private Map<String, String> trackioRun(String folder) {
        if (!settings.resume() || new CheckpointFolder(settings.out(), warning -> {}).steps().isEmpty()) {
            return Map.of("name",
                    settings.runName().orElse(folder + "-" + UUID.randomUUID().toString().substring(0, 6)));
        }
        Path file = settings.out().resolve(NAME_FILE);
        return Map.of("resume", "allow", "name", Files.isRegularFile(file)
                ? new String(AtomicFiles.read(file), StandardCharsets.UTF_8)
                : settings.runName().orElse(folder));
    }

    @Override public void step(long step, Map<String, Double> values) {
        outbox.newRefusal().ifPresent(reason -> Notice.warning("tracker_failed", "report_to " + module + ": " + reason
                + ". The training continues").sendTo(messages));
    }

    private void start(Map<String, Object> first) throws InterruptedException {
        try (InputStream script = Objects.requireNonNull(PythonRun.class.getResourceAsStream("bridge.py"))) {
            Process started = new ProcessBuilder(python, "-c",
                    new String(script.readAllBytes(), StandardCharsets.UTF_8), module)
                    .redirectError(log.toFile()).start();
            process = Optional.of(started);
            write(first);
            BufferedReader answers = started.inputReader(StandardCharsets.UTF_8);
            String line = answers.readLine();
            while (line != null && !line.startsWith(READY)) { line = answers.readLine(); }
            if (line == null) { throw new IOException("the process ended"); }
            if (module.equals(TRACKIO)) { // it changes a name that is taken
                AtomicFiles.replace(settings.out().resolve(NAME_FILE),
                        JSON.readTree(line.substring(READY.length())).asString().getBytes(StandardCharsets.UTF_8));
            }
            Thread.ofVirtual().start(() -> answers.lines().forEach(_ -> {})); // else a talkative client would block
        } catch (IOException failure) {
            process.ifPresent(Process::destroy);
            throw new IllegalStateException(problem(failure), failure);
        }
    }

    private void write(Map<String, ?> row) throws IOException {
        Writer writer = process.orElseThrow().outputWriter(StandardCharsets.UTF_8);
        writer.write(JSON.writeValueAsString(row) + "\n");
        writer.flush();
    }

    /** The last line of the client's output, with advice if a package is missing. */
    private String problem(Exception failure) {
        String last = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        try {
            process.ifPresent(ended -> ended.onExit().completeOnTimeout(ended, 2, TimeUnit.SECONDS).join());
            last = Files.readString(log).lines().filter(line -> !line.isBlank()).reduce((a, b) -> b).orElse(last);
        } catch (IOException unreadable) {
            // the first message has to do
        }
        return last.contains("No module named") || last.contains("Cannot run program")
                ? last + ": install it with `" + python + " -m pip install " + module
                        + "`, or name another Python in HONE_PYTHON"
                : last;
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        Map<String, Double> finite = new LinkedHashMap<>(values);
        finite.values().removeIf(value -> !Double.isFinite(value));
        outbox.add(() -> {
            if (process.filter(Process::isAlive).isEmpty()) {
                throw new IllegalStateException(problem(new IOException(module + " ended")));
            }
            try {
                write(Map.of("step", step, "metrics", finite));
            } catch (IOException closed) {
                throw new IllegalStateException(problem(closed), closed);
            }
        });
    }

    @Override public void close() {
        outbox.add(() -> {
            if (process.isEmpty()) { return; }
            try {
                process.get().outputWriter(StandardCharsets.UTF_8).close();
            } catch (IOException gone) {
                return; // reported already
            }
            if (!process.get().waitFor(PATIENCE)) {
                throw new IllegalStateException(module + " did not finish within " + PATIENCE.toMinutes() + " min");
            }
            if (process.get().exitValue() != 0) {
                throw new IllegalStateException(problem(new IOException(module + " failed")));
            }
        });
        outbox.close(PATIENCE)
                .ifPresent(problem -> Notice.warning("tracker_failed", module + " has not received everything: "
                        + problem + ". All metrics are in " + settings.out().resolve("metrics.jsonl"))
                        .sendTo(messages));
        process.ifPresent(Process::destroy);
        try {
            Files.deleteIfExists(log);
        } catch (IOException open) {
            log.toFile().deleteOnExit();
        }
    }
}
