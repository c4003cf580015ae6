package dev.hone.train.loop;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.settings.RunSettings;

/**
 * Combines the evaluation on held-out data with the evaluations of {@linkplain Evaluator evaluators}.
 *
 * @param more evaluations that run only on the first rank, which sends the resulting loss to the others
 */
public record Evaluations(Optional<ModelEvaluation> heldOut, List<ModelEvaluation> more, RunSettings settings,
        Collective ranks) implements ModelEvaluation {
    /** Creates the combination; empty if no rank has an evaluation. */
    public static Optional<ModelEvaluation> of(Optional<ModelEvaluation> heldOut, List<ModelEvaluation> more,
            RunSettings settings,
            Collective ranks) {
        boolean any = ranks.sum(heldOut.isPresent() || !more.isEmpty() ? 1 : 0)[0] > 0;
        return any ? Optional.of(new Evaluations(heldOut, more, settings, ranks)) : Optional.empty();
    }

    @Override public Result evaluate() {
        Map<String, Double> metrics = new LinkedHashMap<>();
        List<Result> results = Stream.concat(heldOut.stream(), more.stream()).map(ModelEvaluation::evaluate).toList();
        results.forEach(result -> metrics.putAll(result.metrics()));
        double local = ranks.isFirst()
                ? settings.metricForBestModel().map(name -> named(name, metrics))
                        .orElse(results.isEmpty() ? Double.NaN : results.getFirst().loss())
                : 0;
        return new Result(ranks.size() == 1 ? local : ranks.sum(local)[0], metrics);
    }

    @Override public String data() { return heldOut.map(ModelEvaluation::data).orElse(""); }

    @Override public boolean countsStart() { return heldOut.filter(ModelEvaluation::countsStart).isPresent(); }

    private double named(String name, Map<String, Double> metrics) {
        Optional<Double> value = Stream.of(name, "eval_" + name).filter(metrics::containsKey).map(metrics::get)
                .findFirst();
        new Checks().require(value.isPresent(), "metric_for_best_model", name,
                "one of " + String.join(", ", metrics.keySet()), "").done();
        return settings.greaterIsBetter(name) ? -value.orElseThrow() : value.orElseThrow();
    }
}
