package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;

/** The trainings that a run would discard, each with the changes that cause this. */
public record Discarded(Map<String, List<String>> changes) {
    public static Discarded by(PipelineSettings settings, PipelinePlan plan) {
        return by(StageDecision.all(settings, plan.fetch(settings, _ -> {}), PipelineState.of(plan)));
    }

    public static Discarded by(List<StageDecision> decisions) {
        Map<String, List<String>> changes = new LinkedHashMap<>();
        decisions.stream().filter(each -> each.action() == StageDecision.Action.REPLACE)
                .forEach(each -> changes.put(each.stage().name(), each.changes()));
        return new Discarded(changes);
    }

    public boolean isEmpty() { return changes.isEmpty(); }

    public String text() {
        StringJoiner text = new StringJoiner(", ", "the training of ", "").setEmptyValue("no training");
        changes.forEach((stage, keys) -> text.add(stage + " (" + String.join(", ", keys) + " changed)"));
        return text.toString();
    }
}
