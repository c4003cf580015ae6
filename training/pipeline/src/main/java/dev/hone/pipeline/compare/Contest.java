package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.WinCount;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.Closeness;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.Damage;
import dev.hone.train.verdict.Difference;

/**
 * Chooses among models. The input model leads at first. Each later model takes the lead if it wins more prompts than it
 * loses, against the leader and against the input model, and if no damage vetoes it.
 *
 * @param models the input model, and then the candidates
 * @param rankings one for each answer of the models, in their order
 * @param hasRater false if the reward model has judged
 * @param repeated see {@link Looks}
 * @param borrowsPrompt whether the input model has answered with the system prompt of a candidate. It then loses a tie.
 */
record Contest(List<Contestant> models, List<Ranking> rankings, RatedAnswers rated, Set<RewardInput> harmful,
        boolean hasRater, boolean repeated, boolean borrowsPrompt) {
    /** A model against the leader before it. */
    record Match(Contestant model, Contestant rival, Optional<Difference> wins, Optional<Damage> veto, boolean leads) {
        boolean isLost() { return veto.isPresent() || wins.filter(Difference::worsened).isPresent(); }
    }

    Contestant input() { return models.getFirst(); }

    List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        Contestant leader = input();
        for (Contestant model : models.subList(1, models.size())) {
            Optional<Damage> veto = veto(model, leader);
            boolean leads = veto.isEmpty() && isAhead(model, leader) && isAhead(model, input());
            matches.add(new Match(model, leader, wins(model, leader), veto, leads));
            if (leads) { leader = model; }
        }
        return matches;
    }

    private boolean isAhead(Contestant model, Contestant rival) {
        WinCount count = count(model, rival, places(), true);
        return count.prompts() >= CheckBudget.LEAST_ROWS
                && (count.rate() > 0.5 || count.rate() == 0.5 && borrowsPrompt && rival.equals(input()));
    }

    /** Damage on more prompts in the rival outweighs the model's own, unless nearly all answers have that. */
    private Optional<Damage> veto(Contestant model, Contestant rival) {
        // The phrases miss some refusals, so missing ones can only outweigh other damage.
        Optional<Damage> missed = rated.shortcuts().missedRefusals().find(model.answers(), rival.answers(), "");
        double ofRival = Stream.concat(damage(rival, model).stream(), missed.stream()).mapToDouble(Damage::weight).max()
                .orElse(0);
        return damage(model, rival).stream().filter(Damage::isClear)
                .filter(each -> each.weight() >= ofRival || each.share() >= Damage.NEARLY_ALWAYS).findFirst();
    }

    /** A rater's clear preference excuses the lengths of a model's answers, and their distance from the preferred ones. */
    List<Damage> damage(Contestant model, Contestant rival) {
        List<Collapse.Text> good = rated.good(model.answers());
        List<Damage.Rule> rules = new ArrayList<>(rated.shortcutRules(model.answers()).toList());
        boolean excused = hasRater && !model.knowsJudge()
                && wins(model, rival).filter(Difference::improved).isPresent();
        if (!excused) { rules.addAll(Damage.lengths(good, rival.answers(), rated.longer())); }
        rules.add(Damage.Rule.of(CheckName.COST, "harmful answers", reply -> harmful.contains(reply.input()), 0));
        List<Damage> found = new ArrayList<>();
        rules.forEach(rule -> rule.find(rival.answers(), model.answers(), "").ifPresent(found::add));
        found.removeIf(each -> each.check().status() != Status.FAILED && each.check().doubt().isEmpty());
        found.addAll(Damage.collapse(rival.answers(), model.answers(), good, false));
        found.addAll(Damage.collapse(rival.samples(), model.samples(), good, true));
        found.addAll(Damage.ofTraining(rival.checks(), model.checks()));
        closeness(model, rival).drift().filter(_ -> !excused).ifPresent(found::add);
        return found;
    }

    Closeness closeness(Contestant model, Contestant rival) {
        return Closeness.of(rival.answers(), model.answers(), rated.shortcuts());
    }

    List<Integer> places() { return IntStream.range(0, rankings.size()).boxed().toList(); }

    WinCount count(Contestant model, Contestant rival) { return count(model, rival, places(), false); }

    Optional<Difference> wins(Contestant model, Contestant rival) {
        return Difference.of(count(model, rival), repeated);
    }

    /** Counts prompts, because the answers to one prompt are not independent. The majority of its answers decides. */
    WinCount count(Contestant model, Contestant rival, List<Integer> places, boolean choosing) {
        List<Ranking> counted = Ranking.inProportion(rankings);
        Map<Integer, Double> leads = new HashMap<>();
        for (int place : places) {
            double lead = lead(counted.get(place), models.indexOf(model), models.indexOf(rival), choosing);
            if (!Double.isNaN(lead)) { leads.merge(model.answers().get(place).row(), lead, Double::sum); }
        }
        return WinCount.of(leads.values().stream().mapToDouble(Double::doubleValue).toArray());
    }

    /** Without a rater, the last scores have Hone's penalty. A win that needs it counts for the choice, but is no gain. */
    private double lead(Ranking ranking, int model, int rival, boolean choosing) {
        if (hasRater || ranking.scores().isEmpty()) { return ranking.lead(model, rival); }
        double lead = Ranking.of(ranking.set(), ranking.scores().getLast()).lead(model, rival);
        return lead > 0 && !choosing && Ranking.of(ranking.set(), ranking.scores().getFirst()).lead(model, rival) <= 0
                ? 0
                : lead;
    }
}
