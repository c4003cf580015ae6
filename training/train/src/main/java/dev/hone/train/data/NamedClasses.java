package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.SchemaDetector;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;

/**
 * The classes of a run that trains a classifier.
 *
 * @param names in the order of the model's outputs
 */
public record NamedClasses(ClassColumns columns, List<String> names) {
    private static final int MOST = 1000;

    /**
     * Reads the names from the data. A classifier that has all of them keeps its classes.
     *
     * @return empty if the rows have scores or numbered classes, unless the settings name a column as {@code label}
     */
    public static Optional<NamedClasses> of(JobSettings settings) {
        LabelledSettings labelled = settings.own(LabelledSettings.class);
        labelled.requireFor(DataKind.GRADED, settings.data());
        ReadOptions options = labelled.readOptions(settings.data(), DataKind.GRADED);
        List<String> files = DataFolder.forTraining(settings.data().inputs());
        boolean named = labelled.columns().containsKey("label");
        if (!named && SchemaDetector.kinds(files, options).contains(DataKind.GRADED)) { return Optional.empty(); }
        Optional<ClassColumns> columns = ClassColumns.find(files, options, named);
        if (columns.isEmpty()) { return Optional.empty(); }
        SortedSet<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        columns.get().read(files, options).samples().forEach(sample -> names.add(columns.get().name(sample)));
        List<String> known = TextClassifier.classes(settings.formerAdapter().orElse(settings.model().model()));
        if (names.stream().allMatch(name -> TextClassifier.index(known, name) >= 0)) {
            return Optional.of(new NamedClasses(columns.get(), known));
        }
        if (names.size() < 2 || names.size() > MOST) {
            throw new DataException(files + ": the number of classes in the column " + columns.get().label() + " is "
                    + names.size() + ", expected 2 to " + MOST
                    + ". Name the column of the classes with columns label=NAME");
        }
        return Optional.of(new NamedClasses(columns.get(), List.copyOf(names)));
    }

    /** Reads the rows with the indices of their classes. {@code eval_split} holds out the same share of each class. */
    DataSplit split(DataSettings data, ReadOptions options, Tokenizer tokenizer, int window) {
        return DataSplit.byRow(data, files -> {
            Dataset read = columns.read(files, options);
            Dataset rows = data.evalSplit() > 0 && SplitRule.current() != SplitRule.DRAW
                    ? read.part(interleaved(read.samples()))
                    : read;
            return new Dataset(RowList.map(rows.samples(), sample -> numbered(sample, tokenizer, window)),
                    rows.schema(), rows.skipped());
        });
    }

    private Sample numbered(Sample row, Tokenizer tokenizer, int window) {
        Sample text = TextClassifier.sample(ClassColumns.text(row), index(row), tokenizer, window);
        return new Sample(text.prompt(), text.answers(), text.numbers(), row.fields(), row.origin());
    }

    private int index(Sample sample) {
        int index = TextClassifier.index(names, columns.name(sample));
        if (index < 0) {
            throw new DataException(sample.origin() + ": found the class " + columns.name(sample)
                    + ", which no training row has: correct its name, or add rows of this class to data");
        }
        return index;
    }

    /** The order of stored runs, which held out the last rows. It spreads each class evenly. */
    private int[] interleaved(List<Sample> samples) {
        Map<Integer, List<Integer>> classes = IntStream.range(0, samples.size()).boxed()
                .collect(Collectors.groupingBy(row -> index(samples.get(row))));
        double[] places = new double[samples.size()];
        for (List<Integer> rows : classes.values()) {
            Map<Long, List<Integer>> shuffled = new TreeMap<>();
            for (int row : rows) {
                long key = new SplittableRandom(ClassColumns.text(samples.get(row)).hashCode()).nextLong();
                shuffled.computeIfAbsent(key, _ -> new ArrayList<>()).add(row);
            }
            double rank = 0.5;
            for (List<Integer> equal : shuffled.values()) {
                for (int row : equal) { places[row] = rank / shuffled.size(); }
                rank++;
            }
        }
        return classes.values().stream().flatMap(List::stream).sorted(Comparator.comparingDouble(row -> places[row]))
                .mapToInt(row -> row).toArray();
    }
}
