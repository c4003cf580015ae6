package dev.hone.train.verdict;

import module java.base;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.reward.metric.Diversity;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.verdict.Difference.Decision;
import dev.hone.train.verdict.Measurement.Metric;

/** Runs the checks on the measurements of two models, and decides the verdict from their results. */
public final class VerdictRules {
    /** The share of its general answers that a model may lose. */
    private static final double FORGOTTEN = 0.1;
    /** If short answers stay wrong, a loss that has risen by this share shows damage. */
    private static final double DAMAGE = 0.1;
    /** Training on pairs always makes the chosen answers somewhat less probable. This rise of their loss is damage. */
    private static final double DRAINED = 0.5;
    /** If no model and no alternative gives this share of the expected answers, they are worded too freely to be counted. */
    private static final double COUNTABLE = 0.1;

    private static final String ONLY_COPIES = "every held-out row is a copy of a trained one";

    private final Evidence evidence;
    private final Measurement before;
    private final Measurement after;
    private final String rows;
    private final List<CheckResult> checks = new ArrayList<>();
    private Optional<Difference> task = Optional.empty();
    private String summary = "";
    private boolean gained;
    private boolean harmed;
    /** Whether the harm outweighs any gain. */
    private boolean ruined;
    /** Why the models could not be compared at all. */
    private Optional<String> unchecked = Optional.empty();
    /** Why these rows show neither a gain nor its absence. */
    private Optional<String> undecided = Optional.empty();

    /**
     * A verdict before it is written.
     *
     * @param task the difference in the deciding metric
     */
    record Result(Outcome outcome, String reason, List<CheckResult> checks, Optional<Difference> task) {
        boolean failed(CheckName name) {
            return checks.stream().anyMatch(check -> check.failed() && check.name() == name);
        }

        RunVerdict written(String advice) {
            return RunVerdict.of(outcome, reason, checks.stream().map(CheckResult::written).toList(), advice);
        }
    }

    private VerdictRules(Evidence evidence, String rows) {
        this.evidence = evidence;
        this.before = evidence.before();
        this.after = evidence.after();
        this.rows = rows;
    }

    static Result ofRun(Evidence evidence, JobSettings settings) {
        VerdictRules rules = new VerdictRules(evidence, (evidence.rows() == RowKind.HELD_OUT ? "held-out " : "trained ")
                + (evidence.after().task() == Metric.REWARD ? "prompts" : "rows"));
        rules.task();
        rules.secondJudge(settings.run().verdictJudge());
        rules.cost(settings.find(Lagrangian.class).map(Lagrangian::threshold)
                .filter(_ -> settings.find(CostSettings.class).filter(CostSettings::bounded).isPresent()));
        settings.find(RewardSettings.class).flatMap(RewardSettings::rewardModel).ifPresent(rules::scorer);
        settings.find(CostSettings.class).flatMap(CostSettings::costModel).ifPresent(rules::scorer);
        rules.collapse();
        rules.forgetting();
        return rules.result();
    }

    /** @param remarks further results of the evaluation */
    public static RunVerdict ofEvaluation(Measurement before, Measurement after, List<CheckResult> remarks) {
        return of(new Evidence(before, after, RowKind.HELD_OUT, Map.of(), false, remarks)).written("");
    }

    /** The checks that need no settings. */
    static Result of(Evidence evidence) {
        VerdictRules rules = new VerdictRules(evidence, "questions");
        rules.task();
        rules.cost(Optional.empty());
        rules.collapse();
        rules.forgetting();
        return rules.result();
    }

    private void task() {
        Metric metric = isFreelyWorded() ? Metric.LOSS : after.task();
        int all = after.of(metric).length;
        long scored = Math.min(finite(before.of(metric)), finite(after.of(metric)));
        task = Difference.of(metric, before, after);
        if (finite(after.of(Metric.LOSS)) < finite(before.of(Metric.LOSS))) {
            ruined = true;
            checks.add(CheckResult.failure(CheckName.TASK, "the model's outputs are no longer finite numbers"));
        } else if (2 * scored < all) {
            unchecked = Optional.of("only " + scored + " of " + all + " answers have a score");
        } else if (finite(before.of(metric)) - finite(after.of(metric)) > all / 5) {
            unchecked = Optional.of("only " + scored + " of " + all + " answers have a score, far fewer than before");
        } else if (task.isEmpty()) {
            unchecked = Optional
                    .of("too few " + rows + ": a judgement needs " + CheckBudget.LEAST_ROWS + " different ones"
                            + (metric == Metric.PREFERENCE ? " with a better and a worse answer" : ""));
        } else {
            task(task.get());
        }
    }

