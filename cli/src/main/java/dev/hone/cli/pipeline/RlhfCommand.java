package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.rlhf.Rlhf;
import dev.hone.pipeline.rlhf.RlhfSettings;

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
        Rlhf rlhf = new Rlhf(reader().parse(arguments(words), bare(words)), StageFlags.parse(words, reader()),
                call.commands().stages(), terminal::note);
        RlhfSettings settings = call.get(RlhfSettings.class);
        PipelineOutput output = new PipelineOutput(terminal);
        return output.inFirstProcess(settings.out(), words, cluster -> {
            rlhf.on(cluster).write();
            return settings.writeOnly() ? 0 : runRounds(rlhf, settings.out(), output);
        });
    }

    /** Continues the pipeline each time that people have rated its answers on the page. */
    private static int runRounds(Rlhf rlhf, Path out, PipelineOutput output) {
        AtomicBoolean waits = new AtomicBoolean();
        while (true) {
            int code = output.run(stop -> {
                PipelineRun run = rlhf.run(output, stop);
                waits.set(run.waiting().isPresent() && !stop.getAsBoolean());
                return run;
            });
            if (!waits.get() || !RatingPage.collect(out, output.terminal())) { return code; }
        }
    }
}
