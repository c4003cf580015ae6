package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.pipeline.io.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RlhfRecipeTest {
    @TempDir
    Path folder;

    private Cli recipe(String flags) {
        return Cli.run(Stream.concat(Stream.of("recipe", "rlhf", "--model", Cli.MODEL.toString(), "--sources",
                folder.toString(), "--out", folder.resolve("runs/rlhf").toString()), Stream.of(flags.split(" ", -1)))
                .toArray(String[]::new));
    }

    @Test
    void itRunsAllStagesAndPrintsTheShareOfGoodAnswers() throws IOException {
        SourceFiles.restaurants(folder, 80);
        Cli run = recipe("--dtype fp32 --max_steps 2 --reward.max_steps 12 --reward.learning_rate 3e-3 --verdict false"
                + " --max_completion_length 4 --gate_accuracy 1e-9 --fail_if_length_suffices false --comparisons 12");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).containsSubsequence("demonstrations", "sft", "reward", "gate", "grpo", "compare")
                .containsPattern("good greedy answers +good samples\\s+input +0 % +0 %\\s+sft .*\\s+result ");
        List<String> names = Results.rows(folder.resolve("runs/rlhf-data/test.jsonl"), 100).stream()
                .map(row -> row.path("prompt").asString().replaceFirst("(?s),.*", "")).toList();
        assertThat(folder.resolve("runs/rlhf/test/result-samples/answers.jsonl")).content().contains(names);
        for (String file : List.of("preferences.jsonl", "demonstrations.jsonl")) {
            assertThat(folder.resolve("runs/rlhf-data/" + file)).content().doesNotContain(names)
                    .doesNotContain("Nowhere");
        }
    }

    @Test
    void itNamesMissingSourcesAndPlansWithoutTraining() throws IOException {
        assertThat(recipe("--write_only").refusal()).contains("quality.csv from https://", "--sources");
        assertThat(recipe("--file own.yaml").refusal()).contains("pipeline.yaml");
        SourceFiles.restaurants(folder, 80);
        Cli plan = recipe("--plan a100-40");
        assertThat(plan.out()).as(plan.err()).contains("GPU memory", "all stages fit");
        assertThat(recipe("--write_only").code()).isZero();
        assertThat(folder.resolve("runs/rlhf/pipeline.yaml")).exists();
        assertThat(folder.resolve("runs/rlhf/sft")).doesNotExist();
    }
}
