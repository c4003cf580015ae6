package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.TokenRules;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.data.SpoiledAnswers.Kind;
import dev.hone.train.settings.LabelledSettings;

/**
 * Training rows with added pairs, each of which prefers the best answer of a row to a spoiled copy.
 *
 * @param rows each added pair follows its source
 * @param counts of the added pairs of each kind
 * @param missing the kinds that were tried and never made
 * @param similar the number of added pairs with the answer to a similar prompt; empty if none were requested
 */
public record SpoiledPairs(Dataset rows, Map<Kind, Integer> counts, Set<Kind> missing, OptionalInt similar) {
    /** The field that marks an added pair. */
    private static final String MARK = "hone.spoiled";
    private static final String SIMILAR = "of a similar prompt";
    /** The number of answers that are read to decide whether people prefer copies. */
    private static final int SAMPLE = 2000;

    /**
     * The kinds take turns. A pair is omitted if its kind cannot be made, or if it does not fit {@code max_length}. A
     * copy of the prompt would win all made-up pairs, so it gets none, unless people mostly prefer copies.
     *
     * @param given pairs or rankings, with the best answer first
     */
    static SpoiledPairs add(Dataset given, DataKind data, LabelledSettings settings, ExampleEncoder encoder) {
        double share = settings.spoiledPairs();
        double similarShare = settings.similarPromptPairs();
        if (share + similarShare == 0) { return new SpoiledPairs(given, Map.of(), Set.of(), OptionalInt.empty()); }
        List<Sample> scored = RowList.map(given.samples(), encoder::scored);
        List<SpoiledAnswers.Answer> answers = RowList.map(scored, SpoiledAnswers.Answer::of);
        boolean limited = TokenRules.current().limitsMadeUpPairs();
        Predicate<SpoiledAnswers.Answer> general = limited ? new GeneralAnswers(answers) : _ -> false;
        boolean skipsCopies = limited && Copying.share(RowList.spaced(answers, SAMPLE)) < Copying.USUAL;
        SpoiledAnswers spoiler = new SpoiledAnswers(answers, settings.pairSeed(), general);
        SimilarPrompts prompts = new SimilarPrompts(answers, settings.pairSeed(), general);
        int similar = 0;
        List<Sample> rows = new RowList<>();
        Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
        Set<Kind> missing = EnumSet.noneOf(Kind.class);
        long turn = 0;
        for (int i = 0; i < given.size(); i++) {
            Sample source = scored.get(i);
            rows.add(given.samples().get(i));
            if (skipsCopies && Copying.isCopy(answers.get(i))) {
                turn = Math.round((i + 1) * share);
                continue;
            }
            for (; turn < Math.round((i + 1) * share); turn++) {
                Kind kind = Kind.values()[(int) (turn % Kind.values().length)];
                missing.add(kind);
                spoiler.spoil(i, kind).map(text -> pair(source, data, kind.key(), text))
                        .filter(pair -> fits(pair, data, encoder)).ifPresent(pair -> {
                            rows.add(pair);
                            counts.merge(kind, 1, Integer::sum);
                        });
            }
            if (Math.round((i + 1) * similarShare) > Math.round(i * similarShare)) {
                Optional<Sample> pair = prompts.answer(i).map(text -> pair(source, data, SIMILAR, text))
                        .filter(each -> fits(each, data, encoder));
                pair.ifPresent(rows::add);
                similar += pair.isPresent() ? 1 : 0;
            }
        }
        missing.removeAll(counts.keySet());
        return new SpoiledPairs(new Dataset(rows, given.schema(), given.skipped()), counts, missing,
                similarShare > 0 ? OptionalInt.of(similar) : OptionalInt.empty());
    }

    /** The spoiled answer replaces the rejected one, so a margin and a gold answer stay. */
    private static Sample pair(Sample source, DataKind data, String kind, String text) {
        boolean ranked = data == DataKind.RANKED;
        List<Passage> answers = new ArrayList<>(ranked ? source.answers().subList(0, 2) : source.answers());
        answers.set(1, SpoiledAnswers.rewritten(source, text));
        Map<String, String> fields = new HashMap<>(source.fields());
        fields.put(MARK, kind);
        return new Sample(source.prompt(), answers, ranked ? Map.of(Label.PLACE, List.of(0.0, 1.0)) : source.numbers(),
                fields, source.origin());
    }

    private static boolean fits(Sample pair, DataKind data, ExampleEncoder encoder) {
        try {
            encoder.encode(pair, data);
            return true;
        } catch (DataException unusable) { // if the source has the same problem, it is reported there
            return false;
        }
    }

    /** Whether Hone has made this row. */
    public static boolean isAdded(Sample row) { return row.fields().containsKey(MARK); }

    /** The numbers of added pairs; empty if there are none. */
    Optional<String> describe() {
        return Optional.of(Stream
                .concat(counts.entrySet().stream().map(each -> each.getValue() + " " + each.getKey().key()),
                        similar.stream().filter(count -> count > 0).mapToObj(count -> count + " " + SIMILAR))
                .collect(Collectors.joining(", "))).filter(text -> !text.isEmpty());
    }

    List<String> warnings() {
        return Stream.concat(missing.stream().map(kind -> "spoiled_pairs has skipped the kind " + kind.key()
                + ": it needs "
                + kind.needs() + " that fit max_length"), similar.stream().filter(count -> count == 0).mapToObj(
                        _ -> "similar_prompt_pairs has added no pair: it needs prompts with a common word and different answers"))
                .toList();
    }
}
