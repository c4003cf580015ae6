package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.AdapterFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.text.encode.Packed;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whole runs in which an adapter trains: every combination works or is refused, they go on bit for bit, and what
 * they leave opens.
 */
@Tag("slow")
class AdapterRunTest {
    private static final String TARGETS = "--lora_r 4 --lora_alpha 8 ";

    @TempDir
    Path folder;

    private RecipeRuns runs;

    @BeforeEach
    void runs() { runs = RecipeRuns.in(folder); }

    /** Modes, methods and what commonly fails together with them: every two of these meet. */
    static Stream<String> combinations() {
        List<String> modes = List.of("lora", "qlora", "qlora --quantisation int8");
        List<String> commands = List.of("dpo", "kto", "orpo", "reward");
        List<String> settings = List.of("--gradient_checkpointing on", "--neftune_noise_alpha 5", "--dtype bf16",
                "--optim adamw_8bit --gradient_checkpointing feed_forward", "--optim muon --use_dora true",
                "--optim_fused_backward true --max_grad_norm 0");
        return IntStream.range(0, commands.size() * settings.size()).mapToObj(i -> {
            int command = i / settings.size();
            int beside = i % settings.size();
            return commands.get(command) + " --train_mode " + modes.get((command + beside) % modes.size()) + " "
                    + settings.get(beside);
        });
    }

