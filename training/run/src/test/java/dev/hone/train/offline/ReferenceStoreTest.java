package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reference reads the rows of the steps that are taken, each once, whichever run asks first. */
@Tag("slow")
class ReferenceStoreTest {
    private static final String[] LONGER = {"--num_train_epochs", "2", "--learning_rate", "3e-3"};

    @TempDir
    Path folder;

    private RecipeRuns runs;
    private Path cache;

    @BeforeEach
    void runs() {
        runs = RecipeRuns.in(folder);
        cache = folder.resolve("cache");
    }

    private void run(String line, String out, String... settings) {
        List<String> words = List.of(line.split(" "));
        runs.run(words.getFirst(), out, RecipeRuns.POLICY, runs.data(words.getFirst()), Stream.of(
                words.subList(1, words.size()).stream(), Stream.of(settings),
                Stream.of("--reference_cache", cache.toString())).flatMap(all -> all).toArray(String[]::new));
    }

    private List<Path> files() {
        try (Stream<Path> all = Files.walk(cache)) {
            return all.filter(Files::isRegularFile).sorted(Comparator.comparing(Path::toString)).toList();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private long rows() {
        return files().stream().mapToLong(file -> {
            try (SafetensorsFile stored = SafetensorsFile.open(file)) {
                return stored.info("tokens").shape()[0];
            }
        }).sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dpo", "dpo --train_mode lora"})
    void aRunOfFewStepsReadsTheirRowsAlone(String line) {
        run(line, "short", "--max_steps", "2", "--per_device_train_batch_size", "2");
        assertThat(rows()).isEqualTo(4);
        run(line, "longer", "--max_steps", "3", "--per_device_train_batch_size", "2");
        assertThat(rows()).isEqualTo(6);
        List<Path> before = files();
        run(line, "again", "--max_steps", "3", "--per_device_train_batch_size", "2");
        assertThat(files()).isEqualTo(before);
        run(line, "epochs", LONGER);
        assertThat(rows()).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dpo", "dpo --train_mode lora", "dpo --eval_split 0.25 --train_mode lora", "kto",
            "kto --train_mode lora", "bco --train_mode lora"})
    void whoeverReadARowFirstTheRunIsTheSame(String line) {
        run(line, "alone", LONGER);
        cache = folder.resolve("other");
        run(line, "short", "--max_steps", "1", "--per_device_train_batch_size", "3");
        run(line, "second", LONGER);
        String saved = line.contains("lora") ? "model/adapter_model.safetensors" : "model/model.safetensors";
        near(folder.resolve("second").resolve(saved), folder.resolve("alone").resolve(saved));
        assertThat(runs.history("second").curve("loss").ys()).usingComparatorWithPrecision(1e-6)
                .containsExactly(runs.history("alone").curve("loss").ys());
    }

    /** Bit for bit only where products of other numbers of rows are summed alike, which not every processor does. */
    private static void near(Path file, Path other) {
        try (SafetensorsFile found = SafetensorsFile.open(file);
                SafetensorsFile expected = SafetensorsFile.open(other)) {
            assertThat(found.names()).isEqualTo(expected.names());
            for (String name : found.names()) {
                assertThat(found.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)).as(name)
                        .usingComparatorWithPrecision(1e-3f)
                        .containsExactly(expected.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED));
            }
        }
    }

    @Test
    void aDamagedFileCountsAsNone() throws IOException {
        run("dpo", "first", "--max_steps", "1");
        Path file = files().getFirst();
        byte[] good = Files.readAllBytes(file);
        Files.write(file, java.util.Arrays.copyOf(good, good.length / 2));
        run("dpo", "second", "--max_steps", "1");
        assertThat(Files.readAllBytes(file)).isEqualTo(good);
    }

    @Test
    void anotherReferenceIsAskedItself() {
        run("dpo", "first", "--max_steps", "1");
        run("dpo", "second", "--max_steps", "1", "--ref_model", folder.resolve("first/model").toString());
        assertThat(rows()).isEqualTo(8);
    }
}
