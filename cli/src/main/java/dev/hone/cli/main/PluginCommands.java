package dev.hone.cli.main;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.command.TrainCommand;
import dev.hone.config.Plugin;
import dev.hone.config.Plugins;
import dev.hone.environment.EnvironmentPlugin;
import dev.hone.eval.SetMetrics;
import dev.hone.objective.registry.ObjectivePlugin;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.report.Trackers;

/** Adds the plug-ins on the class path to the commands and to their help. */
final class PluginCommands {
    private PluginCommands() {}

    /** The built-in commands, and one for each objective plug-in. */
    static Commands addedTo(Commands builtIn) {
        List<Command> all = new ArrayList<>(builtIn.all());
        for (ObjectivePlugin plugin : objectives(builtIn).values()) {
            try {
                Command command = new TrainCommand(Objectives.entry(plugin));
                var _ = command.reader();
                all.add(command);
            } catch (IllegalArgumentException invalid) {
                throw Plugins.refuse(plugin, "has invalid settings: " + invalid.getMessage() + ".");
            } catch (LinkageError missing) {
                throw Plugins.refuse(plugin,
                        "cannot be loaded: " + missing + ". Add the missing jar to HONE_CLASSPATH.");
            }
        }
        return new Commands(all);
    }

    /** The last section of {@code hone help}; empty without plug-ins. */
    static String help(Commands builtIn) {
        Map<String, Map<String, ? extends Plugin>> kinds = new LinkedHashMap<>();
        kinds.put("objective", objectives(builtIn));
        kinds.put("reward", RewardRules.plugins());
        kinds.put("metric", SetMetrics.plugins());
        kinds.put("environment", EnvironmentPlugin.all());
        kinds.put("tracker", Trackers.all());
        StringBuilder lines = new StringBuilder();
        kinds.forEach((kind, plugins) -> {
            for (Plugin plugin : plugins.values()) {
                if (plugin.getClass().getPackageName().equals("dev.hone.tracker")) { continue; } // built in
                lines.append(String.format(Locale.ROOT, "  %-11s  %s%s (%s)\n", kind, plugin.name(),
                        plugin.summary().isBlank() ? "" : ": " + plugin.summary(), Plugins.jar(plugin.getClass())));
            }
        });
        return lines.isEmpty() ? "" : "\nPlug-ins:\n" + lines;
    }

    private static Map<String, ObjectivePlugin> objectives(Commands builtIn) {
        return Plugins.load(ObjectivePlugin.class,
                Stream.concat(builtIn.all().stream().map(Command::name), Stream.of("help", "version")).toList());
    }
}
