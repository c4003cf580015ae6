package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.HoneProcess;
import dev.hone.tensor.WithReferenceKernels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs that are killed at random moments, every third time while they save: each goes on to the bits of an unbroken
 * run, and nothing is left over. {@code -Dhone.kills=100} kills more often than the normal build does.
 */
@Tag("slow")
class RunKillTest {
    private static final int KILLS = Integer.getInteger("hone.kills", Kind.values().length);
    private static final int STEPS = 7;
    private static final Pattern CHECKPOINT = Pattern.compile("checkpoint-(\\d+)(\\.tmp-.*)?");

    @TempDir
    Path folder;

    private enum Kind {
        SFT("sft"),
        DPO("dpo", "--learning_rate", "1e-3"),
        GRPO("grpo", "--num_generations", "4", "--reward", "length(target=200,unit=characters)",
                "--max_completion_length", "6"),
        PPO("ppo", "--reward", "length(target=200,unit=characters)", "--max_completion_length", "6"),
        LORA("sft", "--train_mode", "lora");

        private final String command;
        private final List<String> settings;

        Kind(String command, String... settings) {
            this.command = command;
            this.settings = List.of(settings);
        }

        /** Kills of this kind, so that all kinds together have as many as are wanted. */
        int kills() { return KILLS / values().length + (ordinal() < KILLS % values().length ? 1 : 0); }
    }

    private List<String> words(Kind kind, Path out) throws IOException {
        Path data = Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, 24)
                .mapToObj(i -> "{\"prompt\": \"Say %d: \", ".formatted(i) + (kind == Kind.DPO
                        ? "\"chosen\": \"It is %d.\", \"rejected\": \"No.\"}".formatted(i)
                        : "\"completion\": \"It is %d.\"}".formatted(i)))
                .toList());
        List<String> words = new ArrayList<>(List.of(kind.command, "--model", Cli.MODEL.toString(), "--dtype", "fp32",
                "--threads", "1", "--data", data.toString(), "--out", out.toString(), "--max_steps",
                Integer.toString(STEPS), "--save_steps", "1", "--chat_template", "none", "--samples", "0",
                "--per_device_train_batch_size", "4", "--tensorboard", "false", "--logging_steps", "1", "--resume"));
        words.addAll(kind.settings);
        return words;
    }

    @AfterEach
    void resetKernels() { WithReferenceKernels.reset(); }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void aKilledRunGoesOnToTheSameBitsAndLeavesNothingOver(Kind kind) throws Exception {
        if (kind != Kind.SFT) { WithReferenceKernels.select(); }
        Path whole = folder.resolve("whole");
        Path out = folder.resolve("run");
        finish(kind, whole);
        Random random = new Random(kind.ordinal());
        for (int killed = 0; killed < kind.kills();) {
            boolean saving = (killed + kind.ordinal()) % 3 == 0;
            long step = step(out) + 1 + random.nextInt(4); // beyond the last one only the model is saved
            if (killed(kind, out, name -> name.startsWith("model.tmp-")
                    || step(name) >= step && (!saving || name.contains(".tmp-")), random.nextInt(saving ? 4 : 40))) {
                killed++;
            }
            if (step(out) == STEPS) {
                finish(kind, out);
                compare(whole, out);
                delete(out);
            }
        }
        finish(kind, out);
        compare(whole, out);
    }

    /** The newest step that was saved. */
    private static long step(Path out) {
        return names(out).stream().filter(name -> !name.contains(".tmp-")).mapToLong(RunKillTest::step).max()
                .orElse(0);
    }

    private static long step(String name) {
        Matcher checkpoint = CHECKPOINT.matcher(name);
        return checkpoint.matches() ? Long.parseLong(checkpoint.group(1)) : 0;
    }

    private void finish(Kind kind, Path out) throws IOException {
        Cli cli = Cli.run(words(kind, out).toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
    }

    /** @return false where the run ended before it could be killed */
    private boolean killed(Kind kind, Path out, Predicate<String> moment, int millis) throws Exception {
        List<String> left = names(out); // by the kill before, until the run has cleared it
        try (HoneProcess hone = HoneProcess.start(List.of(), folder.resolve("log"), words(kind, out))) {
            await().pollInterval(Duration.ofMillis(1)).atMost(Duration.ofMinutes(2)).until(() -> !hone.isAlive()
                    || names(out).stream().filter(name -> !left.contains(name)).anyMatch(moment));
            Thread.sleep(millis);
            hone.kill();
            int code = hone.exitCode();
            assertThat(code).as(hone.log()).isIn(0, 137);
            return code != 0;
        }
    }

    private static List<String> names(Path out) {
        String[] names = out.toFile().list(); // of a folder that changes meanwhile
        return names == null ? List.of() : List.of(names);
    }

    /** All that the unbroken run has is there, and nothing else; the reference's log-probs are a cache. */
    private static void compare(Path whole, Path out) throws IOException {
        Map<String, Path> expected = files(whole);
        Map<String, Path> found = files(out);
        assertThat(found.keySet()).isEqualTo(expected.keySet());
        for (Map.Entry<String, Path> each : expected.entrySet()) {
            if (each.getKey().endsWith(".safetensors")) {
                assertThat(found.get(each.getKey())).as(each.getKey()).hasSameBinaryContentAs(each.getValue());
            }
        }
        assertThat(Files.readAllLines(out.resolve("metrics.jsonl"))).hasSize(STEPS);
    }

    private static Map<String, Path> files(Path root) throws IOException {
        Map<String, Path> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            all.filter(Files::isRegularFile).filter(file -> !file.toString().matches(".*/reference/.*\\.safetensors"))
                    .forEach(file -> files.put(root.relativize(file).toString(), file));
        }
        return files;
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            all.sorted(java.util.Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.delete(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
