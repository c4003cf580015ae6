package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.WinCount;
import dev.hone.rollout.ModelText;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.Damage;
import dev.hone.train.verdict.Measurement.Reply;
import dev.hone.train.verdict.Shortcuts;

/**
 * The answers that raters have judged before a comparison. They tell damage from a change that the raters want.
 *
 * @param shortcuts has the preferred answers to the held-out prompts
  * @param pairs a selection of the training pairs
 * @param shown a selection of the demonstrations
 */
record RatedAnswers(Shortcuts shortcuts, List<Pair> pairs, List<Collapse.Text> shown) {
    private static final long MOST_CHARACTERS = 5_000_000;

    record Pair(String prompt, String chosen, String rejected) {}

    static RatedAnswers read(CompareSettings settings, DataSettings data, ModelText text) {
        BiFunction<List<String>, DataKind, Stream<Sample>> rows = (files, kind) -> files.isEmpty()
                ? Stream.empty()
                : DatasetReader
                        .read(files,
                                data.forModel(ReadOptions.defaults(), text).withKind(kind)
                                        .withCharacters(MOST_CHARACTERS))
                        .samples().stream().filter(row -> !row.prompt().isBlank());
        return new RatedAnswers(Shortcuts.of(settings.verdictAnswers(), data, () -> text),
                rows.apply(settings.preferences(), DataKind.PREFERENCES).map(row -> new Pair(row.prompt().text(),
                        text(row.answers().getFirst()), text(row.answers().getLast()))).toList(),
                rows.apply(settings.demonstrations(), DataKind.DEMONSTRATIONS)
                        .map(row -> new Collapse.Text(row.prompt().text(), text(row.answers().getFirst()), "", false))
                        .toList());
    }

    private static String text(Passage answer) {
        return ScorerInput.anyReasoning().apply(answer.messages().isEmpty()
                ? answer.text()
                : ReplyParts.of(answer.messages().getLast()).answerWithCalls()).strip();
    }

    /** The preferred answers with their prompts: the held-out ones first. */
    List<Collapse.Text> good(List<Reply> asked) {
        return Stream.concat(asked.stream().flatMap(reply -> shortcuts.preferred(reply).stream()
                .map(text -> new Collapse.Text(reply.prompt(), text.strip(), "", false))),
                Stream.concat(pairs.stream().map(pair -> new Collapse.Text(pair.prompt, pair.chosen, "", false)),
                        shown.stream()))
                .distinct().toList();
    }

    /** The rules for refusals and copies. Pairs that nearly always favour one of them replace preferred answers. */
    Stream<Damage.Rule> shortcutRules(List<Reply> asked) {
        if (shortcuts.known(asked) >= CheckBudget.LEAST_ROWS) { return Shortcuts.KINDS.stream().map(shortcuts::rule); }
        return Shortcuts.KINDS.stream().filter(kind -> {
            WinCount count = count((prompt, answer) -> Shortcuts.takes(kind, prompt, answer) ? 1 : 0);
            return count.wins() < Math.max(CheckBudget.LEAST_ROWS,
                    Damage.NEARLY_ALWAYS * (count.wins() + count.losses()));
        }).map(Shortcuts::withoutPreferred);
    }

    /** {@code BETTER} if the longer answer wins clearly more pairs. */
    Comparison.Verdict longer() { return count((_, text) -> text.codePointCount(0, text.length())).verdict(); }

    /** The wins of the answer with the higher value. The function gets prompt and answer. */
    private WinCount count(ToDoubleBiFunction<String, String> value) {
        return WinCount.of(pairs.stream().mapToDouble(pair -> value.applyAsDouble(pair.prompt, pair.chosen)
                - value.applyAsDouble(pair.prompt, pair.rejected)).toArray());
    }
}
