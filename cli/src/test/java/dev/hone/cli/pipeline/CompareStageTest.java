package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.model.GgufGeneration;
import dev.hone.model.HubConfig;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.data.RowImages;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pipelines whose trainings plant a word in the answers, and whose last stage chooses the result. */
@Tag("slow")
class CompareStageTest {
    @TempDir
    Path folder;
    private Path out;
    private Path file;

    @BeforeEach
    void writePrompts() throws IOException {
        out = folder.resolve("out");
        file = folder.resolve("pipeline.yaml");
        rows("prompts", "");
    }

    private Path rows(String name, String columns) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"),
                IntStream.range(0, 24).mapToObj(i -> "{\"prompt\": \"Say " + i + ":\"" + columns + "}").toList());
    }

    private String teaches(String word, String more) throws IOException {
        return "command: sft, name: " + word + ", data: " + rows(word, ", \"completion\": \" " + word + ".\"")
                + ", max_steps: 20, learning_rate: 1e-2, lr_scheduler_type: constant, verdict: false, tensorboard: false"
                + more;
    }

    /** The preferred answers are all the same, so a constant answer is no collapse. */
    private String compare(String judge) throws IOException {
        return "command: compare, data: $folder/prompts.jsonl, max_completion_length: 4, comparisons: 48, verdict_answers: "
                + rows("preferred", ", \"completion\": \" red.\"") + ", " + judge;
    }

    private void write(String... stages) throws IOException {
        Files.writeString(file,
                "out: " + out + "\nmodel: " + Cli.MODEL + "\nchat_template: none\ndtype: fp32\nstages:\n"
                        + Stream.of(stages).map(stage -> "  - {" + stage + "}\n").collect(Collectors.joining()));
    }

    private Cli run(String... flags) {
        return Cli.run(Stream.concat(Stream.of("pipeline", file.toString()), Stream.of(flags)).toArray(String[]::new));
    }

    private PipelineRun run(RewardFunction rater, BooleanSupplier stop) {
        List<Stage> kinds = new ArrayList<>(Main.COMMANDS.stages());
        kinds.addFirst(new CompareStage(Optional.of(rater), List.of()));
        return new Pipeline(PipelineSettings.of(file, true, false),
                new PipelinePlan(file, kinds, Overrides.of(Map.of())), List.of(), _ -> {})
                .run((_, _, _) -> new PrintStream(OutputStream.nullOutputStream()), stop, PipelineRun::save);
    }

    private void assertDelivers(Path model) {
        assertThat(out.resolve("model/model.safetensors")).hasSameBinaryContentAs(model.resolve("model.safetensors"));
    }

    @Test
    void theRaterChoosesAnyStageOrTheInputModel() throws IOException {
        write(teaches("red", ""), teaches("cat", ""), compare("rater: regex(red)"));

        assertThat(run().out()).contains("better: red against the input model, judged by the rater regex: 24 wins",
                "(from the stage red)");
        assertDelivers(out.resolve("red/model"));
        assertThat(out.resolve("pipeline.html")).content().containsOnlyOnce("<h2>Training curves")
                .containsSubsequence("random held-out prompts", "<h2>Checks", "red is better than the input model",
                        "cat is vetoed");
        assertThat(run().out()).contains("(from the stage red)").doesNotContain(" ran ");
        assertThat(run("--skip", "compare").out()).contains("(from the stage red)");

        assertThat(run("--rater", "regex(\"red|cat\"):-1").out()).contains("every stage is worse", "(the input model)");
        assertDelivers(Cli.MODEL);

        assertThat(run("--compare.max_time", "0.001s").err()).contains("the time limit allows 16 of 48 answers");
    }

    @Test
    void anUndecidedComparisonContinuesOnUntrainedPrompts() throws IOException {
        write(teaches("red", ""), compare("rater: regex(red)"));
        assertThat(run("--comparisons", "4").out()).contains("verdict: unchecked", "--compare.comparisons 8");

        Path more = Files.write(folder.resolve("more.txt"), List.of("Say 3:", "Say 31:", "Say 32:"));
        Cli continued = run("--resume", "--compare.comparisons", "8", "--compare.more_prompts", more.toString());

        assertThat(continued.out()).contains("better: red", "10 wins", "for repeated looks", "already done");
        assertThat(continued.err()).contains("1 of the 3 rows of more_prompts are left out");
    }

    @Test
    void eachModelAnswersWithItsOwnDecodingAndTheResultStoresAnotherOne() throws IOException {
        Path sampling = TinyRlhf.copy(Cli.MODEL, folder.resolve("sampling"));
        Files.writeString(sampling.resolve("generation_config.json"), "{\"do_sample\": true, \"temperature\": 1.5}");
        write(compare("rater: regex(e), candidates: [" + sampling + "]"));

        assertThat(run().out()).contains("greedily or at temperature 1.5").doesNotContain("24 ties");
        assertThat(run("--answer_temperature", "0.7").out()).contains("answered at temperature 0.7", "24 ties");
        assertThat(GenerationDefaults.read(out.resolve("model")).sampling().temperature()).isEqualTo(0.7);
        assertThat(GenerationDefaults.read(Cli.MODEL).sampling().greedy()).isTrue();
        assertThat(out.resolve("model/generation_config.json")).content().contains("\"top_k\" : 50");
    }

    /** vLLM reads only the temperature, and transformers then takes no end token from {@code config.json}. */
    @Test
    void aGreedyResultStoresTheTemperatureZero() throws IOException {
        Path bare = TinyRlhf.copy(Cli.MODEL, folder.resolve("bare"));
        Files.deleteIfExists(bare.resolve("generation_config.json"));
        write(compare("rater: regex(e), candidates: [" + Cli.MODEL + "]"));
        Path delivered = out.resolve("model");

        assertThat(run("--model", bare.toString()).out()).contains("24 ties");
        assertThat(GgufGeneration.read(delivered).number("temperature", 1)).isZero();
        assertThat(GgufGeneration.read(delivered).tokenIds("eos_token_id")).isNotEmpty()
                .isEqualTo(HubConfig.read(bare).tokenIds("eos_token_id"));

        Files.writeString(bare.resolve("generation_config.json"), "{\"do_sample\": true, \"temperature\": 0.7}");
        assertThat(run("--model", bare.toString(), "--answer_temperature", "0").out()).contains("24 ties");
        assertThat(GgufGeneration.read(delivered).number("temperature", 1)).isZero();
        assertThat(GgufGeneration.read(delivered).flag("do_sample", true)).isFalse();
    }

    /** The policy mostly says "cat", and the reward model prefers "red". */
    @Test
    void aRaterJudgesThePicksAndTheTrainingDefersItsVerdict() throws IOException {
        Path mixed = Files.write(folder.resolve("mixed.jsonl"), IntStream.range(0, 40)
                .mapToObj(i -> RowImages.line(Map.of("prompt", "Say " + i / 5 + ":", "completion", i % 5 < 2
                        ? " red."
                        : " cat.")))
                .toList());
        write("command: sft, max_steps: 60, per_device_train_batch_size: 40, learning_rate: 1e-2,"
                + " verdict_deferred: true, data: " + mixed,
                "command: reward, max_steps: 15, learning_rate: 3e-3, verdict: false, data: "
                        + rows("pairs", ", \"chosen\": \" red.\", \"rejected\": \" cat.\""),
                compare("rater: 'regex(red),regex(pattern=\"red|cat\", as=word)', reward_model: stage reward, best_of: 6"));

        Cli cli = run();
        assertThat(cli.out()).as(cli.err())
                .containsPattern("best of 6 answers .*: \\d\\d wins, \\d+ ties?, 0 losses");
        assertThat(out.resolve("pipeline.html")).content().contains("best of 6 answers");
        assertThat(Verdict.read(out.resolve("sft")).orElseThrow().checks()).isEmpty();

        assertThat(run("--sft.verdict", "true", "--rater", "model(path=" + out.resolve("reward/model") + ")").out())
                .contains("the reward model would judge its own choice");
        assertThat(Verdict.read(out.resolve("sft")).orElseThrow().checks()).map(Verdict.Check::kind).contains("task");
    }

    @Test
    void aDeferredVerdictStillVetoesForgettingAndASecondJudgesLoss() throws IOException {
        write(teaches("red", ""));
        assertThat(run().code()).isZero();
        String input = ", model: " + out.resolve("red/model");
        out = folder.resolve("second");
        write(teaches("cat", input).replace("verdict: false", "verdict_deferred: true"),
                compare("rater: regex(cat)" + input));

        Cli cli = run("--cat.verdict_questions", folder.resolve("red.jsonl").toString());
        assertThat(cli.out()).as(cli.err()).contains("cat is vetoed, because right general", "(the input model)");
        assertThat(run("--cat.verdict_judge", "regex(red)").out()).contains("cat is vetoed, because the second judge");
    }

    @Test
    void allModelsGetTheSavedSystemPromptAndTheReportShowsWholeDialogues() throws IOException {
        String turns = "{'role': 'user', 'content': 'Hello'}, {'role': 'assistant', 'content': 'Hi'},"
                + " {'role': 'user', 'content': 'Say'}";
        Files.writeString(folder.resolve("prompts.jsonl"), ("{'prompt': [" + turns + "]}").replace('\'', '"'));
        write(teaches("red", ", chat_template: chatml, system_prompt: Be brief").replace("1e-2", "1e-12"),
                compare("rater: regex(red), chat_template: chatml"));

        assertThat(run().code()).isZero();
        ReportPage.Answers shown = Choice.read(out.resolve("compare")).orElseThrow().answers().getFirst();
        assertThat(shown.prompt()).isEqualTo("system: Be brief\n\nuser: Hello\n\nassistant: Hi\n\nuser: Say");
        List<Double> first = Results.rows(out.resolve("compare/samples.cache"), 4).stream()
                .map(row -> row.at("/logProbs/0").asDouble()).toList();
        assertThat(Math.abs(first.get(0) - first.get(2))).as("equal weights and the same prompt").isLessThan(1e-5);
        assertThat(ChatTemplate.ofModelFolder(out.resolve("model")).flatMap(ChatTemplate::systemPrompt))
                .contains("Be brief");
    }

    @Test
    void aStopAndARatersFaultLoseNoRating() throws IOException {
        write(teaches("red", ""), compare("rater: program"));
        AtomicInteger calls = new AtomicInteger();
        RewardFunction rater = answer -> Score.of(calls.incrementAndGet() > 0 && answer.answer().contains("red"));

        assertThat(run(rater, () -> Files.exists(out.resolve("compare/samples.cache"))).stopped()).isPresent();
        assertThat(run(rater, () -> calls.get() > 0).stopped()).isPresent();
        assertThatThrownBy(() -> run(_ -> { throw new IllegalStateException("no licence"); }, () -> false))
                .hasMessageContainingAll("no licence", "The 16 ratings so far stay");
        assertThat(out.resolve("model")).doesNotExist();
        assertThat(RunVerdict.read(out).orElseThrow().headline()).startsWith("Unchecked: the judge failed");

        assertThat(run(rater, () -> false).origin()).contains("from the stage red");
        assertThat(calls).as("three prompts show that the rater is the same").hasValue(2 * (24 + 3));
    }

    @Test
    void equalAnswersTieWithoutARequest() throws IOException {
        write(compare("rater: program, candidates: [" + TinyRlhf.copy(Cli.MODEL, folder.resolve("copy")) + "]"));

        PipelineRun run = run(_ -> { throw new AssertionError(); }, () -> false);

        assertThat(run.verdict().headline()).contains("no stage beats the input model", "0 wins, 24 ties, 0 losses");
    }

    @Test
    void peopleJudgeAQloraAdapter() throws IOException {
        write(teaches("red", ", train_mode: qlora"), compare("rater: people"));
        Cli waiting = run();
        assertThat(waiting.code()).as(waiting.err()).isEqualTo(PipelineOutput.WAITING);
        assertThat(waiting.err()).contains("need ratings", "hone annotate", "it is quantised");

        RatingFolder ratings = RatingFolder.waiting(out).orElseThrow();
        assertThat(ratings.asked()).anyMatch(set -> set.answers().getLast().reply().content().startsWith(" "));
        preferTheTrainedModel(ratings, 24);
        assertThat(RatingSummary.of(ratings).lines().getLast()).startsWith("better: red against the input model");
        assertThat(run("--resume").out()).contains("judged by people", " 0 losses");
        assertThat(run("--from", "red").out()).as("the ratings stay").contains("judged by people");
    }

    @Test
    void peopleSettleAGainThatOnlyTheRewardModelHasSeenAndMayEndEarly() throws IOException {
        write(teaches("red", ""), "command: reward, max_steps: 15, learning_rate: 3e-3, verdict: false, data: "
                + rows("pairs", ", \"chosen\": \" red.\", \"rejected\": \" cat.\""),
                "command: compare, data: $folder/prompts.jsonl, max_completion_length: 4, outlier_penalty: 0, reward_model: stage reward,"
                        + " preferences: $folder/pairs.jsonl");
        String flags = "--resume true --compare.rater people --compare.comparisons 30";
        assertThat(run().out()).contains("verdict: unchecked", "red has an unchecked gain over the input model", flags);

        assertThat(run(flags.split(" ")).code()).isEqualTo(PipelineOutput.WAITING);
        RatingFolder ratings = RatingFolder.waiting(out).orElseThrow();
        preferTheTrainedModel(ratings, 20);
        new RatingRules(2, "").write(ratings.path());
        ratings.finish();

        assertThat(run(flags.split(" ")).out()).contains(
                "verdict: better: red against the input model, judged by people: 20 wins", "28 ratings are missing");

        preferTheTrainedModel(ratings, 23);
        assertThat(run(flags.split(" ")).out()).as("late ratings count").contains("judged by people: 23 wins",
                "25 ratings are missing");
    }

    private static void preferTheTrainedModel(RatingFolder ratings, int prompts) throws IOException {
        Files.write(new AnnotationFolder(ratings.path()).judgements(),
                ratings.asked().stream().limit(prompts).map(set -> {
                    Item item = set.item();
                    int trained = item.answers().indexOf(set.answers().getLast().text());
                    return RowImages.line(Map.of("item", item.id(), "state", "done", "groups",
                            List.of(List.of(trained), List.of(1 - trained))));
                }).toList());
    }

    @Test
    void afterAFailedTestTheRaterComparesTheEarlierModels() throws IOException {
        write(teaches("red", ""), "command: evaluate, data: $folder/prompts.jsonl, max_completion_length: 4,"
                + " reward: regex(cat), min_score: {regex: 0.9}", teaches("cat", ""), compare("rater: regex(red)"));

        assertThat(run().refusal()).contains("ends in the stage evaluate", "is from the stage red");
        assertThat(run("--skip", "evaluate").out()).contains("cat is vetoed", "(from the stage red)");
    }

    @Test
    void mistakesAreReportedBeforeAnyTraining() throws IOException {
        write(teaches("red", ""), compare("candidates: [stage red, stage blue]"));

        assertThat(run().refusal()).contains("candidates", "stage blue", "a rater, guidelines, reward_model or reward");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", train_mode: lora, merge_adapter: true"})
    void aRuleChoosesTheLengthOfTheLastUpdate(String mode) throws IOException {
        write(teaches("red", ""), teaches("cat", mode),
                compare("rater: regex(red), update_base: stage red, update_lengths: [0.01, 1.7]")
                        .replace("command: compare", "command: compare, candidates: [stage cat]"));

        assertThat(run().out()).contains("better: cat-x0.01 against the input model",
                "(from the stage cat, as cat-x0.01)", "cat-x1.7 is");
        assertThat(Cli.run("generate", "--model", out + "/model", "--prompt", "Say 3:", "--chat_template", "none",
                "--max_new_tokens", "4").out()).contains("red");
        assertThat(out.resolve("model/model.safetensors")).exists();
        assertThat(run().out()).contains("as cat-x0.01").doesNotContain(" ran ");
    }
}
