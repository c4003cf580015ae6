package dev.hone.eval;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Nearest;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.TryParse;
import dev.hone.train.task.AnswerSchema;
import tools.jackson.databind.JsonNode;

/** Settings of the comparison and the limits. */
@SettingGroup("Comparison and limits")
public record EvaluationSettings(
        @Setting(others = "plugin_metrics", doc = "Text metrics of all answers together: bleu, chrf, ter, rouge_lsum, meteor, cider, f1 and others of docs/evaluation.md.")
        List<SetMetrics> metrics,
        @Setting(doc = "Text metrics of plug-ins (docs/java.md); you can also name them in metrics.")
        List<String> pluginMetrics,
        @Setting(value = "false", doc = "Report how varied the answers are: distinct-n, entropy and other figures.")
        boolean diversity,
        @Setting(value = "answer", doc = "Column with the expected answer, like completion_field; several as a JSON"
                + " list. The default also finds other usual columns and the last reply of a dialogue.")
        String answerField,
        @Setting(doc = "Column to group the scores by, such as category; empty = none.")
        String groupBy,
        @Setting(names = Setting.Names.MODEL, doc = "Cost model. Its score is reported as cost; lower is better, and it"
                + " is not part of the reward.")
        Optional<Path> costModel,
        @Setting(doc = "A cost function instead of cost_model, in the same form as reward.")
        List<String> cost,
        @Setting(doc = "Further ways to sample the answers, each with its own scores: temperature=0.7, or a name with"
                + " options, such as warm(temperature=0.7,top_p=0.9).")
        List<String> decodings,
        @Setting(doc = "Folder of an earlier evaluation, whose answers to the same questions are compared with the new ones.")
        Optional<Path> earlier,
        @Setting(names = Setting.Names.DATASET, doc = "Training data: questions that occur in it are reported.")
        List<String> trainData,
        @Setting(doc = "Minimum scores for the command to succeed, such as exact_match=0.8,reward=0.5. A question"
                + " without a score counts as 0.")
        Map<String, String> minScore,
        @Setting(value = "false", doc = "Fail if a score is significantly worse than that of the other model or the"
                + " earlier evaluation.")
        boolean failIfWorse,
        @Setting(doc = "File with a JSON schema that constrains the answers. A schema that only lists strings gives"
                + " them without quotes.")
        Optional<Path> answerSchema) {
    public EvaluationSettings {
        metrics = List.copyOf(metrics);
        cost = List.copyOf(cost);
        decodings = List.copyOf(decodings);
        trainData = List.copyOf(trainData);
        minScore = Collections.unmodifiableMap(new LinkedHashMap<>(minScore));
        Checks checks = new Checks();
        minScore.forEach((name, value) -> checks.require(TryParse.number(value).isPresent(), "min_score",
                name + "=" + value, "a number for each score, such as " + name + "=0.8"));
        pluginMetrics = List.copyOf(pluginMetrics);
        for (String name : pluginMetrics) {
            Set<String> plugins = SetMetrics.plugins().keySet();
            List<String> known = Stream.concat(SetMetrics.keys().stream(), plugins.stream()).toList();
            checks.require(plugins.contains(name), "metrics", name, "one of " + String.join(", ", known),
                    known.contains(name)
                            ? "Name a built-in metric in metrics, not in plugin_metrics."
                            : Nearest.of(name, known).map(near -> "Did you mean " + near + "?").orElse(""));
        }
        checks.done();
    }

    /** The built-in metrics, then those of plug-ins. */
    List<NamedMetric> allMetrics() {
        return Stream.concat(metrics.stream().map(NamedMetric::of), pluginMetrics.stream()
                .map(name -> NamedMetric.of(Objects.requireNonNull(SetMetrics.plugins().get(name))))).toList();
    }

    /** Reads and checks the schema. */
    Optional<JsonNode> schema() { return answerSchema.map(AnswerSchema::read); }

    /** Minimum scores by name. */
    Map<String, Double> limits() {
        Map<String, Double> limits = new LinkedHashMap<>();
        minScore.forEach((name, value) -> limits.put(name, TryParse.number(value).orElseThrow()));
        return limits;
    }
}
