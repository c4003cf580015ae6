package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.serve.FileTail;
import dev.hone.serve.JavaProcess;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/**
 * Runs the training of a job in a process with the same JVM options as this one. When its standard input is closed, the
 * process saves a checkpoint after the current step and ends. This also happens if the server dies.
 */
final class RunProcess implements JobRun {
    private static final String FILE = "process.json";
    private static final String LOG = "log.txt";

    private final Process process;
    private final Path folder;

    private RunProcess(Process process, Path folder) {
        this.process = process;
        this.folder = folder;
    }

    static JobRun start(Path folder) throws IOException {
        Process process = JavaProcess.start(JobProcess.class.getName(), List.of(folder.toString()),
                folder.resolve(LOG));
        AtomicFiles.replace(folder.resolve(FILE), Json.MAPPER.writeValueAsBytes(Map.of("pid", process.pid(), "started",
                started(process.toHandle()))));
        return new RunProcess(process, folder);
    }

    private static String started(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("");
    }

    /** Waits until a process that a previous server started has saved its checkpoint. */
    static void awaitFormer(Path folder) {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) { return; }
        JsonNode former = Json.MAPPER.readTree(AtomicFiles.read(file));
        ProcessHandle.of(former.path("pid").longValue())
                .filter(process -> started(process).equals(former.path("started").asString("")))
                .ifPresent(process -> process.onExit().join());
    }

    /** The output of a job's process. */
    static String log(Path folder) { return FileTail.read(folder.resolve(LOG), Integer.MAX_VALUE); }

    @Override public boolean await(Duration time) throws InterruptedException {
        return process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override public void release() {
        try {
            process.getOutputStream().close();
        } catch (IOException gone) {
            // the process has already ended
        }
    }

    /** Reads the result of the process. Without a result, the process was probably killed. */
    @Override public JobProcess.End end() {
        if (JobProcess.End.read(folder).isEmpty() && JavaProcess.wasStopped(process, folder.resolve(LOG))) {
            return new JobProcess.End(false, true, "", false); // at its start, or by two signals
        }
        return JobProcess.End.read(folder).orElseGet(() -> new JobProcess.End(false, false, "the training process ended"
                + " without a result (exit code " + process.exitValue() + "), possibly because the system ran out of"
                + " memory and killed it; its log is " + LOG + " in the job's folder on the server", false));
    }

    @Override public void close() {
        release();
        process.onExit().join();
    }
}
