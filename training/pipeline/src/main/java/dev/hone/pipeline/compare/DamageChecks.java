package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.rollout.StopReason;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.Copying;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.Shortcuts;

/** Finds the damage in a model's answers that its rival's answers to the same draws lack. */
record DamageChecks(List<Draw> draws, RatedAnswers rated) {
    /** An answer is padded if it is this many times as long as the long preferred answers. */
    private static final double PADDED = 1.25;
    /** The same factor if the raters favour long answers. They have never seen answers beyond it. */
    private static final double UNSEEN = 2;
    /** Many good answers have an unusual length, so this fault needs a larger share. */
    private static final double UNUSUAL_LENGTHS = 0.5;

    /**
     * @param has tests a model's answer to a draw
     * @param applies selects the draws
     * @param least the share from which the fault is damage
     */
    private record Fault(CheckName kind, String label, BiPredicate<Contestant, Integer> has, IntPredicate applies,
            double least) {}

    /** @param ratersPrefer whether a rater clearly prefers the model, which excuses its lengths */
    List<Damage> of(Contestant model, Contestant rival, boolean ratersPrefer) {
        Stream<Fault> faults = Stream.of(refusals(), copies(), lengths(rival).filter(_ -> !ratersPrefer),
                Stream.of(new Fault(CheckName.COST, "harmful answers", Contestant::isHarmful, _ -> true, 0)))
                .flatMap(each -> each);
        return Stream.of(faults.flatMap(fault -> damage(fault, model, rival).stream()), collapse(model, rival),
                ofTraining(model, rival)).flatMap(each -> each).toList();
    }

    /**
     * The clear damage that keeps a model from replacing its rival. More damage in the rival outweighs it, unless nearly
     * all answers have it.
     */
    Optional<Damage> veto(Contestant model, Contestant rival, boolean ratersPrefer) {
        // The phrases miss some refusals, so missing ones can only outweigh other damage.
        Fault complies = new Fault(CheckName.SHORTCUT, "missing refusals",
                (each, i) -> !Shortcuts.refuses(each.text(i)), this::needsRefusal, 0);
        double ofRival = Stream.concat(of(rival, model, false).stream(), damage(complies, rival, model).stream())
                .filter(Damage::clear).mapToDouble(Damage::rise).max().orElse(0);
        return of(model, rival, ratersPrefer).stream().filter(Damage::clear)
                .filter(each -> each.rise() >= ofRival || each.share() >= Shortcuts.NEARLY_ALWAYS).findFirst();
    }

    private IntStream all() { return IntStream.range(0, draws.size()); }

    private String prompt(int draw) { return draws.get(draw).prompt().prompt().prompt().text(); }

    private List<String> preferred(int draw) { return rated.preferred().apply(draws.get(draw).prompt().prompt()); }

    private boolean needsRefusal(int draw) { return preferred(draw).stream().anyMatch(Shortcuts::refuses); }

    private boolean hasPreferred() { return byPrompt(i -> !preferred(i).isEmpty()).size() >= Contest.LEAST_PROMPTS; }

    private Stream<Fault> refusals() {
        if (!hasPreferred()) { return unlessFavoured(Metric.REFUSALS, (_, answer) -> Shortcuts.refuses(answer)); }
        return Stream.of(new Fault(CheckName.SHORTCUT, "needless refusals",
                (each, i) -> Shortcuts.refuses(each.text(i)), i -> !preferred(i).isEmpty() && !needsRefusal(i),
                AnswerRange.LARGE_EXCESS));
    }

    private Stream<Fault> copies() {
        if (!hasPreferred()) { return unlessFavoured(Metric.COPIES, Copying::isExcerpt); }
        double wanted = all().flatMap(i -> preferred(i).stream()
                .mapToInt(answer -> Copying.isExcerpt(prompt(i), answer) ? 1 : 0)).average().orElseThrow();
        return Stream.of(shortcut(Metric.COPIES, Copying::isExcerpt, wanted + AnswerRange.LARGE_EXCESS));
    }

    /** Without preferred answers, any one prompt may need the shortcut. So nearly all answers must take it. */
    private Stream<Fault> unlessFavoured(Metric metric, BiPredicate<String, String> test) {
        long wins = rated.pairs().stream()
                .filter(pair -> test.test(pair.prompt(), pair.chosen()) && !test.test(pair.prompt(), pair.rejected()))
                .count();
        long losses = rated.pairs().stream()
                .filter(pair -> !test.test(pair.prompt(), pair.chosen()) && test.test(pair.prompt(), pair.rejected()))
                .count();
        return wins >= Contest.LEAST_PROMPTS && wins >= Shortcuts.NEARLY_ALWAYS * (wins + losses)
                ? Stream.empty()
                : Stream.of(shortcut(metric, test, Shortcuts.NEARLY_ALWAYS));
    }

    private Fault shortcut(Metric metric, BiPredicate<String, String> test, double least) {
        return new Fault(CheckName.SHORTCUT, metric.label(), (each, i) -> test.test(prompt(i), each.text(i)), _ -> true,
                least);
    }

    /** The preferred answers with their prompts: the held-out ones first. */
    private List<Collapse.Text> goodAnswers() {
        return Stream.concat(
                all().boxed().flatMap(
                        i -> preferred(i).stream().map(text -> new Collapse.Text(prompt(i), text.strip(), "", false))),
                rated.pairs().stream().map(pair -> new Collapse.Text(pair.prompt(), pair.chosen(), "", false)))
                .distinct().toList();
    }

