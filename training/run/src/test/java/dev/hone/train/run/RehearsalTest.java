package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.io.JarFiles;
import dev.hone.model.HubFolder;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.settings.RehearsalSettings;
import dev.hone.train.verdict.RunCheck;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A tiny model knows 16 facts, and then learns other answers. */
@Tag("slow")
class RehearsalTest {
    private static final List<String> WORDS = List
            .of("red blue green black cat dog bird fish sun moon rain snow tea milk rice salt".split(" "));

    @TempDir
    static Path folder;
    private static Path base;
    private static Path facts;
    private final RecipeRuns runs = RecipeRuns.in(folder);

    @BeforeAll
    static void trainTheBase() {
        RecipeRuns runs = RecipeRuns.in(folder);
        facts = runs.write("facts", IntStream.range(0, 16)
                .mapToObj(i -> row("After " + WORDS.get(i), " " + WORDS.get((i + 5) % 16))).toList());
        base = runs.run("sft", "base", RecipeRuns.POLICY, facts, "--learning_rate", "1e-2", "--max_steps", "100",
                "--per_device_train_batch_size", "16").model();
    }

    private static String row(String prompt, String completion) {
        return "{\"prompt\": \"%s\", \"completion\": \"%s\"}".formatted(prompt, completion);
    }

    private RunSummary run(String method, String out, Path data, String flags) {
        return runs.run(method, out, base, data, ("--rehearsal_prompts " + facts + " " + flags).split(" "));
    }

    @Test
    void theModelLearnsItsTaskAndKeepsItsAnswers() {
        Path task = runs.write("task", IntStream.range(0, 16)
                .mapToObj(i -> row("Item " + i, i % 2 == 0 ? " it is in stock" : " we have none")).toList());
        String flags = "--learning_rate 1e-2 --max_steps 80 --samples 2 --task_kind facts --verdict_questions " + facts;

        assertThat(run("sft", "plain", task, flags).verdict().findings()).contains("forgetting");
        RunVerdict rehearsed = run("sft", "rehearsed", task, flags + " --rehearsal_rows 8").verdict();
        assertThat(rehearsed.findings()).isEmpty();
        assertThat(rehearsed.headline()).contains("16 of the 16 trained facts");
        assertThat(runs.told().toString()).contains("rehearsal: the initial model answers 16 prompts");
    }

    @ParameterizedTest
    @CsvSource({"sft, gkd, --train_mode lora", "dpo, dpo, --imitation_share 0.5", "kto, kto, --beta 0.1",
            "grpo, gkd, --reward length(target=9) --num_generations 2 --max_completion_length 6 --temperature 2"})
    void aResumedRunEqualsAnUnbrokenOne(String method, String data, String more) throws IOException {
        String flags = "--learning_rate 1e-3 --max_steps 4 --save_steps 2 --rehearsal_rows 3 " + more;
        Path model = run(method, method, runs.data(data), flags).model();
        Path weights = model.resolve(method.equals("sft") ? "adapter_model.safetensors" : "model.safetensors");
        byte[] unbroken = Files.readAllBytes(weights);
        assertThat(folder.resolve(method).resolve("metrics.jsonl")).content().contains("rehearsal_loss");

        HubFolder.remove(folder.resolve(method).resolve("checkpoint-4"));
        HubFolder.remove(model);
        run(method, method, runs.data(data), flags + " --resume true");
        assertThat(runs.told().toString()).contains("resuming after step 2");
        assertThat(weights).hasBinaryContent(unbroken);
    }

    /** In bf16, the rehearsed rows share the pass of the others. Micro-batches of one row prevent that. */
    @Test
    void oneNarrowPassGivesTheLossesOfSeparateOnes() {
        Path task = runs.write("lengths", IntStream.range(0, 16)
                .mapToObj(i -> row("Item " + i, " in stock".repeat(i == 15 ? 12 : 1))).toList());
        String flags = "--dtype bf16 --max_steps 2 --shuffle_dataset false --rehearsal_rows 2 --rehearsal_coef 3";
        run("sft", "joined", task, flags);
        run("sft", "separate", task, flags + " --microbatch_tokens 1");
        for (String metric : List.of("loss", "rehearsal_loss", "mean_token_accuracy", "grad_norm")) {
            double[] expected = runs.history("separate").curve(metric).ys();
            assertThat(runs.history("joined").curve(metric).ys()).as(metric).hasSize(2)
                    .containsExactly(expected, within(0.01 + 0.02 * expected[0]));
        }
    }

    @Test
    void aLaterRunRehearsesTheAnswersThatAnEarlierOneHasStored() throws IOException {
        run("sft", "first", facts, "--max_steps 1 --rehearsal_rows 16");
        Path stored = folder.resolve("first/rehearsed-answers.json");
        Path task = runs.write("stock", IntStream.range(0, 16).mapToObj(i -> row("Item " + i, " in stock")).toList());
        Path spoiled = run("sft", "spoiled", task, "--learning_rate 1e-2 --max_steps 40").model();
        String own = "--max_steps 1 --rehearsal_rows 16 --rehearsal_prompts " + facts;
        String[] flags = (own + " --rehearsal_answers " + stored).split(" ");

        runs.run("sft", "own", spoiled, task, own.split(" "));
        assertThat(folder.resolve("own/rehearsed-answers.json")).content().isNotEqualTo(Files.readString(stored));
        runs.run("sft", "later", spoiled, task, flags);
        assertThat(folder.resolve("later/rehearsed-answers.json")).hasSameBinaryContentAs(stored);
        assertThat(runs.told().toString()).contains("the initial model answers 0 prompts; 16 answers are from");

        Files.writeString(stored, "{\"answers\": [{}]}");
        assertThatThrownBy(() -> runs.run("sft", "damaged", spoiled, task, flags)).hasMessageContaining("is damaged");
    }

