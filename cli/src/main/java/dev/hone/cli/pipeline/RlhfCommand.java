package dev.hone.cli.pipeline;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.rlhf.NextRound;
import dev.hone.pipeline.rlhf.Rlhf;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.choice.RlhfChoice;

/** {@code hone rlhf}: SFT, a reward model and reinforcement learning, from preferences or from a rater. */
public final class RlhfCommand extends Command {
    public RlhfCommand() { super("rlhf", List.of(RlhfSettings.class)); }

    @Override public ConfigReader reader() { return ConfigReader.of(settings()); }

    @Override public List<String> bare(List<String> words) { return List.of("preferences"); }

    @Override
    public List<String> arguments(List<String> words) { return StageFlags.select(words, reader(), true); }

    /** The file keeps the names of models on the hub, which the call's settings no longer have. */
    @Override public int run(Call call, Terminal terminal) {
        List<String> words = call.words().subList(1, call.words().size());
        Config named = reader().parse(arguments(words), bare(words));
        RlhfSettings settings = named.get(RlhfSettings.class);
        PipelineOutput output = new PipelineOutput(terminal, settings.out(), call.words(),
                settings.verbose() || settings.writeOnly());
        Overrides flags = StageFlags.parse(words, reader());
        Rlhf rlhf = new Rlhf(named, flags, call.commands().stages(), output.notes());
        return output.inFirstProcess(cluster -> {
            try (OutFolder _ = rlhf.claim(); RatingPage page = new RatingPage(settings, terminal)) {
                rlhf.on(cluster).write();
                if (settings.writeOnly()) { return 0; }
                return output.run(stop -> page.run(() -> rlhf.run(output, stop), stop),
                        run -> nextCommands(run, settings, flags));
            }
        });
    }

    private static Map<String, List<String>> nextCommands(PipelineRun run, RlhfSettings settings, Overrides flags) {
        String model = run.model().toString();
        Map<String, List<String>> commands = new LinkedHashMap<>();
        commands.put("chat", List.of("chat", "--model", model));
        run.rewardModel().ifPresent(scorer -> commands.put("serve",
                List.of("serve", "--model", model, "--reward_model", scorer, "--best_of",
                        String.valueOf(RlhfChoice.BEST_OF.count()))));
        settings.guidelines().filter(_ -> settings.followsGuidelines())
                .ifPresent(file -> commands.put("serve", Stream.concat(
                        Stream.of("serve", "--model", model, "--guidelines", file.toString()),
                        Stream.of("--rater", settings.rater()).filter(_ -> !settings.rater().isEmpty())).toList()));
        if (run.guidelines().hasOpinions()) { commands.put("audit", List.of("audit", run.out().toString())); }
        commands.put("export", List.of("export", "--model", model, "--out", model + ".gguf"));
        commands.put("next round", NextRound.command(settings, flags.words(), run.model()));
        return commands;
    }
}
