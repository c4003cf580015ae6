package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.TreeSet;
import com.microsoft.playwright.Page;
import dev.hone.serve.Request;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Two chats share their saved rows. Each reply of the server names its model and its system message. */
@Tag("slow")
class ChatWalkTest {
    private static TestBrowser browser;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    private final Walk walk = new Walk(browser, "/chat/completions");
    private final Map<Page, Chat> chats = new HashMap<>();
    /** The last reply of each saved row, after its system message. */
    private final Set<String> saved = new TreeSet<>();
    private int questions;

    /** Each column has the lines "author: text" of its turns. */
    private static final class Chat {
        private final List<List<String>> columns = new ArrayList<>(List.of(new ArrayList<>()));
        private String system = "";
    }

    private static Response reply(Request request) throws IOException {
        JsonNode body = request.json().json();
        JsonNode first = body.at("/messages/0");
        String text = String.join(" ", body.path("model").asString(),
                body.path("messages").get(body.path("messages").size() - 1).path("content").asString(),
                "under", first.path("role").asString().equals("system") ? first.path("content").asString() : "none");
        return Response.text("text/event-stream",
                "data: " + Json.text(
                        Map.of("choices", List.of(Map.of("delta", Map.of("content", text), "finish_reason", "stop"))))
                        + "\n\n");
    }

    private void ask(Page tab, boolean fails) {
        Chat chat = chats.get(tab);
        String question = "q" + questions++;
        boolean cut = fails && chat.columns.size() == 1;
        if (cut) { walk.fail("completions", false); }
        tab.locator("#question").fill(question);
        if (walk.random.nextBoolean()) { reload(tab); }
        for (int side = 0; side < chat.columns.size(); side++) {
            String model = tab.getByLabel("Model", new Page.GetByLabelOptions().setExact(true)).nth(side).inputValue();
            chat.columns.get(side)
                    .addAll(List.of("You: " + question, model + ": " + (cut
                            ? ""
                            : model + " " + question + " under " + (chat.system.isEmpty() ? "none" : chat.system))));
        }
        walk.press(tab, "Send");
    }

    private void reload(Page tab) {
        tab.reload();
        check(tab);
    }

    private void save(Page tab) {
        List<String> replies = chats.get(tab).columns.getFirst().stream().filter(turn -> turn.contains("under"))
                .toList();
        if (replies.isEmpty()) { return; }
        int index = walk.random.nextInt(replies.size());
        walk.press(Walk.button(tab, "Save as data").nth(index));
        saved.add("messages " + replies.get(index).split(": ")[1]);
    }

    private void compare(Page tab) {
        List<List<String>> columns = chats.get(tab).columns;
        tab.locator("#compare").setChecked(columns.size() == 1);
        if (columns.size() == 2) {
            columns.removeLast();
            return;
        }
        columns.add(new ArrayList<>(columns.getFirst()));
        ask(tab, false);
        check(tab);
        int side = walk.random.nextInt(2);
        walk.press(tab, side == 0 ? "First" : "Second");
        saved.add("chosen " + columns.get(side).getLast().split(": ")[1]);
        columns.set(1 - side, new ArrayList<>(columns.get(side)));
    }

    private void change(Page tab) {
        chats.get(tab).system = "s" + questions;
        tab.locator("#settings summary").click();
        tab.locator("#system").fill(chats.get(tab).system);
        tab.locator("#settings summary").click();
        tab.getByLabel("Model", new Page.GetByLabelOptions().setExact(true)).first()
                .selectOption(walk.pick(List.of("zeta", "alpha")));
    }

    private void delete(Page tab) {
        if (chats.get(tab).columns.getFirst().isEmpty()) { return; }
        walk.press(tab, "Delete chat");
        walk.expect("the turns", tab.locator(".turn")::count, 0);
        if (walk.random.nextBoolean()) { tab.reload(); }
        walk.press(tab, "Undo");
    }

    private List<String> rows(Page tab) {
        return Json.MAPPER.readTree((String) tab.evaluate("localStorage.getItem('hone-rows') ?? '[]'")).valueStream()
                .map(row -> {
                    String kind = row.has("chosen") ? "chosen" : "messages";
                    String reply = row.path(kind).get(row.path(kind).size() - 1).path("content").asString();
                    JsonNode first = row.path(row.has("chosen") ? "prompt" : kind).path(0);
                    return kind + " " + reply.replaceFirst("\\w+$",
                            first.path("role").asString().equals("system") ? first.path("content").asString() : "none");
                }).sorted().toList();
    }

    private void check(Page tab) {
        walk.expect("the turns", () -> tab.evaluate(
                """
                        [...document.querySelectorAll('.column')].map(column => [...column.querySelectorAll('.turn')]
                            .map(turn => turn.querySelector('.author').textContent + ': ' + turn.querySelector('.words').textContent))"""),
                chats.get(tab).columns);
        walk.expect("the end of the reply", tab.locator("#send")::isVisible, true);
        walk.expect("the saved rows", () -> rows(tab), List.copyOf(saved));
        walk.expect("their shown number", tab.locator("#rows li")::count, saved.size());
    }

    private void run() {
        List<Route> routes = List.of(Route.post("/v1/chat/completions", "", ChatWalkTest::reply),
                Route.get("/v1/models",
                        _ -> Response.json(Map.of("data", List.of(Map.of("id", "zeta"), Map.of("id", "alpha"))))));
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(),
                Stream.concat(Pages.routes().stream(), routes.stream()).toList(),
                _ -> {}, PathKeys.NONE)) {
            walk.run(30, tab -> {
                chats.put(tab, new Chat());
                tab.navigate(server.url());
                check(tab);
            }, Map.of("ask", tab -> ask(tab, false), "ask through a cut", tab -> ask(tab, true), "save", this::save,
                    "compare", this::compare,
                    "change", this::change, "delete", this::delete), this::check);
        }
    }

    @Test
    void authorsAndSavedRowsFollowTheModel() { run(); }

    @Test
    void theWalkFindsARowWithTheWrongSystemMessage() {
        walk.plant("chat-state.js", "messages(earlier, turn.system)", "messages(earlier, this.system)");
        assertThatThrownBy(this::run).isInstanceOf(AssertionError.class).hasMessageContaining("the saved rows");
    }
}
