package dev.hone.tensor.system;

import module java.base;

/** A child process that the JDK has not started, and for which it therefore does not wait. */
final class SpawnedProcess extends Process {
    private static final int SIGNALLED = 128;

    private final ProcessHandle handle;
    private final OutputStream input;
    private final InputStream output;
    private final InputStream errors;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile int exitValue = -1;

    SpawnedProcess(int id, OutputStream input, InputStream output, InputStream errors) {
        this.handle = ProcessHandle.of(id).orElseThrow(); // it stays in the table of processes until it is awaited
        this.input = input;
        this.output = output;
        this.errors = errors;
        Thread.ofPlatform().daemon().name("end of process " + id).start(() -> await(id));
    }

    private void await(int id) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(ValueLayout.JAVA_INT);
            while (Libc.call("waitpid", id, result, 0) < 0) {
                if (!handle.isAlive()) { return; } // otherwise a signal has interrupted the call
            }
            int status = result.get(ValueLayout.JAVA_INT, 0);
            int signal = status & 0x7F;
            exitValue = signal == 0 ? (status >> 8) & 0xFF : SIGNALLED + signal;
        } finally {
            ended.countDown();
        }
    }

    @Override public OutputStream getOutputStream() { return input; }

    @Override public InputStream getInputStream() { return output; }

    @Override public InputStream getErrorStream() { return errors; }

    @Override public ProcessHandle toHandle() { return handle; }

    @Override public int waitFor() throws InterruptedException {
        ended.await();
        return exitValue;
    }

    @Override public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    @Override public int exitValue() {
        if (ended.getCount() > 0) { throw new IllegalThreadStateException("the process has not ended"); }
        return exitValue;
    }

    /** Kills the process and closes its pipes. */
    @Override public void destroy() {
        if (ended.getCount() > 0) { handle.destroyForcibly(); }
        try (input; output; errors) {
            input.flush();
        } catch (IOException closed) {
            // nobody reads them any more
        }
    }
}
