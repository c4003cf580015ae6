package dev.hone.cli.launch;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.report.Interrupts;

/** {@code hone launch}: trains on several devices of this host, with one process for each. */
public final class LaunchCommand extends Command {
    @SettingGroup("Launch")
    record Settings(
            @Setting(required = true, min = 1, doc = "Number of ranks to start: one per device, or parts of the"
                    + " processor; all = one for each GPU.")
            int devices,
            @Setting(value = "0", min = 0, doc = "Number of restarts from the last checkpoint after a rank has"
                    + " failed.")
            int maxRestarts) {}

    public LaunchCommand() { super("launch", List.of(Settings.class)); }

    /** The flags before the first other word. */
    @Override public List<String> arguments(List<String> words) {
        int end = 0;
        while (end < words.size() && words.get(end).startsWith("--")) { end += words.get(end).contains("=") ? 1 : 2; }
        return IntStream.range(0, Math.min(end, words.size())).mapToObj(i -> {
            boolean all = words.get(i).equals("--devices=all")
                    || words.get(i).equals("all") && words.get(i - 1).equals("--devices");
            return all ? words.get(i).replace("all", Integer.toString(RankProcesses.allDevices())) : words.get(i);
        }).toList();
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        RankProcesses.requireTransport(settings.devices());
        List<String> rest = call.words().subList(1, call.words().size());
        List<String> method = named(rest.subList(arguments(rest).size(), rest.size()), call.commands(),
                settings.devices(), terminal);
        Config config = config(method, call.commands());
        try (Interrupts interrupts = Interrupts.listen(signal -> {})) {
            int code = RankProcesses
                    .run(settings.devices(), settings.maxRestarts(), method, config, interrupts::requested,
                            terminal::note, Optional.empty())
                    .code();
            return interrupts.exitCode().orElse(code);
        }
    }

    /** Replaces hone train by the method and the settings that it selects. */
    private static List<String> named(List<String> method, Commands commands, int ranks, Terminal terminal) {
        List<String> words = method.stream().skip(1).toList();
        return method.stream().limit(1).map(commands::require)
                .flatMap(each -> each.resolve(words, commands, () -> ranks, terminal::note).words().stream())
                .toList();
    }

    /** Checks the settings once instead of on every rank. */
    private static Config config(List<String> method, Commands commands) {
        Command command = method.stream().findFirst().map(commands::require)
                .filter(each -> each.stage().orElse(null) instanceof TrainingStage)
                .orElseThrow(() -> new ConfigException(new Problem("launch",
                        method.isEmpty() ? "no method" : method.getFirst(),
                        "a command that trains, after launch's flags",
                        "",
                        "For example: hone launch --devices 2 sft --model …. hone rlhf and hone pipeline take --devices themselves.")));
        List<String> words = method.subList(1, method.size());
        Config config = command.reader().parse(words, command.bare(words));
        command.stage().orElseThrow().require(config);
        return config;
    }
}
