package dev.hone.train.verdict;

import dev.hone.eval.statistics.Distributions;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.reward.metric.Diversity;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Check;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.verdict.Measurement.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the checks on two measurements, and combines their results. */
public final class VerdictRules {
    /** The share of its general answers that a model may lose. */
    private static final double FORGOTTEN = 0.1;
    /** If short answers stay wrong, a loss that has risen by this share shows damage. */
    private static final double DAMAGE = 0.1;
    /** If such a lead over guessing is not significant, the rows are too few to call the model useless. */
    private static final double PROMISING = 0.2;

    private final Measurement before;
    private final Measurement after;
    private final String rows;
    private final List<Check> checks = new ArrayList<>();
    private String summary = "";
    private boolean gained;
    private boolean harmed;
    /** Whether the harm outweighs any gain. */
    private boolean ruined;
    private Optional<String> unchecked = Optional.empty();

    private VerdictRules(Measurement before, Measurement after, String rows) {
        this.before = before;
        this.after = after;
        this.rows = rows;
    }

    public static RunVerdict ofRun(Evidence evidence) {
        JobSettings settings = evidence.settings();
        VerdictRules rules = new VerdictRules(evidence.before(), evidence.after(),
                (evidence.after().heldOut() ? "held-out " : "trained ")
                        + (evidence.after().task() == Metric.REWARD ? "prompts" : "rows"));
        rules.task();
        rules.secondJudge(settings.run().verdictJudge());
        rules.cost(settings.find(Lagrangian.class).map(Lagrangian::threshold)
                .filter(_ -> settings.find(CostSettings.class).filter(CostSettings::bounded).isPresent()));
        settings.find(RewardSettings.class).flatMap(RewardSettings::rewardModel).ifPresent(rules::scorer);
        settings.find(CostSettings.class).flatMap(CostSettings::costModel).ifPresent(rules::scorer);
        rules.collapse();
        rules.forgetting(evidence.specialist());
        rules.checks.addAll(evidence.known());
        return rules.verdict(new Advice(evidence).after(rules.verdict("")));
    }

    /** @param remarks further results of the evaluation */
    public static RunVerdict ofEvaluation(Measurement before, Measurement after, List<Check> remarks) {
        VerdictRules rules = new VerdictRules(before, after, "questions");
        rules.task();
        rules.cost(Optional.empty());
        rules.collapse();
        rules.checks.addAll(remarks);
        return rules.verdict("");
    }

    private void task() {
        Metric metric = after.task();
        Optional<Difference> found = Difference.of(metric, before, after);
        int all = after.of(metric).length;
        long scored = Math.min(finite(before.of(metric)), finite(after.of(metric)));
        if (finite(after.of(Metric.LOSS)) < finite(before.of(Metric.LOSS))) {
            ruined = true;
            checks.add(new Check("task", true, "the model's outputs are no longer finite numbers"));
        } else if (2 * scored < all) {
            unchecked = Optional.of("only " + scored + " of " + all + " answers have a score");
        } else if (finite(before.of(metric)) - finite(after.of(metric)) > all / 5) {
            unchecked = Optional.of("only " + scored + " of " + all + " answers have a score, far fewer than before");
        } else if (found.isEmpty()) {
            unchecked = Optional
                    .of("too few " + rows + ": a judgement needs " + CheckBudget.LEAST_ROWS + " different ones"
                            + (metric == Metric.PREFERENCE ? " with a better and a worse answer" : ""));
        } else {
            task(found.get());
        }
    }

    private static long finite(double[] values) { return Arrays.stream(values).filter(Double::isFinite).count(); }

    private void task(Difference task) {
        summary = task.sentence(rows);
        gained = task.improved();
        harmed = task.worsened();
        checks.add(task.check("task", harmed, summary));
        if (task.metric() == Metric.EXACT && !gained && !harmed) {
            Difference.of(Metric.LOSS, before, after).ifPresent(loss -> decideByLoss(task, loss));
        } else {
            Difference.of(task.metric(), after.of(Metric.GUESS), after.of(task.metric()), after)
                    .filter(guess -> !guess.improved())
                    .filter(_ -> gained || task.metric() != Metric.EXACT).ifPresent(this::chance);
        }
        if (gained) { Gaming.atEqualLength(before, after, task).ifPresent(checks::add); }
    }

    /**
     * The loss decides if the right answers are too few for it. A falling loss is not enough, because a model that
     * learns only the form of the answers has one too.
     */
    private void decideByLoss(Difference right, Difference loss) {
        harmed = loss.worsened() && right.gain() <= 0 && -loss.gain() > DAMAGE * Math.max(1, loss.before());
        gained = loss.improved() && right.isLargeGain() && beatsGuessing(right);
        if (gained) { summary += ", and " + loss.sentence(rows); }
        checks.add(loss.check("task", harmed, loss.sentence(rows)));
    }

    /** Whether the replies would rarely be right so often if they were dealt to the questions at random. */
    private boolean beatsGuessing(Difference right) {
        double[] guesses = after.of(Metric.GUESS);
        if (guesses.length == 0) { return true; } // all questions have the same answer
        double chance = (Arrays.stream(guesses).average().orElseThrow() * (guesses.length - 1) + right.after())
                / guesses.length;
        return Distributions.atLeast((int) Math.round(right.after() * guesses.length), guesses.length,
                chance) < Difference.LEVEL;
    }

