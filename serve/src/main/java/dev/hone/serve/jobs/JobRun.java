package dev.hone.serve.jobs;

import module java.base;

/** A running training process. */
interface JobRun extends AutoCloseable {
    /** Starts the run in the job's folder, from its last checkpoint if one exists. */
    @FunctionalInterface
    interface Launcher {
        JobRun start(Path folder) throws IOException;
    }

    /** @return whether the process has ended */
    boolean await(Duration time) throws InterruptedException;

    /** Requests the end of the run after the current step, with a checkpoint. */
    void release();

    /** The result of the run. */
    JobProcess.End end();

    /** Waits for the end of the process. */
    @Override void close();
}