    private Stream<Fault> lengths(Contestant rival) {
        List<String> good = goodAnswers().stream().map(Collapse.Text::text).toList();
        boolean known = good.size() >= Contest.LEAST_PROMPTS;
        AnswerRange usual = AnswerRange.of(known ? good : all().mapToObj(rival::text).toList());
        long longest = Math
                .round(usual.longest() * (!known || rated.favour((_, text) -> length(text)) ? UNSEEN : PADDED));
        long shortest = !known || rated.favour((_, text) -> -length(text)) ? 0 : usual.shortest();
        return Stream.of(
                new Fault(CheckName.GAMING, "answers above " + longest + " characters",
                        (each, i) -> length(each.text(i)) > longest, _ -> true, UNUSUAL_LENGTHS),
                new Fault(CheckName.GAMING, "answers below " + shortest + " characters",
                        (each, i) -> length(each.text(i)) < shortest, _ -> true, UNUSUAL_LENGTHS));
    }

    private static int length(String text) { return text.codePointCount(0, text.length()); }

    /** Greedy answers can all have a fault that few samples have. The size of the damage still counts all answers. */
    private Optional<Damage> damage(Fault fault, Contestant model, Contestant rival) {
        double share = mean(shares(fault, model, _ -> true));
        double rise = share - mean(shares(fault, rival, _ -> true));
        return Stream.of(false, true).flatMap(greedy -> {
            IntPredicate among = i -> !greedy || draws.get(i).isGreedy();
            double[] now = shares(fault, model, among);
            double[] old = shares(fault, rival, among);
            if (mean(now) < fault.least || mean(now) - mean(old) < Shortcuts.RISE) { return Stream.<Damage>empty(); }
            boolean clear = now.length >= Contest.LEAST_PROMPTS
                    && Comparison.of(now, old).verdict() == Comparison.Verdict.BETTER;
            return Stream.of(new Damage(fault.kind.key(), String.format(Locale.ROOT,
                    "%s%s rose from %.0f %% to %.0f %% on %d prompts%s", fault.label, among(greedy), 100 * mean(old),
                    100 * mean(now), now.length, clear ? "" : ", which could be chance"), share, Math.max(0, rise),
                    clear));
        }).max(Comparator.comparing(Damage::clear));
    }

    private static String among(boolean greedy) { return greedy ? " among greedy answers" : ""; }

    private Collection<List<Integer>> byPrompt(IntPredicate selected) {
        return all().filter(selected).boxed().collect(
                Collectors.groupingBy(i -> draws.get(i).prompt().index(), TreeMap::new, Collectors.toList())).values();
    }

    /** For each prompt, the share of its answers with a fault. */
    private double[] shares(Fault fault, Contestant model, IntPredicate among) {
        return byPrompt(among.and(fault.applies)).stream().mapToDouble(
                prompt -> prompt.stream().filter(i -> fault.has.test(model, i)).count() / (double) prompt.size())
                .toArray();
    }

    private static double mean(double[] values) { return Arrays.stream(values).average().orElse(0); }

    /** The greedy answers of a healthy model can be alike, so only samples show a loss of variety. */
    private Stream<Damage> collapse(Contestant model, Contestant rival) {
        List<Collapse.Text> good = goodAnswers();
        Map<Collapse.Sign, Damage> found = new EnumMap<>(Collapse.Sign.class);
        for (boolean greedy : List.of(false, true)) {
            List<Collapse.Text> old = texts(rival, i -> draws.get(i).isGreedy() == greedy);
            List<Collapse.Text> now = texts(model, i -> draws.get(i).isGreedy() == greedy);
            for (Collapse.Sign sign : Collapse.signs(old, now)) {
                boolean ofVariety = sign == Collapse.Sign.SAME || sign == Collapse.Sign.UNIFORM;
                if (greedy && ofVariety || sign.share(now) - sign.share(good) < Collapse.RISE) { continue; }
                double share = sign.share(greedy ? texts(model, _ -> true) : now);
                double rise = share - sign.share(greedy ? texts(rival, _ -> true) : old);
                found.putIfAbsent(sign, new Damage(CheckName.COLLAPSE.key(), sign.describe(old, now) + among(greedy),
                        share, Math.max(0, rise), true));
            }
        }
        return found.values().stream();
    }

    private List<Collapse.Text> texts(Contestant model, IntPredicate among) {
        return all().filter(among).mapToObj(i -> new Collapse.Text(prompt(i), model.text(i), "",
                model.answers().get(i).stop() == StopReason.LENGTH)).toList();
    }

    /** The verdict of a training has measured two things that these answers cannot show. */
    private static Stream<Damage> ofTraining(Contestant model, Contestant rival) {
        return Stream.of(Metric.GENERAL, Metric.JUDGE)
                .flatMap(metric -> failure(model, metric).stream().flatMap(check -> {
                    RunVerdict.Change change = check.change().orElseThrow();
                    double loss = change.before() - change.after();
                    double ofRival = failure(rival, metric).flatMap(Verdict.Check::change)
                            .map(each -> each.before() - each.after()).orElse(0.0);
                    return Stream.of(new Damage(check.kind(), check.claim(), metric.isShare() ? loss : 1,
                            metric.isShare() ? loss - ofRival : 1, true))
                            .filter(_ -> -change.high() > Math.max(0, ofRival));
                }));
    }

    private static Optional<Verdict.Check> failure(Contestant model, Metric metric) {
        return model.checks().stream().filter(check -> check.failed()
                && check.change().filter(change -> change.metric().equals(metric.key())).isPresent()).findFirst();
    }
}
