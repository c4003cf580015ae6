package dev.hone.serve.board;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JsonNodes;
import dev.hone.config.io.Notice;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.JavaProcess;
import dev.hone.serve.Json;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import tools.jackson.databind.JsonNode;

/**
 * Starts training runs and evaluations as separate processes, without a shell. Only a method and its settings come from the page; they are
 * checked as on the command line. The output folder is always a new folder of the board.
 */
public final class RunStarter {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.+-]{0,99}");
    private static final String OUT = "out";
    private static final Set<String> RESERVED = Set.of(OUT, "output_dir", "resume", "resume_from_checkpoint",
            "overwrite", "overwrite_output_dir");
    /** The form of a run that the board started, for resuming it. */
    static final String FORM = "run-form.json";
    /** Marks a run whose process has ended with an error, also for a later board. */
    private static final String FAILED = ".failed";
    /** Tells a process the place of its mark. It can outlive its board. */
    private static final String MARK = "HONE_FAILURE_MARK";

    private final Path folder;
    private final Path files;
    private final String main;
    private final Function<List<String>, String> quoted;
    private final List<FormCommand> commands;
    private final RunExports exports;
    private final Map<Path, Process> started = new ConcurrentHashMap<>();
    private final Set<ProcessHandle> stopping = ConcurrentHashMap.newKeySet();
    private final FormPlan plan;

    /**
     * @param folder in which the runs get their folders, as the user has written it
     * @param main main class of the {@code hone} program
     * @param quoted writes a command line for a shell
     */
    public RunStarter(Path folder, String main, Function<List<String>, String> quoted) {
        this(folder, folder, main, quoted, List.of(), _ -> List.of());
    }

    /**
     * @param files a further folder in which the form finds models and data files
     * @param others commands that the form offers after the training methods
     * @param planner gives the plan of a training command, which the form then shows before the start
     */
    public RunStarter(Path folder, Path files, String main, Function<List<String>, String> quoted,
            List<FormCommand> others, Function<List<String>, List<Notice>> planner) {
        this.plan = new FormPlan(planner);
        this.commands = Stream.concat(FormCommand.training().stream(), others.stream()).toList();
        this.exports = new RunExports(main);
        this.folder = folder;
        this.files = files;
        this.main = main;
        this.quoted = quoted;
    }

    List<Route> routes(Function<String, ListedRun> runs, Runnable refresh) {
        return List.of(
                Route.get("/board/methods", "Lists the training methods.", _ -> Response.json(commands.stream().map(
                        entry -> Json.object("name", entry.name(), "summary", entry.summary())).toList())),
                Route.get("/board/methods/{name}", "Returns the settings of a method as a JSON schema.",
                        request -> Response.json(method(request.part("name")).schema())),
                Route.get("/board/files", "Lists the models and data files that the form offers.",
                        _ -> Response.json(LocalFiles.in(List.of(folder, files)))),
                Route.post("/board/data", "Stores a data file under `?name=` for the form.",
                        request -> Response.json(Map.of("file",
                                LocalFiles.store(folder, request.query("name").orElse(""), request.body()).toString())))
                        .taking("application/octet-stream", LocalFiles.MAX_UPLOAD_BYTES),
                Route.post("/board/export", "Writes the model of a run as a GGUF file. Body: `run`.",
                        request -> Response.json(exports.start(runs.apply(request.json().requiredText("run"))))),
                Route.post("/board/command", "Checks a form and returns its command line.",
                        request -> Response.json(command(request.json()))),
                Route.post("/board/preview", "Returns the first rows of `data`, with a guess of their columns.",
                        request -> Response.json(LocalFiles.preview(request.json().requiredText("data")))),
                Route.post("/board/plan", "Checks a form and returns the rows, steps, memory and time of its run.",
                        request -> Response.json(plan.of(words(request.json())))),
                Route.post("/board/start", "Starts a run. Body: a form with `method`, `name` and `settings`.",
                        request -> {
                            Map<String, Object> run = start(request.json());
                            refresh.run();
                            return Response.json(run);
                        }),
                Route.post("/board/stop", "Stops a run with a checkpoint. Body: `run`.",
                        request -> Response.json(stop(runs.apply(request.json().requiredText("run"))))),
                Route.post("/board/resume", "Continues a run that the board started. Body: `run`.",
                        request -> Response.json(resume(runs.apply(request.json().requiredText("run"))))));
    }

    RunExports exports() { return exports; }

    private FormCommand method(String name) {
        return commands.stream().filter(entry -> entry.name().equals(name)).findFirst()
                .orElseThrow(() -> ApiException.badField("method", "there is no method '" + name + "'"));
    }

    /** Checks a form and returns its command line. */
    private Map<String, Object> command(Fields form) {
        return Json.object("command", quoted.apply(Stream.concat(Stream.of("hone"), words(form).stream()).toList()));
    }

    private static String name(Fields form) {
        String name = form.requiredText("name");
        if (!NAME.matcher(name).matches()) {
            throw ApiException.badField("name", "the name is '" + name
                    + "', expected letters, digits, _, -, + and dots, not beginning with a dot");
        }
        return name;
    }

    private List<String> words(Fields form) {
        FormCommand entry = method(form.requiredText("method"));
        ConfigReader reader = entry.reader().get();
        List<String> words = new ArrayList<>();
        List<String> passed = new ArrayList<>();
        Fields settings = form.requiredObject("settings");
        for (String key : settings.names()) {
            boolean passes = entry.passes(key);
            boolean reserved = RESERVED.contains(key.substring(key.lastIndexOf('.') + 1));
            if (reserved || !reader.knows(key) && !passes) {
                throw ApiException.badField(key, reserved
                        ? key + " is set by the board"
                        : "hone " + entry.name() + " has no setting " + key);
            }
            String value = settings.requiredText(key);
            if (value.isEmpty()) { continue; }
            (passes ? passed : words).addAll(value.startsWith("-") || value.matches("true|false")
                    ? List.of("--" + key + "=" + value)
                    : List.of("--" + key, value));
        }
        // The default interval gives a short run too few points for a curve. It can also be the interval of evaluations.
        if (reader.knows("logging_steps")
                && settings.names().stream().noneMatch(key -> key.matches("logging_.*|eval.*_strategy"))) {
            words.addAll(List.of("--logging_steps", "1"));
        }
        words.addAll(List.of("--" + OUT, folder.resolve(name(form)).toString()));
        try {
            Config config = reader.parse(words, List.of());
            entry.check().accept(config);
            LocalFiles.require(config);
        } catch (ConfigException mistake) {
            throw ApiException.badField(mistake.problems().getFirst().key().replaceFirst("^--", ""),
                    mistake.problems().stream().map(RunStarter::message).collect(Collectors.joining("\n")));
        }
        words.addFirst(entry.name());
        words.addAll(passed);
        words.addAll(entry.flags());
        return words;
    }

    /** The message stands beside its field, so it names no flag. */
    private static String message(Problem problem) {
        return new Problem(problem.key(), problem.found(), problem.expected(), "", problem.advice()).text();
    }

    private Map<String, Object> start(Fields form) throws IOException {
        List<String> words = words(form);
        String name = name(form);
        Path out = folder.resolve(name).toAbsolutePath().normalize();
        synchronized (started) {
            if (Files.exists(out)) {
                throw ApiException.badField("name", "there is already a folder " + name + ": choose another name");
            }
            Files.createDirectories(out);
            AtomicFiles.replace(out.resolve(FORM), Json.MAPPER.writeValueAsBytes(form.json()));
            launch(words, out);
        }
        return Json.object("run", name);
    }

    private void launch(List<String> words, Path out) throws IOException {
        Files.deleteIfExists(out.resolve(FAILED));
        ProcessBuilder builder = JavaProcess.builder(main, words, out.resolve(RunFinder.LOG));
        builder.environment().put(MARK, out.resolve(FAILED).toString());
        Process process = builder.start();
        process.getOutputStream().close();
        started.put(out, process);
        var _ = process.onExit().thenRun(() -> {
            if (hasFailed(process, out)) { AtomicFiles.replace(out.resolve(FAILED), new byte[0]); }
        });
    }

    /** A process that a board has started calls this before it ends with an error. The board itself marks a killed one. */
    public static void markFailure(Map<String, String> environment) {
        Optional.ofNullable(environment.get(MARK)).ifPresent(file -> AtomicFiles.replace(Path.of(file), new byte[0]));
    }

    private static boolean hasFailed(Process ended, Path out) {
        return ended.exitValue() != 0 && !JavaProcess.wasStopped(ended, out.resolve(RunFinder.LOG));
    }

    /** Starts {@code hone} with these arguments in a process with the same JVM options as this one. */
    public Process start(List<String> words, Path log) throws IOException {
        Process process = JavaProcess.start(main, words, log);
        process.getOutputStream().close();
        return process;
    }

    /** The form with which a board started a run; empty for other runs. */
    static Optional<Fields> form(ListedRun run) {
        Path file = run.folder().root().resolve(FORM);
        return Files.isRegularFile(file) ? Optional.of(Fields.parse(AtomicFiles.read(file))) : Optional.empty();
    }

    /** Whether the board can stop and resume a run. It starts runs only directly below its folder. */
    boolean controls(ListedRun run) {
        return Files.isRegularFile(run.folder().root().resolve(FORM)) && !run.id().contains("/");
    }

    private Optional<ProcessHandle> process(ListedRun run) {
        return Optional.ofNullable(started.get(run.folder().root())).filter(Process::isAlive).map(Process::toHandle)
                .or(run::process);
    }

    /** Asks a run to end after its current step with a checkpoint. */
    private Map<String, Object> stop(ListedRun run) {
        ProcessHandle process = process(run).filter(_ -> controls(run)).orElseThrow(() -> ApiException.badField("run",
                "the board did not start the run '" + run.id() + "', or it has ended: stop it where it was started"));
        if (stopping.add(process)) { // a second signal would end it without a checkpoint
            process.destroy();
            process.onExit().whenComplete((_, _) -> stopping.remove(process));
        }
        return Json.object("run", run.id());
    }

    private Map<String, Object> resume(ListedRun run) throws IOException {
        synchronized (started) {
            if (!controls(run) || process(run).isPresent() || run.hasResult() && state(run).isEmpty()) {
                throw ApiException.badField("run", "the run '" + run.id() + "' cannot be resumed here: expected a run"
                        + " that the board started, and that is neither running nor finished");
            }
            JsonNode form = JsonNodes.object(form(run).orElseThrow().json()).put("name", run.id());
            List<String> words = words(Fields.of(form, ""));
            if (method(words.getFirst()).reader().get().knows("resume")) { words.add("--resume=true"); }
            launch(words, run.folder().root());
        }
        return Json.object("run", run.id());
    }

    /** The state of a run that was started or stopped here, if its files do not show it. */
    Optional<String> state(ListedRun run) {
        if (!stopping.isEmpty() && process(run).filter(stopping::contains).isPresent()) {
            return Optional.of("stopping");
        }
        Path out = run.folder().root();
        Process process = started.get(out);
        if (process == null) { // a command in a terminal may have continued the run since
            long failed = out.resolve(FAILED).toFile().lastModified();
            return Optional.of("failed").filter(_ -> failed > run.changed() && run.process().isEmpty());
        }
        if (process.isAlive()) {
            return Optional.of(
                    run.process().isPresent() || run.model().isPresent() || run.isEvaluation() || run.job().isPresent()
                            ? "running"
                            : "starting");
        }
        return hasFailed(process, out)
                ? Optional.of("failed")
                : Optional.of("stopped").filter(_ -> process.exitValue() != 0 && !run.hasResult());
    }
}
