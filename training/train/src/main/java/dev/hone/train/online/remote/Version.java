package dev.hone.train.online.remote;

import module java.base;

/**
 * Weights of the policy in the shared folder.
 *
 * @param number of generations that the weights have learned from
 * @param folder an absolute path
 * @param adapter empty if the folder contains a model
 * @param base the model with which a server must be started, in words
 * @param probe the trainer's log-probs of the {@link Probe}
 */
record Version(int number, Path folder, Optional<SamplerAdapter> adapter, String base, Probe.Scores probe) {
    boolean isAdapter() { return adapter.isPresent(); }

    /** The name of the adapter or the label of the model on the samplers. No other process uses it. */
    String name() { return String.valueOf(folder.getFileName()); }
}
