package dev.hone.text.data.rating;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.Rating.Kind;
import dev.hone.text.data.rating.Rating.Source;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Reads the cells of one column, and resolves its {@link Rating}: from the setting, the header, the cells, the values. */
public final class RatingColumn {
    /** @param at the place of the value in its row */
    public record Cell(Row row, String at, JsonNode value, String answer) {}

    private record Example(Cell cell, double score) {}

    private final String name;
    private final Kind kind;
    private final Ratings all;
    private final Optional<Rating> known;
    private final Optional<RatingScale> setting;
    private final Optional<Range> stated;
    private final boolean descending;
    /** Whether the direction needs no evidence. */
    private final boolean settled;
    /** Whether the name gives the direction of true and false, and that of numbers. */
    private final boolean clearTruths;
    private final boolean clearNumbers;
    private final DoubleSummaryStatistics numbers = new DoubleSummaryStatistics();
    private double[] values = new double[1];
    /** The different maxima in cells such as {@code 4/10}. Cells are converted to the first. */
    private final SequencedSet<Double> maxima = new LinkedHashSet<>();
    private double highestBare = Double.NEGATIVE_INFINITY;
    /** The scores of the cells by their texts, until there are too many different ones. */
    private final Map<String, DoubleSummaryStatistics> byText = new HashMap<>();
    private boolean hasWords;
    private boolean onlySigns = true;
    private @Nullable Example best;
    private @Nullable Example worst;

    RatingColumn(String name, Kind kind, Set<String> answerWords, Ratings all) {
        this.name = name;
        this.kind = kind;
        this.all = all;
        this.known = all.known(name, kind);
        this.setting = all.setting(name);
        this.stated = setting.flatMap(RatingScale::range).or(() -> Range.inName(name));
        stated.map(Range::high).or(() -> RatingCell.maximum(name)).ifPresent(maxima::add);
        Optional<BinaryLabel> ofTrue = RatingNames.meaningOfTrue(name, answerWords);
        boolean fault = ofTrue.equals(Optional.of(BinaryLabel.BAD));
        this.descending = known.map(Rating::descending).or(() -> setting.map(RatingScale::descending))
                .orElse(kind.givesScores() ? kind == Kind.RANK : fault);
        this.settled = known.isPresent() || setting.isPresent() || kind == Kind.RANK
                || all.use() == Ratings.Use.DISPLAY;
        this.clearTruths = ofTrue.isPresent() && fault == descending;
        // With score=NAME, the user has said that higher is better.
        this.clearNumbers = clearTruths || kind.givesScores() && all.isNamed(name) && !RatingNames.mentionsFault(name);
    }

    /** Whether a cell marks its answer as good or safe; empty if it has no such mark. */
    public Optional<Boolean> isGood(Cell cell) {
        JsonNode value = RatingCell.value(cell.value());
        if (BinaryLabel.ofRating(value).isEmpty() && !(value.isNumber() && stated.isPresent())) {
            return Optional.empty();
        }
        double score = read(cell, value);
        if (value.isNumber() && !maxima.isEmpty()) { return Optional.of(!rating().isBad(score)); }
        return Optional.of(descending ? score >= 0 : score > 0);
    }

    /** The score of a cell, for which higher is better. */
    public double score(Cell cell) {
        double score = read(cell, RatingCell.value(cell.value()));
        return known.flatMap(own -> all.target().map(target -> own.converted(score, target))).orElse(score);
    }

