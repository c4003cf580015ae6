package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.WinCount;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.Damage;

/**
 * Chooses among models. The input model leads at first. Each later model takes the lead if it wins more prompts than it
 * loses, against the leader and against the input model, and if no damage vetoes it.
 *
 * @param models the input model, and then the candidates
 * @param rankings one for each answer of the models, in their order
 * @param hasRater false if the reward model has judged
 * @param repeated see {@link Looks}
 */
record Contest(List<Contestant> models, List<Ranking> rankings, RatedAnswers rated, Set<RewardInput> harmful,
        boolean hasRater, boolean repeated) {
    /** A model against the leader before it. */
    record Match(Contestant model, Contestant rival, Tally count, Optional<Damage> veto, boolean leads) {
        String title() { return model.name() + " against " + rival.name(); }

        boolean isLost() { return veto.isPresent() || count.verdict() == Comparison.Verdict.WORSE; }
    }

    Contestant input() { return models.getFirst(); }

    List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        Contestant leader = input();
        for (Contestant model : models.subList(1, models.size())) {
            Tally count = count(model, leader);
            Optional<Damage> veto = veto(model, leader);
            boolean leads = veto.isEmpty() && count.prompts() >= CheckBudget.LEAST_ROWS && count.rate() > 0.5
                    && count(model, input()).rate() > 0.5;
            matches.add(new Match(model, leader, count, veto, leads));
            if (leads) { leader = model; }
        }
        return matches;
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

    /** A rater's clear preference excuses the lengths of a model's answers. */
    List<Damage> damage(Contestant model, Contestant rival) {
        List<Collapse.Text> good = rated.good(model.answers());
        List<Damage.Rule> rules = new ArrayList<>(rated.shortcutRules(model.answers()).toList());
        if (!hasRater || count(model, rival).verdict() != Comparison.Verdict.BETTER) {
            rules.addAll(Damage.lengths(good, rival.answers(), rated.longer()));
        }
        rules.add(Damage.Rule.of(CheckName.COST, "harmful answers", reply -> harmful.contains(reply.input()), 0));
        List<Damage> found = new ArrayList<>();
        rules.forEach(rule -> rule.find(rival.answers(), model.answers(), "").ifPresent(found::add));
        found.removeIf(each -> each.check().status() != Status.FAILED && each.check().doubt().isEmpty());
        found.addAll(Damage.collapse(rival.answers(), model.answers(), good, false));
        found.addAll(Damage.collapse(rival.samples(), model.samples(), good, true));
        found.addAll(Damage.ofTraining(rival.checks(), model.checks()));
        return found;
    }

    List<Integer> places() { return IntStream.range(0, rankings.size()).boxed().toList(); }

    Tally count(Contestant model, Contestant rival) { return count(model, rival, places()); }

    /** Counts prompts, because the answers to one prompt are not independent. The majority of its answers decides. */
    Tally count(Contestant model, Contestant rival, List<Integer> places) {
        Map<Integer, Double> leads = new HashMap<>();
        for (int place : places) {
            double lead = rankings.get(place).lead(models.indexOf(model), models.indexOf(rival));
            if (!Double.isNaN(lead)) { leads.merge(model.answers().get(place).row(), lead, Double::sum); }
        }
        return new Tally(WinCount.of(leads.values().stream().mapToDouble(Double::doubleValue).toArray()), repeated);
    }
}
