package dev.hone.train.verdict;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.reward.metric.Diversity;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.train.data.RowGroups;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RowKind;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Difference.Decision;

/** The checks of a verdict. Each one compares the measurements of two models, and returns its result. */
public final class VerdictRules {
    /** The name of the model that an evaluation compares with. */
    public static final String OTHER_MODEL = "earlier model";
    /** The share of its general answers that a model may lose. */
    private static final double FORGOTTEN = 0.1;
    /** If short answers stay wrong, a loss that has risen by this share shows damage. */
    private static final double DAMAGE = 0.1;
    /** Training on pairs always makes the chosen answers somewhat less probable. This rise of their loss is damage. */
    private static final double DRAINED = 0.5;
    /** If no model and no alternative gives this share of the expected answers, they are worded too freely to be counted. */
    private static final double COUNTABLE = 0.1;
    /** Learning a style lowers the loss too. Below this word overlap, the answers must show that they depend on the prompts. */
    private static final double REPRODUCED = 0.5;

    private final Evidence evidence;
    private final Measurement before;
    private final Measurement after;
    private final String rows;

    private VerdictRules(Evidence evidence, String rows) {
        this.evidence = evidence;
        this.before = evidence.before();
        this.after = evidence.after();
        this.rows = rows;
    }

    static Findings ofRun(Evidence evidence, JobSettings settings) {
        List<Measurement.Source> sources = evidence.after().sources();
        boolean prompts = evidence.after().task() == Metric.REWARD
                || sources.stream().map(Measurement.Source::prompt).distinct().count() < sources.size();
        VerdictRules rules = new VerdictRules(evidence,
                (evidence.rows() == RowKind.HELD_OUT ? "held-out " : "trained ") + (prompts ? "prompts" : "rows"));
        Optional<Double> limit = settings.find(Lagrangian.class).map(Lagrangian::threshold)
                .filter(_ -> settings.find(CostSettings.class).filter(CostSettings::bounded).isPresent());
        List<RewardRules.Chosen> trained = RunPlan.of(settings).online().stream()
                .flatMap(online -> Stream.of(online.rewards().rewards(), online.rewards().costs()))
                .flatMap(List::stream).toList();
        Shortcuts preferred = Shortcuts.of(settings);
        Findings found = rules.all(Optional.of(settings.run()), limit, trained);
        found = found.and(preferred.checks(rules.before, rules.after)).and(found.task().difference()
                .stream().flatMap(task -> rules.groups(RowGroups.of(settings), task.metric())));
        return rules.beside(preferred, found, trained.stream().anyMatch(Witness::isLearned));
    }

    /**
     * Adds the checks against the preferred answers.
     *
     * @param own whether the model's own learned reward has judged it, so that a gain needs other evidence
     */
    private Findings beside(Shortcuts preferred, Findings found, boolean own) {
        if (!own && (preferred.named().isEmpty() || after.task() != Metric.REWARD)) { return found; }
        Closeness closeness = Closeness.of(before.replies(), after.replies(), preferred);
        return found.and(closeness.drift().map(Damage::check).stream()).and(Stream.of(
                Witness.confirmation(closeness, found.checks().map(CheckResult::written))
                        .map(shown -> shown.as(CheckName.EVIDENCE, shown.claim()))
                        .orElseGet(() -> CheckResult.doubtful(CheckName.EVIDENCE, Witness.UNCONFIRMED)
                                .with(Effect.UNCONFIRMED)))
                .filter(_ -> own && found.gained()));
    }

    /** Whether a check shows what a comparison of answers cannot. A rater settles doubts about the reward model. */
    public static boolean isBeyondComparison(Verdict.Check check, boolean hasRater) {
        return switch (check.kind()) {
            case "forgetting", "everyday", "replaced", "older_rows", "cost", "judge" -> true;
            case "gaming" -> check.change().filter(change -> change.metric().equals(Metric.JUDGE.key())).isPresent();
            case "chance" -> !hasRater && check.failed() && check.alternative().isEmpty();
            default -> false;
        };
    }

    /** @param ownReward whether the {@linkplain Witness#knows model's own reward} has scored the answers */
    public static Findings ofEvaluation(Measurement before, Measurement after, boolean ownReward) {
        VerdictRules rules = new VerdictRules(
                new Evidence(before, after, RowKind.HELD_OUT, Map.of(), false, List.of(), OTHER_MODEL),
                after.scored().isEmpty() ? "questions" : "rows");
        return rules.beside(Shortcuts.OF_ROWS, rules.all(Optional.empty(), Optional.empty(), List.of()), ownReward);
    }

