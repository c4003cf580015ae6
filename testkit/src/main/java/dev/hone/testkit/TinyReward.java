package dev.hone.testkit;

import module java.base;

/** A random reward model with 128 positions and the tokenizer of the tiny language model. */
public final class TinyReward {
    private TinyReward() {}

    public static Path write(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (String name : List.of("tokenizer.json", "tokenizer_config.json", "special_tokens_map.json")) {
            Files.copy(Golden.path("runs", "init", name), folder.resolve(name));
        }
        for (String name : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("runs", "init_reward", name), folder.resolve(name));
        }
        return folder;
    }
}
