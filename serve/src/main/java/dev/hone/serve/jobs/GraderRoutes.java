package dev.hone.serve.jobs;

import module java.base;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.grader.Grade;
import dev.hone.reward.judge.grader.Grader;
import dev.hone.reward.judge.grader.GraderInput;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** OpenAI's routes for testing graders. */
record GraderRoutes(FineTuning jobs) {
    private static final String GRADERS = "/v1/fine_tuning/alpha/graders";
    private static final List<String> FLAGS = List.of("truncated_observation_error", "unresponsive_reward_error",
            "python_grader_server_error", "python_grader_runtime_error", "model_grader_refusal_error");
    private static final List<String> DETAILS = List.of("python_grader_server_error_type",
            "python_grader_runtime_error_details");

    List<Route> routes() {
        return List.of(Route.post(GRADERS + "/validate", "Checks a grader.", request -> {
            Fields body = request.json();
            jobs.grader(body.requiredObject("grader").json());
            return Response.json(Json.object("grader", body.requiredObject("grader").json()));
        }),
                Route.post(GRADERS + "/run", "Grades one answer.", this::run));
    }

    private Response run(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        JsonNode given = body.requiredObject("grader").json();
        Grader grader = jobs.grader(given);
        JsonNode item = body.object("item").map(Fields::json).orElseGet(Json.MAPPER::createObjectNode);
        long start = System.nanoTime();
        Grade grade = grade(grader, GraderInput.of(item, body.requiredText("model_sample")));
        ObjectNode answer = Json.MAPPER.createObjectNode().put("reward", grade.reward());
        answer.set("sub_rewards", Json.MAPPER.valueToTree(grade.parts()));
        answer.putObject("model_grader_token_usage_per_model");
        ObjectNode about = answer.putObject("metadata").put("name", given.path("name").asString(grader.type()))
                .put("type", grader.type()).put("execution_time", (System.nanoTime() - start) / 1e9);
        about.set("scores", Json.MAPPER.valueToTree(grade.parts()));
        about.putNull("token_usage").putNull("sampled_model_name").set("errors", errors(grade));
        return Response.json(answer);
    }

    private static Grade grade(Grader grader, GraderInput input) throws InterruptedException {
        try {
            return grader.grade(input);
        } catch (JudgeException failure) {
            return Grade.fault(Grade.Cause.JUDGE_SILENT, String.valueOf(failure.getMessage()));
        }
    }

    /** Creates the error flags. Clients require all of them. */
    private static ObjectNode errors(Grade grade) {
        Optional<Grade.Cause> cause = grade.fault().map(Grade.Fault::cause);
        ObjectNode errors = Json.MAPPER.createObjectNode();
        FLAGS.forEach(flag -> errors.put(flag, false));
        DETAILS.forEach(errors::putNull);
        boolean silent = cause.equals(Optional.of(Grade.Cause.JUDGE_SILENT));
        return errors.put("formula_parse_error", false)
                .put("sample_parse_error", cause.equals(Optional.of(Grade.Cause.ANSWER)))
                .put("invalid_variable_error", cause.equals(Optional.of(Grade.Cause.ROW)))
                .put("other_error", cause.equals(Optional.of(Grade.Cause.FORMULA)))
                .put("model_grader_server_error", silent)
                .put("model_grader_server_error_details",
                        silent ? grade.fault().map(Grade.Fault::message).orElse("") : null)
                .put("model_grader_parse_error", cause.equals(Optional.of(Grade.Cause.JUDGE_UNREADABLE)));
    }
}
