package dev.hone.pipeline.result;

import module java.base;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.report.TimeAccount.Part;
import dev.hone.train.report.TimeAccount;

/** The seconds of a pipeline by part, for each stage and in all. */
record PipelineTime(Map<String, Map<String, Double>> stages, Map<String, Double> total) {
    static final String FILE = "time.json";
    /** The time of a stage that no part explains, such as the start of its ranks. */
    private static final String OTHER = "other";

    /**
     * @param planning seconds before the first stage
     * @param saving seconds for the result's model
     */
    static PipelineTime of(double planning, List<StageResult> results, double saving) {
        Map<String, Map<String, Double>> stages = new LinkedHashMap<>();
        Map<String, Double> total = none();
        total.put(Part.PLANNING.key(), planning);
        total.put(Part.SAVING.key(), saving);
        for (StageResult result : results) {
            Map<String, Double> parts = parts(result);
            stages.put(result.stage().name(), parts);
            parts.forEach((part, seconds) -> total.merge(part, seconds, Double::sum));
        }
        return new PipelineTime(stages, total);
    }

    private static Map<String, Double> none() {
        Map<String, Double> parts = new LinkedHashMap<>();
        for (Part part : Part.values()) { parts.put(part.key(), 0.0); }
        parts.put(OTHER, 0.0);
        return parts;
    }

    private static Map<String, Double> parts(StageResult result) {
        Map<String, Double> parts = none();
        Stage kind = result.stage().kind();
        if (kind.makes() == Stage.Makes.NOTHING) {
            parts.put((kind instanceof Gate ? Part.CHECKS : Part.EVALUATIONS).key(), result.seconds());
        } else {
            parts.putAll(TimeAccount.read(result.stage().folder()));
            parts.put(OTHER, Math.max(0, result.seconds() - TimeAccount.total(parts)));
        }
        return parts;
    }

    List<Map<String, String>> table() {
        return Stream.concat(stages.entrySet().stream(), Stream.of(Map.entry("in all", total))).map(each -> {
            Map<String, String> row = new LinkedHashMap<>(Map.of("stage", each.getKey()));
            row.putAll(TimeAccount.row(each.getValue()));
            return row;
        }).toList();
    }
}
