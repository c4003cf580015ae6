package dev.hone.cli;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.hub.HubException;
import dev.hone.tensor.OutOfMemory;
import dev.hone.tensor.collective.LostPeerException;

/**
 * Reports why a command failed: the message for a mistake of the user; a short stack trace and a request for a bug
 * report for an error in Hone.
 */
public final class Failure {
    private static final int FRAMES = 12;
    /** CUDA has no memory for a context, a library or page-locked main memory. */
    private static final String CUDA_RUNTIME = "CUDA error: out of memory";

    private final Throwable cause;

    /** @param thrown without the exceptions that threads wrap around it */
    public Failure(Throwable thrown) {
        Throwable inner = thrown;
        while ((inner instanceof ExecutionException || inner instanceof CompletionException
                || inner instanceof ExceptionInInitializerError) && inner.getCause() != null) {
            inner = inner.getCause();
        }
        this.cause = inner;
    }

    /** Hone's own exceptions have messages for users, and so do Java's exceptions about files. */
    private boolean isMistake() {
        return cause.getClass().getPackageName().startsWith("dev.hone.") || cause instanceof UncheckedIOException;
    }

    /** Prints it. @return the exit code */
    public int report(PrintStream err, Map<String, String> environment) {
        boolean traces = "1".equals(environment.get("HONE_DEBUG"));
        if (isMistake()) {
            String message = Terminal.withoutControls(String.valueOf(cause.getMessage()));
            // Errors of files and downloads need the real path, so that the user can repair the cache.
            boolean aboutFiles = cause instanceof HubException || cause instanceof UncheckedIOException;
            err.println("hone: " + (aboutFiles ? message : Hub.withNames(message)));
        } else if (isOutOfMemory()) {
            err.println("hone: out of memory (" + shortMessage() + "). " + moreMemory());
        } else {
            err.println("hone: internal error: " + cause);
            if (!traces) {
                Arrays.stream(cause.getStackTrace()).limit(FRAMES).forEach(frame -> err.println("    at " + frame));
            }
            err.println("Please report it on the project's issue page, with the command and the output of hone"
                    + " doctor.");
        }
        if (traces) { cause.printStackTrace(err); }
        return cause instanceof LostPeerException ? RankProcess.LOST_PEER : isMistake() ? 2 : 1;
    }

    private boolean isOutOfMemory() { return cause instanceof OutOfMemoryError || OutOfMemory.caused(cause); }

    private String shortMessage() { return OutOfMemory.describe(cause); }

    private String moreMemory() {
        if (cause instanceof OutOfMemoryError) {
            return "Increase Java's memory with HONE_HEAP (such as HONE_HEAP=8g), or read less data at once.";
        }
        if (shortMessage().contains(CUDA_RUNTIME)) {
            return "Check with nvidia-smi that no other process uses the GPU. If it has room, page-locked main memory ran"
                    + " out: set a smaller microbatch_tokens, or do without activation_offloading, optim_offload and gpu_layers.";
        }
        return shortMessage().contains("CUDA") || shortMessage().contains("_STATUS_ALLOC_FAILED")
                ? "Check with nvidia-smi that no other process uses the GPU. For training, set a smaller"
                        + " microbatch_tokens, gradient_checkpointing on, train_mode lora or qlora, optim adamw_8bit, or optim_offload true."
                : "Use a smaller model, shorter rows (max_length) or smaller batches (microbatch_tokens).";
    }
}