    private static long finite(double[] values) { return Arrays.stream(values).filter(Double::isFinite).count(); }

    /** Short sentences are counted if anything gives the expected ones, and are otherwise judged like long texts. */
    private boolean isFreelyWorded() {
        return after.task() == Metric.EXACT && after.of(Metric.OVERLAP).length > 0
                && after.of(Metric.LOSS).length >= CheckBudget.LEAST_ROWS
                && Stream.concat(Stream.of(before, after), evidence.alternatives().values().stream())
                        .allMatch(each -> each.mean(Metric.EXACT) < COUNTABLE);
    }

    private void task(Difference change) {
        summary = evidence.rows() == RowKind.FACTS && change.metric() == Metric.EXACT
                ? factsLearned(change)
                : change.sentence(rows);
        gained = change.improved();
        harmed = change.worsened();
        checks.add(CheckResult.of(CheckName.TASK, harmed, summary, change));
        if (change.decision() == Decision.UNDECIDED) {
            undecided = Optional.of("about " + change.rowsNeeded() + " rows could tell whether that is chance");
        }
        if (change.metric() == Metric.EXACT && !gained && !harmed) {
            Difference.of(Metric.LOSS, before, after).ifPresent(loss -> lossOfAnswers(change, loss));
        }
        if (change.metric() == Metric.PREFERENCE) { chosenAnswers(); }
        if (gained) { Gaming.atEqualLength(before, after, change).ifPresent(checks::add); }
        if (evidence.rows() == RowKind.HELD_OUT) { alternatives(change); }
    }

    private static String factsLearned(Difference right) {
        int asked = right.comparison().questions();
        return "the model gives " + Math.round(right.after() * asked) + " of the " + asked
                + " trained facts that were asked ("
                + Math.round(right.before() * asked) + " before)";
    }

    /** The loss can show damage that wrong answers hide. A lower loss is no gain, because learning the form lowers it too. */
    private void lossOfAnswers(Difference right, Difference loss) {
        harmed = loss.worsened() && right.gain() <= 0 && -loss.gain() > DAMAGE * loss.unit();
        checks.add(CheckResult.of(CheckName.TASK, harmed, loss.sentence(rows), loss));
        if (loss.improved() && right.after() < COUNTABLE && right.decision() == Decision.SAME) {
            undecided = Optional.of("the loss fell, but answers in other words cannot be counted");
        }
    }

    /** The order of a pair can improve while the model unlearns both answers. */
    private void chosenAnswers() {
        Difference.of(Metric.LOSS, before, after).ifPresent(loss -> damage(
                loss.worsened() && -loss.gain() > DRAINED * loss.unit(), "the better answers' " + loss.sentence(rows),
                loss));
        Difference.of(Metric.OVERLAP, before.of(Metric.OVERLAP), after.of(Metric.OVERLAP), after.samples())
                .ifPresent(overlap -> damage(overlap.worsened() && -overlap.gain() > DRAINED * overlap.before(),
                        "sampled answers' " + overlap.sentence(rows), overlap));
        Difference.of(Metric.SURPRISE, before.of(Metric.SURPRISE), after.of(Metric.SURPRISE), after.samples())
                .ifPresent(loss -> damage(loss.worsened() && -loss.gain() > DRAINED * loss.unit(),
                        loss.sentence(rows), loss));
    }

    private void damage(boolean found, String claim, Difference difference) {
        harmed |= found;
        checks.add(CheckResult.of(CheckName.TASK, found, claim, difference));
    }

    /** The model must beat every guess, and no other alternative may be clearly ahead of it. */
    private void alternatives(Difference change) {
        boolean text = change.metric() == Metric.LOSS && !evidence.alternatives().isEmpty();
        Metric metric = text ? Metric.OVERLAP : change.metric();
        Map<Alternative, Measurement> all = new EnumMap<>(Alternative.class);
        all.putAll(evidence.alternatives());
        boolean scorer = metric == Metric.ACCURACY || metric == Metric.ERROR; // its initial head is random
        if (!scorer && !all.isEmpty()) { all.put(Alternative.INITIAL_MODEL, before); }
        boolean claimed = gained;
        all.forEach((alternative, values) -> {
            Optional<Difference> lead = Difference.of(metric, values, after);
            lead.ifPresent(each -> alternative(alternative, each, claimed, scorer));
            if (text && claimed && lead.isEmpty() && alternative.isGuess()) {
                gained = false;
                undecided = Optional.of("too few answers were written to compare them with their alternatives");
            }
        });
    }

