package dev.hone.train.verdict;

import dev.hone.model.backbone.Backbone;
import dev.hone.model.head.PrefixSharing;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A random selection of the held-out rows, or else of the trained rows.
 *
 * @param samples the source of each example
 * @param trained mean number of tokens that the run computes for one of its rows
 */
public record CheckRows(DataKind kind, boolean heldOut, List<Example> examples, List<Sample> samples, double trained) {
    public static CheckRows of(TrainingData data, JobSettings settings, Backbone model) {
        EncodedDataset rows = data.evaluation().orElse(data.training());
        int[] drawn = CheckBudget.draw(rows.size());
        if (data.kind() == DataKind.JUDGED) { // the halves of a pair are neighbours
            drawn = IntStream.of(drawn).flatMap(i -> IntStream.of(i, i ^ 1)).filter(i -> i < rows.size()).distinct()
                    .toArray();
        }
        List<Packed> step = IntStream.of(CheckBudget.draw(data.training().size())).limit(32)
                .mapToObj(i -> data.training().examples().get(i).packed()).toList();
        PrefixSharing sharing = PrefixSharing.training(model);
        int batch = Math.min(step.size(), settings.training().rowsPerStep());
        double tokens = 0;
        for (int from = 0; from < step.size(); from += batch) {
            tokens += sharing.load(step.subList(from, Math.min(step.size(), from + batch)));
        }
        return new CheckRows(data.kind(), data.evaluation().isPresent(),
                IntStream.of(drawn).mapToObj(rows.examples()::get).toList(),
                IntStream.of(drawn).mapToObj(i -> data.reportSamples().get(rows.places()[i])).toList(),
                settings.data().packing() ? settings.data().maxLength() : tokens / step.size());
    }

    /** The mean work of reading a row. */
    double cost(Backbone model) {
        List<Packed> some = examples.stream().limit(32).map(Example::packed).toList();
        return (double) PrefixSharing.training(model).load(some) / Math.max(1, some.size());
    }

    List<Example> first(int count) { return examples.subList(0, Math.min(count, examples.size())); }

    /** 1 if the first score is higher, a half for a tie, otherwise 0. */
    static double win(double first, double second) { return first > second ? 1 : first == second ? 0.5 : 0; }

    /** By how many tokens the first answer of each row is longer than the second. */
    static double[] lengthGaps(List<Example> pairs) {
        return pairs.stream().mapToDouble(pair -> pair.packed().length(0) - pair.packed().length(1)).toArray();
    }
}
