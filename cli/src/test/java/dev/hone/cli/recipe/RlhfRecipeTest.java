package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.pipeline.PipelineOutput;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the RLHF commands of the READMEs and the manual on a tiny model. */
@Tag("slow")
class RlhfRecipeTest {
    private static final String SHORT = "--dtype fp32 --max_steps 2 --verdict false --max_completion_length 4"
            + " --reward.max_steps 12 --reward.learning_rate 3e-3 --gate_accuracy 1e-9 --fail_if_length_suffices false"
            + " --comparisons 12";

    @TempDir
    Path folder;

    /** The first match in a page. */
    private static String shown(String page, String regex) throws IOException {
        return Pattern.compile(regex).matcher(Files.readString(Clone.path(page))).results().findFirst().orElseThrow()
                .group();
    }

    private Cli run(String command) {
        return Cli.run(Stream.of(command.split(" ", -1)).skip(1).map(word -> switch (word) {
            case "MODEL", "HuggingFaceTB/SmolLM2-135M-Instruct" -> Cli.MODEL.toString();
            case "FILE", "pairs.jsonl", "prompts.jsonl" -> folder.resolve("rows.jsonl").toString();
            case "DIR" -> folder.toString();
            default -> word.startsWith("runs/") ? folder.resolve(word).toString() : word;
        }).toArray(String[]::new));
    }

    private Cli recipe(String flags) throws IOException {
        String command = shown("README.md", "hone recipe( [\\w-]+)+");
        assertThat(Clone.path("README.zh-CN.md")).content().contains(command);
        return run(command + " --model MODEL --sources DIR --out runs/rlhf " + flags);
    }

    private void writeRows(String row) throws IOException {
        Files.write(folder.resolve("rows.jsonl"),
                IntStream.range(0, 60).mapToObj(i -> row.replace("?", " " + i + "?")).toList());
    }

    @Test
    void rowsLikeTheShownOneGiveAModel() throws IOException {
        writeRows(shown("docs/rlhf.md", "\\{\"prompt.*"));
        Cli run = run(shown("docs/rlhf.md", "hone rlhf .*--preferences.*") + " --chat_template none " + SHORT);
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(folder.resolve("runs/rlhf/model/model.safetensors")).isNotEmptyFile();
    }

    @Test
    void withoutRatingsTheCommandAsksPeople() throws IOException {
        writeRows("{\"prompt\": \"Where is my parcel?\"}");
        Cli run = run(shown("docs/rlhf.md", "hone rlhf .*--rater.*")
                + " --chat_template none --keep_truncated true --ratings 120 " + SHORT);
        assertThat(run.code()).as(run.err()).isEqualTo(PipelineOutput.WAITING); // it has no terminal
        assertThat(RatingFolder.waiting(folder.resolve("runs/rated")).orElseThrow().asked()).isNotEmpty();
    }

    @Test
    void theRecipeOfGuidelinesNeedsNoServiceAndTestsOtherWordings() throws IOException {
        // The tiny model keeps none of the shop's guidelines, so it would learn nothing.
        Files.writeString(folder.resolve("rows.jsonl"), "- Write an e. `regex(e)`");
        Cli run = run(shown("docs/guidelines.md", "hone recipe guidelines")
                + " --model MODEL --chat_template chatml --out runs/shop --skip sft"
                + " --guidelines FILE --system_prompt Hi"
                + " --dtype fp32 --max_steps 1 --verdict false --max_completion_length 4 --comparisons 6 --rehearsal_rows 0");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("All guidelines together", "on 300 prompts",
                "A good answer keeps all guidelines");
        assertThat(Files.readAllLines(folder.resolve("runs/guidelines-data/test.jsonl"))).hasSize(300)
                .doesNotContainAnyElementsOf(Files.readAllLines(folder.resolve("runs/guidelines-data/prompts.jsonl")));
    }

    @Test
    void itRunsAllStagesAndPrintsTheShareOfGoodAnswers() throws IOException {
        SourceFiles.restaurants(folder, 80);
        Cli run = recipe(SHORT + " --device cpu --threads 1");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).containsSubsequence("] demonstrations", "] sft", "] reward", "] gate", "] grpo",
                "] compare");
        assertThat(run.out())
                .containsPattern("good answers\\s+input +0 %\\s+sft .*\\s+result .*\\s+result against sft: ");
        List<String> names = Results.rows(folder.resolve("runs/rlhf-data/test.jsonl"), 100).stream()
                .map(row -> row.path("prompt").asString().replaceFirst("(?s),.*", "")).toList();
        assertThat(folder.resolve("runs/rlhf/test/result-greedy/answers.jsonl")).content().contains(names);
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
