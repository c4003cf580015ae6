package dev.hone.serve.board;

import module java.base;

import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/**
 * The stages of a pipeline, as its folder describes them.
 *
 * @param secondsLeft the machine's time for the rest; -1 if unknown
 * @param reached the share of the job that is done; -1 if unknown
 */
public record JobProgress(List<Stage> stages, double secondsLeft, double reached) {
    static final String FILE = "progress.json";

    /** @param share from 0 to 1; -1 if unknown */
    public record Stage(String name, String state, double share, double seconds) {
        boolean isOver() { return state.equals("done") || state.equals("skipped"); }
    }

    /** Empty for other folders. Without the file of the progress, only the stages that have begun are known. */
    public static Optional<JobProgress> read(Path folder) {
        return TryParse.json(Json.MAPPER, folder.resolve(FILE)).filter(json -> json.path("stages").isArray())
                .map(json -> new JobProgress(json.path("stages").valueStream()
                        .map(each -> stage(each.path("name").asString(""), each)).toList(),
                        json.path("seconds_left").asDouble(-1), json.path("share").asDouble(-1)))
                .or(() -> TryParse.json(Json.MAPPER, folder.resolve(StoredManifest.PIPELINE))
                        .map(json -> new JobProgress(json.path("stages").propertyStream()
                                .map(each -> stage(each.getKey(), each.getValue())).toList(), -1, -1)))
                .filter(job -> !job.stages.isEmpty());
    }

    private static Stage stage(String name, JsonNode json) {
        return new Stage(name, json.path("state").asString("").replace("begun", "running"),
                json.path("share").asDouble(-1), json.path("seconds").asDouble(0));
    }

    boolean waits() { return stages.stream().anyMatch(each -> each.state.equals("waiting")); }

    boolean hasFailed() { return stages.stream().anyMatch(each -> each.state.equals("failed")); }

    boolean isDone() { return stages.stream().allMatch(Stage::isOver); }

    /** The share of the job that is done. Without a record of it, the stages count equally. */
    double share() {
        return reached >= 0
                ? reached
                : stages.stream().mapToDouble(each -> each.isOver() ? 1 : Math.max(0, each.share)).average().orElse(0);
    }

    /** @param current the state of the stage that has begun, because a killed process cannot update its file */
    public Map<String, Object> json(String current) {
        return Json.object("seconds_left", secondsLeft, "stages", stages.stream().map(each -> Json.object("name",
                each.name, "state", each.state.matches("running|waiting") ? current : each.state, "share", each.share,
                "seconds", each.seconds)).toList());
    }
}
