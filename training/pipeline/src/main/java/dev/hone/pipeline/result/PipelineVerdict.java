package dev.hone.pipeline.result;

import module java.base;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.stored.StoredVerdict;
import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Check;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Findings;

/** Combines the verdicts of a pipeline's stages. The last training compares its model with the pipeline's first one. */
public final class PipelineVerdict {
    public static final String BASELINE = "verdict_first_model";

    /** The findings of a training that count until a comparison of the last model with the first clears them. */
    static final Set<String> UNTIL_COMPARED = keys(CheckName.CHANCE, CheckName.COST, CheckName.COLLAPSE, CheckName.TASK,
            CheckName.FORGETTING, CheckName.SHORTCUT, CheckName.GROUP, CheckName.DRIFT);

    private PipelineVerdict() {}

    private static Set<String> keys(CheckName... names) {
        return Stream.of(names).map(CheckName::key).collect(Collectors.toSet());
    }

    /** The model from which a chain of trainings began, if this stage ends the chain or can become the result. */
    public static Optional<String> firstModel(PipelineStage stage, PipelinePlan plan) {
        List<PipelineStage> stages = plan.stages();
        List<PipelineStage> earlier = earlier(stage, stages);
        boolean last = plan.results().contains(stage.name())
                || stages.stream().noneMatch(other -> earlier(other, stages).contains(stage));
        return last && !earlier.isEmpty() ? earlier.getLast().values(List.of("model")).findFirst() : Optional.empty();
    }

    /** The trainings whose policy a stage continues, the latest first. */
    public static List<PipelineStage> earlier(PipelineStage stage, List<PipelineStage> stages) {
        if (stage.kind().makes() != Stage.Makes.POLICY) { return List.of(); }
        List<String> model = stage.values(List.of("model")).toList();
        return stages.stream()
                .filter(other -> stage.uses().contains(other.name()) && model.contains(other.model().toString()))
                .flatMap(other -> Stream.concat(Stream.of(other), earlier(other, stages).stream())).toList();
    }

    /** The last comparison of each model decides, together with the trainings whose models no stage uses. */
    static Verdict of(List<PipelineStage> stages) {
        Map<String, Verdict> all = new LinkedHashMap<>();
        Map<String, String> deciding = new LinkedHashMap<>();
        Map<String, Set<String>> lasting = new HashMap<>();
        for (PipelineStage stage : stages) {
            Optional<Verdict> whole = StoredVerdict.readOfBaseline(stage.folder());
            Optional<Verdict> verdict = whole.or(() -> StoredVerdict.read(stage.folder()));
            if (verdict.isEmpty()) { continue; }
            all.put(stage.name(), verdict.get());
            if (stage.makesModel()) { lasting.put(stage.name(), UNTIL_COMPARED); }
            whole.ifPresent(last -> earlier(stage, stages).forEach(other -> Optional.ofNullable(all.get(other.name()))
                    .ifPresent(early -> lasting.put(other.name(), uncleared(early, last)))));
            if (!stage.makesModel() || stages.stream().noneMatch(other -> other.uses().contains(stage.name()))) {
                deciding.put(String.valueOf(stage.makesModel() ? stage.model() : stage.config().toMap().get("model")),
                        stage.name());
            }
        }
        if (all.isEmpty()) { return Verdict.unchecked("no stage has compared two models"); }
        return combine(all,
                deciding.isEmpty() ? List.of(List.copyOf(all.keySet()).getLast()) : List.copyOf(deciding.values()),
                lasting);
    }

    /** The findings of an earlier training that the comparison of the last model with the first leaves open. */
    static Set<String> uncleared(Verdict early, Verdict last) {
        return early.checks().stream().filter(check -> check.failed() && !isCleared(check, last)).map(Check::kind)
                .filter(UNTIL_COMPARED::contains).collect(Collectors.toSet());
    }

    private static boolean isCleared(Check failed, Verdict last) {
        if (keys(CheckName.TASK, CheckName.FORGETTING).contains(failed.kind())) { return true; }
        List<Status> again = last.checks().stream().filter(check -> check.kind().equals(failed.kind()))
                .map(Check::status).filter(status -> status != Status.REMARK).distinct().toList();
        boolean gained = last.verdict() == Outcome.BETTER || last.verdict() == Outcome.MIXED;
        return failed.alternative().isPresent() ? gained && again.isEmpty() : again.equals(List.of(Status.PASSED));
    }

    /** A plain key would change all stages. A stage with other settings begins again. */
    static Advice inStage(String stage, Advice advice) {
        Map<String, Object> changes = new LinkedHashMap<>();
        advice.changes().forEach((key, value) -> changes.put(stage + "." + key, value));
        changes.remove(stage + ".resume");
        return new Advice(stage + ": " + (changes.size() < advice.changes().size() ? "Train again" : advice.action()),
                changes);
    }

    /**
     * @param all by the name of the stage
     * @param lasting for each training, the findings that count although a later stage decides
     */
    static Verdict combine(Map<String, Verdict> all, List<String> deciding, Map<String, Set<String>> lasting) {
        List<Check> checks = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        List<String> objections = new ArrayList<>();
        List<CheckResult> outcomes = new ArrayList<>();
        Advice advice = Advice.NONE;
        for (Map.Entry<String, Verdict> stage : all.entrySet()) {
            Verdict verdict = stage.getValue();
            String place = "in " + stage.getKey() + ", ";
            boolean decides = deciding.contains(stage.getKey());
            if (decides) {
                outcomes.add(asCheck(verdict.verdict()));
                reasons.add(
                        deciding.size() == 1 ? place + verdict.reason() : stage.getKey() + " is " + verdict.verdict());
            }
            for (Check check : verdict.checks()) {
                boolean counts = check.failed()
                        && (decides || lasting.getOrDefault(stage.getKey(), Set.of()).contains(check.kind()));
                if (decides || check.failed()) { checks.add(check.inStage(stage.getKey(), decides || counts)); }
                if (counts && !decides) {
                    objections.add(place + "the check " + check.kind() + " failed");
                    outcomes.add(CheckResult.of(check));
                }
                if (counts && advice.isEmpty() && !verdict.next().isEmpty()) {
                    advice = inStage(stage.getKey(), verdict.next());
                }
            }
        }
        objections.stream().limit(1).forEach(reasons::add);
        if (advice.isEmpty()) { advice = withoutFindings(all, deciding); }
        return Verdict.of(Findings.of(outcomes.getFirst()).and(outcomes.stream().skip(1)).outcome(),
                String.join("; ", reasons), checks, advice);
    }

    /** A stage can miss {@code better} without a failed check, for example on too few rows. */
    private static Advice withoutFindings(Map<String, Verdict> all, List<String> deciding) {
        return all.entrySet().stream().filter(stage -> deciding.contains(stage.getKey()))
                .filter(stage -> stage.getValue().verdict() != Outcome.BETTER && !stage.getValue().next().isEmpty())
                .map(stage -> inStage(stage.getKey(), stage.getValue().next())).findFirst().orElse(Advice.NONE);
    }

    /** A deciding stage that is not {@code better} has failed, because another one may have gained. */
    private static CheckResult asCheck(Outcome outcome) {
        CheckResult check = CheckResult.of(CheckName.TASK, Status.failedIf(outcome != Outcome.BETTER), "");
        return switch (outcome) {
            case BETTER, MIXED -> check.with(Effect.GAIN);
            case WORSE -> check.with(Effect.HARM);
            case UNCHECKED -> check.undecided("");
            case SAME -> check;
        };
    }
}
