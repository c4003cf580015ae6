package dev.hone.serve.board;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Descriptions;
import dev.hone.config.io.JsonNodes;
import dev.hone.objective.registry.Objectives;
import dev.hone.serve.Json;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A command that the board's form starts. It has the settings {@code model} and {@code out}, and settings for data.
 *
 * @param check throws a {@link dev.hone.config.ConfigException} for settings that the command would refuse
 * @param flags follow the settings of the form
 * @param stages the readers of the trainings to which a pipeline passes further settings
 */
public record FormCommand(String name, String summary, Supplier<ConfigReader> reader, Consumer<Config> check,
        List<String> flags, List<Supplier<ConfigReader>> stages) {
    /** The settings that most runs of a command have. The form offers all others too. */
    private static final Map<String, String> USUAL = Map.of("train", "model data", "evaluate",
            "model data before reward", "annotate",
            "model before data max_new_tokens", "rlhf",
            "model prompts rater ratings rounds preferences demonstrations reward_model");
    private static final String OF_METHOD = "model data reward teacher_model learning_rate num_train_epochs train_mode";
    /** A run needs one setting of each group. */
    private static final Map<String, String> NEEDED = Map.of("annotate", "model before data", "rlhf",
            "model preferences|prompts");
    /** A pipeline gives these to its stages itself. */
    private static final Set<String> WIRED = Set.of("data", "eval_data", "safety_data", "cost_model", "candidates");

    /** Whether the command passes a key to its stages, such as {@code threads} or {@code sft.learning_rate}. */
    boolean passes(String key) {
        String setting = key.replaceFirst("^\\w[\\w-]*\\.", "");
        return !WIRED.contains(setting) && stages.stream().anyMatch(stage -> stage.get().knows(setting))
                && !reader.get().keys().contains(key);
    }

    /**
     * The settings as a JSON schema, with the usual and the needed ones. Those of the stages have no default, because the pipeline
     * chooses them.
     */
    JsonNode schema() {
        ObjectNode schema = schema(reader);
        ObjectNode properties = JsonNodes.object(schema.path("properties"));
        for (Supplier<ConfigReader> stage : stages) {
            schema(stage).path("properties").forEachEntry(
                    (key, setting) -> {
                        if (!WIRED.contains(
                                key)) { properties.putIfAbsent(key, JsonNodes.object(setting).without("default")); }
                    });
        }
        List<List<String>> needed = Stream.concat(Stream.of(NEEDED.getOrDefault(name, "model data").split(" ")),
                schema.path("required").valueStream().map(key -> key.asString(""))).filter(key -> !key.equals("out"))
                .distinct()
                .map(group -> List.of(group.split("\\|"))).toList();
        schema.set("needed", Json.MAPPER.valueToTree(needed));
        schema.set("usual",
                Json.MAPPER.valueToTree(Stream.concat(Stream.of(USUAL.getOrDefault(name, OF_METHOD).split(" ")),
                        needed.stream().flatMap(List::stream)).distinct().toList()));
        return stages.isEmpty() ? schema : schema.put("stages", true).set("properties", properties);
    }

    private static ObjectNode schema(Supplier<ConfigReader> settings) {
        return JsonNodes.object(Json.MAPPER.readTree(Descriptions.jsonSchema(settings.get())));
    }

    /** {@code hone train}, followed by the methods. */
    static List<FormCommand> training() {
        List<FormCommand> commands = new ArrayList<>();
        commands.add(
                new FormCommand("train", "Hone chooses the method and the settings", Launcher::commonReader, _ -> {},
                        List.of(), List.of()));
        for (Objectives.Entry entry : Objectives.commands()) {
            commands.add(new FormCommand(entry.name(), entry.summary(), () -> Methods.reader(entry),
                    config -> Recipes.require(JobSettings.of(config, Methods.settings(entry))), List.of(), List.of()));
        }
        return commands;
    }
}
