package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Floats;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs of released versions go on from their checkpoints and end with the weights of the unbroken run, or near them if they
 * get other dropout masks. Each folder of the
 * resource {@code stored} is {@code COMMIT/METHOD}; those called {@code METHOD-generation} were stopped in the middle of a
 * generation. Most runs on rewards have a constant reward; in {@code METHOD-learning} the weights change.
 */
@Tag("slow")
class StoredRunsTest {
    private static final JsonMapper JSON = new JsonMapper();
    static final Path STORED = Clone.path("training/run/src/test/resources/stored");
    /** In one step of these runs, all rewards are tied, so the exact gradient is 0. */
    private static final Set<String> TIED_REWARDS = Set.of("8a667c1c/nash-md-generation",
            "af91cae2/nash-md-generation");

    @TempDir
    Path folder;

    static Stream<String> runs() throws IOException {
        try (Stream<Path> files = Files.walk(STORED, 3)) {
            return files.filter(file -> file.endsWith("manifest.json") && !Files.exists(file.resolveSibling("model")))
                    .map(file -> STORED.relativize(file.getParent()).toString().replace('\\', '/')).sorted()
                    .toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("runs")
    void endsWithTheWeightsOfTheUnbrokenRun(String run) throws IOException {
        Path stored = STORED.resolve(run);
        Path out = folder.resolve("out");
        copy(stored, out);
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        List<String> words = words(stored.resolve("manifest.json"), out);
        RunSummary summary = Recipes.job(Methods.settings(words.getFirst(), words.subList(1, words.size())),
                new TrainingJob.RunContext(List.of(), new PrintStream(told, true), () -> false)).run();
        assertThat(summary.end()).isEqualTo(RunLoop.End.FINISHED);
        assertThat(told.toString()).contains("resuming after step");
        if (run.matches("(8a667c1c|af91cae2|657a36ff|6fde07b1)/q?lora")) { // they continue with today's dropout masks
            assertThat(told.toString()).containsOnlyOnce("continues with today's tokens, pairs and dropout");
            Path end = stored.resolve("end-" + AdapterFolder.WEIGHTS);
            assertThat(distance(out.resolve("model").resolve(AdapterFolder.WEIGHTS), end))
                    .isLessThan(distance(stored.resolve("checkpoint-2").resolve(AdapterFolder.WEIGHTS), end) / 4);
            return;
        }
        // Adam turns a gradient of mere rounding errors into a whole step, which then differs between processors.
        assumeFalse(TIED_REWARDS.contains(run) && Files.readAllLines(out.resolve("metrics.jsonl")).stream()
                .map(line -> JSON.readTree(line).path("grad_norm").asDouble(0))
                .anyMatch(norm -> norm > 0 && norm < 1e-6),
                "on this processor, a step has a gradient of only rounding errors");
        try (Stream<Path> ends = Files.list(stored)) {
            for (Path end : ends.filter(file -> file.getFileName().toString().startsWith("end-")).toList()) {
                same(out.resolve("model").resolve(end.getFileName().toString().substring(4)), end);
            }
        }
    }

    /** The command of the run, with the places that files have now. */
    static List<String> words(Path manifest, Path out) {
        List<String> words = new ArrayList<>();
        for (JsonNode word : JSON.readTree(manifest.toFile()).get("command")) {
            String text = word.asString();
            String flag = words.isEmpty() ? "" : words.getLast();
            Path file = STORED.resolve(String.valueOf(Path.of(text).getFileName()));
            if (text.equals("--steps_per_generation")) { text = "--num_mini_batches"; }
            words.add(flag.equals("--out") ? out.toString() : Files.exists(file) ? file.toString() : text);
        }
        words.addAll(List.of("--resume", "true"));
        if (!words.contains("--samples")) { words.addAll(List.of("--samples", "0", "--tensorboard", "false")); }
        return words;
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) { Files.copy(file, to.resolve(from.relativize(file).toString())); }
        }
    }

    /** The Euclidean distance between the weights in two files. */
    private static double distance(Path one, Path other) {
        try (SafetensorsFile first = SafetensorsFile.open(one); SafetensorsFile second = SafetensorsFile.open(other)) {
            double squares = 0;
            for (String name : second.names()) {
                float[] a = first.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
                float[] b = second.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
                squares += IntStream.range(0, a.length).mapToDouble(i -> Math.pow(a[i] - b[i], 2)).sum();
            }
            return Math.sqrt(squares);
        }
    }

    static void same(Path actual, Path expected) {
        try (SafetensorsFile found = SafetensorsFile.open(actual);
                SafetensorsFile wanted = SafetensorsFile.open(expected)) {
            assertThat(found.names()).containsExactlyInAnyOrderElementsOf(wanted.names());
            for (String name : wanted.names()) {
                assertThat(Floats.largestDifference(found.data(name), wanted.data(name))).as(name)
                        .isLessThanOrEqualTo(1e-6f);
            }
        }
    }
}
