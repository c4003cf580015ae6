package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.RecipeStandIns;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stages of the paper sizes pass adapters and whole models on a GPU, with a tiny model in place of the original's.
 * {@link CommandsTest} trains each method, and {@code RecipeCommandTest} plans each recipe.
 */
@ExtendWith(NullDevice.class)
class RecipesTest {
    @TempDir
    static Path shared;
    @TempDir
    Path folder;
    private static RecipeStandIns standIns;

    @BeforeAll
    static void dataAndClassifier() throws IOException { standIns = new RecipeStandIns(shared, RecipesTest::succeeds); }

    private static void succeeds(List<String> words) {
        NullDevice.Ran ran = NullDevice.run(words, "");
        assertThat(ran.code()).as(ran.text()).isZero();
    }

    private List<String> command(String name, String... more) throws IOException {
        Path file = folder.resolve("paper.yaml");
        succeeds(NullDevice.words("recipe %s --size paper --write_only --file %s", name, file));
        List<String> words = standIns.command(Files.readString(file), folder);
        words.addAll(List.of(more));
        return words;
    }

    @ParameterizedTest
    @ValueSource(strings = {"stack-llama", "safe-rlhf"})
    void allStagesRunOnOneGpu(String name) throws IOException {
        List<String> words = command(name, "--devices=1", "--sharding=none");
        assertThat(NullDevice.Counter.LAUNCHES.during(() -> succeeds(words))).isPositive();
        assertThat(folder.resolve("pipeline.html")).exists();
    }
}
