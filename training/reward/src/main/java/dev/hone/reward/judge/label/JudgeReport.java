package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.reward.judge.chat.PairVerdict;
import dev.hone.reward.judge.label.Agreement.Rated;
import dev.hone.text.Message;

/** The test of a judge: its agreement with given labels, that of the longer answer, and the effect of the order. */
final class JudgeReport {
    /** Maximum number of single answers to compare with each other, enough for a stable agreement. */
    private static final int COMPARED = 2000;
    /** Fewer prompts give no reliable standard error. */
    private static final int LEAST_PROMPTS = 20;

    private final Map<List<Message>, List<List<Rated>>> byPrompt = new LinkedHashMap<>();
    private final List<Rated> singles = new ArrayList<>();
    private long compared;
    private long changed;

    void add(List<Message> prompt, List<Rated> answers) {
        if (answers.size() > 1) {
            byPrompt.computeIfAbsent(prompt, _ -> new ArrayList<>()).add(answers);
        } else if (singles.size() < COMPARED) { singles.addAll(answers); }
    }

    void add(PairVerdict verdict) {
        if (!verdict.votes().isEmpty()) { compared++; }
        if (verdict.dependsOnOrder()) { changed++; }
    }

    /** Empty if the data has no labels. */
    Optional<Agreement> agreement() {
        return Optional.of(agreement(Rated::judged)).filter(agreement -> agreement.pairs() > 0);
    }

    private Agreement agreement(ToDoubleFunction<Rated> judge) {
        return Agreement.of(
                Stream.concat(byPrompt.values().stream().flatMap(List::stream), Stream.of(singles)).toList(), judge);
    }

    /** @param preferences false if the labels only tell which model wrote an answer, so that they test no judge */
    List<Notice> notices(boolean preferences) {
        List<Notice> notices = new ArrayList<>();
        agreement().ifPresent(judge -> {
            notices.add(Notice.info(String.format(Locale.ROOT, "agreement with the labels in the data: %s of %,d pairs"
                    + " of answers in the same order; ties of the judge (%s) count half", percent(judge.share()),
                    judge.pairs(), percent(judge.ties()))));
            Agreement written = agreement(Rated::written);
            if (!written.equals(judge)) {
                notices.add(Notice.info("its written verdicts, without probabilities: " + percent(written.share())));
            }
            if (preferences) { notices.add(againstLength(judge)); }
        });
        if (compared > 0) {
            notices.add(Notice.info(String.format(Locale.ROOT, "the order of the answers changed the verdict in %s of"
                    + " %,d pairs", percent((double) changed / compared), compared)));
        }
        return notices;
    }

    private Notice againstLength(Agreement judge) {
        double longer = agreement(Rated::length).share();
        String baseline = "always choosing the longer answer agrees in " + percent(longer);
        if (judge.share() <= Math.max(longer, 0.5)) {
            return Notice.warning("judge",
                    baseline + ". The judge is not ahead of " + (longer < 0.5 ? "a coin" : "that")
                            + ": try a larger model or other criteria");
        }
        // If people prefer short answers, a coin is the stronger rival.
        OptionalDouble error = errorOfLead(longer < 0.5 ? _ -> 0 : Rated::length);
        if (error.isEmpty()) { return Notice.info(baseline + "; too few prompts have pairs to rule out chance"); }
        double lead = judge.share() - Math.max(longer, 0.5);
        String text = String.format(Locale.ROOT, "%s. The judge is ahead of %s by %.1f ± %.1f points", baseline,
                longer < 0.5 ? "a coin" : "that", 100 * lead, 200 * error.getAsDouble());
        return lead > 2 * error.getAsDouble()
                ? Notice.info(text)
                : Notice.warning("judge", text + ", which can be chance: test it on more pairs");
    }

    /** The standard error of the judge's lead. Prompts are the units, because their pairs often share answers. */
    private OptionalDouble errorOfLead(ToDoubleFunction<Rated> rival) {
        Agreement all = agreement(Rated::judged);
        double lead = all.share() - agreement(rival).share();
        double[] residuals = byPrompt.values().stream().mapToDouble(groups -> {
            Agreement judge = Agreement.of(groups, Rated::judged);
            return judge.pairs() * (judge.share() - Agreement.of(groups, rival).share() - lead);
        }).filter(Double::isFinite).toArray();
        return residuals.length < LEAST_PROMPTS || singles.size() > 1
                ? OptionalDouble.empty()
                : OptionalDouble.of(Math.sqrt(Arrays.stream(residuals).map(each -> each * each).sum()) / all.pairs());
    }

    private static String percent(double share) { return String.format(Locale.ROOT, "%.1f %%", 100 * share); }
}
