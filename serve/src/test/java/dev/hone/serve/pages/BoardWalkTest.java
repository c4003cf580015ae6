package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.options.FilePayload;
import com.microsoft.playwright.Page;
import dev.hone.config.Config;
import dev.hone.config.io.Notice;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.FakeHone;
import dev.hone.serve.board.RunStarter;
import dev.hone.text.DataException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two forms start runs on uploaded files. The model has each form's file, and the file and the end of each run. */
@Tag("slow")
class BoardWalkTest {
    private static TestBrowser browser;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    @TempDir
    private Path folder;
    private final Walk walk = new Walk(browser, "/board/(data|plan|start)");
    /** The kind of the file in each form: good, unplanned, failing, or empty for none. */
    private final Map<Page, String> files = new HashMap<>();
    private final Map<String, String> runs = new TreeMap<>();
    private WebServer server;

    /** Stands for hone. */
    static final class Run {
        static void main(String[] words) throws IOException {
            List<String> all = List.of(words);
            if (all.get(all.indexOf("--data") + 1).contains("failing")) {
                System.out.println("hone: the planted failure");
                System.exit(2);
            }
            FakeHone.main(words);
        }
    }

    private void serve(int port) {
        RunStarter starter = new RunStarter(folder, folder, Run.class.getName(), words -> String.join(" ", words),
                List.of(), words -> {
                    if (words.toString().contains("unplanned")) { throw new DataException("no row fits"); }
                    return List.of(Notice.info("a plan"));
                });
        server = WebServer.start(Config.with(ServerSettings.local(), Map.of("port", port)), Optional.empty(),
                Stream.concat(Pages.board().stream(), new Board(folder, Optional.of(starter)).routes().stream())
                        .toList(),
                _ -> {}, PathKeys.NONE);
    }

    private void openForm(Page tab) {
        files.put(tab, "");
        walk.press(tab, "Start a run");
        tab.getByLabel("Method").selectOption("sft");
        tab.locator("[data-key=learning_rate]").waitFor();
        tab.locator("[data-key=model] input").fill("some/model");
    }

    private void upload(Page tab, String kind) {
        if (kind.isEmpty()) { walk.fail("data", false); }
        tab.getByLabel("Upload a file").setInputFiles(new FilePayload(kind + "-rows.jsonl", "text/plain",
                "{\"prompt\": \"Hi\", \"completion\": \"Hello\"}\n".getBytes(StandardCharsets.UTF_8)));
        files.put(tab, kind);
        walk.expect("the end of the upload",
                () -> tab.locator("#form").textContent().contains(
                        kind.isEmpty() ? "does not answer" : kind.equals("unplanned") ? "no row fits" : "a plan"),
                true);
    }

    private void start(Page tab) {
        if (!files.get(tab).matches("good|failing")) { upload(tab, walk.pick(List.of("good", "failing"))); }
        String name = "run" + runs.size();
        tab.getByLabel("Name", new Page.GetByLabelOptions().setExact(true)).fill(name);
        if (walk.random.nextBoolean()) {
            walk.fail("start", false);
            walk.press(tab, "Start");
            walk.expect("the failure", () -> tab.locator("#form").textContent().contains("does not answer"), true);
        }
        walk.press(tab, "Start");
        runs.put(name, files.get(tab));
        walk.expect("the form", tab.locator("#form")::isVisible, false);
        checkRuns(tab);
        walk.press(tab, "Start a run");
    }

    private void restart(Page tab) {
        int port = server.port();
        server.close();
        serve(port);
        tab.reload();
        checkRuns(tab);
        openForm(tab);
    }

    private void checkRuns(Page tab) {
        walk.expect("the states", () -> tab.locator(".runs .state").allTextContents().stream().sorted().toList(),
                runs.values().stream().map(kind -> kind.equals("failing") ? "failed" : "finished").sorted().toList());
        runs.forEach((name, kind) -> walk.expect("the data of " + name,
                () -> Json.MAPPER.readTree(folder.resolve(name + "/run-form.json")).at("/settings/data").asString()
                        .contains(kind + "-rows"),
                true));
    }

    private void check(Page tab) {
        String kind = files.get(tab);
        walk.expect("the field", () -> tab.locator("[data-key=data] input[type=text]").inputValue()
                .replaceAll(".*/(\\d+-)?|-rows.*", ""), kind);
        walk.expect("Start", Walk.button(tab, "Start")::isEnabled, kind.matches("good|failing"));
    }

    private void run() {
        serve(0);
        try {
            walk.run(12, tab -> {
                tab.navigate(server.url());
                openForm(tab);
            }, Map.of("upload", tab -> upload(tab, walk.pick(List.of("good", "unplanned", "failing"))),
                    "upload through a cut", tab -> upload(tab, ""),
                    "start", this::start, "restart and reload", this::restart, "escape", tab -> {
                        tab.locator("[data-key=model] input").press("Escape");
                        walk.press(tab, "Start a run");
                    }), this::check);
        } finally {
            server.close();
        }
    }

    @Test
    void runsAndTheStartFollowTheModel() { run(); }

    @Test
    void theWalkFindsAFormThatKeepsItsFormerFile() {
        walk.plant("form-state.js", "this.values[key] = \"\";", "");
        assertThatThrownBy(this::run).isInstanceOf(AssertionError.class).hasMessageContaining("upload through a cut");
    }
}
