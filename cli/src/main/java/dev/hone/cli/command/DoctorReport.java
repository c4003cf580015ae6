package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Failure;
import dev.hone.cli.command.DoctorCommand.Finding;
import dev.hone.config.HoneException;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JarFiles;
import dev.hone.model.backbone.SelfCheckErrors;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.Results;
import dev.hone.serve.FileTail;
import dev.hone.serve.JavaProcess;
import dev.hone.serve.files.FileStore;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.train.settings.ModelSettings;
import tools.jackson.databind.json.JsonMapper;

/**
 * The results of {@code hone doctor --report}. Each part runs in a separate process, so that a crash leaves the others.
 *
 * @param model its name on the hub, or a description without a name
 * @param expected the values of the trials on a CPU in float32
 */
record DoctorReport(String model, Part<MachinePart> machine, Part<SelfCheckPart> selfCheck,
        Map<ReportTrial, Part<ReportTrial.Result>> trials, Part<Expected> expected) {
    static final String MAIN = "dev.hone.cli.main.Main";
    /** The end of a failed part's output that the report keeps. */
    private static final int LOG_BYTES = 1200;
    private static final String MODEL = "HuggingFaceTB/SmolLM2-135M";
    private static final String MACHINE = "machine";
    private static final String SELF_CHECK = "self-check";
    static final String EXPECTED = "values on the CPU";
    private static final String RESULT = "result.json";
    private static final Duration LIMIT = Duration.ofMinutes(15);

    /** @param failure why there is no result */
    record Part<T>(Optional<T> result, String failure) {
        static <T> Part<T> failed(String failure) { return new Part<>(Optional.empty(), failure); }
    }

    record MachinePart(List<Finding> findings, int gpus) {}

    record SelfCheckPart(String device, List<SelfCheckErrors> trials) {}

    /** The values of the trials on a CPU in float32. */
    record Expected(Map<ReportTrial, List<Double>> values) {
        static Expected compute(Path model, Path folder) {
            Map<ReportTrial, List<Double>> values = new EnumMap<>(ReportTrial.class);
            for (ReportTrial trial : ReportTrial.values()) {
                if (trial != trial.reference() || !trial.isRepeatable()) { continue; }
                values.put(trial, trial.run(new ModelSettings(model, ComputeDType.FP32, "cpu", 0),
                        folder.resolve(trial.name())).values());
            }
            return new Expected(values);
        }

        /** The values of {@link #MODEL}. {@code hone doctor --report --json} prints them on a CPU without bf16. */
        static Expected stored() {
            return JsonMapper.shared().readValue(JarFiles.text(Expected.class, "report-values.json"), Expected.class);
        }
    }

    /**
     * Runs all parts.
     *
     * @param other replaces the usual model; its expected values are then computed on this machine's CPU
     */
    static DoctorReport run(Optional<Path> other, Consumer<String> progress) {
        Path folder = temporaryFolder();
        try {
            Parts parts = new Parts(folder, progress);
            Part<MachinePart> machine = parts.run(MACHINE, MachinePart.class, MACHINE);
            Part<SelfCheckPart> selfCheck = parts.run(SELF_CHECK, SelfCheckPart.class, SELF_CHECK);
            Part<Path> model = other.isPresent() ? new Part<>(other, "") : download(progress);
            Map<ReportTrial, Part<ReportTrial.Result>> trials = new EnumMap<>(ReportTrial.class);
            Part<Expected> expected = other.isEmpty()
                    ? new Part<>(Optional.of(Expected.stored()), "")
                    : parts.run(EXPECTED, Expected.class, EXPECTED, other.get().toString());
            for (ReportTrial trial : ReportTrial.values()) {
                if (trial == ReportTrial.RANKS && machine.result().map(MachinePart::gpus).orElse(0) < 2) { continue; }
                trials.put(trial, model.result()
                        .map(path -> parts.run(trial.label(), ReportTrial.Result.class, trial.name(), path.toString()))
                        .orElseGet(() -> Part.failed(model.failure())));
            }
            return new DoctorReport(other.isEmpty() ? MODEL : "your model", machine, selfCheck, trials, expected);
        } finally {
            FileStore.remove(folder);
        }
    }

    private static Path temporaryFolder() {
        try {
            return Files.createTempDirectory("hone-report");
        } catch (IOException e) {
            throw AtomicFiles.unwritable(Path.of(System.getProperty("java.io.tmpdir")), e);
        }
    }

    private static Part<Path> download(Consumer<String> progress) {
        try {
            return new Part<>(Optional.of(Models.names(progress).folder(MODEL)), "");
        } catch (HoneException | UncheckedIOException unavailable) {
            return Part.failed("the model could not be fetched: " + unavailable.getMessage());
        }
    }

    /** Starts the processes. */
    private record Parts(Path folder, Consumer<String> progress) {
        <T> Part<T> run(String name, Class<T> type, String... arguments) {
            progress.accept("report: " + name);
            try {
                Path work = Files.createTempDirectory(folder, "part");
                Path log = work.resolve("log");
                Process process = JavaProcess.start(DoctorReport.class.getName(),
                        Stream.concat(Stream.of(work.toString()), Stream.of(arguments)).toList(), log);
                String end = await(process);
                Optional<T> result = Results.read(work.resolve(RESULT), type);
                return new Part<>(result, result.isPresent() ? "" : end + "\n" + lastLines(log));
            } catch (IOException e) {
                return Part.failed("its process did not start: " + e.getMessage());
            }
        }

        private static String await(Process process) {
            try {
                return process.waitFor(LIMIT)
                        ? "exit code " + process.exitValue()
                        : "stopped after " + LIMIT.toMinutes() + " minutes";
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return "interrupted";
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    /** Runs one part. The arguments are a folder, the part, and the model if it needs one. */
    public static void main(String[] arguments) {
        Path folder = Path.of(arguments[0]);
        try {
            Results.replace(folder.resolve(RESULT), switch (arguments[1]) {
                case MACHINE -> new MachinePart(DoctorCommand.machine(new HashMap<>()), Gpu.count());
                case SELF_CHECK -> new SelfCheckPart(Device.best().toString(), SelfCheckErrors.of(Device.best()));
                case EXPECTED -> Expected.compute(Path.of(arguments[2]), folder);
                default -> ReportTrial.valueOf(arguments[1])
                        .run(new ModelSettings(Path.of(arguments[2]), ComputeDType.AUTO, "auto", 0), folder);
            });
        } catch (RuntimeException | Error failure) {
            System.exit(new Failure(failure).report(System.err, Map.of()));
        }
        System.exit(0);
    }

    /** Whole lines only, because a part of a path or a key would not be recognised as private. */
    static String lastLines(Path log) { return FileTail.read(log, LOG_BYTES).strip(); }
}
