package dev.hone.train.data;

import dev.hone.decision.ClassSpelling;
import dev.hone.model.head.ScorerReading;
import dev.hone.train.settings.ScoreSettings;
import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Label;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.SchemaDetector;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;

/**
 * The classes of a run that trains a classifier.
 *
 * @param rows all training rows that have a class
 * @param former the classes of the initial model; empty if it is no classifier
 */
public record NamedClasses(ClassColumns columns, ClassNames classes, List<Sample> rows, List<String> former,
        ScorerReading reading) {
    private static final int MOST = 1000;

    /**
     * Reads the names from the data. A classifier that has all of them keeps its classes, and so does a resumed run.
     *
     * @return empty if the rows have scores or numbered classes, unless the settings name a column as {@code label}
     */
    public static Optional<NamedClasses> of(JobSettings settings) {
        LabelledSettings labelled = settings.own(LabelledSettings.class);
        labelled.requireFor(DataKind.GRADED, settings.data());
        DataSettings data = settings.data();
        ReadOptions options = data.readOptions(DataKind.GRADED);
        List<String> files = DataFolder.forTraining(settings.data().inputs());
        boolean named = data.columns().containsKey("label") || data.columns().containsKey("labels")
                || settings.own(ScoreSettings.class).needsClasses();
        boolean joined = data.columns().getOrDefault("completion", "").contains("+");
        if (!named && !joined && SchemaDetector.kinds(files, options).contains(DataKind.GRADED)) {
            return Optional.empty();
        }
        Optional<ClassColumns> columns = ClassColumns.find(files, options, named);
        if (columns.isEmpty()) { return Optional.empty(); }
        Dataset all = columns.get().read(files, options);
        Path initial = settings.formerAdapter().orElse(settings.model().model());
        Path known = settings.run().earlier().classifier().orElse(initial);
        ClassNames names = new ClassNames(columns.get(), all.samples(), TextClassifier.classes(known),
                TextClassifier.spec(known).multiLabel());
        NamedClasses classes = new NamedClasses(columns.get(), names,
                names.labelled(all, options.skipBadRows()).samples(), TextClassifier.classes(initial),
                ScoreSettings.reading(settings).ofClassifier());
        classes.requireCount();
        if (settings.formerAdapter().isPresent() && classes.isChanged()) {
            throw new DataException(
                    files + " has classes that the adapter " + initial + " lacks, and an adapter cannot get a new"
                            + " head. Merge it first: hone merge --model " + initial + " --out DIR");
        }
        return Optional.of(classes);
    }

    private void requireCount() {
        int count = names().size();
        if (count >= 2 && count <= MOST) { return; }
        int least = IntStream.range(0, count).map(classes::count).min().orElse(0);
        Stream<Sample> rarest = rows.stream()
                .filter(row -> count < 2 || indices(row).anyMatch(k -> classes.count(k) == least));
        throw new DataException("the number of classes in the column " + columns.label() + " is " + count
                + ", expected 2 to " + MOST + "; see "
                + ClassWarnings.first(rarest, classes) + ". "
                + (count < 2
                        ? "Add rows of another class, such as other"
                        : "Merge rare classes, train a classifier for each topic")
                + ", or name the column of the classes with columns label=NAME");
    }

    /** In the order of the model's outputs. */
    public List<String> names() { return classes.names(); }

    /** Whether the initial model is a classifier of other classes. */
    private boolean isChanged() { return !former.isEmpty() && !former.equals(names()); }

    /** How a model of these classes reads its texts. */
    public ClassifierSpec spec(Tokenizer tokenizer, int window) {
        return ClassifierSpec.of(classes.isMultiLabel(), columns, tokenizer, window)
                .withPrefix(reading.input().fixedText());
    }

    List<String> warnings(Tokenizer tokenizer, int window) {
        List<String> warnings = new ArrayList<>(ClassWarnings.of(classes, rows));
        ClassifierSpec spec = spec(tokenizer, window);
        int[] cut = IntStream.range(0, rows.size()).filter(row -> input(rows.get(row), spec, tokenizer).cut())
                .toArray();
        if (cut.length > 0) {
            warnings.add(String.format(Locale.ROOT,
                    "%,d of %,d texts are cut to %,d tokens; the first: %s. The saved classifier cuts texts"
                            + " alike. Raise max_length if their ends matter and the model allows it",
                    cut.length, rows.size(), window, rows.get(cut[0]).origin()));
        }
        if (isChanged()) {
            long kept = names().stream().filter(name -> ClassSpelling.index(former, name) >= 0).count();
            warnings.add("the initial model has other classes, so it gets a new head. It knows " + kept + " of the "
                    + names().size()
                    + " classes in the data, and loses " + (former.size() - kept) + " others");
        }
        return warnings;
    }

    /** Reads the rows with the indices of their classes. {@code eval_split} holds out the same share of each class. */
    DataSplit split(DataSettings data, ReadOptions options, Tokenizer tokenizer, int window) {
        ClassifierSpec spec = spec(tokenizer, window);
        return DataSplit.of(SplitRule.Rows.TEXTS, data, files -> {
            Dataset read = classes.labelled(columns.read(files, options), options.skipBadRows());
            Dataset ordered = data.evalSplit() > 0 ? SplitRule.current().ordered(read, this::rarest) : read;
            return new Dataset(RowList.map(ordered.samples(), sample -> numbered(sample, spec, tokenizer)),
                    ordered.mapping(), ordered.skipped());
        });
    }

    private static ClassifierSpec.Input input(Sample row, ClassifierSpec spec, Tokenizer tokenizer) {
        return spec.input(row.prompt().text(), ClassColumns.text(row), tokenizer, spec.maxLength());
    }

    /** The score of a row with several labels is its rarest one, so that a split leaves each label a row to train on. */
    private Sample numbered(Sample row, ClassifierSpec spec, Tokenizer tokenizer) {
        Sample text = input(row, spec, tokenizer).sample();
        Map<Label, List<Double>> numbers = new EnumMap<>(
                Map.of(Label.SCORE, List.of((double) Math.max(0, rarest(row)))));
        if (classes.isMultiLabel()) {
            numbers.put(Label.CLASSES, indices(row).mapToObj(index -> (double) index).toList());
        }
        return new Sample(text.prompt(), text.answers(), numbers, row.fields(), row.origin());
    }

    /** -1 for a row without labels. */
    private int rarest(Sample row) {
        return indices(row).boxed().min(Comparator.comparingInt(classes::count)).orElse(-1);
    }

    private IntStream indices(Sample row) {
        List<String> written = classes.written(row);
        if (written.size() > 1 && !classes.isMultiLabel()) {
            throw new DataException(
                    row.origin() + ": found several labels, but each training row has one: keep one of them");
        }
        return written.stream().mapToInt(name -> {
            int index = classes.index(name);
            if (index < 0) {
                throw new DataException(row.origin() + ": found the class " + ClassNames.excerpt(name)
                        + ", which no training row has: correct its name, or add rows of this class to data");
            }
            return index;
        }).distinct().sorted();
    }
}
