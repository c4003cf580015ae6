package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.WinCount;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.pipeline.rater.AnswerSampler.Draw;

/**
 * Chooses among models. The input model leads at first. Each later model takes the lead if it wins more prompts than it
 * loses, against the leader and against the input model, and if no damage vetoes it.
 *
 * @param models the input model, and then the candidates
 * @param rankings of the rated draws, with the answers in the order of the models
 * @param hasRater false if the reward model has judged
 */
record Contest(List<Contestant> models, Map<Draw, Ranking> rankings, DamageChecks damage, boolean hasRater) {
    /** Fewer prompts give no decision. */
    static final int LEAST_PROMPTS = 6;

    /** A model against the leader before it. */
    record Match(Contestant model, Contestant rival, WinCount count, Optional<Damage> veto, boolean leads) {
        String title() { return model.name() + " against " + rival.name(); }
    }

    Contestant input() { return models.getFirst(); }

    List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        Contestant leader = input();
        for (Contestant model : models.subList(1, models.size())) {
            WinCount count = count(model, leader);
            Optional<Damage> veto = damage.veto(model, leader, ratersPrefer(count));
            boolean leads = veto.isEmpty() && count.rate() > 0.5 && count(model, input()).rate() > 0.5;
            matches.add(new Match(model, leader, count, veto, leads));
            if (leads) { leader = model; }
        }
        return matches;
    }

    List<Damage> damage(Contestant model, Contestant rival) {
        return damage.of(model, rival, ratersPrefer(count(model, rival)));
    }

    private boolean ratersPrefer(WinCount count) { return hasRater && count.verdict() == Comparison.Verdict.BETTER; }

    WinCount count(Contestant model, Contestant rival) { return count(model, rival, rankings.keySet()); }

    /** Counts prompts, because the answers to one prompt are not independent. The majority of its draws decides each. */
    WinCount count(Contestant model, Contestant rival, Collection<Draw> draws) {
        int first = models.indexOf(model);
        int second = models.indexOf(rival);
        Map<Integer, Double> leads = new HashMap<>();
        for (Draw draw : draws) {
            double lead = Objects.requireNonNull(rankings.get(draw)).lead(first, second);
            if (!Double.isNaN(lead)) { leads.merge(draw.prompt().index(), lead, Double::sum); }
        }
        return WinCount.of(leads.values().stream().mapToDouble(Double::doubleValue).toArray());
    }
}
