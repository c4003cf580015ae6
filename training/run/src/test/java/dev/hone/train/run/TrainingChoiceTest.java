package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.model.StoredManifest;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.stored.StoredRun;
import dev.hone.tensor.DType;
import dev.hone.tensor.collective.Collective;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Chooses for models that have a configuration and a tokenizer but no weights, on a device of a known speed. */
@Tag("slow")
class TrainingChoiceTest {
    private static final String SHORT_ROW = "{\"prompt\": \"Say %d\", \"completion\": \"say(%<d)\"}";

    @TempDir
    Path folder;

    /** A Llama of 8 layers; with a width of 1024 it has 135 M parameters. */
    private Path model(String name, int width) throws IOException {
        Path model = Files.createDirectories(folder.resolve(name));
        Files.copy(Golden.path("runs", "init").resolve("tokenizer.json"), model.resolve("tokenizer.json"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(model.resolve("config.json"),
                """
                        {"model_type": "llama", "vocab_size": 512, "hidden_size": %d, "intermediate_size": %d, "eos_token_id": 2,
                         "num_hidden_layers": 8, "num_attention_heads": 8, "max_position_embeddings": 8192}"""
                        .formatted(width, 4 * width));
        return model;
    }

    private List<String> words(String row, int rows, String more) throws IOException {
        Path data = Files.write(folder.resolve("rows.jsonl"),
                IntStream.range(0, rows).mapToObj(row::formatted).toList());
        List<String> words = new ArrayList<>(List.of("--model", model("policy", 1024).toString(), "--data",
                data.toString(), "--out", folder.resolve("run").toString(), "--chat_template", "chatml"));
        if (!more.isEmpty()) { words.addAll(List.of(more.split(" "))); }
        return words;
    }

    private static TrainingChoice choose(List<String> words, double gigabytes, double gigaflops) {
        return Launcher.choose(words, List.of(), site(gigabytes, gigaflops));
    }

    private static TrainingChoice.Site site(double gigabytes, double gigaflops) {
        Hardware device = new Hardware("the device", false, gigabytes * 1e9, gigabytes * 1e9, DType.BFLOAT16, 1, 1e9,
                () -> new ForecastSpeed(gigaflops * 1e9, 0.5, 1e10, "given"));
        return new TrainingChoice.Site(config -> config, _ -> device);
    }

    private static JobSettings job(TrainingChoice choice, List<String> words) {
        return JobSettings.of(choice.methodReader().parse(words), Methods.settings(choice.entry()));
    }

    private void store(String manifest) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("run")).resolve("manifest.json"), manifest);
    }

    @Test
    void chosenSettingsHaveTheirOwnOriginAndDoNotDependOnTheSpeed() throws IOException {
        List<String> words = words(SHORT_ROW, 200, "--seed 1");
        TrainingChoice choice = choose(words, 16, 100);
        JobSettings job = job(choice, words);
        assertThat(job.origins()).containsEntry("learning_rate", TrainingChoice.ORIGIN).containsEntry("seed",
                "flag --seed");
        assertThat(Methods.settings("sft", Stream.concat(words.stream(), choice.flags().stream()).toList()).toMap())
                .isEqualTo(job.toMap());
        assertThat(choose(words, 16, 1).settings()).isEqualTo(choice.settings());
        assertThat(TrainingChoice.changes(job, choice.task())).isEmpty();
        JobSettings slow = RunPlan.of(job).with(Map.of("learning_rate", 1e-6)).settings();
        assertThat(TrainingChoice.changes(slow, choice.task()))
                .isEqualTo(Map.of("learning_rate", job.learning().learningRate()));
    }

    @Test
    void theLengthOfCompletionsFollowsTheData() throws IOException {
        assertThat(choose(words(SHORT_ROW, 8, ""), 16, 100).settings()).doesNotContainKey("max_length");
        String row = "{\"prompt\": \"Say %d\", \"completion\": \"" + "ö".repeat(1500) + "\"}";
        assertThat(choose(words(row, 8, "--max_length 512"), 16, 100).settings()).doesNotContainKey("max_length");
        assertThat(choose(words(row, 8, "--reward exact_match"), 80, 100).settings())
                .containsEntry("max_completion_length", 3840);
    }

    @Test
    void aModelThatReasonsGetsLongCompletions() throws IOException {
        Path template = Files.writeString(folder.resolve("thinking.jinja"),
                "{% for m in messages %}{{ m.content }}{% endfor %}{% if add_generation_prompt %}<think>{% endif %}");
        for (String thinking : List.of("enable_thinking=true", "enable_thinking=false", "thinking=false")) {
            List<String> words = words(SHORT_ROW, 8,
                    "--reward exact_match --chat_template_kwargs " + thinking);
            words.set(words.indexOf("chatml"), template.toString());
            assertThat(choose(words, 80, 100).settings().get("max_completion_length"))
                    .isEqualTo(thinking.endsWith("true") ? 4096 : null);
        }
    }

    @Test
    void aTeacherOrARewardModelLeavesLessRoom() throws IOException {
        Path large = model("large", 4096); // 4.3 GB
        assertThat(choose(words(SHORT_ROW, 8, "--reward exact_match"), 4.5, 100).settings())
                .containsEntry("train_mode", "lora");
        for (String other : List.of("--teacher_model ", "--reward_model ")) {
            assertThat(choose(words(SHORT_ROW, 8, other + large), 4.5, 100).settings()).containsEntry("train_mode",
                    "qlora");
        }
    }

    @Test
    void aTimeBudgetBecomesTheStepsOfAWholeSchedule() throws IOException {
        RunEstimate whole = choose(words(SHORT_ROW, 2000, ""), 16, 20).estimate().orElseThrow();
        List<String> words = words(SHORT_ROW, 2000, "--time_budget 20m");
        TrainingChoice choice = choose(words, 16, 20);
        JobSettings job = job(choice, words);
        RunEstimate within = choice.estimate().orElseThrow();
        assertThat(job.training().maxSteps()).isEqualTo(within.steps()).isLessThan(whole.steps());
        assertThat(within.time().total()).isBetween(1180.0, 1200.0);
        assertThat(choice.flags()).contains("--max_steps").doesNotContain("--num_train_epochs");
        assertThat(TimeBudget.applied(RunPlan.of(job), Collective.ALONE, _ -> {}).settings()).isEqualTo(job);
        assertThat(choose(words(SHORT_ROW, 2000, "--time_budget 9d"), 16, 20).settings())
                .containsEntry("max_steps", whole.steps());
        assertThat(choose(words(SHORT_ROW, 2000, "--time_budget 1s"), 16, 20).notices()).extracting(Notice::code)
                .contains("time_budget");
    }

    @Test
    void aResumedRunKeepsTheStepsOfItsBudget() throws IOException {
        store("{\"configuration\": {\"time_budget\": \"1s\", \"max_steps\": 77}, \"origins\": {}}");
        RunPlan plan = RunPlan.of(Methods.settings("sft", words(SHORT_ROW, 2000, "--time_budget 1s --resume")));
        assertThat(TimeBudget.applied(plan, Collective.ALONE, _ -> {}).settings().training().maxSteps()).isEqualTo(77);
    }

    @Test
    void aResumedRunKeepsItsMethodAndColumns() throws IOException {
        List<String> words = words("{\"text\": \"Say %d\", \"category\": \"a%<d\", \"team\": \"b%<d\"}", 8, "--resume");
        store("""
                {"command": ["reward-bins"], "configuration": {"columns": {"completion": "text", "label": "team"},
                 "learning_rate": 0.0123}, "origins": {"columns": "", "learning_rate": ""}}""");
        TrainingChoice choice = choose(words, 16, 100);
        assertThat(choice.task().columns().orElseThrow().label()).isEqualTo("team");
        assertThat(choice.flags()).containsExactly("--learning_rate", "0.0123", "--columns",
                "completion=text,label=team");
    }

    /** Earlier versions stored no method for a Java program. */
    @ParameterizedTest
    @EnumSource(Supervision.class)
    void theKeysOfAProgramsRunTellItsMethod(Supervision supervision) {
        List<String> keys = Methods.reader(Objectives.find(supervision.method()).orElseThrow()).keys();
        AtomicFiles.replace(folder.resolve(StoredManifest.FILE), CheckpointJson
                .bytes(Map.of("configuration", keys.stream().collect(Collectors.toMap(key -> key, _ -> 1)))));
        assertThat(StoredRun.method(StoredManifest.read(folder)).name()).isEqualTo(supervision.method());
    }

    @ParameterizedTest
    @CsvSource({"--learning_rate 2e-4, false", "--learning_rate 2e-4 --num_layers_unfrozen 2, true",
            "--learning_rate 2e-4 --train_mode full, false", "--learning_rate 2e-5 --optim adamw_8bit, false",
            "--learning_rate 2e-4 --lora_r 8 --optim adamw_8bit, false", "--optim adamw_8bit, false"})
    void aRateForLoraOnAllWeightsGetsAWarning(String flags, boolean warns) throws IOException {
        List<String> words = words(SHORT_ROW, 8, flags);
        assertThat(MainSettings.loraRate(job(choose(words, 16, 100), words)).isPresent()).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"--optim adamw_8bit", "--sharding zero2"})
    void aRateForLoraWithASettingForAllWeightsIsRefused(String flags) throws IOException {
        List<String> words = words(SHORT_ROW, 8, "--learning_rate 2e-4 " + flags);
        assertThatThrownBy(() -> choose(words, 16, 100)).hasMessageContainingAll("train_mode", "usual for LoRA");
    }

    @Test
    void aRunThatARateHadGivenAllWeightsResumesWithThem() throws IOException {
        List<String> words = words(SHORT_ROW, 8, "--learning_rate 2e-4 --resume");
        store("""
                {"command": ["sft"], "configuration": {"learning_rate": 2e-4, "train_mode": "full"},
                 "origins": {"learning_rate": "flag --learning_rate"}}""");
        assertThat(job(choose(words, 16, 100), words).adapter().trainMode().adapts()).isFalse();
    }

    @Test
    void sftWithinRlhfSeesAboutAsManyRowsWhateverTheirNumber() {
        assertThat(new RlhfStage.Sft(100).settings(Map.of(), true)).doesNotContainKey("num_train_epochs");
        assertThat(new RlhfStage.Sft(361).settings(Map.of(), true)).containsEntry("num_train_epochs", 2);
        assertThat(new RlhfStage.Sft(50_000).settings(Map.of(), true)).containsEntry("num_train_epochs", 1);
        assertThat(new RlhfStage.Sft(361).settings(Map.of("max_steps", 9), true)).doesNotContainKey("num_train_epochs");
    }

    @Test
    void oneEpochOfSftWithinRlhfNeedsNoEvaluationOnACpu() {
        Map<String, Object> heldOut = Map.of("eval_data", "held-out.jsonl");
        assertThat(new RlhfStage.Sft(700).settings(heldOut, true)).containsEntry("eval_strategy", "no");
        assertThat(List.of(new RlhfStage.Sft(700).settings(heldOut, false),
                new RlhfStage.Sft(361).settings(heldOut, true),
                new RlhfStage.Sft(700).settings(Map.of("eval_data", "held-out.jsonl", "eval_steps", 5), true),
                new RlhfStage.Sft(700).settings(Map.of("eval_data", "held-out.jsonl", "num_train_epochs", 3), true)))
                .noneMatch(settings -> settings.containsKey("eval_strategy"));
    }

    @Test
    void adviceMayRaiseOnlyTheUsersRate() throws IOException {
        List<String> open = words(SHORT_ROW, 200, "");
        assertThat(TrainingChoice.unmeasuredRate(job(choose(open, 16, 100), open))).isEmpty();
        List<String> given = words(SHORT_ROW, 200, "--learning_rate 1e-6");
        assertThat(TrainingChoice.unmeasuredRate(job(choose(given, 16, 100), given))).hasValue(1e-6);
    }

    @Test
    void theStageOfRlhfIsAnInputAndAdviceKeepsItsChoices() throws IOException {
        List<String> words = words(SHORT_ROW, 200, "--logging_steps 5 --reward_model " + model("scorer", 64));
        Objectives.Entry grpo = Objectives.find("grpo").orElseThrow();
        TrainingChoice choice = TrainingChoice.of(grpo, new RlhfStage.Policy(40, OptionalInt.empty(), false),
                reader -> reader.parse(words),
                site(16, 100));
        assertThat(choice.settings()).containsEntry("max_steps", 72).containsEntry("outlier_penalty", 4.0)
                .containsEntry("max_completion_length", 64).doesNotContainKeys("logging_steps", "ptx_coef");
        Config stage = choice.methodReader().parse(words).with(choice.settings(), RlhfStage.ORIGIN);
        assertThat(TrainingChoice.changes(JobSettings.of(stage, Methods.settings(grpo)), choice.task())).isEmpty();
        assertThat(TrainingChoice.changes(job(choice, words), choice.task())).containsEntry("max_steps", 36);
    }
}
