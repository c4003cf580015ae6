package dev.hone.serve.board;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.hub.Hub;
import dev.hone.model.ModelException;
import dev.hone.model.StoredManifest;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.FileTail;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.openai.ScoringModel;
import dev.hone.stored.StoredJob;
import dev.hone.stored.StoredWarnings;
import dev.hone.train.report.MetricTitle;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WorseAnswers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Routes for watching the runs in a folder. A request names a run by its place in the list, and never a path: unknown
 * names cause status 404.
 */
public final class Board {
    /** Number of runs whose curves stay in memory. */
    private static final int KEPT = 48;
    private static final int LOG_TAIL = 1 << 16;
    private static final int ANSWERS_TAIL = 1 << 20;
    private static final int ANSWERS = 60;

    private final Path folder;
    private final RunFinder finder;
    private final RecorderFolders recorders;
    private final Function<RatingFolder, Object> counter;
    private final Optional<RunStarter> starter;
    private final SequencedMap<Path, RunCurves> curves = new LinkedHashMap<>(16, 0.75f, true);

    /** @param starter starts runs from the page; without it, the page only watches */
    public Board(Path folder, Optional<RunStarter> starter) {
        this(folder, RecorderFolders.NONE, _ -> Map.of(), starter);
    }

    /**
     * A board that also shows the ratings of a service's users.
     *
     * @param counter gives the result of a blind comparison, as {@code hone ratings} prints it in JSON
     */
    public Board(Path folder, RecorderFolders recorders, Function<RatingFolder, Object> counter,
            Optional<RunStarter> starter) {
        this.recorders = recorders;
        this.counter = counter;
        this.folder = folder.toAbsolutePath().normalize();
        this.finder = new RunFinder(this.folder);
        this.starter = starter;
    }

    public List<Route> routes() {
        List<Route> watching = List.of(Route.get("/board/runs", "Lists the runs with their states.",
                _ -> Response.json(list())),
                Route.get("/board/curves", "Returns the metrics, verdict and warnings of `?run=`.",
                        request -> Response.json(curves(run(request)))),
                Route.get("/board/answers", "Returns the latest completions of `?run=`.",
                        request -> Response.json(answers(run(request)))),
                Route.get("/board/download", "Returns a report or an exported file of `?run=` by its `name`.",
                        request -> download(run(request), request.query("name").orElse(""))),
                Route.get("/board/about", "Returns the settings and the log of `?run=`.",
                        request -> Response.json(about(run(request)))),
                Route.get("/board/ratings", "Lists the folders of recorders, and compares the versions in `?folder=`.",
                        request -> Response.json(recorders.ratings(request.query("folder")))));
        return Stream.concat(watching.stream(),
                starter.stream().flatMap(each -> each.routes(this::run, finder::refresh).stream())).toList();
    }

    private Map<String, Object> list() {
        Map<Path, Map<String, Object>> byFolder = new LinkedHashMap<>();
        finder.runs().values().forEach(run -> byFolder.put(run.folder().root(), json(run)));
        byFolder.forEach((path, run) -> Optional.ofNullable(byFolder.get(path.getParent()))
                .filter(parent -> parent.containsKey("job")).map(parent -> parent.get("id"))
                .ifPresent(id -> run.put("parent", id)));
        List<Map<String, Object>> runs = List.copyOf(byFolder.values());
        return Json.object("folder", folder.toString(), "exists", Files.isDirectory(folder), "starts",
                starter.isPresent(), "runs", runs);
    }

    private Map<String, Object> json(ListedRun run) {
        Map<String, Object> json = run.json(starter.flatMap(each -> each.state(run)));
        // A process that waits for ratings also holds its folder.
        boolean idles = "running".equals(json.get("state")) && run.job().map(JobProgress::waits).orElse(true);
        if (idles || "stopped".equals(json.get("state")) || "failed".equals(json.get("state"))) {
            json.putAll(run.ratings().json(counter));
        }
        run.job().ifPresent(job -> run.describe(job, json));
        json.put("controlled", starter.filter(each -> each.controls(run)).isPresent());
        if ("failed".equals(json.get("state"))) { json.put("error", error(run)); }
        starter.flatMap(each -> each.exports().json(run)).ifPresent(export -> json.put("export", export));
        json.put("chat", starter.isPresent() ? List.copyOf(models(run).keySet()) : List.of());
        return json;
    }

    /** The message with which the program ended, or else the last line of the log. */
    private static String error(ListedRun run) {
        if (log(run).isBlank()) { return RunVerdict.read(run.folder().root()).map(RunVerdict::headline).orElse(""); }
        String log = "\n" + log(run).strip();
        int message = log.lastIndexOf("\nhone");
        return log.substring((message >= 0 ? message : log.lastIndexOf('\n')) + 1);
    }

    /** The result of a run and its base by their names, if they write text. */
    private static Map<String, Path> models(ListedRun run) {
        Map<String, Path> models = new LinkedHashMap<>();
        run.model().filter(Board::writes).ifPresent(model -> {
            models.put(run.id(), model);
            String base = run.about().text("model");
            if (!base.isEmpty()) { models.putIfAbsent(Hub.named(base), Path.of(base)); }
        });
        return models;
    }

