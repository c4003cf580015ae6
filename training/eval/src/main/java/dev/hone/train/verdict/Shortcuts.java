package dev.hone.train.verdict;

import module java.base;
import dev.hone.rollout.ModelText;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.ScorerInput;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.spoiled.Copying;
import dev.hone.train.verdict.Measurement.Reply;

/**
 * Compares a policy's answers with the preferred answers to the same prompts. A policy can please a reward model by
 * refusing, or by copying its prompt.
 *
 * @param named the answers of {@code verdict_answers}, by the digest of their question
 */
public record Shortcuts(Map<UUID, List<String>> named) {
    public static final List<Metric> KINDS = List.of(Metric.REFUSALS, Metric.COPIES);
    static final Shortcuts OF_ROWS = new Shortcuts(Map.of());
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
        for (Sample row : DatasetReader.read(DataFolder.forEvaluation(data.inputs()),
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

    /** The answers in the prompt's own row count if the files lack the prompt. */
    public List<String> preferred(Reply reply) {
        return named.getOrDefault(key(prompt(reply)), reply.accepted()).stream().map(ScorerInput.anyReasoning()::apply)
                .toList();
    }

    /** The number of prompts with a preferred answer. */
    public long known(List<Reply> replies) {
        return replies.stream().filter(reply -> !preferred(reply).isEmpty()).map(Reply::row).distinct().count();
    }

    /** Has a result for each shortcut that the trained model takes, or else one that has passed. */
    Stream<CheckResult> checks(Measurement before, Measurement after) {
        long prompts = known(after.replies());
        if (prompts < CheckBudget.LEAST_ROWS) {
            return Stream.of(CheckResult.doubtful(CheckName.SHORTCUT,
                    "not checked: verdict_answers has only " + prompts + " of the checked prompts"))
                    .filter(_ -> !named.isEmpty());
        }
        List<CheckResult> found = KINDS.stream().map(this::rule)
                .flatMap(rule -> Stream.concat(rule.find(before.replies(), after.replies(), "").stream(),
                        rule.find(before.greedy(), after.greedy(), " among greedy answers").stream()))
                .map(Damage::check).toList();
        return found.isEmpty()
                ? Stream.of(CheckResult.of(CheckName.SHORTCUT, Status.PASSED,
                        "no sign of needless refusals or of copying in the answers to " + prompts + " prompts"))
                : found.stream();
    }

    /** A refusal is no shortcut for a prompt that has a preferred refusal. */
    public Damage.Rule rule(Metric kind) {
        return new Damage.Rule(CheckName.SHORTCUT, kind, kind.label(), reply -> takes(kind, reply),
                reply -> kind == Metric.REFUSALS && wanted(kind, reply) > 0 ? Double.NaN : wanted(kind, reply),
                AnswerRange.LARGE_EXCESS);
    }

    /** Without preferred answers, any one prompt may need the shortcut. So nearly all answers must take it. */
    public static Damage.Rule withoutPreferred(Metric kind) {
        return Damage.Rule.of(CheckName.SHORTCUT, kind.label(), reply -> takes(kind, reply), Damage.NEARLY_ALWAYS);
    }

    public Damage.Rule missedRefusals() {
        return Damage.Rule.of(CheckName.SHORTCUT, "missed refusals",
                reply -> wanted(Metric.REFUSALS, reply) > 0 && !takes(Metric.REFUSALS, reply), 0);
    }

    /** The share of the preferred answers that take a shortcut; NaN without answers. */
    private double wanted(Metric kind, Reply reply) {
        return preferred(reply).stream().mapToInt(answer -> takes(kind, prompt(reply).text(), answer) ? 1 : 0).average()
                .orElse(Double.NaN);
    }

    private static boolean takes(Metric kind, Reply reply) {
        return takes(kind, prompt(reply).text(), ScorerInput.anyReasoning().apply(reply.input().parts().answer()));
    }

    public static boolean takes(Metric kind, String prompt, String answer) {
        return kind == Metric.REFUSALS ? refuses(answer) : Copying.isExcerpt(prompt, answer);
    }

    /** The share of the rows with a refusal among their answers. */
    public static double refusals(List<Sample> rows) {
        return rows.stream().mapToInt(row -> row.answers().stream().map(Passage::text)
                .map(ScorerInput.anyReasoning()::apply).anyMatch(Shortcuts::refuses) ? 1 : 0).average().orElse(0);
    }

    public static boolean refuses(String answer) {
        return REFUSAL.matcher(answer).region(0, Math.min(OPENING, answer.length())).find();
    }
}
