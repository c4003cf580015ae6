package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RunFixtures;
import dev.hone.serve.board.RunStarter;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The board and the jobs of the chat page, used with mouse and keyboard. */
@Tag("slow")
class BoardPageTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static TestBrowser browser;

    @TempDir
    private Path folder;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    private WebServer serve(List<Route> pages, Board board, Route... more) {
        return WebServer.start(ServerSettings.local(), Optional.empty(), Stream.of(pages, board.routes(), List.of(more))
                .flatMap(List::stream).toList(), System.err::println, PathKeys.NONE);
    }

    private static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }

    private static Locator tab(Page page, String name) {
        return page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName(name));
    }

    @Test
    void comparesRunsAndFollowsThem() throws IOException {
        Path first = RunFixtures.run(folder.resolve("first"), 40, 0.1);
        Path markup = RunFixtures.run(folder.resolve(MARKUP), 40, 0.2);
        try (WebServer server = serve(Pages.board(), new Board(folder, Optional.empty()))) {
            Page page = browser.page(server, 1200, ColorScheme.LIGHT);
            button(page, "first").click();
            Locator chart = page.getByRole(AriaRole.IMG, new Page.GetByRoleOptions().setName("loss:"));
            assertThat(chart.locator("canvas")).isVisible();
            assertThat(page.locator(".legend b").first()).hasText(Pattern.compile("1\\.\\d+"));
            RunFixtures.append(first, RunFixtures.row(41, 77) + RunFixtures.row(42, 88));
            assertThat(page.locator(".runs li").filter(new Locator.FilterOptions().setHasText("first")))
                    .containsText("step 42");

            page.getByRole(AriaRole.CHECKBOX, new Page.GetByRoleOptions().setName("Compare " + MARKUP)).check();
            assertThat(page.locator(".legend")).containsText(MARKUP);
            tab(page, "Curves").press("ArrowRight");
            tab(page, "Completions").press("ArrowRight");
            assertThat(page.locator("tbody tr")).hasText(new String[]{"learning_rate0.10.2"});
            browser.requireFaultless(page);

            for (String name : List.of("metrics.jsonl", "manifest.json")) { Files.delete(markup.resolve(name)); }
            Files.delete(markup);
            assertThat(page.getByText("was deleted or moved")).hasCount(1);
            button(page, "Close").click();
            assertThat(page.getByText("was deleted or moved")).hasCount(0);
        }
    }

    @Test
    void theFormTakesInputBeforeItsSettingsArrive() {
        RunStarter starter = new RunStarter(folder, "dev.hone.serve.board.FakeHone", words -> String.join(" ", words));
        try (WebServer server = serve(Pages.board(), new Board(folder, Optional.of(starter)))) {
            Page page = browser.page(server, 1200, ColorScheme.LIGHT);
            List<Runnable> delayed = new ArrayList<>();
            page.route("**/board/methods/*", request -> delayed.add(request::resume));
            button(page, "Start a run").click();
            page.getByLabel("Name").fill("early");
            page.getByLabel("Add a setting").dispatchEvent("change");
            page.waitForCondition(() -> !delayed.isEmpty());
            delayed.getFirst().run();
            assertThat(page.locator("#form")).containsText("Still needed: model and data");
            assertThat(page.getByLabel("Name")).hasValue("early");
            browser.requireFaultless(page);
        }
    }

    @Test
    void startsARunFromThePhone() throws IOException {
        RunStarter starter = new RunStarter(folder, "dev.hone.serve.board.FakeHone", words -> String.join(" ", words));
        try (WebServer server = serve(Pages.board(), new Board(folder, Optional.of(starter)))) {
            Page page = browser.page(server, 380, ColorScheme.DARK);
            assertThat(page.getByText("There are no runs")).isVisible();
            button(page, "Start a run").click();
            page.getByLabel("Method").selectOption("sft");
            assertThat(page.locator("[data-key=learning_rate]")).isVisible();
            page.getByLabel("Name").fill("mine");
            page.locator("[data-key=model] input").fill("some/model");
            page.locator("[data-key=data] input[type=text]").fill("some/rows");
            assertThat(page.getByLabel("Command line")).hasText(Pattern.compile(
                    "hone sft --model some/model --data some/rows --logging_steps 1 --out .*mine"));
            browser.requireFaultless(page);
            page.locator("[data-key=learning_rate] input").fill("fast");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("learning_rate: found \"fast\"");
            page.locator("[data-key=learning_rate] input").fill("");
            page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Start").setExact(true)).click();
            assertThat(page.locator(".legend")).containsText("train");
            browser.requireFaultless(page);
            assertThat(Files.exists(folder.resolve("mine/metrics.jsonl"))).isTrue();
        }
    }

    @Test
    void theChatPageShowsJobsWithTheirCurves() throws IOException {
        RunFixtures.run(folder.resolve("ftjob-12345678/run"), 40, 0.1);
        String job = """
                {"data": [{"id": "%s", "status": "%s", "model": "%s", "created_at": 1, "fine_tuned_model": null,
                "method": {"type": "supervised"}, "error": {"message": "Line 3: messages is missing"}}]}""";
        AtomicReference<String> status = new AtomicReference<>("running");
        Route jobs = Route.get("/v1/fine_tuning/jobs", _ -> Response.text("application/json",
                job.formatted("ftjob-12345678", status.get(), MARKUP)));
        Route pause = Route.post("/v1/fine_tuning/jobs/{id}/pause", "", _ -> {
            status.set("paused");
            return Response.json(Map.of());
        });
        Route models = Route.get("/v1/models", _ -> Response.json(Map.of("data", List.of(Map.of("id", "m")))));
        try (WebServer server = serve(Pages.routes(), new Board(folder, Optional.empty()), jobs, pause, models)) {
            Page page = browser.page(server, 1000, ColorScheme.LIGHT);
            browser.requireFaultless(page);
            tab(page, "Jobs").click();
            assertThat(page.locator(".runs li")).containsText(MARKUP);
            assertThat(page.locator(".legend").first()).containsText("train");
            assertThat(page.getByRole(AriaRole.ALERT)).hasText("Line 3: messages is missing");
            button(page, "Pause").click();
            assertThat(page.locator(".state")).hasText("paused");
            browser.requireFaultless(page);
            tab(page, "Chat").click();
            assertThat(page.locator("#question")).isVisible();
        }
    }
}
