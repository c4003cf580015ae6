package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.rlhf.Rlhf;
import dev.hone.pipeline.rlhf.RlhfSettings;

/** {@code hone rlhf}: SFT, a reward model and reinforcement learning, from people's preferences. */
public final class RlhfCommand extends Command {
    public RlhfCommand() { super("rlhf", List.of(RlhfSettings.class)); }

    @Override public ConfigReader reader() { return ConfigReader.of(settings()); }

    @Override public List<String> bare(List<String> words) { return List.of("preferences"); }

    @Override
    public List<String> arguments(List<String> words) { return StageFlags.select(words, reader(), true); }

    /** The file keeps the names of models on the hub, which the call's settings no longer have. */
    @Override public int run(Call call, Terminal terminal) {
        List<String> words = call.words().subList(1, call.words().size());
        Rlhf rlhf = new Rlhf(reader().parse(arguments(words), bare(words)), StageFlags.parse(words, reader()),
                call.commands().stages(), terminal::note);
        RlhfSettings settings = call.get(RlhfSettings.class);
        PipelineOutput output = new PipelineOutput(terminal);
        return output.inFirstProcess(settings.out(), words, cluster -> {
            rlhf.on(cluster).write();
            return settings.writeOnly() ? 0 : output.run(stop -> rlhf.run(output, stop));
        });
    }
}
