package dev.hone.train.verdict;

import module java.base;

import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.report.Advice;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RowKind;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.ShareLimit;
import dev.hone.train.verdict.CheckResult.Effect;

/**
 * Chooses the advice after a verdict. It advises a higher rate only if the model has hardly moved.
 *
 * @param chosen the settings that {@code hone train} would choose, and that the run did not have
 */
record AdviceRules(Findings result, Evidence evidence, JobSettings settings, RunHistory history,
        Supplier<Map<String, Object>> chosen) {
    private static final String RATE = "learning_rate";
    private static final double SPOILED_PAIRS = 0.5;
    private static final double MOST_SPOILED_PAIRS = 4;

    Advice advice() { return remedy().withinBudget(settings.run().timeBudget()); }

    private Advice remedy() {
        if (result.failed(CheckName.COLLAPSE) && !result.failed(CheckName.CHANCE)) {
            return isUndertrained() ? moreSteps() : afterCollapse();
        }
        if (result.failed(CheckName.OLDER_ROWS)) {
            return Advice.of("Keep the replaced model. New rows may contradict the older ones that the report lists:"
                    + " review them, for a recorder with hone annotate, and train again.");
        }
        if (result.failed(CheckName.REPLACED)) {
            return Advice.of(
                    "Keep the replaced model. Train again on its rows and the new ones, with its base and its settings.");
        }
        if (result.checks().anyMatch(each -> each.is(CheckName.REPLACED) && each.effect() == Effect.UNMEASURED)) {
            return Advice
                    .of("Compare both models on new rows: give them as --eval_data, or to hone evaluate --before.");
        }
        if (result.failed(CheckName.EXPLOITABLE) && !result.failed(CheckName.CHANCE)) { return harder(); }
        if (result.failed(CheckName.COST)) {
            return Advice.of("Check that some answers in rollouts.jsonl cost less than --threshold."
                    + " If so, train for more steps; if not, raise it.");
        }
        if (result.failed(CheckName.EVERYDAY)) {
            return Advice.of("Add rows that answer harmless requests, or raise --rehearsal_rows with"
                    + " --rehearsal_requests. If the model should decline them, name others with --verdict_questions.");
        }
        if (result.failed(CheckName.GUIDELINE)) {
            return Advice.of(
                    "Read the worst answers in the report. Add prompts that tempt the model to break that guideline.");
        }
        if (result.failed(CheckName.SHORTCUT)) {
            return Advice
                    .of("Read the answers in the report. Add rows that prefer a real answer to a refusal or a copy.");
        }
        if (result.failed(CheckName.GROUP) && result.gained()) {
            return Advice.of("Add rows of the group that got worse, and train again.");
        }
        if (result.failed(CheckName.GAMING) || result.failed(CheckName.DRIFT)) {
            return Advice
                    .of("Read the answers in the report, and correct the reward or the pairs before you train more.");
        }
        Optional<Advice> simpler = alternativeAhead();
        if (simpler.isPresent()) { return simpler.get(); }
        if (result.checks()
                .anyMatch(each -> each.failed() && each.is(CheckName.CHANCE) && each.alternative().isEmpty())) {
            return Advice.of("Train the reward model again, on more pairs or from another base.");
        }
        if (result.failed(CheckName.CHANCE) && evidence.after().task() == Metric.REWARD) { return moreSteps(); }
        if (result.failed(CheckName.CHANCE)) {
            return Advice.of("Check the labels of the data. If they are right, train on more rows or for more steps.");
        }
        if (result.failed(CheckName.TASK)
                || result.outcome() == Outcome.WORSE && !result.failed(CheckName.FORGETTING)) {
            return slower();
        }
        if (result.failed(CheckName.FORGETTING)) { return lessForgetting(); }
        if (isStalled()) { return stronger(); }
        if (result.outcome() == Outcome.UNCHECKED) { return moreRows(); }
        if (evidence.after().scored().isEmpty()) { return Advice.of("Confirm it on new data with hone evaluate."); }
        return Advice.of(evidence.after().of(Metric.LENGTH_GAP).length > 0
                ? "Confirm it on new pairs with hone gate."
                : "Confirm it on new data with hone score.");
    }

    /** Whether the rows rule out a usual gain. */
    private boolean isStalled() {
        return result.outcome() == Outcome.SAME || result.outcome() == Outcome.UNCHECKED
                && result.task().difference().filter(task -> !task.improved() && task.excludesUsualGain()).isPresent();
    }

    /** Recommends the alternative that is furthest ahead. Other failures and better settings come first. */
    private Optional<Advice> alternativeAhead() {
        return result.checks()
                .filter(check -> check.alternative().isPresent() && check.difference().orElseThrow().worsened())
                .filter(check -> check.failed() || result.checks().noneMatch(CheckResult::failed)
                        && !(isStalled() && (evidence.after().task() == Metric.REWARD || asChosen().isPresent())))
                .min(Comparator.comparingDouble(check -> check.difference().orElseThrow().gain()))
                .flatMap(CheckResult::alternative).map(alternative -> Advice.of(alternative.recommendation()));
    }

    /** A model whose loss on demonstrations has fallen, and which still gives one answer to all, has only begun to learn. */
    private boolean isUndertrained() {
        return evidence.after().task() != Metric.PREFERENCE
                && Difference.of(Metric.LOSS, evidence.before(), evidence.after()).filter(Difference::improved)
                        .isPresent();
    }

    /** A learned reward needs the protections first. If completions still do not end, a penalty must outweigh their gain. */
    private Advice afterCollapse() {
        if (evidence.after().task() != Metric.REWARD) { return slower(); }
        if (RewardPlan.isExploitable(settings)
                && settings.find(ProtectionSettings.class).filter(each -> each.outlierPenalty() == 0).isPresent()) {
            return Advice.of("Train again from the start")
                    .with("outlier_penalty", ProtectionSettings.USUAL_PENALTY).with("stop_on_collapse", true);
        }
        List<Collapse.Sign> signs = Collapse.signs(Collapse.texts(evidence.before().replies()),
                Collapse.texts(evidence.after().replies()));
        if (!signs.contains(Collapse.Sign.TRUNCATED)) { return slower(); }
        double gain = evidence.after().mean(Metric.REWARD) - evidence.before().mean(Metric.REWARD);
        double used = OnlinePlan.penalty(settings).missingEosPenalty().orElse(0.0);
        return (signs.size() > 1 ? slower() : Advice.of("Train again from the start")).with("missing_eos_penalty",
                Math.max(1, Math.ceil(2 * Math.max(gain, used))));
    }

    private Advice harder() {
        double used = settings.own(LabelledSettings.class).spoiledPairs();
        return used == MOST_SPOILED_PAIRS
                ? moreSteps()
                : Advice.of("Train again, also against spoiled answers").with("spoiled_pairs",
                        Math.clamp(2 * used, SPOILED_PAIRS, MOST_SPOILED_PAIRS));
    }

    private double rate() { return settings.learning().learningRate(); }

    private static Advice again(double rate) { return Advice.of("Train again from the start").with(RATE, rate); }

    private Optional<Advice> asChosen() {
        return Optional.of(chosen.get()).filter(changes -> !changes.isEmpty())
                .map(changes -> new Advice("Train again with the settings that hone train chooses", changes));
    }

    private Advice slower() {
        return asChosen()
                .filter(advice -> advice.changes().get(RATE) instanceof Number rate && rate.doubleValue() <= rate() / 2)
                .orElseGet(() -> again(rate() / 5));
    }

    private Advice lessForgetting() {
        if (!ShareLimit.of(settings).isEmpty() || !settings.run().savesWholeUpdate()) { return again(rate() / 2); }
        return Advice.of("Save a smaller part of the update, without more training. Repeat the command with")
                .with("resume", true).with("update_share", 0.7);
    }

    private Advice moreRows() {
        if (result.task().difference().isEmpty()) {
            return Advice.of("Compare the models with hone evaluate --before, on more rows or with another check.");
        }
        return Advice.of(switch (evidence.rows()) {
            case FACTS -> "Ask for the facts in other words: write such questions into a file, and give it to hone"
                    + " evaluate or as --eval_data.";
            case COPIES -> "Give rows with new prompts as --eval_data.";
            case TRAINED -> "Test rows that the model has not seen: give them as --eval_data, or hold out a fifth of"
                    + " the rows with --eval_split 0.2.";
            case HELD_OUT -> "Check more rows: raise --verdict_time, and raise --eval_split or add held-out rows.";
        });
    }

    private Advice stronger() {
        Metric task = evidence.after().task();
        if (task.isShare() && evidence.before().mean(task) >= 0.9) {
            return Advice.of("The initial model already solves these rows. Add harder ones.");
        }
        long steps = history.lastStep();
        if (task == Metric.REWARD && !KeyMetrics.needsHigherRate(history, steps)) {
            return KeyMetrics.remedy(history, steps, OptionalDouble.of(rate()));
        }
        boolean fewRows = task != Metric.REWARD && evidence.rows() == RowKind.HELD_OUT;
        return asChosen().orElseGet(() -> fewRows ? Advice.of("Train on more rows.") : moreSteps());
    }

    private Advice moreSteps() {
        return Advice.of("Train for twice as many steps").with("max_steps", 2 * Math.max(1, history.lastStep()));
    }
}
