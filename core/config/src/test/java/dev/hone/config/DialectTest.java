package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Samples.TrainingRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialectTest {
    private static final Dialect OTHER = Dialect.of("""
            pack compact: {true: {packing: true, seed: 7}, false: {}, else: "Give packing."}
            tidy: {true: {seed: 9}}
            workers: {0: {}, note: "There is nothing to do."}
            elsewhere: {true: {no_such_key: 1}}
            lr_scheduler_type: {flat: {lr_scheduler_type: constant}, wavy: "Take cosine.", linear: {}}
            targets: {each: {query: q_proj, value: "v_proj,o_proj"}}
            max_steps: {null: {max_steps: 5}}
            """);

    private static Config read(String line) {
        return Samples.reader().with(OTHER).parse(List.of(("--model m " + line).strip().split(" ")));
    }

    private static TrainingRun run(String line) { return read(line).get(TrainingRun.class); }

    @ParameterizedTest
    @CsvSource({"--compact True, true, 7", "--pack, true, 7", "--pack false, false, 42", "--pack= , false, 42",
            "--tidy true --pack true, true, 9", "--pack true --seed 3, true, 3"})
    void keysThatSayTheSame(String line, boolean packing, long seed) {
        assertThat(run(line).packing()).isEqualTo(packing);
        assertThat(run(line).seed()).isEqualTo(seed);
    }

    @Test
    void valuesOfKeysThatTheReaderHas() {
        assertThat(run("--lr_scheduler_type flat").lrSchedulerType()).isEqualTo(Samples.Schedule.CONSTANT);
        assertThat(run("--lr_scheduler_type linear").lrSchedulerType()).isEqualTo(Samples.Schedule.LINEAR);
        assertThat(run("--targets query value mine").targets()).containsExactly("q_proj", "v_proj", "o_proj", "mine");
        assertThat(Samples.reader().with(OTHER).bind(Map.of("model", "m", "max_steps", List.of()), "")
                .get(TrainingRun.class).maxSteps()).isEqualTo(5);
    }

    @Test
    void whatChangesNothingIsToldOnlyWhereSomethingWasAskedFor() {
        assertThat(read("--workers 0").notes()).isEmpty();
        assertThat(read("--workers 4").notes()).containsExactly("workers: There is nothing to do.");
    }

    @Test
    void theRestIsRefusedWithAllOtherMistakes() {
        assertThatThrownBy(() -> read("--pack much --lr_scheduler_type wavy --elsewhere true --tidy 3 --seed x"))
                .hasMessageContainingAll("5 mistakes",
                        "pack: found \"much\", expected true or false (flag --pack). Give packing.",
                        "lr_scheduler_type: found \"wavy\", expected another value (flag --lr_scheduler_type). Take cosine.",
                        "elsewhere: found an unknown key", "tidy: found an unknown key", "seed: found \"x\"");
    }
}