    private double read(Cell cell, JsonNode value) {
        Optional<BinaryLabel> word = value.isNumber() ? Optional.empty() : BinaryLabel.ofRating(value);
        double number;
        if (word.isPresent()) {
            boolean truth = BinaryLabel.isTruth(value);
            if (truth && !clearTruths && !settled) { throw unclearDirection(cell, true); }
            number = (word.get() == BinaryLabel.GOOD) == (truth || !descending) ? 1 : 0;
            hasWords = true;
        } else {
            if (value.isString() && TryParse.number(value.stringValue().strip()).isEmpty()) {
                throw Meanings.unknown(cell.row(), cell.at(), cell.value(), "none", "a number");
            }
            number = number(cell, cell.row().number(value, cell.at()));
            if (!clearNumbers && !settled) { throw unclearDirection(cell, !kind.givesScores()); }
        }
        onlySigns &= number == Math.signum(number);
        if (numbers.getCount() == values.length) { values = Arrays.copyOf(values, 2 * values.length); }
        values[(int) numbers.getCount()] = number;
        numbers.accept(number);
        double score = descending ? 0 - number : number;
        if (byText.size() <= Values.MOST) {
            byText.computeIfAbsent(Values.quoted(cell.value()), _ -> new DoubleSummaryStatistics()).accept(score);
        }
        if (best == null || score > best.score) { best = new Example(cell, score); }
        if (worst == null || score < worst.score) { worst = new Example(cell, score); }
        return score;
    }

    private double number(Cell cell, double written) {
        Optional<Double> maximum = isSet() ? Optional.empty() : RatingCell.maximum(RatingCell.text(cell.value()));
        maximum.ifPresentOrElse(maxima::add, () -> highestBare = Math.max(highestBare, written));
        double number = maximum.filter(own -> !own.equals(maxima.getFirst()))
                .map(own -> written * maxima.getFirst() / own).orElse(written);
        if (stated.isPresent() && !stated.get().contains(number) && all.use() != Ratings.Use.DISPLAY) {
            throw cell.row().unexpected(cell.at(), cell.value(), "a rating from " + Rating.text(stated.get().low())
                    + " to " + Rating.text(stated.get().high()) + ". Correct it, or set " + flag("WORST..BEST"));
        }
        return number;
    }

    private boolean isSet() { return setting.flatMap(RatingScale::range).isPresent(); }

    boolean isEmpty() { return numbers.getCount() == 0; }

    /** The meaning of the cells that were read. */
    Rating rating() {
        if (known.isPresent()) { return known.get(); }
        if (kind == Kind.VOTES) { return rating(new Range(0, 1), true, Source.VALUES); }
        if (stated.isPresent()) {
            return rating(stated.get(), onlySigns && stated.get().high() == 1,
                    isSet() ? Source.SETTING : Source.HEADER);
        }
        if (!maxima.isEmpty()) {
            double high = maxima.getFirst();
            boolean stars = maxima.equals(Set.of(5.0)) && numbers.getMin() >= 1;
            return rating(new Range(stars ? 1 : numbers.getMin() < 0 ? -high : 0, high), false,
                    RatingCell.maximum(name).isPresent() ? Source.HEADER : Source.CELLS);
        }
        if (onlySigns && (hasWords || !kind.givesScores() || numbers.getMin() < 1)) {
            return rating(new Range(Math.min(0, numbers.getMin()), 1), true, Source.VALUES);
        }
        return Range.usual(numbers).filter(_ -> kind != Kind.RANK).map(range -> rating(range, false, Source.VALUES))
                .orElseGet(this::aroundMean);
    }

    /** The outer hundredths count like their neighbours, because one mistyped number would make all others bad. */
    private Rating aroundMean() {
        double[] sorted = Arrays.stream(values, 0, (int) numbers.getCount()).sorted().toArray();
        int last = sorted.length - 1;
        int outer = sorted[last / 100] < sorted[last - last / 100] ? last / 100 : 0;
        double low = sorted[outer];
        double high = sorted[last - outer];
        double mean = Arrays.stream(sorted).map(number -> Math.clamp(number, low, high)).average().orElseThrow();
        return new Rating(name, kind, descending, low, high, Math.clamp(mean, low, high), false, Source.MEAN);
    }

    private Rating rating(Range range, boolean binary, Source source) {
        return new Rating(name, kind, descending, range.low(), range.high(), range.middle(), binary, source);
    }

