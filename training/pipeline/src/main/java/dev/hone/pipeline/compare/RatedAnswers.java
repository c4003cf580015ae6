package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.WinCount;
import dev.hone.rollout.ModelText;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.Shortcuts;

/**
 * The answers that raters have judged before a comparison. They tell damage from a change that the raters want.
 *
 * @param preferred gives the preferred answers to a held-out prompt
 * @param pairs a selection of the training pairs
 */
record RatedAnswers(Function<Sample, List<String>> preferred, List<Pair> pairs) {
    private static final long MOST_CHARACTERS = 5_000_000;

    record Pair(String prompt, String chosen, String rejected) {}

    static RatedAnswers read(CompareSettings settings, DataSettings data, ModelText text) {
        Shortcuts named = Shortcuts.of(settings.verdictAnswers(), data, () -> text);
        List<Sample> rows = settings.preferences().isEmpty()
                ? List.of()
                : Dataset.read(settings.preferences(), data.forModel(ReadOptions.defaults(), text)
                        .withKind(DataKind.PREFERENCES).withCharacters(MOST_CHARACTERS)).samples();
        return new RatedAnswers(
                row -> named.preferred(row.prompt(),
                        row.expected().isEmpty() ? List.of() : ExpectedAnswer.texts(row.expected())).stream()
                        .map(ScorerInput.anyReasoning()::apply).toList(),
                rows.stream().filter(row -> !row.prompt().isBlank()).map(row -> new Pair(row.prompt().text(),
                        text(row.answers().getFirst()), text(row.answers().getLast()))).toList());
    }

    private static String text(Passage answer) {
        return ScorerInput.anyReasoning().apply(answer.messages().isEmpty()
                ? answer.text()
                : ReplyParts.of(answer.messages().getLast()).answerWithCalls()).strip();
    }

    /** Whether the answer with the higher value wins clearly more pairs. The function gets prompt and answer. */
    boolean favour(ToDoubleBiFunction<String, String> value) {
        return WinCount.of(pairs.stream().mapToDouble(pair -> value.applyAsDouble(pair.prompt, pair.chosen)
                - value.applyAsDouble(pair.prompt, pair.rejected)).toArray()).verdict() == Comparison.Verdict.BETTER;
    }
}