    private static boolean writes(Path model) {
        try {
            return !ScoringModel.isIn(model);
        } catch (ModelException damaged) {
            return false;
        }
    }

    /** The models that the chat page offers: results of finished runs, and their bases as folders or hub names. */
    public Map<String, Path> models() {
        Map<String, Path> models = new HashMap<>();
        finder.runs().values().forEach(run -> models.putAll(models(run)));
        return models;
    }

    /** The chat template with which a run trained this base model, as a file; empty if there is none. */
    public Optional<Path> trainedTemplate(Path base) {
        return finder.runs().values().stream().filter(run -> models(run).containsValue(base))
                .flatMap(run -> run.model().stream()).map(model -> model.resolve("chat_template.jinja"))
                .filter(Files::exists).findFirst();
    }

    /** The folder with the latest answers that a run has handed to people. */
    public RatingFolder ratingFolder(String id) {
        return RatingFolder.latest(run(id).folder().root())
                .orElseThrow(() -> ApiException.notFound("the run '" + id + "' has no answers to rate"));
    }

    private ListedRun run(Request request) { return run(request.query("run").orElse("")); }

    private ListedRun run(String id) { return Optional.ofNullable(finder.runs().get(id)).orElseThrow(() -> gone(id)); }

    private static ApiException gone(String id) {
        return ApiException.notFound("there is no run '" + id + "' any more: it was deleted or moved")
                .code("run_not_found");
    }

    private Map<String, Object> curves(ListedRun run) {
        RunCurves runCurves;
        synchronized (curves) {
            runCurves = curves.computeIfAbsent(run.folder().metrics(), RunCurves::new);
            if (curves.size() > KEPT) { curves.pollFirstEntry(); }
        }
        try {
            runCurves.update();
        } catch (NoSuchFileException missing) {
            if (!Files.isDirectory(run.folder().root())) { throw gone(run.id()); } // otherwise it has no metrics yet
        } catch (IOException unreadable) {
            throw ApiException.of(500, "the metrics of " + run.id() + " cannot be read: " + unreadable.getMessage());
        }
        Map<String, Object> json = new LinkedHashMap<>(runCurves.json());
        json.putAll(run.verdict());
        json.put("worse", WorseAnswers.read(run.folder().root()));
        json.put("titles", MetricTitle.ALL);
        json.put("warnings", Stream.concat(warnings(run), RunWarnings.of(runCurves).stream()).distinct().toList());
        return json;
    }

    private static Stream<String> warnings(ListedRun run) {
        return StoredWarnings.texts(run.folder().root(), () -> log(run)).stream();
    }

    /** The end of the log. Fine-tuning jobs have it one folder higher. */
    private static String log(ListedRun run) {
        Path root = run.folder().root();
        String runLog = ListedRun.messages(root.resolve(RunFinder.LOG), LOG_TAIL);
        if (runLog.isEmpty()) { runLog = ListedRun.messages(root.resolve("pipeline.log"), LOG_TAIL); }
        boolean job = runLog.isEmpty() && String.valueOf(AtomicFiles.folderOf(root).getFileName()).startsWith("ftjob-");
        return job ? ListedRun.messages(root.resolveSibling("log.txt"), LOG_TAIL) : runLog;
    }

    private static Response download(ListedRun run, String name) throws IOException {
        if (!run.downloads().contains(name)) {
            throw ApiException
                    .notFound("the run '" + run.id() + "' has no such file: expected one of " + run.downloads());
        }
        return Response.file("application/octet-stream", run.folder().root().resolve(name))
                .with("Content-Disposition", "attachment; filename=\"" + name + "\"");
    }

    /** The latest completions, newest first. */
    private static Map<String, Object> answers(ListedRun run) {
        List<JsonNode> rows = FileTail.read(run.folder().rollouts(), ANSWERS_TAIL).lines()
                .flatMap(line -> TryParse.json(Json.MAPPER, line).stream()) // the last line may be incomplete
                .filter(JsonNode::isObject).toList();
        return Json.object("answers", rows.reversed().stream().limit(ANSWERS).toList());
    }

    private static Map<String, Object> about(ListedRun run) {
        StoredManifest about = run.about();
        Path job = run.folder().root().resolve(StoredJob.FILE); // hone rlhf has no manifest
        Object settings = Files.isRegularFile(job)
                ? TryParse.json(Json.MAPPER, new String(AtomicFiles.read(job), StandardCharsets.UTF_8))
                        .filter(JsonNode::isObject)
                        .<Object>map(json -> ((ObjectNode) json).retain("settings", "flags", "chosen")).orElse(Map.of())
                : about.settings();
        return Json.object("folder", run.folder().root().toString(), "command", about.command(), "settings",
                settings, "machine", about.machine(), "versions", about.versions(),
                "report", Files.exists(run.folder().report()), "log", log(run), "form",
                Json.orNull(RunStarter.form(run).map(Fields::json)));
    }
}
