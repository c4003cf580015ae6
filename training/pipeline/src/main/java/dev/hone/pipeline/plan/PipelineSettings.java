package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** The file of a pipeline, and which of its stages run. */
@SettingGroup("Pipeline")
public record PipelineSettings(
        @Setting(required = true, doc = "YAML file with out, common settings, and stages.")
        Path file,
        @Setting(value = "false", doc = "Continue the interrupted stage from its last checkpoint, and discard no training.")
        boolean resume,
        @Setting(value = "false", doc = "Like resume, but train the stages again whose settings or inputs have changed.")
        boolean overwrite,
        @Setting(doc = "Run this stage and all later ones again, even if they are finished. Earlier stages"
                + " do not run.")
        Optional<String> from,
        @Setting(doc = "Run only this stage, even if it is finished.")
        Optional<String> only,
        @Setting(doc = "Stages to leave out.")
        List<String> skip) {
    public PipelineSettings {
        skip = List.copyOf(skip);
        new Checks().require(from.isEmpty() || only.isEmpty(), "only", only, "no value together with from",
                "Use only one of them.").done();
    }

    /** All stages of a file. */
    public static PipelineSettings of(Path file, boolean resume, boolean overwrite) {
        return new PipelineSettings(file, resume, overwrite, Optional.empty(), Optional.empty(), List.of());
    }

    /** Whether no finished training may be replaced. */
    public boolean keepsWork() { return resume && !overwrite; }

    public enum Part {
        STAYS, RUNS_IF_NEEDED, RUNS_ANEW
    }

    /** @param order names of all stages */
    public Part part(String stage, List<String> order) {
        if (skip.contains(stage) || only.isPresent() && !only.get().equals(stage)
                || from.isPresent() && order.indexOf(stage) < order.indexOf(from.get())) {
            return Part.STAYS;
        }
        return from.isPresent() || only.isPresent() ? Part.RUNS_ANEW : Part.RUNS_IF_NEEDED;
    }
}
