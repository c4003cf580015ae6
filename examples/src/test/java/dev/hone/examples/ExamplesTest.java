package dev.hone.examples;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples as a reader would run them, one after the other, in a folder that looks like a clone. Without a package,
 * this long class would begin last in the suite.
 */
@Tag("slow")
class ExamplesTest {
    private static final List<String> WHOLE = List.of("Sft", "FirstChat", "Dpo", "RewardModel", "GrpoRule", "Train",
            "PpoLoop", "DpoLoop", "GrpoLoop");

    @TempDir
    static Path folder;

    /** Runs the examples, and writes the output of each to a file. The two long ones take fewer steps. */
    static final class Reader {
        static void main() throws Exception {
            for (String name : WHOLE) {
                try (PrintStream out = new PrintStream(name + ".out", StandardCharsets.UTF_8)) {
                    System.setOut(out);
                    method(name, "main").invoke(instance(name));
                }
            }
            method("Compiler", "learn").invoke(instance("Compiler"), 1);
            method("ToolUse", "learn").invoke(null, Path.of("runs/tools"), 1, 20, 1, 16);
        }

        private static Method method(String example, String name) throws ClassNotFoundException {
            Method method = Stream.of(Class.forName(example).getDeclaredMethods())
                    .filter(each -> each.getName().equals(name)).findFirst().orElseThrow();
            method.setAccessible(true);
            return method;
        }

        private static Object instance(String name) throws ReflectiveOperationException {
            Constructor<?> constructor = Class.forName(name).getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        }
    }

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void run() throws Exception {
        for (String name : List.of("examples", "testkit", "cli")) {
            Files.createSymbolicLink(folder.resolve(name), Clone.path(name).toAbsolutePath());
        }
        Path log = folder.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(
                ClassArchive.addTo(ChildJvm.optimised(Reader.class, "--add-modules=jdk.incubator.vector",
                        "-Dhone.threads=1", "-XX:ActiveProcessorCount=1")))
                .directory(folder.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JDK_JAVA_OPTIONS", "-Xlog:gc"); // this log must not disturb the reward's compiler
        Process process = builder.start();
        try {
            assertThat(process.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void teachesAndAsks() throws IOException {
        assertThat(printed("Sft")).contains("What is the capital of France? → Paris", "model in runs/capitals/model");
        assertThat(folder.resolve("runs/capitals/report.html")).isNotEmptyFile();
        assertThat(printed("FirstChat").lines()).containsExactly("Paris", "Lima");
    }

    @Test
    void scoresTheBetterAnswerOfAPairHigher() throws IOException {
        assertThat(printed("RewardModel")).contains("accuracy 1.00");
        List<Double> scores = numbers("RewardModel", "(?m)^(\\S+) for ");
        assertThat(scores).hasSize(6);
        for (int pair = 0; pair < 6; pair += 2) {
            assertThat(scores.get(pair)).isGreaterThan(scores.get(pair + 1) + 1);
        }
    }

    @Test
    void prefersTheBetterAnswerOfAPair() throws IOException {
        assertThat(printed("Dpo")).contains("What is the capital of France? → Paris");
        assertThat(numbers("Dpo", "margin (\\S+)").getFirst()).isGreaterThan(2);
    }

    @Test
    void learnsToEarnARewardByHand() throws IOException {
        List<Double> means = numbers("PpoLoop", "reward (\\S+)");
        assertThat(means).hasSize(20);
        assertThat(means.getLast()).isGreaterThan(means.getFirst() + 0.05);
    }

    @Test
    void learnsFromARewardModelByHand() throws IOException {
        List<Double> means = numbers("GrpoLoop", "reward (\\S+)");
        assertThat(means).hasSize(20);
        assertThat(Collections.min(means.subList(15, 20))).isGreaterThan(means.getFirst());
    }

    /** The policy starts as the reference, so the first loss is ln 2. */
    @Test
    void learnsPreferencesByHand() throws IOException {
        List<Double> losses = numbers("DpoLoop", "loss (\\S+)");
        assertThat(losses).hasSize(20).startsWith(0.693);
        assertThat(losses.getLast()).isLessThan(0.3);
    }

    @Test
    void learnsFromALambda() throws IOException {
        assertThat(Files.readAllLines(folder.resolve("runs/vowels/rollouts.jsonl"))).hasSize(20 * 32)
                .allMatch(line -> line.contains("\"vowels\":"));
        assertThat(numbers("GrpoRule", "reward (\\S+)")).hasSize(20).last()
                .satisfies(last -> assertThat(last).isGreaterThan(0.38)); // 0.35 at the start
    }

    @Test
    void learnsFromItsOwnRecordsInThreeStages() throws IOException {
        assertThat(numbers("Train", "exact_match\\s+(\\d[.]\\d+)").getFirst()).as(printed("Train")).isGreaterThan(0.85);
    }

    /** One step: the compiler has judged all answers, and some of them compile. */
    @Test
    void asksTheCompiler() throws IOException {
        assertThat(Files.readAllLines(folder.resolve("runs/compiler/learned/rollouts.jsonl"))).hasSize(64)
                .allMatch(line -> line.contains("\"compiles\":")).anyMatch(line -> line.contains("\"reward\":1.0"))
                .anyMatch(line -> line.contains("\"reward\":0.0"));
    }

    /** Some steps of each stage: the model calls tools, reads their results and answers. */
    @Test
    void usesTools() throws IOException {
        assertThat(Files.readAllLines(folder.resolve("runs/tools/learned/rollouts.jsonl"))).hasSize(128)
                .anyMatch(line -> line.contains("\"role\":\"tool\"") && line.contains("\"stop\":\"end_token\""));
    }

    @Test
    void eachFitsOnAPageAndTellsWhatItLeavesOut() throws IOException {
        for (String name : Stream.concat(WHOLE.stream(), Stream.of("Compiler", "Tickets")).toList()) {
            String source = Files.readString(Clone.path("examples/" + name + ".java"));
            assertThat(source.lines()).as(name).hasSizeLessThanOrEqualTo(name.endsWith("Loop") ? 170 : 40);
            assertThat(source).contains("Leaves out", "docs/java.md").doesNotContain("args");
        }
    }

    @Test
    void thePipelineNamesFilesThatExist() throws IOException {
        assertThat(Pattern.compile("data: (\\S+)").matcher(Files.readString(Clone.path("examples/pipeline.yaml")))
                .results()).isNotEmpty().allMatch(data -> Files.isRegularFile(Clone.path(data.group(1))));
    }

    private static String printed(String example) throws IOException {
        return Files.readString(folder.resolve(example + ".out"));
    }

    private static List<Double> numbers(String example, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(printed(example)).results().map(match -> Double.valueOf(match.group(1)))
                .toList();
    }
}
