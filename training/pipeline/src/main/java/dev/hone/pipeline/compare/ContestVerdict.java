package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.WinCount;
import dev.hone.pipeline.compare.Contest.Match;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.train.data.RowGroups;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Metric;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict.Check;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.Alternative;
import dev.hone.train.verdict.CheckName;

/**
 * Writes the verdict of a contest: the winner against the input model.
 *
 * @param judge names the rater or the reward model
 */
record ContestVerdict(Contest contest, List<Match> matches, String judge, RowGroups groups) {
    /** The models are equal if the interval of the win rate is this near to a half. */
    private static final double MARGIN = 0.05;
    private static final int SHOWN = 5;
    private static final String MATCH = "comparison";
    private static final String READ = "Read the answers in pipeline.html.";
    /** The checks of a training that the contest does not repeat. */
    private static final Set<String> KEPT = Stream
            .of(CheckName.FORGETTING, CheckName.REPLACED, CheckName.OLDER_ROWS, CheckName.COST).map(CheckName::key)
            .collect(Collectors.toSet());

    private Optional<Match> won() { return matches.reversed().stream().filter(Match::leads).findFirst(); }

    Choice choice() {
        List<Map<String, String>> table = matches.stream().map(match -> ReportPage.row("model", match.model().name(),
                "against", match.rival().name(), "judged by " + judge, match.count().toString(), "veto",
                match.veto().map(Damage::claim).orElse("none"))).toList();
        Contestant winner = won().map(Match::model).orElse(contest.input());
        return new Choice(contest.models().indexOf(winner), table,
                shown().map(i -> {
                    SequencedMap<String, String> given = new LinkedHashMap<>();
                    contest.models().forEach(model -> given.put(model.name(), model.text(i)));
                    given.putLast(winner.name(), winner.text(i)); // the page highlights the last answer
                    return new ReportPage.Answers(prompt(i), given);
                }).toList());
    }

    /** The first samples are a random selection, because the prompts are shuffled. */
    private Stream<Integer> shown() {
        List<Draw> draws = contest.damage().draws();
        return IntStream.range(0, draws.size()).filter(i -> draws.get(i).sample() == 0).limit(SHOWN).boxed();
    }

    private String prompt(int draw) { return contest.damage().draws().get(draw).prompt().text(); }

    /** The winner; the last candidate if the input model has won. */
    private Contestant subject() { return won().orElse(matches.getLast()).model(); }

    WinCount count() { return contest.count(subject(), contest.input()); }

    Verdict verdict() {
        Contestant model = subject();
        String claim = model.name() + " against " + Contestant.INPUT + ", judged by " + judge + ": " + count();
        List<Check> checks = new ArrayList<>(List.of(wins(CheckName.TASK, claim, count(), 1)));
        for (Match match : matches) {
            if (match.veto().isEmpty() && match.model().equals(model) && match.rival().equals(contest.input())) {
                continue;
            }
            checks.add(Check.of(MATCH, match.veto().isEmpty() ? Status.REMARK : Status.DOUBTFUL,
                    match.title() + ": " + match.count() + veto(match)));
        }
        return won().map(match -> ofWinner(match, claim, checks)).orElseGet(() -> ofInput(claim, checks)).with(
                shown().map(i -> new RunVerdict.Answer(prompt(i), "", contest.input().text(i), model.text(i))).toList(),
                Optional.empty());
    }

    private static String veto(Match match) {
        return match.veto().map(damage -> "; " + match.model().name() + " is vetoed, because " + damage.claim())
                .orElse("");
    }

    private Verdict ofInput(String claim, List<Check> checks) {
        boolean worse = matches.stream()
                .allMatch(match -> match.veto().isPresent() || match.count().verdict() == Comparison.Verdict.WORSE);
        return Verdict.of(worse ? Outcome.WORSE : undecided(),
                (worse ? "every stage is worse than " : "no stage beats ")
                        + Contestant.INPUT + ", so it is the result; " + claim + veto(matches.getLast()),
                checks,
                Advice.of(READ + " Rate more of this model's own answers, and train again."));
    }

