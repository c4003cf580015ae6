package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.eval.statistics.WinCount;
import dev.hone.pipeline.compare.Contest.Match;
import dev.hone.pipeline.rater.GuidelineJudge;
import dev.hone.pipeline.rater.Rater;
import dev.hone.train.data.RowGroups;
import dev.hone.train.report.Advice;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.BlindRating;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Difference;
import dev.hone.train.verdict.Findings;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.Measurement.Reply;
import dev.hone.train.verdict.VerdictRules;
import dev.hone.train.verdict.Witness;

/**
 * The checks of a contest: the winner against the input model, and each step against the best model before it.
 *
  * @param judge names the rater or the reward model
 * @param guidelines the rater, if guidelines have ranked the answers
 * @param stage the name of the comparison
 * @param continuing the advice if the contest is undecided
 */
record ContestVerdict(Contest contest, List<Match> matches, String judge, Optional<GuidelineJudge> guidelines,
        RowGroups groups, String stage,
        Advice continuing, List<CheckResult> remarks) {
    private static final int SHOWN = 5;
    private static final int SHOWN_LOSSES = 2;

    private Optional<Match> won() { return matches.reversed().stream().filter(Match::leads).findFirst(); }

    ContestVerdict with(Verdict.Check remark) {
        return new ContestVerdict(contest, matches, judge, guidelines, groups, stage, continuing,
                Stream.concat(remarks.stream(), Stream.of(CheckResult.of(remark))).toList());
    }

    int winner() { return contest.models().indexOf(won().map(Match::model).orElse(contest.input())); }

    /** The first answers are a random selection, because the prompts are shuffled. */
    Choice choice() {
        Contestant winner = contest.models().get(winner());
        Stream<Integer> lost = contest.places().stream()
                .filter(i -> contest.rankings().get(i).lead(contest.models().indexOf(subject()), 0) < 0)
                .limit(SHOWN_LOSSES);
        return new Choice(winner(), Stream.concat(contest.places().stream().limit(SHOWN), lost).distinct().map(i -> {
            SequencedMap<String, String> given = new LinkedHashMap<>();
            contest.models().forEach(
                    model -> given.put(
                            (model.equals(contest.input()) ? "Before training" : "After " + model.name())
                                    + (model.equals(winner) ? ReportPage.CHOSEN : ""),
                            model.answers().get(i).answer()));
            return new ReportPage.Answers(winner.answers().get(i).shown(winner.answers().getFirst()), given);
        }).toList());
    }

    /** The winner. If that is the input model, the last candidate that has not clearly lost, or else the last one. */
    private Contestant subject() {
        return won().or(() -> matches.reversed().stream().filter(match -> !match.isLost()).findFirst())
                .orElse(matches.getLast()).model();
    }

    WinCount count() { return contest.count(subject(), contest.input()); }

    Optional<GuidelineTable> table() {
        return guidelines.map(each -> each.table(contest.input().answers(), subject().answers()));
    }

    Verdict verdict() {
        Optional<GuidelineTable> table = table();
        Findings found = Findings.of(task()).and(matches.stream().map(this::step))
                .and(won().stream().flatMap(this::checks))
                .and(table.stream().flatMap(GuidelineTable::checks)).and(remarks.stream());
        return found.written(advice(found, table)).with(contest.places().stream().limit(SHOWN).map(i -> {
            Reply before = contest.input().answers().get(i);
            return new RunVerdict.Answer(before.prompt(), "", before.answer(), subject().answers().get(i).answer());
        }).toList(), Optional.empty());
    }

    private String counted(Contestant model, Contestant rival) {
        return ", judged by " + judge + ": " + contest.count(model, rival).describe(contest.repeated());
    }

    /** The evidence for a model if its own reward has judged it, or if some of its wins need the penalty. */
    private Optional<CheckResult> evidence(Contestant model, Contestant rival) {
        return model.knowsJudge()
                || contest.count(model, rival, contest.places(), true).wins() > contest.count(model, rival).wins()
                        ? Witness.confirmation(contest.closeness(model, rival),
                                (rival.equals(contest.input()) ? model.checks() : model.ownChecks()).stream())
                        : Optional.empty();
    }

    private CheckResult task() {
        Contestant model = subject();
        String title = model.name() + " against " + Contestant.INPUT;
        String claim = title + counted(model, contest.input());
        if (matches.stream().allMatch(Match::isLost)) {
            return CheckResult.of(CheckName.TASK, Status.FAILED,
                    "every stage is worse than " + Contestant.INPUT + ", so it is the result; "
                            + matches.getLast().veto()
                                    .map(damage -> model.name() + " is vetoed, because " + damage.claim())
                                    .orElse(claim))
                    .with(Effect.HARM);
        }
        Optional<CheckResult> shown = won().flatMap(_ -> evidence(model, contest.input()));
        if (shown.isPresent()) {
            return shown.get().as(CheckName.TASK, title + ": " + shown.get().claim()).with(Effect.GAIN);
        }
        String whole = (won().isEmpty() ? "no stage beats " + Contestant.INPUT + ", so it is the result; " : "")
                + claim;
        CheckResult result = contest.wins(model, contest.input()).map(wins -> wins.decides(CheckName.TASK, whole))
                .orElseGet(
                        () -> CheckResult.doubtful(CheckName.TASK, whole)
                                .undecided("a decision needs " + CheckBudget.LEAST_ROWS + " prompts"));
        return result.withIf(won().isEmpty(), Effect.NONE);
    }

    /** What a stage has added to the leader before it, with the measure and the judge. */
    private CheckResult step(Match match) {
        Contestant model = match.model();
        String rival = match.rival().name();
        String counted = counted(model, match.rival());
        if (match.veto().isPresent()) {
            return CheckResult.doubtful(CheckName.STEP, model.name() + " is vetoed, because "
                    + match.veto().get().claim() + "; against " + rival + counted);
        }
        Optional<CheckResult> shown = evidence(model, match.rival()).filter(_ -> match.leads());
        if (shown.isPresent()) {
            return shown.get().as(CheckName.STEP,
                    model.name() + " is better than " + rival + ": " + shown.get().claim());
        }
        boolean better = match.wins().filter(Difference::improved).isPresent();
        String relation = match.isLost()
                ? " is worse than "
                : !better
                        ? " adds no clear gain to "
                        : model.knowsJudge() ? " has an unchecked gain over " : " is better than ";
        return CheckResult.of(CheckName.STEP, better && !model.knowsJudge() ? Status.PASSED : Status.DOUBTFUL,
                model.name() + relation + rival + counted);
    }

    private Stream<CheckResult> checks(Match won) {
        Contestant model = won.model();
        List<CheckResult> checks = new ArrayList<>();
        if (model.knowsJudge()) {
            Stream.of(won.rival(), contest.input()).filter(rival -> evidence(model, rival).isEmpty()).limit(1)
                    .forEach(rival -> checks.add(
                            CheckResult
                                    .doubtful(CheckName.EVIDENCE,
                                            Witness.UNCONFIRMED + " of " + model.name() + " over " + rival.name())
                                    .with(Effect.UNCONFIRMED)));
        } else if (!won.rival().equals(contest.input()) && won.wins().filter(Difference::improved).isEmpty()) {
            checks.add(CheckResult
                    .of(CheckName.NOTE, Status.REMARK, model.name() + " adds no clear gain to " + won.rival().name())
                    .with(Effect.MENTIONED));
        }
        Stream.concat(contest.damage(model, contest.input()).stream(),
                contest.closeness(model, contest.input()).drift().stream())
                .map(damage -> damage.isClear() || damage.check().doubt().isPresent()
                        ? damage.check()
                        : CheckResult
                                .of(Verdict.Check.of(damage.check().written().kind(), Status.DOUBTFUL, damage.claim())))
                .distinct().forEach(checks::add);
        Map<String, List<Integer>> divided = groups.divide(contest.places(), i -> model.answers().get(i).origin());
        divided.forEach((name, places) -> {
            WinCount count = contest.count(model, contest.input(), places, false);
            String claim = "in the group " + name + ": " + count.describe(contest.repeated());
            checks.add(Difference.of(count, contest.repeated()).map(wins -> wins.inGroup(claim, divided.size()))
                    .orElseGet(() -> CheckResult.doubtful(CheckName.GROUP, claim)));
        });
        for (Verdict.Check check : model.checks()) {
            boolean counts = VerdictRules.isBeyondComparison(check, contest.hasRater());
            CheckResult own = CheckResult.of(check.inStage(model.name(), counts));
            if ((counts || check.failed()) && checks.stream().noneMatch(each -> each.claim().equals(check.claim()))) {
                checks.add(own.withIf(
                        check.status() == Status.DOUBTFUL && (own.is(CheckName.REPLACED) || own.is(CheckName.JUDGE)),
                        Effect.UNMEASURED));
            }
        }
        return checks.stream();
    }

    private Advice advice(Findings found, Optional<GuidelineTable> table) {
        Optional<Advice> broken = table.flatMap(GuidelineTable::advice)
                .filter(_ -> found.outcome() != Outcome.UNCHECKED);
        if (broken.isPresent()) { return broken.get(); }
        if (found.gained() && found.outcome() != Outcome.UNCHECKED) {
            return Advice.of("Read some answers before you use the model.");
        }
        if (found.outcome() == Outcome.UNCHECKED && won().isPresent() && subject().knowsJudge()) {
            return Advice.of("To settle it by a blind rating of a few minutes, repeat the command with")
                    .with("resume", true)
                    .with(stage + ".rater", Rater.PEOPLE).with(stage + ".comparisons", BlindRating.PROMPTS);
        }
        boolean tied = count().ties() == count().prompts() && count().prompts() >= CheckBudget.LEAST_ROWS;
        return found.outcome() == Outcome.UNCHECKED && !tied
                ? continuing
                : Advice.of("Rate more of this model's own answers, and train again.");
    }
}