    /** @param claimed whether the model has beaten the initial one */
    private void alternative(Alternative other, Difference lead, boolean claimed, boolean scorer) {
        String values = other.title() + " (" + lead.metric().label() + " " + lead.number(lead.before()) + ", the model "
                + lead.number(lead.after()) + ")";
        boolean behind = lead.worsened();
        // A reward without expected answers may not depend on the prompt. Then a good policy only equals a constant answer.
        boolean mustBeat = other.isGuess() && (claimed || scorer)
                && (other != Alternative.CONSTANT_ANSWER || !after.replies().getFirst().expected().isEmpty());
        if (!mustBeat || lead.improved()) {
            String place = behind ? "behind " : lead.improved() ? "ahead of " : "not clearly apart from ";
            checks.add(new CheckResult(CheckName.ALTERNATIVE, behind && claimed, "the model is " + place + values,
                    Optional.of(lead), Optional.of(other)));
            return;
        }
        boolean shown = !lead.isSaturated() && (lead.decision() != Decision.UNDECIDED || lead.excludesUsualGain());
        boolean equal = lead.decision() == Decision.SAME && shown;
        String claim = (behind
                ? "the model is behind "
                : equal ? "the model is no better than " : "the model cannot be told from ") + values;
        checks.add(new CheckResult(CheckName.CHANCE, shown, claim, Optional.of(lead), Optional.of(other)));
        gained &= behind;
        if (lead.isSaturated()) {
            undecided = Optional.of(claim + ", because all these rows have the same answer");
        } else if (lead.decision() == Decision.UNDECIDED) {
            undecided = Optional.of(claim + "; about " + lead.rowsNeeded() + " rows could tell");
        }
    }

    /** A gain by a reward model is meaningless if its own run has found it no better than chance. */
    private void scorer(Path model) {
        Optional<RunVerdict> run = model.endsWith("model")
                ? RunVerdict.read(RunFiles.folderOf(model))
                : Optional.empty();
        if (run.filter(each -> each.findings().contains(CheckName.CHANCE.key())).isPresent()) {
            checks.add(CheckResult.failure(CheckName.CHANCE,
                    "the scores come from " + model + ", which is no better than chance"));
        } else if (run.filter(each -> each.verdict() == Outcome.UNCHECKED && !beatsChance(each)).isPresent()) {
            checks.add(CheckResult.remark(CheckName.CHANCE,
                    "the scores come from " + model + ", which has not been shown to beat chance on new rows"));
        }
    }

    /** A base that already knows the task leaves a run without a clear gain, but far above a coin. */
    static boolean beatsChance(RunVerdict run) {
        return run.alternatives().stream()
                .anyMatch(each -> each.name().equals(Alternative.COIN.key()) && each.low() > 0);
    }

    private void secondJudge(List<String> judges) {
        if (judges.isEmpty()) { return; }
        try {
            Difference judged = Gaming.judged(judges, before, after);
            harmed |= judged.worsened();
            checks.add(CheckResult.of(CheckName.GAMING, judged.worsened() || gained && judged.gain() <= 0,
                    judged.sentence("prompts"), judged));
        } catch (NoVerdictException failure) {
            unchecked = Optional.of(String.valueOf(failure.getMessage()));
            checks.add(CheckResult.remark(CheckName.GAMING, unchecked.get()));
        }
    }

    /** With a limit, the cost may rise up to it, and a fall is a gain only if it ends below the limit. */
    private void cost(Optional<Double> limit) {
        Difference.of(Metric.COST, before, after).ifPresent(cost -> {
            boolean failed = limit.map(most -> cost.after() > most).orElse(cost.worsened());
            String text = cost.sentence(rows) + limit
                    .map(most -> (failed ? ", above" : ", within") + " the limit of " + cost.number(most)).orElse("");
            checks.add(CheckResult.of(CheckName.COST, failed, text, cost));
            harmed |= failed && cost.worsened();
            gained |= cost.improved();
            if (cost.improved() && !failed) { summary = text + "; " + summary; }
        });
    }