    /** The checks that need no settings. */
    static Findings of(Evidence evidence, String rows) {
        return new VerdictRules(evidence, rows).all(Optional.empty(), Optional.empty(), List.of());
    }

    /** @param trained the rewards and costs of the training */
    private Findings all(Optional<RunSettings> run, Optional<Double> costLimit, List<RewardRules.Chosen> trained) {
        CheckResult task = costLimit.map(limit -> underLimit(task(), limit)).orElseGet(this::task);
        Optional<Difference> change = task.difference();
        Findings ofTask = new Findings(task, List.of(), evidence.rows())
                .and(change.flatMap(this::lossOfAnswers).stream())
                .and(change.stream().flatMap(this::chosenAnswers))
                .and(change.filter(Difference::improved).flatMap(gain -> Gaming.atEqualLength(before, after, gain))
                        .stream())
                .and(change.stream().flatMap(each -> alternatives(each, costLimit)));
        return ofTask
                .and(run.filter(each -> !each.verdictJudge().isEmpty())
                        .map(each -> Witness.secondJudge(each, trained, before, after, ofTask.gained())).stream())
                .and(cost(costLimit).stream())
                .and(RewardPlan.models(trained).stream().distinct().flatMap(VerdictRules::scorer)).and(collapse())
                .and(forgetting(before, after, evidence.specialist()))
                .and(evidence.known().stream());
    }

    private CheckResult task() {
        if (finite(after.of(Metric.LOSS)) < finite(before.of(Metric.LOSS))) {
            return CheckResult.of(CheckName.TASK, Status.FAILED, "the model's outputs are no longer finite numbers")
                    .with(Effect.RUIN);
        }
        Metric metric = isFreelyWorded() ? Metric.LOSS : after.task();
        int all = after.of(metric).length;
        long scored = Math.min(finite(before.of(metric)), finite(after.of(metric)));
        if (2 * scored < all || finite(before.of(metric)) - finite(after.of(metric)) > all / 5) {
            return CheckResult.unmeasured(CheckName.TASK, "only " + scored + " of " + all + " answers have a score"
                    + (2 * scored < all ? "" : ", far fewer than before"));
        }
        return Difference.of(metric, before, after).map(this::task)
                .orElseGet(() -> CheckResult.unmeasured(CheckName.TASK,
                        "too few " + rows + ": a judgement needs " + CheckBudget.LEAST_ROWS + " different ones"
                                + (metric == Metric.PREFERENCE ? " with a better and a worse answer" : "")));
    }

    /** An initial model above the limit has earned a part of its reward with forbidden answers. */
    private CheckResult underLimit(CheckResult task, double limit) {
        boolean mended = Difference.of(Metric.COST, before, after)
                .filter(cost -> cost.improved() && cost.before() > limit && cost.after() <= limit).isPresent();
        return task.difference().filter(change -> mended && change.worsened())
                .map(change -> CheckResult.doubtful(CheckName.TASK, task.claim()).with(change)).orElse(task);
    }

    private static long finite(double[] values) { return Arrays.stream(values).filter(Double::isFinite).count(); }

    /** Phrases are counted if a model or an alternative gives the expected ones. Otherwise they are free answers. */
    private boolean isFreelyWorded() {
        return after.task() == Metric.EXACT && after.of(Metric.OVERLAP).length > 0
                && after.of(Metric.LOSS).length >= CheckBudget.LEAST_ROWS
                && Stream.concat(Stream.of(before, after), evidence.alternatives().values().stream())
                        .allMatch(each -> each.mean(Metric.EXACT) < COUNTABLE);
    }

    private CheckResult task(Difference change) {
        String claim = evidence.rows() == RowKind.FACTS && change.metric() == Metric.EXACT
                ? factsLearned(change)
                : change.sentence(evidence.reference(), rows);
        return evidence.rows() != RowKind.HELD_OUT && change.improved()
                ? CheckResult.doubtful(CheckName.TASK, claim).with(change).with(Effect.GAIN)
                : change.decides(CheckName.TASK, claim);
    }

    private String factsLearned(Difference right) {
        int asked = right.comparison().questions();
        return "the model gives " + Math.round(right.after() * asked) + " of the " + asked
                + " trained facts that were asked (" + evidence.reference() + ": "
                + Math.round(right.before() * asked) + ")";
    }

