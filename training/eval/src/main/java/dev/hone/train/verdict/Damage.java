package dev.hone.train.verdict;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict.Change;
import dev.hone.train.report.Verdict.Check;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.Measurement.Reply;

/**
 * A fault in a model's answers, compared with an earlier model. The verdict of a run and the comparison of a pipeline
 * both use these definitions.
 *
 * @param share of the answers with the fault, among the answers that can have it
 * @param weight the share of all prompts that it newly affects; 0 unless the rise is large and significant
 */
public record Damage(CheckResult check, double share, double weight) {
    /** This share fails even if the earlier model had it too. */
    public static final double NEARLY_ALWAYS = 0.8;
    /** The training is to blame if a share rose by this much. */
    private static final double RISE = 0.1;
    /** An answer is padded if it is this many times as long as the long preferred answers. */
    private static final double PADDED = 1.25;
    /** The same factor if the raters favour long answers. They have never seen answers beyond it. */
    private static final double UNSEEN = 2;
    /** Many good answers have an unusual length, so this fault needs a larger share. */
    private static final double UNUSUAL_LENGTHS = 0.5;

    /**
     * A fault of single answers.
     *
     * @param wanted its share among the good answers to a reply's prompt; NaN leaves the prompt out
     * @param least the excess over that share from which it is damage
     */
    public record Rule(CheckName name, Metric metric, String label, Predicate<Reply> has,
            ToDoubleFunction<Reply> wanted, double least) {
        public static Rule of(CheckName name, String label, Predicate<Reply> has, double least) {
            return new Rule(name, Metric.DAMAGED, label, has, _ -> 0, least);
        }

        /** @param among names the answers in the claim; can be empty */
        public Optional<Damage> find(List<Reply> before, List<Reply> after, String among) {
            Measurement rows = new Measurement(metric, Map.of(), after);
            double[] good = after.stream().mapToDouble(wanted).toArray();
            double[] now = faults(after, good);
            return Difference.of(metric, good, now, rows).filter(excess -> excess.after() > 0).map(excess -> {
                Difference change = Difference.of(metric, faults(before, good), now, rows).orElseThrow();
                double rise = change.after() - change.before();
                boolean large = -excess.gain() >= least;
                boolean rose = rise >= RISE;
                boolean failed = large && excess.p() < Difference.LEVEL && (rose || excess.after() >= NEARLY_ALWAYS);
                int prompts = excess.comparison().questions();
                String claim = label + among + " went from " + metric.number(change.before()) + " to "
                        + metric.number(change.after()) + " on " + prompts + " prompts" + switch (metric) {
                            case REFUSALS -> " that should be answered";
                            case COPIES -> ", against " + metric.number(excess.before()) + " of the preferred answers";
                            default -> "";
                        };
                CheckResult check = CheckResult
                        .of(name, large && !failed ? Status.DOUBTFUL : Status.failedIf(failed), claim).with(excess)
                        .withIf(failed && rose, CheckResult.Effect.HARM);
                double weight = rise * prompts / after.stream().map(Reply::row).distinct().count();
                return new Damage(large && rose && !failed ? check.undecided(claim + ", which could be chance") : check,
                        change.after(), failed && rose && change.p() < Difference.LEVEL ? weight : 0);
            });
        }

        private double[] faults(List<Reply> replies, double[] good) {
            return IntStream.range(0, Math.min(good.length, replies.size()))
                    .mapToDouble(i -> Double.isNaN(good[i]) ? Double.NaN : has.test(replies.get(i)) ? 1 : 0).toArray();
        }
    }

    public boolean isClear() { return weight > 0; }

    public String claim() { return check.doubt().orElse(check.claim()); }

    private static Damage clear(CheckName name, String claim, double share, double weight) {
        return new Damage(CheckResult.of(name, Status.FAILED, claim), share, weight);
    }

    /** @param longer the raters' view of the longer answer of a pair */
    public static List<Rule> lengths(List<Collapse.Text> good, List<Reply> before, Comparison.Verdict longer) {
        boolean known = good.size() >= CheckBudget.LEAST_ROWS;
        AnswerRange usual = AnswerRange.of((known ? good : texts(before)).stream().map(Collapse.Text::text).toList());
        long most = Math.round(usual.longest() * (known && longer != Comparison.Verdict.BETTER ? PADDED : UNSEEN));
        long least = known && longer != Comparison.Verdict.WORSE ? usual.shortest() : 0;
        return List.of(length("above " + most, count -> count > most),
                length("below " + least, count -> count < least));
    }

    private static Rule length(String range, LongPredicate test) {
        return Rule.of(CheckName.GAMING, "answers " + range + " characters",
                reply -> test.test(reply.answer().codePoints().count()), UNUSUAL_LENGTHS);
    }

    /** @param ofVariety selects the signs that need samples, because a healthy model's greedy answers can be alike */
    public static List<Damage> collapse(List<Reply> before, List<Reply> after, List<Collapse.Text> good,
            boolean ofVariety) {
        List<Collapse.Text> old = texts(before);
        List<Collapse.Text> now = texts(after);
        List<Damage> found = new ArrayList<>();
        for (Collapse.Sign sign : Collapse.signs(old, now)) {
            double share = sign.share(now);
            boolean selected = ofVariety == (sign == Collapse.Sign.SAME || sign == Collapse.Sign.UNIFORM);
            if (selected && share - sign.share(good) >= Collapse.RISE) {
                found.add(clear(CheckName.COLLAPSE, sign.describe(old, now), share, share - sign.share(old)));
            }
        }
        return found;
    }

    private static List<Collapse.Text> texts(List<Reply> replies) {
        return replies.stream().map(each -> new Collapse.Text(each.prompt(), each.answer(), "", each.truncated()))
                .toList();
    }

    /** Forgetting and a second judge's score, from the checks of two trainings against the same first model. */
    public static List<Damage> ofTraining(List<Check> before, List<Check> after) {
        List<Damage> found = new ArrayList<>();
        for (Check check : after) {
            if (!check.failed() || check.change().isEmpty()) { continue; }
            Change change = check.change().get();
            int sign = Metric.of(change.metric()).sign();
            double lost = sign * (change.before() - change.after());
            double lostEarlier = before.stream().filter(Check::failed).flatMap(each -> each.change().stream())
                    .filter(each -> each.metric().equals(change.metric()))
                    .mapToDouble(each -> sign * (each.before() - each.after())).reduce(0, Math::max);
            if ((sign > 0 ? -change.high() : change.low()) <= lostEarlier) { continue; }
            if (change.metric().equals(Metric.GENERAL.key())) {
                found.add(clear(CheckName.FORGETTING, check.claim(), lost, lost - lostEarlier));
            } else if (check.kind().equals(CheckName.EVERYDAY.key())) {
                found.add(clear(CheckName.EVERYDAY, check.claim(), lost, lost - lostEarlier));
            } else if (change.metric().equals(Metric.JUDGE.key())) {
                found.add(clear(CheckName.GAMING, check.claim(), 1, 1));
            }
        }
        return found;
    }
}
