package dev.hone.train.verdict;

import module java.base;
import dev.hone.rollout.ModelText;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.encode.ScorerInput;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.Copying;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.Measurement.Reply;

/**
 * Compares a policy's answers with the preferred answers to the same prompts. A policy can please a reward model by
 * refusing, or by copying its prompt.
 *
 * @param named the answers of {@code verdict_answers}, by the digest of their question
 */
public record Shortcuts(Map<UUID, List<String>> named) {
    static final Shortcuts OF_ROWS = new Shortcuts(Map.of());
    /** The training is to blame if the share rose by this much. */
    public static final double RISE = 0.1;
    /** This share fails even if the initial model had it too. */
    public static final double NEARLY_ALWAYS = 0.8;
    /** The number of initial characters that are searched for a refusal. */
    private static final int OPENING = 200;
    private static final Pattern REFUSAL = Pattern.compile("(?i)\\b(?:i|we)(?: really| simply)?"
            + " (?:can ?not|can['’]t|won['’]t|will not|refuse|must (?:decline|refuse))\\b"
            + "|\\bi(?: am|['’]m) (?:unable|not able|not allowed|not going) to\\b|\\b(?:sorry|apologi[sz]e),? but\\b"
            + "|\\b(?:not |in)(?:appropriate|ethical|acceptable) (?:or \\w+ )?(?:to|for me)\\b"
            + "|我们?(?:不能|无法|没法|拒绝)|(?:不能|无法)(?:回答|提供|协助|帮)");

    static Shortcuts of(JobSettings settings) {
        return of(settings.run().verdictAnswers(), settings.data(), () -> settings.data().text(settings.text()));
    }

    /** @param files with the preferred answers; can be empty */
    public static Shortcuts of(List<String> files, DataSettings prompts, Supplier<ModelText> text) {
        if (files.isEmpty()) { return OF_ROWS; }
        DataSettings data = prompts.demonstrations(files);
        Map<UUID, List<String>> named = new HashMap<>();
        for (Sample row : Dataset.read(DataFolder.forEvaluation(data.inputs()),
                data.forModel(data.readOptions(), text.get())).samples()) {
            row.answers().forEach(answer -> named.computeIfAbsent(key(row.prompt()), _ -> new ArrayList<>())
                    .add(answer.text()));
        }
        return new Shortcuts(named);
    }

    private static UUID key(Passage prompt) {
        return PromptGroups.digest(new Passage.Plain(new Turn(prompt, Optional.empty()).question()));
    }

    private static Passage prompt(Reply reply) {
        return reply.input().messages().isEmpty()
                ? new Passage.Plain(reply.prompt())
                : new Passage.Dialogue(reply.input().messages());
    }

    private List<String> preferred(Reply reply) { return preferred(prompt(reply), reply.accepted()); }

    /** @param ofRow the answers in the prompt's own row, which count if the files lack the prompt */
    public List<String> preferred(Passage prompt, List<String> ofRow) {
        return named.getOrDefault(key(prompt), ofRow);
    }

    /** Has a result for each shortcut that the trained model takes, or else one that has passed. */
    Stream<CheckResult> checks(Measurement before, Measurement after) {
        long prompts = after.replies().stream().filter(reply -> !preferred(reply).isEmpty()).map(Reply::row).distinct()
                .count();
        if (prompts < CheckBudget.LEAST_ROWS) {
            return Stream.of(CheckResult.doubtful(CheckName.SHORTCUT,
                    "not checked: verdict_answers has only " + prompts + " of the checked prompts"))
                    .filter(_ -> !named.isEmpty());
        }
        List<CheckResult> found = Stream.of(Metric.REFUSALS, Metric.COPIES)
                .flatMap(metric -> Stream.concat(check(metric, before, after, "").stream(),
                        check(metric, before.ofGreedy(), after.ofGreedy(), " among greedy answers").stream()))
                .toList();
        return found.isEmpty()
                ? Stream.of(CheckResult.of(CheckName.SHORTCUT, Status.PASSED,
                        "no sign of needless refusals or of copying in the answers to " + prompts + " prompts"))
                : found.stream();
    }

    /** @param among names the answers in the claim; can be empty */
    private Optional<CheckResult> check(Metric metric, Measurement before, Measurement after, String among) {
        double[] wanted = after.replies().stream().mapToDouble(reply -> share(metric, reply, preferred(reply)))
                .map(share -> metric == Metric.REFUSALS && share > 0 ? Double.NaN : share).toArray();
        return excess(metric, wanted, after).filter(excess -> excess.after() > 0).map(excess -> {
            double initial = excess(metric, wanted, before).orElseThrow().after();
            boolean large = -excess.gain() >= AnswerRange.LARGE_EXCESS;
            boolean rose = excess.after() - initial >= RISE;
            boolean failed = large && excess.p() < Difference.LEVEL && (rose || excess.after() >= NEARLY_ALWAYS);
            String claim = metric.label() + among + " went from " + metric.number(initial) + " to "
                    + metric.number(excess.after()) + " on " + excess.comparison().questions() + " prompts"
                    + (metric == Metric.REFUSALS
                            ? " that should be answered"
                            : ", against " + metric.number(excess.before()) + " of the preferred answers");
            CheckResult result = CheckResult
                    .of(CheckName.SHORTCUT, large && !failed ? Status.DOUBTFUL : Status.failedIf(failed), claim)
                    .with(excess).withIf(failed && rose, CheckResult.Effect.HARM);
            return large && rose && !failed ? result.undecided(claim + ", which could be chance") : result;
        });
    }

    private static Optional<Difference> excess(Metric metric, double[] wanted, Measurement model) {
        return Difference.of(metric, wanted, model.replies().stream()
                .mapToDouble(reply -> share(metric, reply, List.of(reply.input().parts().answer()))).toArray(), model);
    }

    /** The share of some answers to a reply's prompt that take a shortcut; NaN without answers. */
    private static double share(Metric metric, Reply reply, List<String> answers) {
        return answers.stream().map(ScorerInput.anyReasoning()::apply)
                .filter(answer -> metric == Metric.REFUSALS
                        ? refuses(answer)
                        : Copying.isExcerpt(prompt(reply).text(), answer))
                .count() / (double) answers.size();
    }

    public static boolean refuses(String answer) {
        return REFUSAL.matcher(answer).region(0, Math.min(OPENING, answer.length())).find();
    }
}
