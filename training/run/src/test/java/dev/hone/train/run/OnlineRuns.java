package dev.hone.train.run;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunHistory;

/** Small runs that learn from a reward of the test's own: a tiny model, eight prompts, short answers. */
public record OnlineRuns(Path folder, ByteArrayOutputStream told) {
    /**
     * The share of an answer's tokens with an even id: about half at first, and near 1 for a policy that has learned.
     */
    public static final RewardFunction EVEN = input -> Score
            .of(Arrays.stream(input.completionIds()).filter(id -> id % 2 == 0).count()
                    / (double) input.completionIds().length);
    private static final int PROMPTS = 8;

    public static OnlineRuns in(Path folder) { return new OnlineRuns(folder, new ByteArrayOutputStream()); }

    public Path prompts() {
        return write("prompts", IntStream.range(0, PROMPTS)
                .mapToObj(i -> "{\"prompt\": \"What is %d plus %d?%s\", \"answer\": \"%d\"}".formatted(i % 3, i,
                        " Please.".repeat(i % 3), i % 3 + i))
                .toList());
    }

    Path write(String name, List<String> rows) {
        try {
            return Files.write(folder.resolve(name + ".jsonl"), rows);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> words(String out, Path data, String... settings) {
        List<String> words = new ArrayList<>(List.of("--model", RecipeRuns.POLICY.toString(), "--data",
                data.toString(), "--out", folder.resolve(out).toString()));
        words.addAll(List.of(settings));
        List<String> usual = List.of("--dtype", "fp32", "--chat_template", "none", "--per_device_train_batch_size",
                "8", "--max_completion_length", "6", "--logging_steps", "1", "--samples", "0", "--tensorboard",
                "false");
        for (int i = 0; i < usual.size(); i += 2) {
            if (!words.contains(usual.get(i))) { words.addAll(usual.subList(i, i + 2)); }
        }
        return words;
    }

    public RunSummary run(String command, String out, String... settings) {
        return run(command, () -> false, EVEN, words(out, prompts(), settings));
    }

    public RunSummary run(String command, BooleanSupplier stop, RewardFunction reward, List<String> words) {
        return Recipes.job(RecipeRuns.settings(command, words),
                new TrainingJob.RunContext(words, new PrintStream(told, true), stop),
                List.of(NamedReward.of("own", reward)), List.of()).run();
    }

    public RunHistory history(String out) { return RunHistory.read(folder.resolve(out).resolve("metrics.jsonl")); }
}
