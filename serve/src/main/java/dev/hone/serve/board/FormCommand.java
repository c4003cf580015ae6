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
    /** Whether the command passes a key to its stages, such as {@code threads} or {@code sft.learning_rate}. */
    boolean passes(String key) {
        String setting = key.replaceFirst("^\\w[\\w-]*\\.", "");
        return stages.stream().anyMatch(stage -> stage.get().knows(setting)) && !reader.get().keys().contains(key);
    }

    /** The settings as a JSON schema. Those of the stages have no default, because the pipeline chooses them. */
    JsonNode schema() {
        ObjectNode schema = schema(reader);
        ObjectNode properties = JsonNodes.object(schema.path("properties"));
        for (Supplier<ConfigReader> stage : stages) {
            schema(stage).path("properties").forEachEntry(
                    (key, setting) -> properties.putIfAbsent(key, JsonNodes.object(setting).without("default")));
        }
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