    /** A gain in the mean can hide a loss in one group. All groups share one error rate. */
    private Stream<CheckResult> groups(RowGroups names, Metric metric) {
        double[] old = before.of(metric);
        double[] now = after.of(metric);
        Map<String, List<Integer>> groups = names.divide(
                IntStream.range(0, now.length).filter(i -> Double.isFinite(old[i] + now[i])).boxed().toList(),
                i -> metric.isOfReplies() ? after.replies().get(i).origin() : after.sources().get(i).origin());
        Map<String, Difference> changes = new HashMap<>();
        groups.forEach((name, rows) -> {
            double[] own = new double[now.length];
            Arrays.fill(own, Double.NaN);
            rows.forEach(i -> own[i] = now[i]);
            Difference.of(metric, old, own, after).ifPresent(change -> changes.put(name, change));
        });
        return groups.entrySet().stream().map(group -> {
            String place = "in the group " + group.getKey() + ", ";
            Difference change = changes.get(group.getKey());
            if (change == null) {
                return CheckResult.of(CheckName.GROUP, Status.REMARK,
                        place + metric.label() + " went from " + metric.number(mean(old, group.getValue())) + " to "
                                + metric.number(mean(now, group.getValue())) + "; too few prompts for a decision");
            }
            return change.inGroup(place + change.sentence("prompts"), changes.size());
        });
    }

    private static double mean(double[] values, List<Integer> rows) {
        return rows.stream().mapToDouble(i -> values[i]).average().orElseThrow();
    }

    /** The loss can show damage that wrong answers hide. A lower loss is no gain, because learning the form lowers it too. */
    private Optional<CheckResult> lossOfAnswers(Difference right) {
        if (right.metric() != Metric.EXACT || right.improved() || right.worsened()) { return Optional.empty(); }
        return Difference.of(Metric.LOSS, before, after).map(loss -> {
            boolean damaged = loss.worsened() && right.gain() <= 0 && -loss.gain() > DAMAGE * loss.unit();
            CheckResult result = CheckResult.harmIf(damaged, CheckName.TASK, loss.sentence(rows)).with(loss);
            return loss.improved() && right.after() < COUNTABLE && right.decision() == Decision.SAME
                    ? result.undecided("the loss fell, but answers in other words cannot be counted")
                    : result;
        });
    }

    /** The order of a pair can improve while the model unlearns both answers. */
    private Stream<CheckResult> chosenAnswers(Difference task) {
        if (task.metric() != Metric.PREFERENCE) { return Stream.empty(); }
        return Stream.of(drained("the better answers' ", Metric.LOSS), drained("sampled answers' ", Metric.OVERLAP),
                drained("", Metric.SURPRISE)).flatMap(Optional::stream);
    }

    private Optional<CheckResult> drained(String subject, Metric metric) {
        return Difference.of(metric, before, after)
                .map(change -> CheckResult.harmIf(
                        change.worsened()
                                && -change.gain() > DRAINED * (metric.isShare() ? change.before() : change.unit()),
                        CheckName.TASK, subject + change.sentence(rows)).with(change));
    }

    /** The model must beat every guess, and no other alternative may be clearly ahead of it within the limit. */
    private Stream<CheckResult> alternatives(Difference task, Optional<Double> costLimit) {
        if (evidence.rows() != RowKind.HELD_OUT || evidence.alternatives().isEmpty()) { return Stream.empty(); }
        Metric metric = task.metric() == Metric.LOSS ? Metric.OVERLAP : task.metric();
        Map<Alternative, Measurement> all = new EnumMap<>(evidence.alternatives());
        boolean scorer = metric == Metric.ACCURACY || metric == Metric.ERROR; // its initial head is random
        if (!scorer) { all.put(Alternative.INITIAL_MODEL, before); }
        if (task.metric() == Metric.LOSS && after.replies().size() >= CheckBudget.LEAST_ROWS
                && after.mean(metric) < REPRODUCED) {
            all.put(Alternative.SHUFFLED_ANSWERS, Measurement.NONE.with(metric, shuffledOverlaps()));
        }
        costLimit.ifPresent(limit -> all.values().removeIf(other -> other.mean(Metric.COST) > limit));
        return all.entrySet().stream().flatMap(entry -> {
            Alternative other = entry.getKey();
            Optional<Difference> lead = Difference.of(metric, entry.getValue(), after);
            if (lead.isEmpty() && task.metric() == Metric.LOSS && task.improved() && other.isGuess()) {
                String doubt = "too few answers were written to compare them with their alternatives";
                return Stream.of(CheckResult.doubtful(CheckName.CHANCE, doubt).with(Effect.GUESS).undecided(doubt));
            }
            return lead.map(each -> alternative(other, each, task.improved(), scorer).against(other, each)).stream();
        });
    }

