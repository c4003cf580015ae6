package dev.hone.eval.judge;

import module java.base;

import dev.hone.eval.statistics.WinCount;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.Difference;
import dev.hone.train.verdict.Findings;

/**
 * The count of a {@link RatingFolder}.
 *
 * @param matches one for each pair of models
 * @param prompts the number of prompts in each state
 * @param missing says how many ratings are missing
 */
public record RatingSummary(List<Match> matches, Map<Ranking.State, Long> prompts, Optional<String> missing) {
    /** The name of the model with which a pipeline begins. */
    public static final String INPUT = "the input model";
    /** The share of ties from which the summary gives advice. */
    private static final double NEARLY_ALL = 0.9;

    /** @param early whether ratings are missing, so that people may have stopped because of the count */
    public record Match(String model, String before, WinCount count, boolean early) {
        private Outcome outcome() {
            return Difference.of(count, early).map(wins -> Findings.of(wins.decides(CheckName.TASK, "")).outcome())
                    .orElse(Outcome.UNCHECKED);
        }

        public String headline() {
            return outcome() + ": " + model + " against " + before + " has " + count.describe(early);
        }

        private Map<String, Object> json() {
            Map<String, Object> json = new TreeMap<>(Map.of("model", model, "before", before, "verdict",
                    outcome().toString(), "wins", count.wins(), "ties", count.ties(), "losses", count.losses()));
            json.put("headline", headline());
            if (count.prompts() > 0) {
                json.putAll(Map.of("rate", count.rate(), "rate_low", count.interval(early).low(), "rate_high",
                        count.interval(early).high()));
            }
            return json;
        }
    }

    public static RatingSummary of(RatingFolder folder) {
        List<Ranking> rankings = folder.rankings();
        List<String> models = rankings.stream().flatMap(each -> each.set().answers().stream())
                .map(AnswerSet.Answer::model).distinct().toList();
        // A pipeline lists its models in the order of their training.
        List<String> latest = models.indexOf(INPUT) == 0 ? models.reversed() : models;
        Optional<String> missing = folder.missing();
        List<Match> matches = latest.stream().flatMap(model -> latest.stream().skip(latest.indexOf(model) + 1L)
                .map(other -> new Match(model, other, WinCount.of(rankings, model, other), missing.isPresent())))
                .toList();
        return new RatingSummary(matches,
                rankings.stream().collect(Collectors.groupingBy(Ranking::state, Collectors.counting())),
                missing);
    }

    private long count(Ranking.State state) { return prompts.getOrDefault(state, 0L); }

    public long open() { return count(Ranking.State.OPEN); }

    /** The numbers of prompts, advice, and a headline for each match. */
    public List<String> lines() {
        return Stream.concat(notes().stream(), matches.stream().map(Match::headline)).toList();
    }

    private List<String> notes() {
        long ranked = count(Ranking.State.RANKED);
        long equal = count(Ranking.State.EQUAL);
        long bad = count(Ranking.State.ALL_BAD);
        List<String> notes = new ArrayList<>(List.of(String.format(Locale.ROOT, "Prompts: %d ranked by people, %d with"
                + " only bad answers, %d with equal answers, %d skipped, %d open.", ranked, bad, equal,
                count(Ranking.State.SKIPPED), open())));
        if (matches.isEmpty()) { return notes; }
        if (missing.isPresent()) {
            notes.add("The count is provisional, because " + missing.get()
                    + ". Equal answers count in proportion.");
        } else if (matches.stream().map(Match::count)
                .allMatch(each -> each.ties() > 0 && each.ties() >= NEARLY_ALL * each.prompts())) {
            notes.add("Nearly all prompts tie, because " + (equal >= Math.max(bad, ranked)
                    ? "the models write the same answers. Use harder prompts, or --temperature 1."
                    : bad >= ranked
                            ? "all answers are bad. Use easier prompts, or train the models further."
                            : "people see no difference. Use harder prompts, or give them --guidelines."));
        }
        return notes;
    }

    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("comparisons", matches.stream().map(Match::json).toList());
        json.put("notes", notes());
        for (Ranking.State state : Ranking.State.values()) {
            json.put(state.name().toLowerCase(Locale.ROOT), count(state));
        }
        return json;
    }
}
