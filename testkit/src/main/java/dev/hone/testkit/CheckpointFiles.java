package dev.hone.testkit;

import module java.base;

/** Writes the description of a checkpoint, as another version of Hone could have stored it. */
public final class CheckpointFiles {
    private CheckpointFiles() {}

    /** Writes {@code run.json} with a manifest that has its digest. The checkpoint's tensors then count as damaged. */
    public static Path writeRun(Path file, byte[] json) throws IOException {
        String digest = HubStorage.hex("SHA-256", "", new ByteArrayInputStream(json));
        String entry = "{\"name\": \"%s\", \"bytes\": " + json.length + ", \"sha256\": \"" + digest + "\"}";
        String files = Stream.of("run.json", "state.json", "model.safetensors", "optimizer.safetensors")
                .map(entry::formatted).collect(Collectors.joining(", "));
        Files.writeString(file.resolveSibling("manifest.json"),
                "{\"format\": 2, \"step\": 1, \"files\": [" + files + "]}");
        return Files.write(file, json);
    }
}