    /** Methods that compare log-probs train without dropout unless told otherwise, so answers share their prompt. */
    @ParameterizedTest
    @ValueSource(strings = {"dpo", "reward"})
    void anAdapterDropsNothingWhereDropoutIsDisabled(String command) {
        Path data = runs.data(command);
        String line = command + " --train_mode lora --max_steps 2 --learning_rate 1e-2 " + TARGETS;
        run(command, "usual", RecipeRuns.POLICY, data, line);
        run(command, "none", RecipeRuns.POLICY, data, line + "--lora_dropout 0");
        run(command, "drops", RecipeRuns.POLICY, data, line + "--disable_dropout false");
        assertThat(runs.history("usual").curve("loss").ys()).isEqualTo(runs.history("none").curve("loss").ys());
        assertThat(runs.history("usual").last("num_tokens")).isEqualTo(runs.history("none").last("num_tokens"));
        assertThat(runs.history("drops").curve("loss").ys()).isNotEqualTo(runs.history("none").curve("loss").ys());
        assertThat(runs.history("drops").last("num_tokens").getAsDouble())
                .isGreaterThan(runs.history("none").last("num_tokens").getAsDouble());
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void aCombinationLearnsAndLeavesTheBaseAsItWas(String line) {
        String command = line.split(" ")[0];
        Path data = runs.data(command);
        RunSummary summary = run(command, "out", RecipeRuns.POLICY, data, line + " " + TARGETS
                + "--max_steps 12 --num_train_epochs 4 --learning_rate 2e-2 --lora_dropout 0");
        double[] losses = runs.history("out").curve("loss").ys();
        assertThat(losses).hasSize(12);
        assertThat(java.util.Arrays.stream(losses).allMatch(Double::isFinite)).isTrue();
        assertThat(mean(losses, 9, 12)).isLessThan(mean(losses, 0, 3));
        assertThat(summary.model().resolve("model.safetensors")).doesNotExist();
        assertThat(AdapterFolder.baseFolder(summary.model())).isEqualTo(RecipeRuns.POLICY.toAbsolutePath().normalize());
    }

    @ParameterizedTest
    @ValueSource(strings = {"lora --packing true --max_length 64", "qlora --packing true --max_length 64",
            "lora --dtype bf16",
            "qlora --dtype bf16 --optim adamw_8bit", "lora --init_lora_weights pissa",
            "lora --lora_layers_to_transform 1",
            "lora --optim schedule_free_adamw --lr_scheduler_type constant",
            "lora --lora_target_modules re:.*[qv]_proj",
            "lora --lora_modules_to_save lm_head,embed_tokens", "lora --lora_rank_pattern v_proj=2 --use_rslora true"})
    void demonstrationsTeachAnAdapter(String line) {
        Path data = sums();
        SftJobTest.job(folder.resolve("out"), data, new java.io.PrintStream(runs.told(), true), () -> false,
                words("--train_mode " + line + " --max_steps 20 --learning_rate 2e-2 --logging_steps 1")).run();
        double[] losses = runs.history("out").curve("loss").ys();
        assertThat(losses[losses.length - 1]).isFinite().isLessThan(0.95 * losses[0]);
        try (Decoder opened = Models.decoder(folder.resolve("out/model"), DType.FLOAT32, Device.CPU)) {
            assertThat(opened.adapter()).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dpo --train_mode lora", "dpo --train_mode qlora", "dpo --train_mode lora --dtype bf16",
            "reward --train_mode lora", "reward --train_mode qlora --optim adamw_8bit",
            "kto --train_mode lora --init_lora_weights pissa", "orpo --train_mode lora --use_dora true"})
    void aRunThatIsStoppedAndResumedEqualsAnUnbrokenOneBitForBit(String line) {
        String command = line.split(" ")[0];
        Path data = runs.data(command);
        String settings = line + " " + TARGETS + "--max_steps 8 --learning_rate 3e-3";
        run(command, "whole", RecipeRuns.POLICY, data, settings);
        AtomicInteger steps = new AtomicInteger();
        RunSummary broken = runs.run(command, () -> steps.incrementAndGet() == 5,
                runs.words("broken", RecipeRuns.POLICY, data, words(settings)));
        assertThat(broken.steps()).isEqualTo(5);
        assertThat(folder.resolve("broken/checkpoint-5/adapter_model.safetensors")).exists();
        assertThat(folder.resolve("broken/checkpoint-5/model.safetensors")).doesNotExist();
        run(command, "broken", RecipeRuns.POLICY, data, settings + " --resume true");
        assertThat(adapter(folder.resolve("broken/model"))).isEqualTo(adapter(folder.resolve("whole/model")));
        assertThat(runs.history("broken").curve("loss").ys()).isEqualTo(runs.history("whole").curve("loss").ys());
    }

    @Test
    void aBaseThatChangedIsRefused() throws IOException {
        Path base = runs.withTokenizer(RecipeRuns.POLICY);
        Path data = runs.data("dpo");
        run("dpo", "out", base, data, "--train_mode lora --max_steps 2");
        Path file = base.resolve("model.safetensors");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 2] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> run("dpo", "out", base, data, "--train_mode lora --max_steps 2 --resume true"))
                .isInstanceOf(CheckpointException.class).hasMessageContaining("weights of the base");
    }

    @Test
    void theReferenceIsTheBaseWithTheAdapterOff() {
        Path data = runs.data("dpo");
        run("dpo", "off", RecipeRuns.POLICY, data, "--train_mode lora --max_steps 6 --learning_rate 1e-2 " + TARGETS);
        run("dpo", "named", RecipeRuns.POLICY, data, "--train_mode lora --max_steps 6 --learning_rate 1e-2 " + TARGETS
                + "--ref_model " + RecipeRuns.POLICY);
        assertThat(adapter(folder.resolve("off/model"))).isEqualTo(adapter(folder.resolve("named/model")));
    }

    @Test
    void anAdapterGoesOnAndItsReferenceIsWhereItBegan() {
        Path data = runs.data("dpo");
        Path first = run("dpo", "first", RecipeRuns.POLICY, data,
                "--train_mode lora --max_steps 6 --learning_rate 1e-2 --lora_dropout 0 " + TARGETS).model();
        run("dpo", "second", first, data, "--train_mode lora --max_steps 3 --learning_rate 1e-2");
        run("dpo", "other", RecipeRuns.POLICY, data,
                "--train_mode lora --max_steps 3 --learning_rate 1e-2 --adapter " + first
                        + " --ref_model " + first);
        assertThat(runs.history("second").curve("loss").ys()[0]).isCloseTo(Math.log(2),
                org.assertj.core.api.Assertions.within(1e-6));
        assertThat(adapter(folder.resolve("second/model"))).isEqualTo(adapter(folder.resolve("other/model")));
        assertThatThrownBy(() -> run("dpo", "full", first, data, "--max_steps 3")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("train_mode").hasMessageContaining("hone merge");
    }

    @Test
    void aMergedModelGivesWhatBaseAndAdapterGive() {
        Path data = runs.data("orpo");
        Path adapter = run("orpo", "out", RecipeRuns.POLICY, data,
                "--train_mode qlora --max_steps 6 --learning_rate 1e-2 " + TARGETS).model();
        Models.merge(adapter, AdapterFolder.baseFolder(adapter), folder.resolve("merged"),
                ModelFolder.Format.of(DType.FLOAT32));
        Path direct = run("orpo", "direct", RecipeRuns.POLICY, data,
                "--train_mode qlora --max_steps 6 --learning_rate 1e-2 --merge_adapter true " + TARGETS).model();
        assertThat(direct.resolve("adapter_config.json")).doesNotExist();
        assertThat(logits(folder.resolve("merged"))).usingComparatorWithPrecision(1e-4f)
                .containsExactly(logits(adapter));
        Models.merge(adapter, AdapterFolder.baseFolder(adapter), folder.resolve("as-trained"),
                ModelFolder.Format.of(DType.FLOAT32), Quantisation.NF4);
        assertThat(logits(direct)).isEqualTo(logits(folder.resolve("as-trained")));
        assertThat(folder.resolve("merged/tokenizer.json")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo --train_mode lora --beta 0.1", "ppo --train_mode qlora --kl_coef 0.1"})
    void rewardsTeachAnAdapter(String line) {
        Path prompts = runs.write("prompts", java.util.stream.IntStream.range(0, 8)
                .mapToObj(i -> "{\"prompt\": \"What is %d plus %d?\"}".formatted(i % 4, i / 4)).toList());
        String command = line.split(" ")[0];
        RunSummary summary = run(command, "out", RecipeRuns.POLICY, prompts, line + " " + TARGETS + "--max_steps 3"
                + " --learning_rate 1e-2 --max_completion_length 6 --max_length 64 --num_generations 2"
                + " --reward length(target=20,unit=characters)"); // in tokens, all completions are equally long
        assertThat(java.util.Arrays.stream(runs.history("out").curve("loss").ys()).allMatch(Double::isFinite)).isTrue();
        double[] kl = runs.history("out").curve("objective/kl").ys();
        assertThat(kl[0]).as("before the first step").isCloseTo(0, org.assertj.core.api.Assertions.within(0.02));
        assertThat(Math.abs(kl[2] - kl[0])).as("after two").isGreaterThan(1e-4);
        try (Decoder opened = Models.decoder(summary.model(), DType.FLOAT32, Device.CPU)) {
            assertThat(opened.adapter()).isPresent();
        }
    }

    @Test
    void aRewardAdapterScoresAsTheRunLeftIt() {
        Path data = runs.data("reward");
        RunSummary summary = run("reward", "out", RecipeRuns.POLICY, data, "--train_mode lora --max_steps 6"
                + " --learning_rate 1e-2 --normalise_scores true " + TARGETS);
        try (RewardModel model = Models.reward(summary.model(), DType.FLOAT32, Device.CPU)) {
            assertThat(model.normaliser()).isPresent();
            assertThat(model.adapter().orElseThrow().parameters())
                    .anyMatch(parameter -> parameter.name().endsWith("score.weight"));
        }
    }

    @Test
    void whatMeansNothingIsRefusedAllAtOnce() {
        Path data = runs.data("dpo");
        assertThatThrownBy(() -> run("dpo", "out", RecipeRuns.POLICY, data, "--lora_r 8 --quantisation int8"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("lora_r").hasMessageContaining("quantisation")
                .hasMessageContaining("train_mode");
        assertThatThrownBy(() -> run("dpo", "out", RecipeRuns.POLICY, data, "--train_mode lora --quant_block_size 128"
                + " --num_layers_unfrozen 1 --layerwise_lr_decay 0.9 --lora_target_modules re:(,q"
                + " --use_dora true --init_lora_weights pissa --lora_rank_pattern q_proj=none"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("quant_block_size")
                .hasMessageContaining("num_layers_unfrozen").hasMessageContaining("layerwise_lr_decay")
                .hasMessageContaining("lora_target_modules")
                .hasMessageContaining("use_dora").hasMessageContaining("lora_rank_pattern");
        assertThatThrownBy(() -> run("dpo", "out", RecipeRuns.POLICY, data,
                "--train_mode qlora --quantisation int8 --double_quant false --lisa_activated_layers 1"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("double_quant")
                .hasMessageContaining("lisa_activated_layers");
    }

    private static float[] logits(Path model) {
        try (Decoder decoder = Models.decoder(model, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(
                    new Packed(new int[]{5, 9, 17, 4}, new int[]{0, 4}, new float[]{1, 1, 1, 1}),
                    decoder.vocabulary(), Device.CPU);
            return decoder.head().logits(decoder.hidden(Tape.inference(), rows)).toFloats();
        }
    }

    private RunSummary run(String command, String out, Path model, Path data, String settings) {
        return runs.run(command, out, model, data, words(settings));
    }

    /** The settings of a line that may begin with a command. */
    private static String[] words(String line) {
        String[] words = line.strip().split("\\s+");
        return words[0].startsWith("--") ? words : java.util.Arrays.copyOfRange(words, 1, words.length);
    }

    private Path sums() {
        return runs.write("sums", java.util.stream.IntStream.range(0, 24).mapToObj(
                i -> "{\"prompt\": \"What is %d plus %d? \", \"completion\": \"It is %d.\"}".formatted(i % 5, i / 5,
                        i % 5 + i / 5))
                .toList());
    }

    private static double mean(double[] values, int from, int to) {
        return java.util.Arrays.stream(values, from, to).average().orElseThrow();
    }

    private static Map<String, List<Float>> adapter(Path model) {
        Map<String, List<Float>> weights = new TreeMap<>();
        try (SafetensorsFile file = SafetensorsFile.open(model.resolve(AdapterFolder.WEIGHTS))) {
            for (String name : file.names()) {
                List<Float> values = new ArrayList<>();
                for (float value : file.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)) { values.add(value); }
                weights.put(name, values);
            }
        }
        return weights;
    }
}
