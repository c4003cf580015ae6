package dev.hone.serve.board;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/**
 * A command that the board's form starts. It has the settings {@code model} and {@code out}, and settings for data.
 *
 * @param check throws a {@link dev.hone.config.ConfigException} for settings that the command would refuse
 * @param flags follow the settings of the form
 */
public record FormCommand(String name, String summary, Supplier<ConfigReader> reader, Consumer<Config> check,
        List<String> flags) {
    public FormCommand(String name, String summary, Supplier<ConfigReader> reader, Consumer<Config> check) {
        this(name, summary, reader, check, List.of());
    }

    /** {@code hone train}, followed by the methods. */
    static List<FormCommand> training() {
        List<FormCommand> commands = new ArrayList<>();
        commands.add(
                new FormCommand("train", "Hone chooses the method and the settings", Launcher::commonReader, _ -> {}));
        for (Objectives.Entry entry : Objectives.commands()) {
            commands.add(new FormCommand(entry.name(), entry.summary(), () -> Methods.reader(entry),
                    config -> Recipes.require(JobSettings.of(config, Methods.settings(entry)))));
        }
        return commands;
    }
}
