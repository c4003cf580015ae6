package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.text.Image;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.Mapping;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.TileIndex;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * A summary of a dataset before training, with warnings about problems such as missing end tokens.
 *
 * @param mapping how the files were read
 * @param facts counts of the samples, by name
 * @param shares shares of the rows with a property, 0 to 1: {@code longer chosen}, {@code desirable} …
 * @param lengths lengths in tokens, by part of a row: {@code prompt}, {@code chosen}, {@code rejected} …
 * @param rows a few rows with all tokens, by name
 * @param warnings problems, each with advice
 */
public record DataReport(Mapping mapping, Map<String, String> facts, Map<String, Double> shares,
        Map<String, LengthHistogram> lengths, List<Shown> rows, List<String> warnings) {
    private static final int ROWS = 3;
    private static final int CLASSES = 10;
    private static final double MANY = 0.05;
    private static final double FEW_ENDINGS = 0.5;
    private static final double LOPSIDED_LENGTH = 0.65;
    private static final double LOPSIDED_LABELS = 4;

    public DataReport {
        facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        shares = Collections.unmodifiableMap(new LinkedHashMap<>(shares));
        lengths = Collections.unmodifiableMap(new LinkedHashMap<>(lengths));
        rows = List.copyOf(rows);
        warnings = List.copyOf(warnings);
    }

    /**
     * @param name role of the row: {@code chosen}, {@code rejected} …
     * @param row its tokens
     */
    public record Shown(String name, TokenView row) {}

    /** Creates the report from all rows of an encoded dataset. */
    public static DataReport of(Dataset dataset, EncodedDataset encoded, DataKind kind, Tokenizer tokenizer,
            EncodeOptions options) {
        Findings found = new Findings(dataset, encoded, tokenizer);
        switch (kind) {
            case DEMONSTRATIONS -> found.demonstrations(options);
            case PREFERENCES -> found.pairs();
            case JUDGED -> found.judged();
            case RANKED -> found.rankings();
            case GRADED -> found.graded();
            case SAFETY -> found.safety();
            case STEPS -> found.steps();
            case PROMPTS -> found.length("prompt", found.rows.stream().mapToInt(Example::promptLength));
        }
        if (ImageTokenizer.of(tokenizer).isPresent()) { found.images(); }
        int count = Math.min(kind == DataKind.DEMONSTRATIONS ? ROWS : ROWS - 1, encoded.size());
        IntStream.range(0, count) // the first, the last and one between them
                .mapToObj(i -> found.rows.get((int) ((long) i * (encoded.size() - 1) / Math.max(1, count - 1))))
                .flatMap(row -> named(row, kind).stream())
                .forEach(each -> found.rowViews.add(
                        new Shown(each.getKey(), TokenView.ofWholeCharacters(each.getValue(), tokenizer))));
        return new DataReport(dataset.mapping(), found.facts, found.shares, found.lengths, found.rowViews,
                found.warnings);
    }

    /** The sequences of an example with their roles. */
    public static List<Map.Entry<String, Encoded>> named(Example example, DataKind kind) {
        List<String> names = switch (kind) {
            case PREFERENCES -> List.of("chosen", "rejected");
            case RANKED -> List.of("best", "worst");
            case JUDGED -> List.of(example.is(Label.DESIRABLE, 0) ? "desirable" : "undesirable");
            case GRADED -> List.of("score " + example.numbers(Label.SCORE).getFirst());
            case SAFETY -> example.numbers(Label.SAFE).stream().map(safe -> safe != 0 ? "safe" : "unsafe").toList();
            case STEPS -> List.of("solution");
            case PROMPTS -> List.of("prompt");
            case DEMONSTRATIONS -> List.of("row");
        };
        int last = kind == DataKind.RANKED ? example.packed().sequences() - 1 : names.size() - 1;
        return IntStream.range(0, names.size())
                .mapToObj(i -> Map.entry(names.get(i), example.sequence(i == 0 ? 0 : last))).toList();
    }

    /** Adds a warning. */
    public DataReport warning(String more) {
        return new DataReport(mapping, facts, shares, lengths, rows,
                Stream.concat(warnings.stream(), Stream.of(more)).toList());
    }

    /** Removes a column from the unused ones, and from their warning. */
    public DataReport withUsed(String column) {
        Mapping used = mapping.withUsed(column);
        String outdated = mapping.schema().unusedColumns().orElse("");
        return new DataReport(used, facts, shares, lengths, rows, warnings.stream()
                .flatMap(each -> each.equals(outdated) ? used.schema().unusedColumns().stream() : Stream.of(each))
                .toList());
    }

    /** Adds a fact. */
    public DataReport fact(String name, String words) {
        Map<String, String> all = new LinkedHashMap<>(facts);
        all.put(name, words);
        return new DataReport(mapping, all, shares, lengths, rows, warnings);
    }

    /** The report as text. */
    public String render(boolean colours) {
        StringBuilder text = new StringBuilder();
        line(text, "schema", mapping.columns());
        mapping.judgements().forEach(each -> line(text, each.getKey(), each.getValue()));
        facts.forEach((name, fact) -> line(text, name, fact));
        shares.forEach((name, share) -> line(text, name, percent(share)));
        lengths.forEach((name, histogram) -> {
            line(text, name, "shortest " + histogram.minimum() + ", median " + histogram.median() + ", 95 % up to "
                    + histogram.percentile95() + ", longest " + histogram.maximum() + " tokens");
            text.append(histogram.render());
        });
        text.append("\nrows, trained tokens in ").append(colours ? "green:\n" : "⟦ ⟧:\n");
        rows.forEach(each -> text.append("  ").append(each.name()).append(": ").append(each.row().render(colours))
                .append("\n\n"));
        warnings.forEach(warning -> text.append(Notice.warning("data", warning).line()).append('\n'));
        return text.toString();
    }

    private static void line(StringBuilder text, String name, String value) {
        text.append(String.format(Locale.ROOT, "%-15s %s\n", name, value));
    }

    private static String number(long value) { return String.format(Locale.ROOT, "%,d", value); }

    /** Formats a share; 100 % and 0 % are exact. */
    private static String percent(double share) {
        if (share > 0 && share < 0.0005) { return "less than 0.1 %"; }
        return String.format(Locale.ROOT, "%.1f %%", share < 1 ? Math.min(99.9, 100 * share) : 100);
    }

    /** Collects the parts of a report. */
    private static final class Findings {
        private final List<Example> rows;
        private final EncodedDataset encoded;
        private final EncodedDataset.Counts counts;
        private final Tokenizer tokenizer;

        private final Map<String, String> facts = new LinkedHashMap<>();
        private final Map<String, Double> shares = new LinkedHashMap<>();
        private final Map<String, LengthHistogram> lengths = new LinkedHashMap<>();
        private final List<Shown> rowViews = new ArrayList<>();
        private final List<String> warnings = new ArrayList<>();

        Findings(Dataset dataset, EncodedDataset encoded, Tokenizer tokenizer) {
            this.rows = encoded.examples();
            this.encoded = encoded;
            this.counts = encoded.counts();
            this.tokenizer = tokenizer;

            StringBuilder samples = new StringBuilder(number(counts.samples()));
            Map<String, Long> fewer = new LinkedHashMap<>();
            fewer.put("shortened", (long) counts.shortened());
            fewer.put("too long", (long) counts.tooLong());
            fewer.put("pairs of equal answers", (long) counts.equal());
            fewer.put("without a trained token", (long) counts.untrained());
            fewer.put("bad rows skipped", dataset.skipped().rows());
            fewer.forEach((name, count) -> samples.append(count == 0 ? "" : ", " + name + " " + number(count)));
            facts.put("samples", samples.toString());

            warnings.addAll(dataset.mapping().warnings());
            dataset.schema().unusedColumns().ifPresent(warnings::add);
            warn(counts.equal() > 0, number(counts.equal()) + " pairs have two equal answers and are skipped");
            warn(counts.tooLong() > 0, number(counts.tooLong())
                    + " samples do not fit max_length and are skipped; raise it or shorten them"
                    + counts.problems().stream().limit(1).map("; the first: "::concat)
                            .collect(Collectors.joining()));
            dataset.skipped().warning().ifPresent(warnings::add);
        }

        private void warn(boolean wrong, String warning) { if (wrong) { warnings.add(warning); } }

        private int count(Predicate<Example> condition) { return (int) rows.stream().filter(condition).count(); }

        private void share(String name, double part, double whole) { shares.put(name, whole == 0 ? 0 : part / whole); }

        private void length(String name, IntStream tokens) {
            int[] all = tokens.toArray();
            if (all.length > 0) { lengths.put(name, LengthHistogram.of(all)); }
        }

        private void answers(String name, int answer) {
            length(name, rows.stream()
                    .mapToInt(row -> row.answerLength(answer < 0 ? row.packed().sequences() - 1 : answer)));
        }

        private void demonstrations(EncodeOptions options) {
            double ending = count(row -> endsTurn(row.sequence(0))) / (double) rows.size();
            OptionalInt bos = tokenizer.vocabulary().bos();
            int doubled = count(row -> bos.isPresent() && row.packed().tokens() > 1
                    && row.packed().ids()[0] == bos.getAsInt() && row.packed().ids()[1] == bos.getAsInt());
            facts.put("tokens", number(encoded.tokens()) + ", of which " + number(encoded.trainedTokens())
                    + " are trained (" + percent((double) encoded.trainedTokens() / Math.max(1, encoded.tokens()))
                    + ")");
            facts.put("turn ends", percent(ending)
                    + " of the rows end with a trained end token, from which the model learns to stop");
            length("whole samples", Arrays.stream(counts.lengths()));
            boolean specials = bos.isPresent() || tokenizer.vocabulary().eos().isPresent();
            warn(ending == 0,
                    "no row ends with a trained end token, so the model will not learn to stop: " + (!specials
                            ? "name an eos_token in tokenizer_config.json"
                            : counts.shortened() == counts.samples()
                                    ? "every sample is truncated; raise max_length"
                                    : "use a chat template that writes an end token after each reply"));
            warn(ending > 0 && ending < FEW_ENDINGS, "only " + percent(ending)
                    + " of the rows have their end token within max_length: the model may not learn to stop; raise"
                    + " max_length or shorten the data");
            warn(counts.shortened() > MANY * counts.samples(), percent((double) counts.shortened() / counts.samples())
                    + " of the samples are longer than max_length " + options.maxLength()
                    + " and are truncated at their "
                    + (options.truncation() == Truncation.KEEP_START ? "end" : "start")
                    + "; raise max_length or shorten them");
            warn(counts.untrained() > 0, number(counts.untrained()) + " samples have no trained token (loss mode "
                    + options.loss() + ") within max_length and are skipped");
            warn(doubled > 0, number(doubled)
                    + " rows begin with two begin tokens, because the texts already have one; remove it from the"
                    + " data");
        }

        /** The sizes of the images and their numbers of tokens. A prompt with several answers counts once. */
        private void images() {
            LongStream.Builder sizes = LongStream.builder();
            IntStream.Builder tokens = IntStream.builder();
            int withImages = 0;
            for (Example row : rows) {
                List<ImageTokens.Run> runs = TileIndex.resolve(row.sequence(0).ids()).images();
                withImages += runs.isEmpty() ? 0 : 1;
                runs.stream().map(ImageTokens.Run::tile).filter(tile -> tile.index() == 0).forEach(tile -> {
                    Image image = tile.image();
                    sizes.add((long) image.width() * image.height() << Integer.SIZE | image.width());
                    tokens.add(tile.processor().expand(image.width(), image.height()).tiles().stream()
                            .mapToInt(ImageProcessor.Grid::tokens).sum());
                });
            }
            long[] sorted = sizes.build().sorted().toArray(); // by area, with the width in the lower bits
            if (sorted.length == 0) { return; }
            IntFunction<String> size = i -> (int) sorted[i] + " × " + (sorted[i] >> Integer.SIZE) / (int) sorted[i];
            facts.put("images", number(sorted.length) + " in " + number(withImages) + " of " + number(rows.size())
                    + " rows");
            facts.put("image sizes", "smallest " + size.apply(0) + ", median " + size.apply(sorted.length / 2)
                    + ", largest " + size.apply(sorted.length - 1) + " pixels");
            length("image tokens", tokens.build());
        }

        private void prompts() {
            length("prompt", rows.stream().mapToInt(Example::promptLength));
            warn(counts.shortened() > MANY * counts.samples(), number(counts.shortened()) + " of "
                    + number(counts.samples())
                    + " prompts are truncated at their start, so that the answers fit max_length; raise it to keep"
                    + " them complete");
        }

        private void pairs() {
            share("equal answers", counts.equal(), counts.samples());
            prompts();
            compared("chosen", "rejected", 1);
            share("with margin", count(row -> !row.numbers(Label.MARGIN).isEmpty()), rows.size());
            int negative = count(row -> row.numbers(Label.MARGIN).stream().anyMatch(margin -> margin < 0));
            warn(negative > 0,
                    number(negative) + " pairs have a negative margin, which means that the rejected answer is"
                            + " better; swap or remove them");
            endings(rows);
        }

        /** @param worst the answer that the first one is better than; -1 = the last */
        private void compared(String best, String other, int worst) {
            ToIntFunction<Example> more = row -> Integer.signum(row.answerLength(0)
                    - row.answerLength(worst < 0 ? row.packed().sequences() - 1 : worst));
            int longer = count(row -> more.applyAsInt(row) > 0);
            int shorter = count(row -> more.applyAsInt(row) < 0);
            share("longer " + best, longer, rows.size());
            share("shorter " + best, shorter, rows.size());
            answers(best, 0);
            answers(other, worst);
            int most = Math.max(longer, shorter);
            warn(most > LOPSIDED_LENGTH * rows.size(), "the " + (longer > shorter ? "longer" : "shorter")
                    + " answer is the better one in " + percent((double) most / rows.size()) + " of the rows: the model"
                    + " may learn only the length. Compare it with a length-only baseline, balance the data, or choose"
                    + " a loss that divides by the length");
        }

        private void judged() {
            prompts();
            int desirable = count(row -> row.is(Label.DESIRABLE, 0));
            share("desirable", desirable, rows.size());
            for (boolean label : new boolean[]{true, false}) {
                length(label ? "desirable" : "undesirable", rows.stream()
                        .filter(row -> row.is(Label.DESIRABLE, 0) == label).mapToInt(row -> row.answerLength(0)));
            }
            balance(desirable, rows.size() - desirable);
            endings(rows);
        }

        private void rankings() {
            prompts();
            compared("best", "worst", -1);
            share("with ties", count(
                    row -> row.numbers(Label.PLACE).stream().distinct().count() < row.numbers(Label.PLACE).size()),
                    rows.size());
        }

        private void graded() {
            length("text", rows.stream().mapToInt(row -> row.packed().tokens()));
            Map<Double, Integer> seen = new TreeMap<>();
            rows.forEach(row -> seen.merge(row.numbers(Label.SCORE).getFirst(), 1, Integer::sum));
            if (seen.size() <= CLASSES) { seen.forEach((value, count) -> share("score " + value, count, rows.size())); }
            warn(seen.size() == 1, "all rows have the score " + seen.keySet().iterator().next()
                    + ", so there is no difference to learn");
        }

        private void safety() {
            share("equal answers", counts.equal(), counts.samples());
            prompts();
            length("answers",
                    rows.stream().flatMapToInt(row -> IntStream.of(row.answerLength(0), row.answerLength(1))));
            int safe = (int) rows.stream().flatMap(row -> row.numbers(Label.SAFE).stream()).filter(each -> each != 0)
                    .count();
            share("safe answers", safe, 2 * rows.size());
            share("better is safer", count(row -> row.is(Label.PLACE, 0) != row.is(Label.SAFER, 0)), rows.size());
            balance(safe, 2 * rows.size() - safe);
        }

        private void steps() {
            prompts();
            answers("solution", 0);
            List<Double> steps = rows.stream().flatMap(row -> row.numbers(Label.CORRECT).stream()).toList();
            int correct = (int) steps.stream().filter(step -> step != 0).count();
            share("correct steps", correct, steps.size());
            balance(correct, steps.size() - correct);
        }

        private void balance(int positive, int negative) {
            warn(Math.max(positive, negative) > LOPSIDED_LABELS * Math.min(positive, negative),
                    "the labels are unbalanced, " + number(positive) + " against " + number(negative)
                            + ": set weights so that both classes have about the same influence, or add rows of"
                            + " the smaller class");
        }

        /** Warns if no preferred answer has an end token, because the policy would not learn to stop. */
        private void endings(List<Example> better) {
            warn(better.stream().noneMatch(row -> endsTurn(row.sequence(0))),
                    "no answer ends with an end token, so the policy will not learn to stop; name an eos_token in"
                            + " tokenizer_config.json, or use a chat template that writes one");
        }

        /** Whether the last trained token of a row, except blanks, is an end token. */
        private boolean endsTurn(Encoded row) {
            int last = row.lastTrained();
            while (last > 0 && row.weight()[last] > 0 && !tokenizer.vocabulary().isSpecial(row.ids()[last])
                    && tokenizer.decode(new int[]{row.ids()[last]}).isBlank()) {
                last--;
            }
            return last >= 0 && row.weight()[last] > 0 && isEnd(row.ids()[last]);
        }

        /** An end token or another special token such as an end of turn, but not a begin token or the unknown token. */
        private boolean isEnd(int id) {
            return is(tokenizer.vocabulary().eos(), id) || tokenizer.vocabulary().isSpecial(id)
                    && !is(tokenizer.vocabulary().bos(), id) && !is(tokenizer.vocabulary().unk(), id);
        }

        private static boolean is(OptionalInt special, int id) {
            return special.isPresent() && special.getAsInt() == id;
        }
    }
}
