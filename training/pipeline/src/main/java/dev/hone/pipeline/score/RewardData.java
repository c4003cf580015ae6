package dev.hone.pipeline.score;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.Label;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.SchemaDetector;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.task.TaskReader;

/**
 * The inputs of a reward model: preference pairs if the rows compare answers, otherwise single texts. {@code
 * firstBetter} is true if the better answer comes first. {@code lists} has the rows as rankings if some of them compare
 * more than two answers.
 */
public record RewardData(DataKind kind, Dataset dataset, Map<Origin, Boolean> firstBetter, Optional<Dataset> lists) {
    private static final List<DataKind> ANSWERS = List.of(DataKind.DEMONSTRATIONS, DataKind.PREFERENCES,
            DataKind.GRADED, DataKind.JUDGED);

    /** A classifier gets the texts of tables that {@code hone train} reads as classes, with or without their labels. */
    public static RewardData read(ScoreSettings settings, LabelledSettings labelled, Path model) {
        ImageOptions images = LoadedModel.images(model, Optional.empty());
        if (TextClassifier.classes(model).isEmpty()) { return read(settings, labelled, images); }
        ClassColumns trained = TextClassifier.spec(model).columns();
        DataSettings data = settings.asData();
        ReadOptions options = data.readOptions(DataKind.GRADED).withImages(images);
        Optional<ClassColumns> found = ClassColumns.texts(settings.data(), options, trained)
                .filter(columns -> columns.isPair() == trained.isPair() && settings.messagesField().isEmpty());
        boolean certain = trained.isPair() || !data.columns().isEmpty()
                || found.filter(columns -> columns.text().equals(trained.text())).isPresent()
                || Collections.disjoint(ANSWERS, SchemaDetector.kinds(settings.data(), settings.readOptions()));
        return found.isPresent() && certain
                ? texts(found.get().read(settings.data(), options))
                : read(settings, labelled, images);
    }

    public static RewardData read(ScoreSettings settings, LabelledSettings labelled, ImageOptions images) {
        ReadOptions options = settings.readOptions();
        DataSettings data = settings.asData();
        TaskReader reader = new TaskReader(data, false);
        List<DataKind> kinds = data.columns().isEmpty() ? reader.kinds(options) : List.of();
        if (kinds.isEmpty()) { kinds = reader.labelledKinds(); }
        if (kinds.isEmpty() && reader.classes().isPresent()) { return texts(reader.classified(List.of())); }
        DataKind kind = ANSWERS.stream().filter(kinds::contains).findFirst().orElse(
                data.columns().isEmpty() ? DataKind.DEMONSTRATIONS : DataKind.PREFERENCES);
        labelled.requireFor(kind == DataKind.DEMONSTRATIONS ? DataKind.GRADED : kind,
                kind == DataKind.DEMONSTRATIONS
                        ? ConfigReader.record(DataSettings.class, Map.of("data", settings.data()))
                        : data);
        Dataset read = DatasetReader.read(settings.data(),
                (kind == DataKind.DEMONSTRATIONS ? options : data.readOptions(kind)).withImages(images), ReadMode.EACH);
        return kind == DataKind.PREFERENCES ? pairs(read, labelled) : texts(read);
    }

    /** Reads pairs with safety labels, for a cost model. */
    public static RewardData readSafety(ScoreSettings settings, ImageOptions images) {
        ReadOptions options = settings.asData().readOptions(DataKind.SAFETY);
        return new RewardData(DataKind.SAFETY,
                DatasetReader.read(settings.data(), options.withImages(images), ReadMode.EACH), Map.of(),
                Optional.empty());
    }

    private static RewardData pairs(Dataset read, LabelledSettings labelled) {
        Dataset pairs = AnswerChoice.pairs(read, labelled.pairOptions());
        Map<Origin, Sample> lists = new HashMap<>();
        read.samples().forEach(sample -> lists.put(sample.origin(), sample));
        Map<Origin, Boolean> firstBetter = new HashMap<>();
        for (Sample pair : pairs.samples()) {
            Optional.ofNullable(lists.get(pair.origin())).flatMap(source -> firstBetter(source, pair))
                    .ifPresent(first -> firstBetter.put(pair.origin(), first));
        }
        boolean longer = read.samples().stream().anyMatch(sample -> sample.answers().size() > 2);
        return new RewardData(DataKind.PREFERENCES, pairs, firstBetter,
                longer ? Optional.of(AnswerChoice.rankings(read)) : Optional.empty());
    }

    private static Optional<Boolean> firstBetter(Sample source, Sample pair) {
        if (!source.numbers(Label.SAFE).isEmpty()) { return Optional.of(!source.is(Label.PLACE, 0)); }
        return source.numbers(Label.SCORE).isEmpty()
                ? Optional.empty()
                : Optional.of(source.answers().indexOf(pair.answers().get(0)) < source.answers()
                        .indexOf(pair.answers().get(1)));
    }

    private static RewardData texts(Dataset read) {
        return new RewardData(DataKind.GRADED, new Dataset(read.samples().stream().map(RewardData::text).toList(),
                read.mapping(), read.skipped()), Map.of(), Optional.empty());
    }

    /** The score in the data is ignored. */
    private static Sample text(Sample sample) {
        if (sample.answers().isEmpty()) {
            throw new DataException(sample.origin() + ": found a conversation that ends with a message of the "
                    + sample.prompt().messages().getLast().role().text()
                    + ", expected a reply of the assistant, which is scored");
        }
        return Sample.labelled(sample.prompt(), sample.answers().getFirst(), Label.SCORE, 0).at(sample.origin());
    }
}
