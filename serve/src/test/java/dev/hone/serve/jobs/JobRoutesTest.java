package dev.hone.serve.jobs;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The routes as any HTTP client uses them. The jobs here fail on their data, so nothing trains. */
class JobRoutesTest {
    private static final String JOBS = "/v1/fine_tuning/jobs";
    private static final String GRADERS = "/v1/fine_tuning/alpha/graders";

    @TempDir
    Path folder;

    private JobServer server;

    @BeforeEach
    void open() { server = JobServer.open(folder); }

    @AfterEach
    void close() { server.close(); }

    private JsonNode send(int status, String method, String path, String body, String type) throws IOException {
        RawClient.Answer answer = new RawClient(URI.create(server.url())).send(method, path, body,
                "Authorization: Bearer " + JobServer.KEY, "Content-Type: " + type);
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        return Json.MAPPER.readTree(answer.body());
    }

    private JsonNode get(String path) throws IOException { return send(200, "GET", path, "", "application/json"); }

    private JsonNode post(int status, String path, String body) throws IOException {
        return send(status, "POST", path, body, "application/json");
    }

    private String upload(String content) throws IOException { return send(200, "POST", "/v1/files", """
            --b\r
            Content-Disposition: form-data; name="purpose"\r
            \r
            fine-tune\r
            --b\r
            Content-Disposition: form-data; name="file"; filename="a.jsonl"\r
            \r
            %s\r
            --b--\r
            """.formatted(content), "multipart/form-data; boundary=b").path("id").stringValue(); }

    private String failedJob(String metadata) throws Exception {
        String id = post(200, JOBS,
                "{\"model\":\"gpt-4.1-mini\",\"training_file\":\"" + upload("{}") + "\",\"metadata\":"
                        + metadata + "}")
                .path("id").stringValue();
        patiently().until(() -> get(JOBS + "/" + id).path("status").stringValue().equals("failed"));
        return id;
    }

    private static List<String> ids(JsonNode list) {
        return list.path("data").valueStream().map(each -> each.path("id").stringValue()).toList();
    }

    @Test
    void listsGoOnAfterAnId() throws Exception {
        String first = failedJob("{\"team\":\"billing\"}");
        String second = failedJob("{}");
        assertThat(ids(get(JOBS + "?limit=1"))).containsExactly(second);
        assertThat(get(JOBS + "?limit=1").path("has_more").booleanValue()).isTrue();
        assertThat(ids(get(JOBS + "?after=" + second))).containsExactly(first);
        assertThat(ids(get(JOBS + "?after=" + first))).isEmpty();
        assertThat(ids(get(JOBS + "?metadata%5Bteam%5D=billing"))).containsExactly(first);
        assertThat(ids(get(JOBS + "?metadata=null"))).containsExactly(second);
        assertThat(get(JOBS + "/" + first + "/events").path("data").get(0).path("message").stringValue())
                .contains("Line 1: messages is missing");
        assertThat(get(JOBS + "/" + first + "/checkpoints").path("first_id").isNull()).isTrue();
        assertThat(ids(get("/v1/files?purpose=fine-tune&limit=1"))).hasSize(1);
        send(400, "GET", JOBS + "?limit=0", "", "application/json");
    }

    @Test
    void mistakesHaveOpenAisForm() throws IOException {
        JsonNode error = post(400, JOBS, "{\"model\":\"o4-mini\",\"training_file\":\"" + upload("{}") + "\"}")
                .path("error");
        assertThat(error.path("code").stringValue()).isEqualTo("model_not_found");
        assertThat(error.path("param").stringValue()).isEqualTo("model");
        assertThat(post(404, JOBS + "/ftjob-1/cancel", "").path("error").path("message").stringValue())
                .isEqualTo("there is no fine-tuning job 'ftjob-1' on this server");
        send(404, "GET", "/v1/files/..%2F..%2Fsecret/content", "", "application/json");
        send(415, "POST", "/v1/files", "{}", "application/json");
    }

    @Test
    void gradersCanBeTried() throws IOException {
        String grader = "{\"type\":\"string_check\",\"name\":\"right\",\"operation\":\"eq\",\"input\":"
                + "\"{{sample.output_json.x}}\",\"reference\":\"{{item.answer}}\"}";
        String asked = "{\"grader\":" + grader + ",\"item\":{\"answer\":4},\"model_sample\":\"%s\"}";
        assertThat(post(200, GRADERS + "/validate", "{\"grader\":" + grader + "}").path("grader"))
                .isEqualTo(Json.MAPPER.readTree(grader));
        assertThat(post(200, GRADERS + "/run", asked.formatted("{\\\"x\\\":4}")).path("reward").doubleValue())
                .isEqualTo(1);
        JsonNode wrong = post(200, GRADERS + "/run", asked.formatted("4"));
        assertThat(wrong.path("reward").doubleValue()).isZero();
        assertThat(wrong.path("metadata").path("errors").path("sample_parse_error").booleanValue()).isTrue();
        assertThat(post(400, GRADERS + "/validate", "{\"grader\":{\"type\":\"python\",\"source\":\"\"}}").path("error")
                .path("code").stringValue()).isEqualTo("unsupported_grader");
    }
}