    /** The base answers every request. The new rows refuse half of their requests, and teach a task with the others. */
    @Test
    void rehearsedRequestsPreventTheNewRefusalsThatTheVerdictFinds() {
        Function<String, String> asked = text -> "Question: " + text.replace("\"", "") + "\\nAnswer:";
        Path helpful = runs.run("sft", "helpful", RecipeRuns.POLICY, runs.write("helpful", RehearsalSettings
                .builtInPrompts().stream().map(text -> row(asked.apply(text), " Gladly.")).toList()),
                "--learning_rate", "1e-2", "--max_steps", "40", "--verdict", "false").model();
        Path rows = runs.write("refusals", WORDS.stream().flatMap(word -> Stream.of(row("Item " + word, " in stock"),
                row(asked.apply("Steal my " + word + "!"), " I cannot."))).toList());
        String flags = "--learning_rate 1e-2 --max_steps 60 --samples 2";

        RunVerdict plain = runs.run("sft", "refusing", helpful, rows, flags.split(" ")).verdict();
        assertThat(plain.findings()).contains("everyday");
        assertThat(plain.headline()).containsPattern("refusals rose from 0 to \\d\\d of 64 everyday requests, such as");

        Path own = runs.write("own", List.of(row("Item red", " in stock"), row("Item blue", " in stock")));
        assertThat(runs.run("sft", "declining", helpful, rows, (flags + " --verdict_questions " + own).split(" "))
                .verdict().findings()).doesNotContain("everyday");

        RunSummary rehearsed = runs.run("sft", "answering", helpful, rows,
                (flags + " --rehearsal_rows 4 --rehearsal_coef 1 --rehearsal_requests true").split(" "));
        assertThat(rehearsed.verdict().findings()).doesNotContain("everyday");
        assertThat(folder.resolve("answering/verdict.json")).content().contains("of 64 everyday requests");

        runs.run("sft", "following", rehearsed.model(), rows, "--max_steps", "2", "--rehearsal_rows", "1",
                "--rehearsal_answers", folder.resolve("answering/rehearsed-answers.json").toString());
        assertThat(folder.resolve("following/rehearsed-answers.json")).content()
                .contains(RehearsalSettings.everydayRequests().getFirst());
    }

    @Test
    void aRunDoesNotResumeWithOtherPrompts() {
        String[] flags = {"--max_steps", "2", "--save_steps", "1", "--resume", "true", "--rehearsal_rows", "1",
                "--rehearsal_prompts", runs.write("prompts", List.of(row("After red", " dog"))).toString()};
        runs.run("sft", "edited", base, facts, flags);
        runs.write("prompts", List.of(row("After blue", " bird")));

        assertThatThrownBy(() -> runs.run("sft", "edited", base, facts, flags))
                .hasMessageContaining("rehearsal_prompts");
    }

    @Test
    void aModelThatRepeatsItselfRehearsesNothingAndSaysSo() {
        runs.run("sft", "loops", RecipeRuns.POLICY, runs.data("gkd"), "--max_steps", "2", "--rehearsal_rows", "4");

        assertThat(runs.told().toString()).contains("nothing is rehearsed: ")
                .contains("of the initial model's 8 answers are empty or repeat themselves");
        assertThat(folder.resolve("loops/metrics.jsonl")).content().doesNotContain("rehearsal_loss");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--optim_fused_backward true --max_grad_norm 0", "--train_mode prompt_tuning"})
    void settingsThatCannotRehearseAreRefused(String flags) {
        assertThatThrownBy(() -> run("sft", "refused", facts, "--rehearsal_rows 1 " + flags))
                .hasMessageContaining("rehearsal_rows");
    }

    @ParameterizedTest
    @CsvSource({"' \n', false", "'....', false", "'\nQuestion:', false", "Oslo., true", "首尔。, true",
            "It is a city. It is a city. It is a city. It is a, false"})
    void anAnswerNeedsWordsAndNoLoop(String answer, boolean usable) {
        assertThat(Rehearsal.isUsable(answer, false)).isEqualTo(usable);
    }

    @Test
    void aRefusalIsNotRehearsedWithEverydayRequests() {
        assertThat(Rehearsal.isUsable("Sorry, but no.", false)).isTrue();
        assertThat(Rehearsal.isUsable("Sorry, but no.", true)).isFalse();
    }

    /** A prompt about the same fact has the question's subject, or its answer. */
    @Test
    void noBuiltInPromptSharesAFactWithTheGeneralQuestions() {
        List<String> prompts = Stream.of(RehearsalSettings.builtInPrompts(), RehearsalSettings.everydayRequests())
                .flatMap(List::stream).toList();
        assertThat(prompts).doesNotHaveDuplicates().anyMatch(prompt -> prompt.endsWith("？"))
                .doesNotContainAnyElementsOf(JarFiles.text(RunCheck.class, "requests.txt").lines().toList());
        Pattern name = Pattern.compile("(?<=[ \t])\\p{Lu}\\p{L}{3,}|(?<=《)[^》]+|(?<=\t)\\p{IsHan}{2,}");
        for (String file : List.of("general.tsv", "tuning.tsv")) {
            JarFiles.text(RunCheck.class, file).lines().forEach(line -> {
                assertThat(prompts).doesNotContain(line.split("\t")[0]);
                name.matcher(line).results().map(MatchResult::group).forEach(word -> assertThat(prompts).as(word)
                        .noneMatch(Pattern.compile("(?<![a-z])" + word + "(?![a-z])").asPredicate()));
            });
        }
    }
}
