package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.pipeline.compare.Contest.Match;
import dev.hone.train.data.RowGroups;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Metric;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict.Check;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.Damage;
import dev.hone.train.verdict.VerdictRules;

/**
 * Writes the verdict of a contest: the winner against the input model.
 *
 * @param judge names the rater or the reward model
 * @param continuing the advice if the contest is undecided
 */
record ContestVerdict(Contest contest, List<Match> matches, String judge, RowGroups groups, Advice continuing,
        List<Check> remarks) {
    /** The models are equal if the interval of the win rate is this near to a half. */
    private static final double MARGIN = 0.05;
    private static final int SHOWN = 5;

    private Optional<Match> won() { return matches.reversed().stream().filter(Match::leads).findFirst(); }

    ContestVerdict with(Check remark) {
        return new ContestVerdict(contest, matches, judge, groups, continuing,
                Stream.concat(remarks.stream(), Stream.of(remark)).toList());
    }

    int winner() { return contest.models().indexOf(won().map(Match::model).orElse(contest.input())); }

    Choice choice() {
        List<Map<String, String>> table = matches.stream().map(match -> ReportPage.row("model", match.model().name(),
                "against", match.rival().name(), "judged by " + judge, match.count().toString(), "damage",
                match.veto().map(Damage::claim).orElse("none"))).toList();
        Contestant winner = contest.models().get(winner());
        return new Choice(winner(), table,
                shown().map(i -> {
                    SequencedMap<String, String> given = new LinkedHashMap<>();
                    contest.models().stream().filter(model -> !model.equals(winner))
                            .forEach(model -> given.put(column(model), text(model, i)));
                    given.put(column(winner) + " · your model", text(winner, i)); // the page highlights the last
                    return new ReportPage.Answers(prompt(i), given);
                }).toList());
    }

    private String column(Contestant model) {
        return model.equals(contest.input()) ? "Before training" : "After " + model.name();
    }

    /** The first answers are a random selection, because the prompts are shuffled. */
    private Stream<Integer> shown() { return contest.places().stream().limit(SHOWN); }

    private String prompt(int place) { return contest.input().answers().get(place).prompt(); }

    private static String text(Contestant model, int place) { return model.answers().get(place).answer(); }

    /** The winner. If that is the input model, the last candidate that has not clearly lost, or else the last one. */
    private Contestant subject() {
        return won().or(() -> matches.reversed().stream().filter(match -> !match.isLost()).findFirst())
                .orElse(matches.getLast()).model();
    }

    Tally count() { return contest.count(subject(), contest.input()); }

    Verdict verdict() {
        Contestant model = subject();
        String claim = model.name() + " against " + Contestant.INPUT + ", judged by " + judge + ": " + count();
        List<Check> checks = new ArrayList<>(List.of(wins(CheckName.TASK, claim, count(), 1)));
        StringBuilder reason = new StringBuilder(claim);
        for (Match match : matches) {
            if (match.veto().isEmpty() && match.model().equals(model) && match.rival().equals(contest.input())) {
                continue;
            }
            checks.add(Check.of("comparison", match.veto().isEmpty() ? Status.REMARK : Status.DOUBTFUL,
                    match.title() + ": " + match.count() + match.veto().map(_ -> "; " + gain(match)).orElse("")));
            if (!match.leads() || !match.rival().equals(contest.input())) { reason.append("; ").append(gain(match)); }
        }
        won().ifPresent(match -> addChecks(match, checks));
        checks.addAll(remarks);
        reason.append(winner() > 0 && model.knowsJudge() ? "; the same judge has trained " + model.name() : "");
        return conclude(reason.toString(), checks).with(
                shown().map(i -> new RunVerdict.Answer(prompt(i), "", text(contest.input(), i), text(model, i)))
                        .toList(),
                Optional.empty());
    }

    /** What a stage has added to the leader before it. */
    private static String gain(Match match) {
        String relation = switch (match.count().verdict()) {
            case BETTER -> " is better than ";
            case WORSE -> " is worse than ";
            case NO_DIFFERENCE -> " adds no clear gain to ";
        };
        return match.model().name() + match.veto().map(damage -> " is vetoed, because " + damage.claim())
                .orElse(relation
                        + match.rival().name() + " (won " + match.count().plain().wins() + ", lost "
                        + match.count().plain().losses() + ")");
    }

    private void addChecks(Match won, List<Check> checks) {
        Contestant model = won.model();
        contest.damage(model, contest.input()).forEach(damage -> checks.add(Check.of(damage.check().name().key(),
                damage.isClear() ? Status.FAILED : Status.DOUBTFUL, damage.claim())));
        if (!won.rival().equals(contest.input())) {
            contest.damage(model, won.rival()).forEach(damage -> checks
                    .add(Check.of(damage.check().name().key(), Status.DOUBTFUL, won.title() + ": " + damage.claim())));
        }
        Map<String, List<Integer>> divided = groups.divide(contest.places(), i -> model.answers().get(i).origin());
        divided.forEach((name, places) -> {
            Tally count = contest.count(model, contest.input(), places);
            checks.add(wins(CheckName.GROUP, "in the group " + name + ": " + count, count, divided.size()));
        });
        for (Check check : model.checks()) {
            boolean counts = VerdictRules.isBeyondComparison(check, contest.hasRater());
            if ((counts || check.failed()) && checks.stream().noneMatch(each -> each.claim().equals(check.claim()))) {
                checks.add(check.inStage(model.name(), counts));
            }
        }
    }

    private Verdict conclude(String claim, List<Check> checks) {
        Advice retrain = Advice.of("Rate more of this model's own answers, and train again.");
        String kept = Contestant.INPUT + ", so it is the result; " + claim;
        if (matches.stream().allMatch(Match::isLost)) {
            return Verdict.of(Outcome.WORSE, "every stage is worse than " + kept, checks, retrain);
        }
        Optional<Check> objection = checks.stream().filter(check -> check.failed() && check.counts()).findFirst()
                .or(() -> checks.stream().filter(check -> check.kind().equals(CheckName.REPLACED.key()))
                        .filter(check -> check.status() == Status.DOUBTFUL).findFirst());
        String reason = won().isEmpty()
                ? "no stage beats " + kept
                : claim + objection.map(check -> ", but " + check.claim()).orElse("");
        if (won().isPresent() && checks.getFirst().status() == Status.PASSED) {
            return Verdict.of(objection.map(check -> check.failed() ? Outcome.MIXED : Outcome.UNCHECKED)
                    .orElse(Outcome.BETTER),
                    reason, checks, Advice.of("Read some answers before you use the model."
                            + (contest.hasRater() ? "" : " A reward can be wrong; a rater can test the result.")));
        }
        if (count().interval().low() >= 0.5 - MARGIN && count().interval().high() <= 0.5 + MARGIN) {
            return Verdict.of(Outcome.SAME, "no difference that matters; " + reason, checks, retrain);
        }
        String few = count().prompts() < CheckBudget.LEAST_ROWS
                ? ", because a decision needs " + CheckBudget.LEAST_ROWS
                        + " prompts"
                : "";
        return Verdict.of(Outcome.UNCHECKED, Verdict.UNDECIDED + few + "; " + reason, checks,
                count().plain().ties() == count().prompts() && few.isEmpty() ? retrain : continuing);
    }

    /** @param tests the number of such checks that share one error rate */
    private static Check wins(CheckName name, String claim, Tally count, int tests) {
        Optional<Comparison> paired = count.plain().paired().filter(_ -> count.prompts() >= CheckBudget.LEAST_ROWS);
        Status status = paired.filter(_ -> count.verdict() != Comparison.Verdict.NO_DIFFERENCE)
                .filter(each -> tests == 1 || Comparison.holdsAmong(each.interval(), tests))
                .map(each -> Status.failedIf(each.difference() < 0)).orElse(Status.DOUBTFUL);
        return new Check(name.key(), Optional.empty(), status, true, claim,
                paired.map(each -> new RunVerdict.Change(Metric.PROMPTS_WON.key(), count.prompts(), 1 - count.rate(),
                        count.rate(), 2 * count.interval().low() - 1, 2 * count.interval().high() - 1, each.p())));
    }
}