    private void chance(Difference guess) {
        gained = false;
        boolean undecided = guess.metric().isShare() && guess.gain() > PROMISING;
        checks.add(guess.check("chance", !undecided,
                (undecided ? "too few rows to tell the model from" : "the model is no better than")
                        + " chance, which gives " + guess.number(guess.before())));
    }

    /** A gain by a reward model means nothing if its own run has found it no better than chance. */
    private void scorer(Path model) {
        if (model.endsWith("model") && RunVerdict.read(RunFiles.folderOf(model))
                .filter(run -> run.findings().contains("chance")).isPresent()) {
            checks.add(new Check("chance", true, "the scores come from " + model + ", which is no better than chance"));
        }
    }

    private void secondJudge(List<String> judges) {
        if (judges.isEmpty()) { return; }
        try {
            Difference judged = Gaming.judged(judges, before, after);
            harmed |= judged.worsened();
            checks.add(judged.check(Gaming.NAME, judged.worsened() || gained && judged.gain() <= 0,
                    judged.sentence("prompts")));
        } catch (NoVerdictException failure) {
            unchecked = Optional.of(String.valueOf(failure.getMessage()));
            checks.add(new Check(Gaming.NAME, false, unchecked.get()));
        }
    }

    /** With a limit, the cost may rise up to it, and a fall is a gain only if it ends below the limit. */
    private void cost(Optional<Double> limit) {
        Difference.of(Metric.COST, before, after).ifPresent(cost -> {
            boolean failed = limit.map(most -> cost.after() > most).orElse(cost.worsened());
            String text = cost.sentence(rows) + limit
                    .map(most -> (failed ? ", above" : ", within") + " the limit of " + cost.number(most)).orElse("");
            checks.add(cost.check("cost", failed, text));
            harmed |= failed && cost.worsened();
            gained |= cost.improved();
            if (cost.improved() && !failed) { summary = text + "; " + summary; }
        });
    }

    private void collapse() {
        if (after.replies().size() < CheckBudget.LEAST_ROWS) {
            if (after.scored().isEmpty()) { checks.add(new Check("collapse", false, "not checked: too few answers")); }
            return;
        }
        List<Collapse.Text> old = Collapse.texts(before.replies());
        List<Collapse.Text> now = Collapse.texts(after.replies());
        List<Collapse.Sign> signs = Collapse.signs(old, now);
        checks.add(new Check("collapse", !signs.isEmpty(), signs.isEmpty()
                ? "no sign in " + now.size() + " answers"
                : signs.stream().map(sign -> sign.describe(old, now)).collect(Collectors.joining("; "))));
        checks.add(new Check("answers", false, style(old) + " before; " + style(now) + " now"));
        harmed |= !signs.isEmpty();
        ruined |= (after.task() == Metric.REWARD || after.task() == Metric.PREFERENCE)
                && (signs.contains(Collapse.Sign.REPETITION) || signs.contains(Collapse.Sign.EMPTY));
    }

    private static String style(List<Collapse.Text> answers) {
        Map<String, Double> figures = Diversity.of(answers.stream().map(Collapse.Text::text).toList(), false);
        return String.format(Locale.ROOT, "%.1f words", figures.getOrDefault("mean_pred_length", 0.0))
                + (figures.containsKey("distinct-2")
                        ? " and " + Math.round(100 * figures.get("distinct-2")) + " % distinct word pairs"
                        : "");
    }

    private void forgetting(boolean specialist) {
        Difference.of(Metric.GENERAL, before, after).ifPresent(general -> {
            boolean lost = general.worsened() && -general.gain() > FORGOTTEN * general.before();
            harmed |= lost && !specialist;
            String remark = specialist && general.gain() < 0 ? ", as is usual for a specialist" : "";
            checks.add(general.check("forgetting", lost && !specialist, general.sentence("questions") + remark));
        });
    }

    private RunVerdict verdict(String advice) {
        Optional<String> failure = checks.stream().filter(Check::failed)
                .filter(check -> summary.isEmpty() || !summary.endsWith(brief(check)))
                .min(Comparator.comparing(check -> !check.name().equals("collapse"))).map(VerdictRules::brief);
        if (unchecked.isPresent() && !ruined) {
            return RunVerdict.of(Outcome.UNCHECKED, unchecked.get(), checks, advice);
        }
        Outcome outcome;
        if (ruined || !gained) {
            outcome = ruined || harmed ? Outcome.WORSE : Outcome.SAME;
        } else {
            outcome = checks.stream().anyMatch(Check::failed) ? Outcome.MIXED : Outcome.BETTER;
        }
        String joint = summary.isEmpty() ? "" : gained ? ", but " : "; ";
        return RunVerdict.of(outcome, summary + failure.map(text -> joint + text).orElse(""), checks, advice);
    }

    private static String brief(Check check) { return check.text().replaceFirst("( \\(95 %|; ).*", ""); }
}
