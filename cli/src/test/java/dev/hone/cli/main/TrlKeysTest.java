package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.testkit.Golden;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Every field of TRL's configurations is taken or answered: with its default, as files carry it, in silence; with another
 * value in words. {@code golden/trl/fields.json} has the fields with type and default, printed from the classes.
 */
@Tag("slow")
class TrlKeysTest {
    private static final JsonNode CLASSES = Golden.json(Golden.path("trl", "fields.json"));
    private static final String COMMANDS = """
            sft, SFTConfig
            dpo, DPOConfig
            kto, KTOConfig
            reward, RewardConfig
            grpo, GRPOConfig
            rloo, RLOOConfig
            gkd, GKDConfig
            bco, BCOConfig
            cpo, CPOConfig
            orpo, ORPOConfig
            online-dpo, OnlineDPOConfig
            xpo, XPOConfig
            nash-md, NashMDConfig
            ppo, PPOConfig
            prm, PRMConfig""";
    private static final Set<String> GIVEN = Set.of("model_name_or_path", "dataset_name", "output_dir",
            "teacher_model_name_or_path");

    /** Type and default by name. */
    private static Map<String, JsonNode> fields(String type) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        for (String each : List.of("common to all trainers", type, "ModelConfig", "ScriptArguments")) {
            CLASSES.get(each).get("fields").forEachEntry(fields::put);
        }
        fields.keySet().removeAll(GIVEN);
        return fields;
    }

    private static Config read(String command, Map<String, Object> values) {
        Map<String, Object> all = new LinkedHashMap<>(values);
        all.putAll(Map.of("model_name_or_path", "m", "dataset_name", "d.jsonl", "output_dir", "o"));
        if (command.equals("gkd")) { all.put("teacher_model_name_or_path", "t"); }
        return Main.COMMANDS.require(command).reader().bind(all, "recipe.yaml");
    }

    private static List<Problem> problems(String command, Map<String, Object> values) {
        try {
            read(command, values);
            return List.of();
        } catch (ConfigException refused) {
            return refused.problems();
        }
    }

    private static Object plain(JsonNode value) {
        return new tools.jackson.databind.json.JsonMapper().treeToValue(value, Object.class);
    }

    @ParameterizedTest
    @CsvSource(textBlock = COMMANDS)
    void theDefaultsOfAllFieldsAreTakenInSilence(String command, String type) {
        Map<String, Object> defaults = new LinkedHashMap<>();
        fields(type).forEach((name, field) -> defaults.put(name, plain(field.get(1))));
        assertThat(problems(command, defaults)).extracting(Problem::text).isEmpty();
        assertThat(read(command, defaults).notes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = COMMANDS)
    void otherValuesAreTakenOrAnswered(String command, String type) {
        SoftAssertions soft = new SoftAssertions();
        fields(type).forEach((name, field) -> problems(command, Map.of(name, other(field))).forEach(
                problem -> soft.assertThat(problem.found()).as(problem.text()).isNotEqualTo("an unknown key")));
        soft.assertAll();
    }

    @Test
    void aLowerValueOfAMetricCanBeTheBetterOne() {
        assertThat(read("sft", Map.of("metric_for_best_model", "eval_errors", "greater_is_better", false)).toMap())
                .containsEntry("metric_for_best_model", "eval_errors").containsEntry("greater_is_better", false);
    }

    /** A value of the type that is not the default. */
    private static Object other(JsonNode field) {
        String type = field.get(0).stringValue();
        return switch (type.replaceAll("[^a-z].*", "")) {
            case "bool" -> !field.get(1).asBoolean(false);
            case "int" -> 7;
            case "float" -> 0.37;
            case "dict" -> Map.of("some", 1);
            case "list" -> List.of("something");
            default -> "something";
        };
    }
}
