package dev.hone.serve.board;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.runtime.Recorder;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.train.report.Advice;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class BoardTest {
    @TempDir
    private Path folder;
    private WebServer server = null;

    @BeforeEach
    void start() {
        RunStarter starter = new RunStarter(folder, FakeHone.class.getName(), words -> String.join(" ", words));
        server = WebServer.start(ServerSettings.local(), Optional.empty(),
                new Board(folder, Optional.of(starter)).routes(), System.err::println, PathKeys.NONE);
    }

    @AfterEach
    void stop() { server.close(); }

    private JsonNode get(String path) throws IOException {
        return Json.MAPPER.readTree(new RawClient(server).send("GET", path, "").body());
    }

    private JsonNode post(String path, Object body) throws IOException {
        return Json.MAPPER.readTree(new RawClient(server).send("POST", path, Json.text(body),
                "Content-Type: application/json").body());
    }

    @Test
    void listsRunsInSubfoldersButNotPartsOfRuns() throws IOException {
        RunFixtures.run(folder.resolve("one"), 10, 0.1);
        RunFixtures.run(folder.resolve("sweep/<b>two</b>"), 20, 0.2);
        RunFixtures.run(folder.resolve("one/checkpoint-5"), 5, 0.1);
        Files.writeString(Files.createDirectory(folder.resolve("one/model")).resolve("config.json"), "{}");
        JsonNode runs = get("/board/runs").path("runs");
        assertThat(runs.valueStream().map(run -> run.path("id").asString(""))).containsExactly("one",
                "sweep/<b>two</b>");
        assertThat(runs.path(0).path("state").asString("")).isEqualTo("finished");
        assertThat(runs.path(0).path("step").asInt(0)).isEqualTo(10);
        assertThat(runs.path(0).path("share").asDouble(0)).isEqualTo(1);
        assertThat(runs.path(0).path("values").path("loss").asDouble(0)).isEqualTo(1);
        assertThat(get("/board/about?run=one").path("settings").path("learning_rate").asDouble(0)).isEqualTo(0.1);
    }

    @Test
    void aJobOfRlhfShowsItsSettings() throws IOException {
        RunFixtures.run(folder.resolve("job"), 10, 0.1);
        Files.writeString(folder.resolve("job/rlhf.json"), "{\"settings\": {\"rater\": \"people\"}, \"digests\": {}}");
        assertThat(get("/board/about?run=job").path("settings").toString())
                .isEqualTo("{\"settings\":{\"rater\":\"people\"}}");
    }

    @Test
    void aRisingHeldOutLossIsNoOverfittingInARunOnRewards() throws IOException {
        for (String metric : List.of("loss", "reward")) {
            RunCurves curves = new RunCurves(Files.write(folder.resolve(metric + ".jsonl"), IntStream.range(1, 6)
                    .mapToObj(step -> "{\"step\": %d, \"eval_loss\": %d, \"%s\": 1}".formatted(step, step - 9, metric))
                    .toList()));
            curves.update();
            assertThat(RunWarnings.of(curves)).hasSize(metric.equals("loss") ? 1 : 0);
        }
    }

    @Test
    void aRunWithAllStepsButNoModelIsStopped() throws IOException {
        Path run = RunFixtures.run(folder.resolve("one"), 10, 0.1);
        Files.writeString(Files.createDirectory(run.resolve("checkpoint-10")).resolve("state.json"), "{}");
        assertThat(get("/board/runs").at("/runs/0/state").asString("")).isEqualTo("stopped");
    }

    @Test
    void aClassifierIsListedWithItsAccuracy() throws IOException {
        Path run = RunFixtures.run(folder.resolve("one"), 10, 0.1);
        Path manifest = run.resolve("manifest.json");
        Files.writeString(manifest,
                "{\"schema\": \"text; classes in label\", " + Files.readString(manifest).substring(1));
        Verdict.of(RunVerdict.Outcome.BETTER, "",
                List.of(new Verdict.Check("task", Optional.empty(), Verdict.Status.PASSED,
                        true, "", Optional.of(new RunVerdict.Change("accuracy", 36, 0.44, 0.944, 0.3, 0.7, 0)))),
                Advice.NONE)
                .write(run);
        JsonNode listed = get("/board/runs").at("/runs/0");
        assertThat(listed.path("kind").asString("")).isEqualTo("classifier");
        assertThat(listed.path("figure").asString("")).isEqualTo("accuracy 94 %");
    }

    @Test
    void aRecorderIsOfferedByItsPartsAndResultsAreNoData() throws IOException {
        try (Recorder recorder = Recorder.open(folder.resolve("feedback"))) {
            recorder.correct(recorder.recordClass("router", "Where is it?", "BILLING"), "SHIPPING");
        }
        for (String name : List.of("pipeline.json", "gate.json", "tickets.csv")) {
            Files.writeString(folder.resolve(name), "{}");
        }
        assertThat(LocalFiles.in(List.of(folder)).data()).containsExactly(folder.resolve("feedback#classes").toString(),
                folder.resolve("tickets.csv").toString());
    }

    @Test
    void readsWarningsFromTheirFileOrFromTheLogOfAnEarlierVersion() throws IOException {
        Path run = RunFixtures.run(folder.resolve("one"), 3, 0.1);
        Files.writeString(run.resolve(RunFinder.LOG), "step 1\nwarning: from the log\n");
        assertThat(get("/board/curves?run=one").path("warnings").valueStream().map(JsonNode::stringValue))
                .containsExactly("from the log");
        Files.writeString(run.resolve("warnings.jsonl"),
                "{\"code\": \"data\", \"text\": \"two\\nlines\"}\n{\"code\": \"da");
        assertThat(get("/board/curves?run=one").path("warnings").valueStream().map(JsonNode::stringValue))
                .containsExactly("two\nlines");
    }

    /** Names select from the list. They are no paths. */
    @Test
    void unknownAndDeletedRunsAreNotFound() throws IOException {
        Path run = RunFixtures.run(folder.resolve("inside/a"), 3, 0.1);
        RunFixtures.run(folder.resolve("b"), 3, 0.1);
        assertThat(get("/board/curves?run=inside/a").path("curves").path("loss").path("y").size()).isEqualTo(3);
        for (String name : List.of("inside/../b", "/etc", "..", "inside%2F..%2Fb", "")) {
            assertThat(get("/board/curves?run=" + name).path("error").path("code").asString(""))
                    .isEqualTo("run_not_found");
        }
        Files.delete(run.resolve("metrics.jsonl"));
        Files.delete(run.resolve("manifest.json"));
        Files.delete(run);
        assertThat(get("/board/curves?run=inside/a").path("error").path("code").asString(""))
                .isEqualTo("run_not_found");
    }

    @Test
    void showsTheLatestCompletionsFirst() throws IOException {
        Path run = RunFixtures.run(folder.resolve("a"), 3, 0.1);
        Files.writeString(run.resolve("rollouts.jsonl"), "{\"step\":1,\"completion\":\"old\"}\n"
                + "{\"step\":2,\"completion\":\"<i>new</i>\"}\n{\"step\":3,\"compl");
        assertThat(get("/board/answers?run=a").path("answers").valueStream()
                .map(row -> row.path("completion").asString(""))).containsExactly("<i>new</i>", "old");
    }

    private static Map<String, Object> form(String name, Map<String, String> settings) {
        return Map.of("method", "sft", "name", name, "settings", settings);
    }

    @Test
    void startsARunWithTheShownCommand() throws Exception {
        Map<String, Object> form = form("first", Map.of("model", "org/m", "data", "org/rows"));
        assertThat(post("/board/command", form).path("command").asString("")).startsWith("hone sft --")
                .contains("--model org/m", "--data org/rows").endsWith("--out " + folder.resolve("first"));
        assertThat(post("/board/start", form).path("run").asString("")).isEqualTo("first");
        assertThat(state("first")).isEqualTo("finished");
        assertThat(post("/board/start", form).path("error").path("message").asString("")).contains("another name");
    }

    @Test
    void aRunWaitsForRatingsAndIsContinued() throws Exception {
        post("/board/start", form("asks", Map.of("model", "org/rated", "data", "org/rows")));
        assertThat(state("asks")).isEqualTo("waits_for_ratings");
        assertThat(get("/board/runs").path("runs").valueStream()).singleElement()
                .matches(run -> run.path("open").asInt(0) == 1 && !run.has("error"));
        RatingFolder ratings = RatingFolder.waiting(folder.resolve("asks")).orElseThrow();
        Files.writeString(ratings.path().resolve("annotations.jsonl"), Json.text(Map.of("item",
                ratings.asked().getFirst().item().id(), "state", "done", "all_bad", true)) + "\n");
        assertThat(state("asks")).isEqualTo("rated");
        post("/board/resume", Map.of("run", "asks"));
        assertThat(state("asks")).isEqualTo("finished");
    }

    @Test
    void aRunThatFailsShowsItsLog() throws Exception {
        post("/board/start", form("bad", Map.of("model", "org/missing", "data", "org/rows")));
        assertThat(state("bad")).isEqualTo("failed");
        assertThat(get("/board/about?run=bad").path("log").asString("")).contains("there is no such model");
        assertThat(get("/board/runs").at("/runs/0/error").asString("")).isEqualTo("hone: there is no such model");
        assertThat(get("/board/about?run=bad").at("/form/settings/model").asString("")).isEqualTo("org/missing");
    }

    @Test
    void aSignalWhileTheJvmBootsStopsTheRunAndHidesNoLaterFailure() throws Exception {
        post("/board/start", form("early", Map.of("model", "org/booting", "data", "org/rows")));
        assertThat(state("early")).isEqualTo("stopped");
        post("/board/resume", Map.of("run", "early"));
        assertThat(state("early")).isEqualTo("failed");
    }

    @Test
    void errorsAboutColumnsNameTheListsOfTheForm() throws IOException {
        String rows = Files.writeString(folder.resolve("rows.csv"), "left,right\nsome words,more words\n").toString();
        for (Map<String, String> settings : List.of(Map.of("model", "org/m", "data", rows),
                Map.of("model", "org/m", "data", rows, "dataset_text_field", "other"))) {
            assertThat(post("/board/start", form("a", settings)).at("/error/message").asString(""))
                    .contains("left, right").endsWith(". Choose the columns from the lists.").doesNotContain("_field");
        }
    }

    @Test
    void offersFilesAndRefusesMissingOnes() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{}");
        RunFixtures.run(folder.resolve("former"), 3, 0.1);
        assertThat(get("/board/files").path("data").valueStream().map(JsonNode::asString))
                .containsExactly(rows.toString());
        for (String data : List.of("none.jsonl", "data/none.csv", rows + ",none.jsonl(share=0.5)")) {
            assertThat(post("/board/start", form("a", Map.of("model", "org/m", "data", data))).at("/error/message")
                    .asString("")).startsWith("data: ").contains("none");
        }
        assertThat(post("/board/start", form("a", Map.of("model", folder + "/none", "data", rows.toString())))
                .at("/error/param").asString("")).isEqualTo("model");
        assertThat(post("/board/resume", Map.of("run", "former")).at("/error/message").asString(""))
                .contains("cannot be resumed here");
    }

    private String state(String run) {
        return patiently().until(() -> get("/board/runs").path("runs").valueStream()
                .filter(each -> each.path("id").asString("").equals(run))
                .map(each -> each.path("state").asString("")).findFirst().orElse("starting"),
                state -> !state.equals("starting") && !state.equals("running"));
    }

    /** Only checked settings reach the process, and the folder is always a new one of the board. */
    @Test
    void refusesWhatIsNoSetting() throws IOException {
        assertThat(post("/board/command", form("a", Map.of("model", "m", "data", "d", "learning_rate", "fast")))
                .path("error").path("message").asString("")).contains("learning_rate", "fast");
        for (String key : List.of("out", "overwrite", "config", "no_such_setting", "model --out")) {
            assertThat(post("/board/start", form("a", Map.of("model", "m", "data", "d", key, "x"))).path("error")
                    .path("param").asString("")).isEqualTo(key);
        }
        for (String name : List.of("../a", "a/b", ".a", "", "-a", "a b")) {
            assertThat(post("/board/start", form(name, Map.of("model", "m", "data", "d"))).path("error").path("param")
                    .asString("")).isEqualTo("name");
        }
        assertThat(folder).isEmptyDirectory();
    }
}