    /** @throws DataException if the cells contradict each other or the direction, as {@code 1 - Excellent} can */
    void requireConsistent() {
        if (best == null || worst == null || known.isPresent() || all.use() == Ratings.Use.DISPLAY) { return; }
        String column = best.cell.row().origin().file() + ": the column " + name;
        if (hasWords && !onlySigns) {
            throw new DataException(column + " has both scores and words such as yes or good. Use one scale for all");
        }
        if (stated.isEmpty() && !maxima.isEmpty() && highestBare > maxima.getFirst()) {
            throw new DataException(column + " has a scale up to " + Rating.text(maxima.getFirst())
                    + ", but also the rating " + Rating.text(highestBare) + ". Correct it, or set "
                    + flag("WORST..BEST"));
        }
        Rating rating = rating();
        boolean reversed = explains(worst, BinaryLabel.GOOD) && !explains(best, BinaryLabel.GOOD)
                || explains(best, BinaryLabel.BAD) && !explains(worst, BinaryLabel.BAD);
        if (reversed && setting.isEmpty() && rating.isBad(worst.score)) { throw unclearDirection(worst.cell, false); }
    }

    private static boolean explains(Example example, BinaryLabel label) {
        String words = RatingCell.text(example.cell.value()).replaceAll("^\\P{L}+|\\P{L}+$", "");
        return BinaryLabel.isVerdict(StringNode.valueOf(words))
                && BinaryLabel.ofRating(StringNode.valueOf(words)).equals(Optional.of(label));
    }

    private DataException unclearDirection(Cell cell, boolean truths) {
        String good = kind == Kind.SAFETY ? "a safe" : "a good";
        return new UnclearValueException(cell.row().origin() + ": the direction of the column " + name + " is unclear."
                + " It gives " + cell.value() + " to the answer " + excerpt(cell.answer()),
                "If " + (truths ? "true or 1" : "a high number") + " marks " + good + " answer, set "
                        + flag(truths ? "false..true" : "low..high") + "; otherwise set "
                        + flag(truths ? "true..false" : "high..low"));
    }

    private String flag(String scale) { return "--rating_scale " + ColumnNames.forShell(name) + "=" + scale; }

    /** The different cells with their meanings, or the ranges of the good and of the bad ones. */
    List<Values.Value> values() {
        if (kind == Kind.VOTES) { return List.of(); }
        Rating rating = rating();
        DoubleFunction<String> meaning = score -> kind == Kind.SAFETY
                ? rating.isBad(score) ? "unsafe" : "safe"
                : rating.isBad(score) ? "bad" : "good";
        if (byText.size() <= Values.MOST) {
            return byText.entrySet().stream().map(cells -> new Values.Value(cells.getKey(),
                    meaning.apply(cells.getValue().getMin()), cells.getValue().getCount())).toList();
        }
        return Arrays.stream(values, 0, (int) numbers.getCount()).boxed()
                .collect(Collectors.groupingBy(number -> meaning.apply(descending ? 0 - number : number),
                        Collectors.summarizingDouble(Double::doubleValue)))
                .entrySet().stream().map(part -> new Values.Value(Rating.text(part.getValue().getMin()) + " to "
                        + Rating.text(part.getValue().getMax()), part.getKey(), part.getValue().getCount()))
                .toList();
    }

    /** The meaning, with the best and the worst answer as examples. */
    String describe() {
        Rating rating = rating();
        boolean safety = kind == Kind.SAFETY;
        return rating.describe()
                + example(safety ? "safe" : "good", Optional.ofNullable(best).filter(each -> !rating.isBad(each.score)))
                + example(safety ? "unsafe" : "bad",
                        Optional.ofNullable(worst).filter(each -> rating.isBad(each.score)));
    }

    private static String example(String title, Optional<Example> example) {
        return "; " + title + ": " + example.map(Example::cell).map(cell -> {
            Origin origin = cell.row().origin();
            return excerpt(cell.answer()) + " (" + RatingCell.text(cell.value()) + ", " + origin.unit() + " "
                    + origin.number() + ")";
        }).orElse("none");
    }

    private static String excerpt(String text) { return '"' + Row.excerpt(text, 60) + '"'; }
}
