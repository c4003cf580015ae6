package dev.hone.serve.board;

import module java.base;
import dev.hone.serve.Json;

/** Writes folders as runs write them. */
public final class RunFixtures {
    private RunFixtures() {}

    /** A run whose loss falls from 2 to 1, with a learning rate in its settings. */
    public static Path run(Path folder, int steps, double learningRate) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("manifest.json"), Json.text(Map.of("command",
                List.of("sft", "--model", "m", "--learning_rate", String.valueOf(learningRate)), "started",
                "2026-01-01T00:00:00Z", "ended", "2026-01-01T01:00:00Z", "configuration",
                Map.of("model", "m", "learning_rate", learningRate, "max_steps", steps))));
        append(folder, IntStream.rangeClosed(1, steps).mapToObj(
                step -> row(step, 2 - (double) step / steps)).collect(Collectors.joining()));
        return folder;
    }

    public static String row(long step, double loss) {
        return Json.text(Json.object("step", step, "time", 1e9 + step, "loss", loss)) + "\n";
    }

    public static void append(Path folder, String text) throws IOException {
        Files.writeString(folder.resolve("metrics.jsonl"), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