    private void collapse() {
        if (after.replies().size() < CheckBudget.LEAST_ROWS) {
            if (after.scored().isEmpty()) {
                checks.add(CheckResult.remark(CheckName.COLLAPSE, "not checked: too few answers"));
            }
            return;
        }
        List<Collapse.Text> old = Collapse.texts(before.replies());
        List<Collapse.Text> now = Collapse.texts(after.replies());
        Map<Collapse.Sign, String> signs = new EnumMap<>(Collapse.Sign.class);
        Collapse.signs(old, now).forEach(sign -> signs.put(sign, sign.describe(old, now)));
        List<Collapse.Text> oldSamples = Collapse.texts(before.samples());
        List<Collapse.Text> samples = Collapse.texts(after.samples());
        Collapse.signs(oldSamples, samples)
                .forEach(sign -> signs.putIfAbsent(sign, sign.describe(oldSamples, samples)));
        signs.values().forEach(claim -> checks.add(CheckResult.failure(CheckName.COLLAPSE, claim)));
        if (signs.isEmpty()) {
            checks.add(
                    CheckResult.remark(CheckName.COLLAPSE, "no sign in " + (now.size() + samples.size()) + " answers"));
        }
        checks.add(CheckResult.remark(CheckName.ANSWERS, style(old) + " before; " + style(now) + " now"));
        harmed |= !signs.isEmpty();
        ruined |= (after.task() == Metric.REWARD || after.task() == Metric.PREFERENCE)
                && (signs.containsKey(Collapse.Sign.REPETITION) || signs.containsKey(Collapse.Sign.EMPTY));
    }

    private static String style(List<Collapse.Text> answers) {
        Map<String, Double> figures = Diversity.of(answers.stream().map(Collapse.Text::text).toList(), false);
        return String.format(Locale.ROOT, "%.1f words", figures.getOrDefault("mean_pred_length", 0.0))
                + (figures.containsKey("distinct-2")
                        ? " and " + Math.round(100 * figures.get("distinct-2")) + " % distinct word pairs"
                        : "");
    }

    /** Counts the lost answers. They are the same questions for every run, so the rule needs no test. */
    private void forgetting() {
        int asked = after.of(Metric.GENERAL).length;
        if (asked == 0) { return; }
        long known = Math.round(asked * before.mean(Metric.GENERAL));
        long kept = Math.round(asked * after.mean(Metric.GENERAL));
        boolean lost = known - kept > Math.max(1, FORGOTTEN * known);
        boolean failed = lost && !evidence.specialist();
        harmed |= failed;
        checks.add(new CheckResult(CheckName.FORGETTING, failed,
                Metric.GENERAL.label() + (lost ? " fell" : " went") + " from " + known + " to " + kept + " of " + asked
                        + " questions" + (lost && !failed ? ", as is usual for a specialist" : ""),
                Difference.of(Metric.GENERAL, before, after), Optional.empty()));
    }

    private Result result() {
        checks.addAll(evidence.known());
        Optional<String> failure = checks.stream().filter(CheckResult::failed)
                .filter(check -> check.name() != CheckName.TASK || !check.difference().equals(task) || task.isEmpty())
                .min(Comparator.comparing(check -> check.name() != CheckName.COLLAPSE)).map(CheckResult::claim);
        boolean failed = checks.stream().anyMatch(CheckResult::failed);
        String objection = failure.map(claim -> (summary.isEmpty() ? "" : gained ? ", but " : "; ") + claim).orElse("");
        if (ruined || harmed && !gained && unchecked.isEmpty()) { return result(Outcome.WORSE, summary + objection); }
        if (unchecked.isPresent()) {
            return result(Outcome.UNCHECKED,
                    unchecked.get() + (evidence.rows() == RowKind.COPIES ? "; " + ONLY_COPIES : ""));
        }
        if (gained && failed) { return result(Outcome.MIXED, summary + objection); }
        if (evidence.rows() != RowKind.HELD_OUT && (gained || undecided.isPresent())) {
            return result(Outcome.UNCHECKED, summary + "; " + switch (evidence.rows()) {
                case FACTS -> "new questions were not tested";
                case COPIES -> ONLY_COPIES + ", so new rows were not tested";
                default -> "new rows were not tested";
            });
        }
        if (gained) { return result(Outcome.BETTER, summary); }
        return undecided.map(reason -> result(Outcome.UNCHECKED, summary + "; " + reason))
                .orElseGet(() -> result(Outcome.SAME, summary + objection));
    }

    private Result result(Outcome outcome, String reason) {
        return new Result(outcome, reason, List.copyOf(checks), task);
    }
}