    private Outcome undecided() {
        return count().interval().low() >= 0.5 - MARGIN && count().interval().high() <= 0.5 + MARGIN
                ? Outcome.SAME
                : Outcome.UNCHECKED;
    }

    private Verdict ofWinner(Match match, String claim, List<Check> checks) {
        Contestant model = match.model();
        contest.damage(model, contest.input()).forEach(damage -> checks.add(damage.check()));
        if (!match.rival().equals(contest.input())) {
            contest.damage(model, match.rival()).forEach(damage -> checks
                    .add(Check.of(damage.kind(), Status.DOUBTFUL, match.title() + ": " + damage.claim())));
        }
        Map<String, List<Draw>> divided = groups.divide(List.copyOf(contest.rankings().keySet()),
                draw -> draw.prompt().prompt().origin());
        divided.forEach((name, draws) -> {
            WinCount count = contest.count(model, contest.input(), draws);
            checks.add(wins(CheckName.GROUP, "in the group " + name + ": " + count, count, divided.size()));
        });
        Set<String> claims = checks.stream().map(Check::claim).collect(Collectors.toSet());
        model.checks().stream().filter(check -> !claims.contains(check.claim())).flatMap(check -> kept(check).stream())
                .forEach(check -> checks.add(check.inStage(model.name(), true)));
        Optional<Check> failure = checks.stream().filter(Check::failed).findFirst();
        Optional<Check> objection = failure.or(() -> checks.stream()
                .filter(check -> check.kind().equals(CheckName.REPLACED.key()) && check.status() == Status.DOUBTFUL)
                .findFirst());
        String reason = claim + objection.map(check -> ", but " + check.claim()).orElse("");
        if (checks.getFirst().status() != Status.PASSED) {
            return Verdict.of(undecided(), reason, checks,
                    Advice.of("The lead could be chance. Train on more ratings, or hold out more prompts."));
        }
        Outcome outcome = failure.isPresent()
                ? Outcome.MIXED
                : objection.isPresent() ? Outcome.UNCHECKED : Outcome.BETTER;
        return Verdict.of(outcome, reason, checks,
                Advice.of(READ + (contest.hasRater() ? "" : " A reward can be wrong; a rater can test the result.")));
    }

    /** A check of the winner's training, if it still matters. A doubt about the reward model becomes a warning. */
    private Optional<Check> kept(Check check) {
        boolean ofJudge = check.change().filter(change -> change.metric().equals(Metric.JUDGE.key())).isPresent();
        boolean ofScorer = check.kind().equals(CheckName.CHANCE.key()) && check.alternative().isEmpty()
                && check.failed();
        if (KEPT.contains(check.kind()) || ofJudge || ofScorer && !contest.hasRater()) { return Optional.of(check); }
        boolean doubt = check.kind().equals(CheckName.GAMING.key())
                || check.alternative().equals(Optional.of(Alternative.CONSTANT_ANSWER.key()));
        return Optional.of(Check.of(check.kind(), Status.DOUBTFUL, check.claim())).filter(_ -> doubt && check.failed());
    }

    /** @param tests the number of such checks that share one error rate */
    private static Check wins(CheckName name, String claim, WinCount count, int tests) {
        Optional<Comparison> paired = count.paired().filter(_ -> count.prompts() >= Contest.LEAST_PROMPTS);
        Status status = paired.filter(each -> each.verdict() != Comparison.Verdict.NO_DIFFERENCE)
                .filter(each -> tests == 1 || Comparison.holdsAmong(each.interval(), tests))
                .map(each -> Status.failedIf(each.difference() < 0)).orElse(Status.DOUBTFUL);
        return new Check(name.key(), Optional.empty(), status, true, claim,
                paired.map(each -> new RunVerdict.Change(Metric.PROMPTS_WON.key(), count.prompts(), 1 - count.rate(),
                        count.rate(), each.interval().low(), each.interval().high(), each.p())));
    }
}
