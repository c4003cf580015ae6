package dev.hone.cli.pipeline;

import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Check;
import dev.hone.train.report.RunVerdict.Outcome;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Combines the verdicts of a pipeline's stages. */
final class PipelineVerdict {
    /** Findings of a training that a later evaluation cannot clear. */
    private static final Set<String> LASTING = Set.of("chance", "cost", "collapse");

    private PipelineVerdict() {}

    /** The last comparison of each model decides, together with the trainings whose models no stage uses. */
    static RunVerdict of(List<PipelineStage> stages) {
        Map<String, RunVerdict> all = new LinkedHashMap<>();
        Map<String, String> deciding = new LinkedHashMap<>();
        Set<String> trainings = new HashSet<>();
        for (PipelineStage stage : stages) {
            Optional<RunVerdict> verdict = RunVerdict.read(stage.folder());
            if (verdict.isEmpty()) { continue; }
            all.put(stage.name(), verdict.get());
            if (stage.makesModel()) { trainings.add(stage.name()); }
            if (!stage.makesModel() || stages.stream().noneMatch(other -> other.uses().contains(stage.name()))) {
                deciding.put(String.valueOf(stage.makesModel() ? stage.model() : stage.config().toMap().get("model")),
                        stage.name());
            }
        }
        if (all.isEmpty()) { return RunVerdict.unchecked("no stage has compared two models"); }
        return combine(all,
                deciding.isEmpty() ? List.of(List.copyOf(all.keySet()).getLast()) : List.copyOf(deciding.values()),
                trainings);
    }

    /** @param all by the name of the stage */
    static RunVerdict combine(Map<String, RunVerdict> all, List<String> deciding, Set<String> trainings) {
        List<Check> checks = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        List<String> objections = new ArrayList<>();
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        String advice = "";
        for (Map.Entry<String, RunVerdict> stage : all.entrySet()) {
            RunVerdict verdict = stage.getValue();
            String place = "in " + stage.getKey() + ", ";
            boolean decides = deciding.contains(stage.getKey());
            if (decides) {
                outcomes.add(verdict.verdict());
                reasons.add(deciding.size() == 1
                        ? place + verdict.headline().replaceFirst("^\\w+: ", "")
                        : stage.getKey() + " is " + verdict.verdict());
            }
            for (Check check : verdict.checks()) {
                boolean counts = check.failed()
                        && (decides || trainings.contains(stage.getKey()) && LASTING.contains(check.name()));
                if (decides || check.failed()) {
                    checks.add(new Check(check.name(), counts, place + check.text(), check.change()));
                }
                if (counts && !decides) { objections.add(place + check.text().replaceFirst(" \\(95 %.*", "")); }
                if (counts && advice.isEmpty() && !verdict.advice().isEmpty()) {
                    advice = stage.getKey() + ": " + verdict.advice();
                }
            }
        }
        objections.stream().limit(1).forEach(reasons::add);
        return RunVerdict.of(outcome(outcomes, !objections.isEmpty()), String.join("; ", reasons), checks, advice);
    }

    private static Outcome outcome(Set<Outcome> outcomes, boolean objection) {
        if (outcomes.equals(Set.of(Outcome.BETTER)) && !objection) { return Outcome.BETTER; }
        if (outcomes.contains(Outcome.BETTER) || outcomes.contains(Outcome.MIXED)) { return Outcome.MIXED; }
        if (outcomes.contains(Outcome.WORSE)) { return Outcome.WORSE; }
        return outcomes.contains(Outcome.UNCHECKED) ? Outcome.UNCHECKED : Outcome.SAME;
    }
}
