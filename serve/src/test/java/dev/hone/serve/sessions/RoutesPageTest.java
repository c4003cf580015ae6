package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.hub.WeightFormat;
import dev.hone.serve.Metrics;
import dev.hone.serve.Route;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnnotationSettings;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RaterKeys;
import dev.hone.serve.board.RunStarter;
import dev.hone.serve.jobs.FineTuningService;
import dev.hone.serve.jobs.FineTuningSettings;
import dev.hone.serve.jobs.JudgeSettings;
import dev.hone.serve.openai.OpenAiRoutes;
import dev.hone.serve.openai.ServedModels;
import dev.hone.serve.openai.WeightRoutes;
import dev.hone.testkit.Clone;
import dev.hone.train.settings.ColumnSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates docs/routes.md. The test is in this package because the routes of sessions are not public. */
class RoutesPageTest {
    private static final String WRITE = "./mvnw -pl :hone-serve -am test -Dtest=RoutesPageTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dhone.docs=write";
    private static final String INTRODUCTION = """
            # Routes

            Bodies are JSON unless the table names another type. Errors have OpenAI's form. If the server has a key, every route
            needs it; see [who may use the server](shipping.md#the-server). The commands also serve their web page at
            `/`, its files below `/pages`, and the login of browsers at `/login`.

            This page is generated from the code.
            """;

    @TempDir
    private Path folder;

    @Test
    void isNotStale() throws IOException {
        Path page = Clone.path("docs/routes.md");
        String text = text();
        if ("write".equals(System.getProperty("hone.docs"))) { Files.writeString(page, text); }
        assertThat(page).content(StandardCharsets.UTF_8).as("docs/routes.md; write it anew with " + WRITE)
                .isEqualToNormalizingNewlines(text);
    }

    private String text() throws IOException {
        Path data = Files.writeString(folder.resolve("data.jsonl"),
                "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\"]}");
        try (ServedModels models = new ServedModels(_ -> { throw new AssertionError(); }, WeightFormat.AUTO,
                ServedModels.Offer.NONE, Optional.empty());
                FineTuningService jobs = new FineTuningService(
                        ConfigReader.record(FineTuningSettings.class,
                                Map.of("jobs", folder.resolve("jobs").toString())),
                        ConfigReader.record(JudgeSettings.class, Map.of()), _ -> {});
                Annotation annotation = new Annotation(ConfigReader.record(AnnotationSettings.class,
                        Map.of("data", data.toString(), "out", folder.resolve("out").toString())),
                        ColumnSettings.defaults(), Optional.empty(), _ -> {})) {
            Board board = new Board(folder, Optional.of(new RunStarter(folder, "", String::valueOf)));
            return INTRODUCTION
                    + section("Models", "[`hone serve`](shipping.md#the-server) has these routes.",
                            OpenAiRoutes.of(models, new Metrics()))
                    + section("New weights",
                            "`hone serve --sampler_weights` has these routes as a [sampler](gpu.md#samplers). They"
                                    + " need the training key.",
                            WeightRoutes.of(models, folder))
                    + section("Files and fine-tuning jobs",
                            "`hone serve` has these routes if it offers [fine-tuning jobs](migration.md#openai). The key of"
                                    + " chat clients\ndoes not open them.",
                            jobs.routes())
                    + section("Recorded agents",
                            "A run has these routes while it [trains an agent](shipping.md#the-server).",
                            new SessionRoutes(new Sessions(), new Metrics()).routes())
                    + section("Board", "The page of [`hone board`](training.md#the-board) uses these routes.",
                            Stream.concat(board.routes().stream(),
                                    Stream.of(new RaterKeys("key").route(board, String::new))).toList())
                    + section("Annotation", "The page of [`hone annotate`](feedback.md) uses these routes.",
                            annotation.routes());
        }
    }

    private static String section(String title, String introduction, List<Route> routes) {
        StringBuilder text = new StringBuilder("\n## " + title + "\n\n" + introduction + "\n\n");
        text.append("| route | what it does |\n|---|---|\n");
        for (Route route : routes) {
            assertThat(route.summary()).as("the summary of " + route.path()).isNotEmpty();
            String type = route.contentType().endsWith("json") ? "" : " The body is `" + route.contentType() + "`.";
            text.append("| `%s %s` | %s%s |\n".formatted(route.method(), route.path().replace("...", ""),
                    route.summary(), type));
        }
        return text.toString();
    }
}
