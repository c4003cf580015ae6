package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.ForeignFile;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Recipes that people bring from other tools have the settings that {@code recipes.yaml} names. */
@Tag("slow")
class PublicRecipesTest {
    private static final String PEFT = "PEFT";

    @TempDir
    Path folder;

    record Recipe(String name, String command, String tool, Map<String, Object> given, String flags,
            Map<String, Object> hone, String refused) {
        @Override public String toString() { return name; }
    }

    static List<Recipe> recipes() throws IOException {
        try (InputStream yaml = PublicRecipesTest.class.getResourceAsStream("recipes.yaml")) {
            return new YAMLMapper().readValue(yaml, new TypeReference<List<Recipe>>() {
            });
        }
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void meansTheSame(Recipe recipe) throws IOException {
        ConfigReader reader = Main.COMMANDS.require(recipe.command()).reader();
        if (recipe.refused() != null) {
            assertThatThrownBy(() -> reader.bind(with(recipe.given()), "")).hasMessageContaining(recipe.refused());
            return;
        }
        Config read = recipe.tool() != null
                ? converted(recipe, reader)
                : recipe.flags() != null
                        ? reader.parse(flags(recipe.flags()))
                        : reader.bind(with(recipe.given()), "");
        Map<String, Object> expected = with(recipe.hone());
        if (recipe.tool() != null) { expected.put("out", read.toMap().get("out")); }
        if (PEFT.equals(expected.get("lora_target_modules"))) {
            expected.put("lora_target_modules", reader.bind(with(Map.of("use_peft", true)), "").toMap()
                    .get("lora_target_modules"));
        }
        if (recipe.tool() == null) { // TRL's adapters have the rate of full training
            expected.putIfAbsent("learning_rate", reader.bind(with(Map.of()), "").toMap().get("learning_rate"));
        }
        assertThat(read.toMap()).isEqualTo(reader.bind(expected, "").toMap());
    }

    @Test
    void trackersAreKeptWithoutTheirKeys() throws IOException {
        ConfigReader reader = Main.COMMANDS.require("sft").reader();
        List<Config> configs = List.of(
                reader.bind(with(Map.of("report_to", "wandb", "wandb_project", "p", "run_name", "n")), ""),
                converted(new Recipe("", "sft", "axolotl", Map.of("base_model", "m", "datasets",
                        List.of(Map.of("path", "d")), "wandb_project", "p", "wandb_name", "n"), null, null, null),
                        reader),
                converted(new Recipe("", "sft", "OpenRLHF", null, "openrlhf.cli.train_sft --pretrain m --dataset d"
                        + " --use_wandb a-secret --wandb_project p --wandb_run_name n", null, null), reader));
        assertThat(configs).allSatisfy(config -> assertThat(config.toMap()).containsEntry("report_to", List.of("wandb"))
                .containsEntry("project", "p").containsEntry("run_name", "n"));
        assertThat(folder.resolve("mine.yaml")).content().doesNotContain("a-secret");
    }

    private static Map<String, Object> with(Map<String, Object> changes) {
        Map<String, Object> all = new LinkedHashMap<>(changes);
        Stream.of(Map.entry("model", List.of("model_name_or_path", "sft_model_path")),
                Map.entry("data", List.of("dataset_name", "dataset_mixture", "dataset_mixer", "datasets")),
                Map.entry("out", List.of("output_dir")))
                .filter(key -> key.getValue().stream().noneMatch(changes::containsKey))
                .forEach(key -> all.putIfAbsent(key.getKey(), key.getKey().substring(0, 1)));
        return all;
    }

    private static List<String> flags(String line) {
        List<String> words = new ArrayList<>(line.isEmpty() ? List.of() : List.of(line.split(" ")));
        if (!line.contains("model_name_or_path m") && !line.contains("sft_model_path")) {
            words.addAll(List.of("--model", "m"));
        }
        if (!line.contains("dataset_name")) { words.addAll(List.of("--data", "d")); }
        words.addAll(List.of("--out", "o"));
        return words;
    }

    private Config converted(Recipe recipe, ConfigReader reader) throws IOException {
        Path file = folder.resolve(recipe.flags() == null ? "their.yaml" : "their.sh");
        Map<String, Object> given = new LinkedHashMap<>(Optional.ofNullable(recipe.given()).orElse(Map.of()));
        if (recipe.tool().equals("LLaMA-Factory")) {
            given.put("model_name_or_path", "m");
            given.putIfAbsent("dataset", "d");
        }
        Files.writeString(file, recipe.flags() == null
                ? new YAMLMapper().writeValueAsString(given)
                : "deepspeed --master_port 1 --module " + recipe.flags().replace(" --", " \\\n   --")
                        + "\necho done\n");
        ForeignFile read = ForeignFile.read(file, "", Methods.TOOLS);
        assertThat(read.tool()).isEqualTo(recipe.tool());
        assertThat(read.command()).isEqualTo(recipe.command());
        ForeignFile.Converted converted = read.convert(reader);
        assertThat(converted.missing()).isEmpty();
        Path mine = Files.writeString(folder.resolve("mine.yaml"), converted.yaml()
                + (converted.yaml().contains("\nout:") ? "" : "out: o\n"));
        return reader.read(mine);
    }
}
