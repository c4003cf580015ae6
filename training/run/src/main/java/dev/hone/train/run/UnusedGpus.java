package dev.hone.train.run;

import module java.base;

/** Reports that a run leaves GPUs of its host unused. */
public final class UnusedGpus {
    private UnusedGpus() {}

    /** Empty if the run uses all GPUs, or if its settings name the devices. */
    public static Optional<String> note(Map<String, Object> settings, int ranks, int gpus) {
        boolean placed = "cpu".equals(settings.get("device"))
                || settings.values().stream().anyMatch(value -> value.toString().contains("cuda:"));
        return Optional
                .of("the run uses " + ranks + " of " + gpus + " GPUs; hone launch, hone rlhf and hone pipeline take"
                        + " every GPU with --devices all")
                .filter(_ -> ranks < gpus && !placed);
    }
}
