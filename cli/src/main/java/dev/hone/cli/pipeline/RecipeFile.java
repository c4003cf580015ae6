package dev.hone.cli.pipeline;

import module java.base;

/**
 * A pipeline file that ships with Hone.
 *
 * @param time measured processor time for the training of the laptop size; empty if it has not run yet
 * @param memory estimate for the laptop size, as {@code hone recipe NAME --plan cpu} prints it
 * @param gpus devices of the paper size
 */
record RecipeFile(String name, String summary, Optional<String> time, String memory, String gpus) {
    static final List<RecipeFile> ALL = List.of(
            new RecipeFile("sentiment", "PPO with a classifier: GPT-2 continues reviews positively",
                    Optional.of("16 CPU min"), "1 GB", "1 × rtx4090"),
            new RecipeFile("hh-rlhf", "SFT, reward model, then RAFT and PPO, compared", Optional.empty(), "2 GB",
                    "8 × a100-40"),
            new RecipeFile("stack-llama", "QLoRA SFT with packing, QLoRA DPO, merge", Optional.empty(), "2 GB",
                    "1 × a100-40"),
            new RecipeFile("instruct-gpt", "SFT, reward model from rankings, PPO with pre-training data",
                    Optional.empty(), "2 GB", "8 × a100-80"),
            new RecipeFile("safe-rlhf", "reward model, cost model, PPO with a Lagrangian", Optional.empty(), "2 GB",
                    "8 × a100-80"),
            new RecipeFile("preferences", "DPO, SimPO, CPO and KTO on the same data, compared", Optional.empty(),
                    "2 GB", "2 × a100-40"),
            new RecipeFile("distil", "supervised, sequence-level and on-policy distillation, compared",
                    Optional.empty(), "2 GB", "2 × a100-40"),
            new RecipeFile("arithmetic", "GRPO with a rule as reward", Optional.empty(), "2 GB", "8 × h100"));

    enum Size {
        LAPTOP, PAPER
    }

    String fileName(Size size) { return name + (size == Size.PAPER ? "-paper" : "") + ".yaml"; }

    String text(Size size) {
        String resource = "/dev/hone/cli/recipes/" + fileName(size);
        try (InputStream yaml = RecipeFile.class.getResourceAsStream(resource)) {
            return new String(Objects.requireNonNull(yaml, resource).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
