package dev.hone.train.settings;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MethodDefaultsTest {
    private static final Pattern ROW = Pattern.compile("^\\| ((?:`[a-z0-9+-]+` ?)+) \\| (\\de-\\d) \\|(.*)\\|$",
            Pattern.MULTILINE);

    @TempDir
    Path out;

    private static Map<String, Object> read(String method, Map<String, Object> more) {
        ConfigReader reader = Methods.reader(Objectives.find(method).orElseThrow());
        Map<String, Object> values = new HashMap<>(Map.of("model", "m", "data", "d", "out", "o"));
        values.putAll(more);
        return reader.bind(values, "").toMap();
    }

    static Stream<Map.Entry<String, List<String>>> rows() throws IOException {
        return ROW.matcher(Files.readString(Clone.path("docs/migration.md"))).results()
                .flatMap(row -> Arrays.stream(row.group(1).replace("`", "").split(" "))
                        .map(method -> Map.entry(method, List.of(row.group(2), row.group(3)))))
                .toList().stream();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void thePageNamesThem(Map.Entry<String, List<String>> row) {
        Map<String, Object> read = read(row.getKey(), Map.of());
        assertThat(read.get("learning_rate")).isEqualTo(Double.valueOf(row.getValue().getFirst()));
        Object longest = read.getOrDefault("max_completion_length", read.get("max_new_tokens"));
        if (longest != null) { assertThat(row.getValue().getLast()).contains(longest.toString()); }
    }

    @Test
    void thePageNamesAllMethods() throws IOException {
        assertThat(rows().map(Map.Entry::getKey)).containsExactlyInAnyOrderElementsOf(
                Objectives.commands().stream().map(Objectives.Entry::name)
                        .toList());
    }

    @Test
    void loraLearnsTenTimesAsFastUnlessTheSettingsAreTrls() throws IOException {
        assertThat(read("sft", Map.of("train_mode", "lora"))).containsEntry("learning_rate", 2e-4);
        assertThat(read("dpo", Map.of("train_mode", "qlora"))).containsEntry("learning_rate", 1e-5);
        assertThat(read("ppo", Map.of("train_mode", "lora"))).containsEntry("learning_rate", 3e-5);
        assertThat(read("sft", Map.of("train_mode", "lora", "learning_rate", 1e-5)))
                .containsEntry("learning_rate", 1e-5);
        assertThat(read("sft", Map.of("train_mode", "prompt_tuning"))).containsEntry("learning_rate", 2e-5);
        assertThat(read("sft", Map.of("use_peft", true))).containsEntry("learning_rate", 2e-5);
        Files.writeString(out.resolve("manifest.json"), "{\"configuration\": {\"learning_rate\": 2e-5}}");
        assertThat(read("sft", Map.of("train_mode", "lora", "out", out.toString())))
                .containsEntry("learning_rate", 2e-5);
    }

    @Test
    void aDefaultAppliesOnlyIfItFitsTheOtherSettings() {
        assertThat(read("ppo", Map.of())).containsEntry("value_head_init", "normal").containsEntry("adam_beta1", 0.9)
                .containsEntry("critic_learning_rate", 1e-5).containsEntry("temperature", 0.7);
        assertThat(read("ppo", Map.of("critic", "shared", "learning_rate", 1e-3, "max_steps", 50)))
                .containsEntry("value_head_init", "zero").containsEntry("adam_beta1", 0.5)
                .containsEntry("critic_learning_rate", 0.0);
        assertThat(read("ppo", Map.of("sft_model_path", "m"))).containsEntry("clip_critic_separately", false);
    }

    @Test
    void aStoredRunKeepsTheFormulasOfItsVersion() throws IOException {
        assertThat(read("ppo-lag", Map.of())).containsEntry("standardise_costs", true);
        Files.writeString(out.resolve("manifest.json"), "{\"configuration\": {\"learning_rate\": 3e-6}}");
        assertThat(read("ppo-lag", Map.of("out", out.toString()))).containsEntry("standardise_costs", false)
                .containsEntry("critic_init", "policy").containsEntry("clip_critic_separately", false)
                .containsEntry("critic_learning_rate", 0.0);
    }

    /** The run was made when the default was another; what its user chose has to be given again. */
    @Test
    void aRunThatGoesOnKeepsItsOwn() throws IOException {
        Files.writeString(out.resolve("manifest.json"), """
                {"configuration": {"learning_rate": 2e-5, "max_completion_length": 8},
                 "origins": {"max_completion_length": "flag --max_completion_length"}}""");
        Map<String, Object> here = Map.of("out", out.toString());
        assertThat(read("grpo", here)).containsEntry("learning_rate", 2e-5).containsEntry("max_completion_length", 512);
        assertThat(read("grpo", Map.of("out", out.toString(), "learning_rate", 3e-5)))
                .containsEntry("learning_rate", 3e-5);
        assertThat(read("grpo", Map.of("out", out.toString(), "overwrite", true))).containsEntry("learning_rate", 1e-6);
    }
}
