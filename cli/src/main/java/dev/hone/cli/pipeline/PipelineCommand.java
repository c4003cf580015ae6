package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;

/** {@code hone pipeline}: runs several commands from one file. */
public final class PipelineCommand extends Command {
    public PipelineCommand() { super("pipeline", List.of(PipelineSettings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("file"); }

    @Override
    public List<String> arguments(List<String> words) { return StageFlags.select(words, reader(), true); }

    @Override public int run(Call call, Terminal terminal) {
        PipelineSettings settings = call.get(PipelineSettings.class);
        return PipelineOutput.run(settings,
                new PipelinePlan(settings.file(), call.commands().stages(), StageFlags.parse(call.words(), reader())),
                call.words(), terminal);
    }
}
