package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** {@code hone pipeline}: runs several commands from one file. */
public final class PipelineCommand extends Command {
    @SettingGroup("Pipeline")
    public record Settings(
            @Setting(required = true, doc = "YAML file with out, common settings, and stages.")
            Path file,
            @Setting(value = "false", doc = "Continue the interrupted stage from its last checkpoint.")
            boolean resume,
            @Setting(doc = "Run this stage and all later ones again, even if they are finished. Earlier stages"
                    + " do not run.")
            Optional<String> from,
            @Setting(doc = "Run only this stage, even if it is finished.")
            Optional<String> only,
            @Setting(doc = "Stages to leave out.")
            List<String> skip) {
        public Settings {
            skip = List.copyOf(skip);
            new Checks().require(from.isEmpty() || only.isEmpty(), "only", only, "no value together with from",
                    "Use only one of them.").done();
        }

        enum Part {
            STAYS, RUNS_IF_NEEDED, RUNS_ANEW
        }

        /** @param order names of all stages */
        Part part(String stage, List<String> order) {
            if (skip.contains(stage) || only.isPresent() && !only.get().equals(stage)
                    || from.isPresent() && order.indexOf(stage) < order.indexOf(from.get())) {
                return Part.STAYS;
            }
            return from.isPresent() || only.isPresent() ? Part.RUNS_ANEW : Part.RUNS_IF_NEEDED;
        }
    }

    public PipelineCommand() { super("pipeline", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("file"); }

    @Override
    public List<String> arguments(List<String> words) { return Overrides.select(words, reader(), true); }

    /** @param words the arguments of this command, with the flags for the stages */
    PipelinePlan plan(Settings settings, List<String> words, Commands commands) {
        return new PipelinePlan(settings.file(), commands, new Overrides(Overrides.select(words, reader(), false)));
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        return new Pipeline(settings, plan(settings, call.words(), call.commands()), terminal, call).run();
    }
}
