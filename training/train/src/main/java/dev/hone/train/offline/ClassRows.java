package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.classes.DeclineRule;
import dev.hone.train.classes.FittedHead;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.SplitDraw;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.ScoreSettings;

/**
 * The roles of a classifier's rows. A promised accuracy holds only because its test rows have no other role.
 *
 * @param fitting the training rows for the head
 * @param samples their sources
 * @param calibration indices of the held-out rows that choose the best step and the temperature
 * @param test indices of the held-out rows that test the promise. Copies of other rows are excluded.
 */
record ClassRows(List<Example> fitting, List<Sample> samples, List<Example> heldOut, int[] calibration, int[] test) {
    /** With a promise, one of this many held-out rows calibrates a tuned model. */
    static final int ROWS_PER_CALIBRATED = 3;
    /** If steps follow, the head is fitted on at most this many rows. */
    private static final int MOST_FITTED = 20_000;

    static ClassRows of(TrainingData data, ScoreSettings options) {
        List<Example> heldOut = data.heldOut();
        boolean promises = options.targetAccuracy().isPresent();
        boolean tuned = options.headFit() != ScoreSettings.HeadFit.ONLY;
        int[] calibration = IntStream.range(0, heldOut.size())
                .filter(row -> !promises || tuned && row % ROWS_PER_CALIBRATED == 0).toArray();
        ClassRows all = new ClassRows(data.training().examples(),
                RowList.part(data.trainingSamples(), data.order().places()), heldOut, calibration,
                promises ? unused(data, calibration) : new int[0]);
        return options.headFit() == ScoreSettings.HeadFit.FIRST ? all.fittingAtMost(MOST_FITTED) : all;
    }

    private static int[] unused(TrainingData data, int[] calibration) {
        List<Sample> heldOut = RowList.part(data.reportSamples(),
                data.evaluation().map(EncodedDataset::places).orElse(new int[0]));
        List<Sample> used = new RowList<>();
        used.addAll(data.trainingSamples());
        used.addAll(RowList.part(heldOut, calibration));
        return PromptGroups.independent(heldOut, used);
    }

    ClassRows fittingAtMost(int most) {
        return new ClassRows(RowList.spaced(fitting, most), RowList.spaced(samples, most), heldOut, calibration, test);
    }

    /** The fold of each fitting row; -1 for all if the classes have too few rows for a cross-validation. */
    int[] folds(ClassNames classes) {
        int[] folds = SplitDraw.folds(samples, FittedHead.FOLDS);
        int[] counts = IntStream.range(0, classes.names().size()).map(classes::count).toArray();
        boolean single = 2 * IntStream.of(counts).filter(count -> count > 1).sum() < IntStream.of(counts).sum();
        if (classes.areAnswers() || single || IntStream.of(folds).distinct().count() < FittedHead.FOLDS) {
            Arrays.fill(folds, -1);
        }
        return folds;
    }

    /** The results that test a promise. Cross-validated ones replace too few held-out ones. */
    ClassResults tested(ClassifierSpec.Promise promise, ClassResults held, Optional<ClassResults> validated) {
        return validated.filter(_ -> test.length < DeclineRule.rowsNeeded(promise))
                .map(all -> all.part(PromptGroups.independent(samples, List.of()))).orElseGet(() -> held.part(test));
    }
}
