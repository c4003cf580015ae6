package dev.hone.serve.board;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.JavaProcess;
import dev.hone.serve.Json;

/** Runs {@code hone export} for the models of finished runs. The files go to the run's folder. */
final class RunExports {
    private static final String LOG = "export-log.txt";
    private static final int LOG_TAIL = 1 << 14;

    private final String main;
    private final Map<Path, Process> processes = new HashMap<>();

    /** @param main main class of the {@code hone} program */
    RunExports(String main) { this.main = main; }

    synchronized Map<String, Object> start(ListedRun run) throws IOException {
        Path folder = run.folder().root();
        Path model = run.model().orElseThrow(() -> ApiException.badField("run",
                "the run '" + run.id() + "' has no model: expected a finished training run"));
        Process former = processes.get(folder);
        if (former == null || !former.isAlive()) {
            Files.deleteIfExists(folder.resolve(LOG));
            processes.put(folder, JavaProcess.start(main,
                    List.of("export", "--model", model.toString(), "--out", folder.resolve("model.gguf").toString()),
                    folder.resolve(LOG)));
        }
        return Json.object("run", run.id());
    }

    /** The state and the messages of a run's last export; empty if this board has started none. */
    synchronized Optional<Map<String, Object>> json(ListedRun run) {
        Process process = processes.get(run.folder().root());
        if (process == null) { return Optional.empty(); }
        String state = process.isAlive() ? "running" : process.exitValue() == 0 ? "finished" : "failed";
        return Optional
                .of(Json.object("state", state, "log", ListedRun.messages(run.folder().root().resolve(LOG), LOG_TAIL)));
    }
}
