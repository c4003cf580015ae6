package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.head.PrefixSharing;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.spoiled.SpoiledPairs;

/**
 * A random selection of the held-out rows, or else of the trained rows. Held-out rows that are copies of trained ones
 * are left out, and so are spoiled pairs.
 *
 * @param samples the source of each example
 * @param pool all held-out rows, or else the selection
 * @param training all training rows
 * @param trained mean number of tokens that the run computes for one of its rows
 */
record CheckRows(DataKind kind, RowKind source, List<Example> examples, List<Sample> samples, List<Sample> pool,
        List<Sample> training, double trained) {
    static CheckRows of(TrainingData data, JobSettings settings, Backbone model) {
        EncodedDataset rows = data.evaluation().orElse(data.training());
        IntFunction<Sample> sample = data.evaluation().isPresent()
                ? i -> data.reportSamples().get(rows.places()[i])
                : i -> data.trainingSamples().get(data.order().places()[i]);
        int[] drawn = IntStream.of(CheckBudget.draw(rows.size())).filter(i -> !SpoiledPairs.isAdded(sample.apply(i)))
                .toArray();
        if (data.kind() == DataKind.JUDGED) { // the halves of a pair are neighbours
            drawn = IntStream.of(drawn).flatMap(i -> IntStream.of(i, i ^ 1)).filter(i -> i < rows.size()).distinct()
                    .toArray();
        }
        Selection kept = select(drawn, data.evaluation().isPresent(), sample, data.trainingSamples());
        return new CheckRows(data.kind(), kept.source, kept.of(rows.examples()::get), kept.of(sample),
                data.evaluation().isPresent() ? data.reportSamples() : kept.of(sample), data.trainingSamples(),
                settings.data().packing() ? data.binLength(settings.data()) : trainedTokens(data, settings, model));
    }

    record Selection(RowKind source, int[] rows) {
        <T> List<T> of(IntFunction<T> all) { return IntStream.of(rows).mapToObj(all).toList(); }
    }

    /** Leaves out the held-out rows whose prompt was trained, unless no other row remains. */
    static Selection select(int[] rows, boolean heldOut, IntFunction<Sample> sample, List<Sample> training) {
        if (!heldOut) { return new Selection(RowKind.TRAINED, rows); }
        Map<Integer, UUID> prompts = new HashMap<>();
        for (int row : rows) {
            PromptGroups.key(sample.apply(row)).ifPresent(prompt -> prompts.put(row, PromptGroups.digest(prompt)));
        }
        Set<UUID> unseen = PromptGroups.unseen(prompts.values(), training);
        int[] kept = IntStream.of(rows).filter(row -> !prompts.containsKey(row) || unseen.contains(prompts.get(row)))
                .toArray();
        return kept.length == 0 ? new Selection(RowKind.COPIES, rows) : new Selection(RowKind.HELD_OUT, kept);
    }

    private static double trainedTokens(TrainingData data, JobSettings settings, Backbone model) {
        List<Packed> step = IntStream.of(CheckBudget.draw(data.training().size())).limit(32)
                .mapToObj(i -> data.training().examples().get(i).packed()).toList();
        PrefixSharing sharing = PrefixSharing.training(model);
        int batch = Math.min(step.size(), settings.training().rowsPerStep());
        double tokens = 0;
        for (int from = 0; from < step.size(); from += batch) {
            tokens += sharing.load(step.subList(from, Math.min(step.size(), from + batch)));
        }
        return tokens / step.size();
    }

    /** The mean work of reading a row. */
    double cost(Backbone model) {
        List<Packed> some = examples.stream().limit(32).map(Example::packed).toList();
        return (double) PrefixSharing.training(model).load(some) / Math.max(1, some.size());
    }

    List<Example> first(int count) { return examples.subList(0, Math.min(count, examples.size())); }

    /** A row without a prompt is independent of the others. */
    Measurement.Source source(int row) {
        Sample sample = samples.get(row);
        return new Measurement.Source(sample.prompt().isBlank() ? row : PromptGroups.digest(sample.prompt()),
                sample.origin());
    }

    /** 1 if the first score is higher, a half for a tie, otherwise 0. */
    static double win(double first, double second) { return first > second ? 1 : first == second ? 0.5 : 0; }

    /** By how many tokens the first answer of each row is longer than the second. */
    static double[] lengthGaps(List<Example> pairs) {
        return pairs.stream().mapToDouble(pair -> pair.answerLength(0) - pair.answerLength(1)).toArray();
    }

    /** The value that occurs most often; the earliest of several such values. */
    static <T> Optional<T> commonest(Stream<T> values) {
        Map<T, Integer> counts = new LinkedHashMap<>();
        values.forEach(value -> counts.merge(value, 1, Integer::sum));
        return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }
}