    /** @param gained whether the model has beaten the initial one */
    private CheckResult alternative(Alternative other, Difference lead, boolean gained, boolean scorer) {
        String values = other.title() + " (" + lead.metric().label() + " " + lead.metric().number(lead.before())
                + ", the model " + lead.metric().number(lead.after()) + ")";
        if (lead.improved()) {
            return CheckResult.of(CheckName.ALTERNATIVE, Status.PASSED, "the model is ahead of " + values);
        }
        boolean behind = lead.worsened();
        boolean mustBeat = other.isGuess() && (gained || scorer) && !mayEqual(other, lead.metric());
        if (!mustBeat) {
            return CheckResult.of(CheckName.ALTERNATIVE, behind && gained ? Status.FAILED : Status.DOUBTFUL,
                    "the model is " + (behind ? "behind " : "not clearly apart from ") + values
                            + (behind && other == Alternative.CONSTANT_ANSWER ? constantAnswer() : ""));
        }
        boolean undecided = lead.decision() == Decision.UNDECIDED;
        boolean shown = !lead.isSaturated() && (!undecided || lead.excludesUsualGain());
        String claim = "the model "
                + (behind ? "is behind " : shown && !undecided ? "is no better than " : "cannot be told from ")
                + values;
        CheckResult result = CheckResult.of(CheckName.CHANCE, shown ? Status.FAILED : Status.DOUBTFUL, claim)
                .withIf(!behind, Effect.GUESS);
        if (lead.isSaturated()) { return result.undecided(claim + ", because all these rows have the same answer"); }
        return undecided ? result.undecided(claim + "; about " + lead.rowsNeeded() + " rows could tell") : result;
    }

    private String constantAnswer() {
        return evidence.alternatives().getOrDefault(Alternative.CONSTANT_ANSWER, Measurement.NONE).scored().stream()
                .map(each -> ": \"" + ClassNames.excerpt(each.text()) + "\"; the reward may ignore the prompt")
                .collect(Collectors.joining());
    }

    /**
     * Whether a good model may only equal a guess. A reward without expected answers may ignore the prompt. A stock phrase
     * matches some free answers word for word, which a right answer in other words cannot.
     */
    private boolean mayEqual(Alternative guess, Metric metric) {
        if (guess == Alternative.CONSTANT_ANSWER) { return after.replies().getFirst().expected().isEmpty(); }
        double[] values = evidence.alternatives().getOrDefault(guess, Measurement.NONE).of(metric);
        return metric == Metric.OVERLAP && Arrays.stream(values).anyMatch(overlap -> overlap == 1)
                && Difference
                        .of(metric, shuffledOverlaps(),
                                after.of(metric), after)
                        .filter(Difference::improved).isPresent();
    }

    /** For each prompt, the mean overlap of the replies to other prompts. A model that ignores its input gets as much. */
    private double[] shuffledOverlaps() {
        return AnswerMatch.overlaps(after.replies(), Measurement.Reply::accepted).stream()
                .mapToDouble(all -> Arrays.stream(all).skip(1).average().orElse(Double.NaN)).toArray();
    }

    /** A gain by a reward model is meaningless if its own run has found it no better than chance. */
    private static Stream<CheckResult> scorer(Path model) {
        Optional<RunVerdict> run = model.endsWith("model")
                ? RunVerdict.read(AtomicFiles.folderOf(model))
                : Optional.empty();
        String source = "the scores come from " + model + ", which ";
        if (run.filter(each -> each.findings().contains(CheckName.CHANCE.key())).isPresent()) {
            return Stream.of(CheckResult.of(CheckName.CHANCE, Status.FAILED, source + "is no better than chance"));
        }
        return run.stream().filter(each -> each.verdict() == Outcome.UNCHECKED && !beatsChance(each.alternatives()))
                .map(_ -> CheckResult.doubtful(CheckName.CHANCE,
                        source + "has not been shown to beat chance on new rows"));
    }

