package dev.hone.train.spoiled;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.spoiled.DetailPairs.Loser;
import dev.hone.train.spoiled.SpoiledAnswers.Kind;

/**
 * Training rows with added pairs, each of which prefers the best answer of a row to a spoiled copy.
 *
 * @param rows each added pair follows its source
 * @param counts of the added pairs of each kind
 * @param missing the kinds that were tried and never made
 * @param further the number of each kind of similar_prompt_pairs and detail_pairs; empty if none were requested
 */
public record SpoiledPairs(Dataset rows, Map<Kind, Integer> counts, Set<Kind> missing, Map<String, Integer> further) {
    /** The field that marks an added pair. */
    private static final String MARK = "hone.spoiled";
    private static final String SIMILAR = "of a similar prompt";
    /** The number of answers that are read to decide whether people prefer copies. */
    private static final int SAMPLE = 2000;
    /** Rows that are spoiled in parallel. */
    private static final int BLOCK = 2048;

    private record Attempt(Kind kind, Optional<Sample> pair) {}

    /**
     * The kinds take turns. A pair is omitted if its kind cannot be made, or if it does not fit {@code max_length}. A
     * copy of the prompt would win all made-up pairs, so it gets none, unless people mostly prefer copies.
     *
     * @param given pairs or rankings, with the best answer first
     */
    public static SpoiledPairs add(Dataset given, DataKind data, LabelledSettings settings, ExampleEncoder encoder) {
        double share = settings.spoiledPairs();
        double similarShare = settings.similarPromptPairs();
        double detailShare = settings.detailPairs();
        if (share + similarShare + detailShare == 0) { return new SpoiledPairs(given, Map.of(), Set.of(), Map.of()); }
        List<Sample> scored = RowList.map(given.samples(), encoder::scored);
        List<SpoiledAnswers.Answer> answers = RowList.map(scored, SpoiledAnswers.Answer::of);
        Predicate<SpoiledAnswers.Answer> general = new GeneralAnswers(answers);
        boolean skipsCopies = Copying.share(RowList.spaced(answers, SAMPLE)) < Copying.USUAL;
        SpoiledAnswers spoiler = new SpoiledAnswers(answers, settings.pairSeed(), general);
        SimilarPrompts prompts = new SimilarPrompts(answers, settings.pairSeed(), general);
        DetailPairs details = new DetailPairs(scored, prompts, settings.pairSeed(), skipsCopies);
        Map<String, Integer> further = new LinkedHashMap<>();
        if (similarShare > 0) { further.put(SIMILAR, 0); }
        if (detailShare > 0) { further.put(DetailPairs.CHANGED, 0); }
        List<Sample> rows = new RowList<>();
        Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
        Set<Kind> missing = EnumSet.noneOf(Kind.class);
        IntFunction<List<Attempt>> attempts = i -> turns(i, share).mapToObj(turn -> {
            Kind kind = Kind.values()[(int) (turn % Kind.values().length)];
            return new Attempt(kind, spoiler.spoil(i, kind).map(text -> pair(scored.get(i), data, kind.key(), text))
                    .filter(pair -> fits(pair, data, encoder)));
        }).toList();
        IntPredicate isSource = i -> (wants(i, share) || wants(i, similarShare) || wants(i, detailShare))
                && !(skipsCopies && Copying.isCopy(answers.get(i)));
        for (int from = 0; from < given.size(); from += BLOCK) {
            int to = Math.min(given.size(), from + BLOCK);
            Map<Integer, List<Attempt>> made = IntStream.range(from, to).parallel().filter(isSource).boxed()
                    .collect(Collectors.toMap(i -> i, attempts::apply));
            for (int i = from; i < to; i++) {
                rows.add(given.samples().get(i));
                for (Attempt attempt : made.getOrDefault(i, List.of())) {
                    missing.add(attempt.kind());
                    attempt.pair().ifPresent(pair -> {
                        rows.add(pair);
                        counts.merge(attempt.kind(), 1, Integer::sum);
                    });
                }
                if (!made.containsKey(i)) { continue; }
                int row = i;
                List<Loser> losers = new ArrayList<>();
                if (wants(i, detailShare) && !general.test(answers.get(i))) {
                    turns(i, detailShare).forEach(turn -> details.loser(row, turn).ifPresent(losers::add));
                }
                if (wants(i, similarShare) && losers.isEmpty()) {
                    prompts.answer(i).ifPresent(
                            text -> losers.add(new Loser(SIMILAR, SpoiledAnswers.rewritten(scored.get(row), text))));
                }
                for (Loser loser : losers) {
                    Sample pair = pair(scored.get(i), data, loser.kind(), loser.answer());
                    if (!fits(pair, data, encoder)) { continue; }
                    rows.add(pair);
                    further.merge(loser.kind(), 1, Integer::sum);
                }
            }
        }
        missing.removeAll(counts.keySet());
        return new SpoiledPairs(new Dataset(rows, given.mapping(), given.skipped()), counts, missing, further);
    }

    private static boolean wants(int row, double share) { return turns(row, share).count() > 0; }

    /** The numbers of a row's added pairs, counted over all rows. */
    private static LongStream turns(int row, double share) {
        return LongStream.range(Math.round(row * share), Math.round((row + 1) * share));
    }

    /** The spoiled answer replaces the rejected one, so a margin and a gold answer stay. */
    private static Sample pair(Sample source, DataKind data, String kind, String text) {
        return pair(source, data, kind, SpoiledAnswers.rewritten(source, text));
    }

    private static Sample pair(Sample source, DataKind data, String kind, Passage rejected) {
        boolean ranked = data == DataKind.RANKED;
        List<Passage> answers = new ArrayList<>(ranked ? source.answers().subList(0, 2) : source.answers());
        answers.set(1, rejected);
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
    public Optional<String> describe() {
        return Optional.of(Stream
                .concat(counts.entrySet().stream().map(each -> each.getValue() + " " + each.getKey().key()),
                        further.entrySet().stream().filter(each -> each.getValue() > 0)
                                .map(each -> each.getValue() + " " + each.getKey()))
                .collect(Collectors.joining(", "))).filter(text -> !text.isEmpty());
    }

    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        missing.forEach(kind -> warnings.add(
                "spoiled_pairs has skipped the kind " + kind.key() + ": it needs " + kind.needs()
                        + " that fit max_length"));
        if (!further.isEmpty() && Collections.max(further.values()) == 0) {
            warnings.add(further.containsKey(SIMILAR)
                    ? "similar_prompt_pairs has added no pair: it needs prompts with a common word and different answers"
                    : "detail_pairs has added no pair: it needs similar prompts, or answers that do not copy their prompts");
        }
        return warnings;
    }
}
