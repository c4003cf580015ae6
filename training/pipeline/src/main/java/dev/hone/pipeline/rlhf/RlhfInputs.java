package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFiles;

/**
 * The origin of the rows in a pipeline's folder. While the inputs are the same, no later version derives these rows
 * again. Pipelines of older versions lack this file.
 *
 * @param digests of the data sets and models, by key
 * @param obstacle why only SFT runs
 */
record RlhfInputs(Map<String, String> digests, Optional<String> obstacle) {
    private static final String FILE = "inputs.json";

    static Optional<RlhfInputs> read(Path out) {
        return CheckpointJson.readIfValid(out.resolve(FILE), RlhfInputs.class);
    }

    static void remove(Path out) { RunFiles.remove(out.resolve(FILE)); }

    void write(Path out) { RunFiles.replace(out.resolve(FILE), CheckpointJson.bytes(this)); }

    boolean hasSame(Collection<String> keys, Map<String, String> others) {
        return keys.stream().allMatch(key -> Objects.equals(digests.get(key), others.get(key)));
    }
}