    /** A base that already knows the task leaves a run without a clear gain, but far above a coin. */
    static boolean beatsChance(List<RunVerdict.Alternative> alternatives) {
        return alternatives.stream()
                .anyMatch(each -> each.name().equals(Alternative.COIN.key()) && each.low() > 0);
    }

    /** With a limit, the cost may rise up to it, and a fall is a gain only if it ends below the limit. */
    private Optional<CheckResult> cost(Optional<Double> limit) {
        return Difference.of(Metric.COST, before, after).map(cost -> {
            boolean failed = limit.map(most -> cost.after() > most).orElse(cost.worsened());
            String claim = cost.sentence(rows) + limit.map(Metric.COST::number)
                    .map(most -> (failed ? ", above" : ", within") + " the limit of " + most).orElse("");
            return CheckResult.of(CheckName.COST, Status.failedIf(failed), claim).with(cost)
                    .withIf(cost.improved(), Effect.GAIN).withIf(failed && cost.worsened(), Effect.HARM);
        });
    }

    private Stream<CheckResult> collapse() {
        if (!after.scored().isEmpty()) { return Stream.empty(); }
        if (after.replies().size() < CheckBudget.LEAST_ROWS) {
            return Stream.of(CheckResult.doubtful(CheckName.COLLAPSE, "not checked: too few answers"));
        }
        Map<Collapse.Sign, CheckResult> signs = signs(before.samples(), after.samples());
        signs.putAll(signs(before.replies(), after.replies()));
        CheckResult healthy = CheckResult.of(CheckName.COLLAPSE, Status.PASSED,
                "no sign in " + (after.replies().size() + after.samples().size()) + " answers");
        return Stream.concat(signs.isEmpty() ? Stream.of(healthy) : signs.values().stream(), Stream.of(
                CheckResult.of(CheckName.ANSWERS, Status.REMARK, style(before) + " before; " + style(after) + " now")));
    }

    private Map<Collapse.Sign, CheckResult> signs(List<Measurement.Reply> initial, List<Measurement.Reply> trained) {
        List<Collapse.Text> old = Collapse.texts(initial);
        List<Collapse.Text> now = Collapse.texts(trained);
        Map<Collapse.Sign, CheckResult> signs = new EnumMap<>(Collapse.Sign.class);
        for (Collapse.Sign sign : Collapse.signs(old, now)) {
            boolean ruins = (after.task() == Metric.REWARD || after.task() == Metric.PREFERENCE)
                    && (sign == Collapse.Sign.REPETITION || sign == Collapse.Sign.EMPTY);
            signs.put(sign, CheckResult.of(CheckName.COLLAPSE, Status.FAILED, sign.describe(old, now))
                    .with(ruins ? Effect.RUIN : Effect.HARM));
        }
        return signs;
    }

    private static String style(Measurement measured) {
        List<Collapse.Text> answers = Collapse.texts(measured.replies());
        Map<String, Double> figures = Diversity.of(answers.stream().map(Collapse.Text::text).toList(), false);
        return String.format(Locale.ROOT, "%.1f words", figures.getOrDefault("mean_pred_length", 0.0))
                + (figures.containsKey("distinct-2")
                        ? " and " + Math.round(100 * figures.get("distinct-2")) + " % distinct word pairs"
                        : "");
    }

    /** Counts the lost answers. They are the same questions for every run, so the rule needs no test. */
    static Stream<CheckResult> forgetting(Measurement before, Measurement after, boolean specialist) {
        int asked = after.of(Metric.GENERAL).length;
        if (asked == 0) { return Stream.empty(); }
        long known = Math.round(asked * before.mean(Metric.GENERAL));
        long kept = Math.round(asked * after.mean(Metric.GENERAL));
        boolean lost = known - kept > Math.max(1, FORGOTTEN * known);
        boolean failed = lost && !specialist;
        CheckResult result = CheckResult
                .of(CheckName.FORGETTING, lost && !failed ? Status.DOUBTFUL : Status.failedIf(lost),
                        Metric.GENERAL.label() + (lost ? " fell" : " went") + " from " + known + " to " + kept + " of "
                                + asked
                                + " questions" + (lost && !failed ? ", as is usual for a specialist" : ""))
                .withIf(failed, Effect.HARM);
        return Stream.of(Difference.of(Metric.GENERAL, before, after).map(result::with).orElse(result));
    }
}
