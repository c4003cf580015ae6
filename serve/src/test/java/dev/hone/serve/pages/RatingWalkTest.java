package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.serve.Json;
import dev.hone.serve.annotate.AnnotationServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One rater works in two tabs. The model is the list of the ratings that count. */
@Tag("slow")
class RatingWalkTest {
    private static final int RECORDS = 200;
    private static TestBrowser browser;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    @TempDir
    private Path folder;
    private final Walk walk = new Walk(browser, "/annotate/(judge|undo)");
    private final List<Rating> counted = new ArrayList<>();
    private int written;

    private record Rating(String prompt, String winner, String text) {}

    private static Rating shown(Page tab) {
        return new Rating(tab.locator(".turn .text").textContent(),
                String.join("", tab.locator(".best .reply").allTextContents()), tab.locator("#text").inputValue());
    }

    private void awaitRest(Page tab) {
        walk.expect("the end of the requests", tab.locator("#record[aria-busy=false] .turn")::count, 1);
    }

    private Rating enter(Page tab) {
        Locator card = tab.locator(".answer").nth(walk.random.nextInt(2));
        String winner = card.locator(".reply").textContent();
        if (!shown(tab).winner.equals(winner)) { walk.press(card.locator("[data-name]")); }
        if (walk.random.nextBoolean()) {
            tab.locator("[data-name=edit]").click();
            tab.locator("#text").fill("written " + written++);
        }
        walk.expect("the winner", () -> shown(tab).winner, winner);
        return shown(tab);
    }

    private void submit(Page tab, boolean fails) {
        Rating rating = enter(tab);
        if (fails) { walk.fail("judge", walk.random.nextBoolean()); }
        walk.press(tab, "Submit");
        if (fails) { tab.keyboard().press("0"); } // an entry that is on its way cannot change
        if (fails && walk.random.nextBoolean()) { tab.reload(); }
        walk.expect("another record", () -> shown(tab).prompt.equals(rating.prompt), false);
        if (counted.stream().noneMatch(each -> each.prompt.equals(rating.prompt))) {
            counted.add(rating);
        } else if (!rating.text.isEmpty()) {
            walk.expect("the refused text", () -> tab.locator("#refused textarea").all().stream()
                    .anyMatch(field -> field.inputValue().equals(rating.text)), true);
        }
    }

    private void undo(Page tab) {
        if (counted.isEmpty()) { return; }
        if (counted.size() % 2 == 0) { walk.fail("undo", true); }
        walk.press(tab, "Undo");
        Rating last = counted.removeLast();
        walk.expect("the rows", () -> stored("rankings", "/answers/0").size(), counted.size());
        awaitRest(tab);
        walk.expect("the record", () -> shown(tab), last);
        tab.reload();
        walk.expect("the record after a reload", () -> shown(tab), last);
    }

    private void reload(Page tab) {
        Rating entered = enter(tab);
        tab.reload();
        if (shown(tab).prompt.equals(entered.prompt)) { walk.expect("the entry", () -> shown(tab), entered); }
    }

    private List<String> stored(String file, String pointer) {
        return Optional.of(folder.resolve("out/" + file + ".jsonl")).filter(Files::exists)
                .map(path -> new String(AtomicFiles.read(path), StandardCharsets.UTF_8)).orElse("").lines()
                .flatMap(line -> TryParse.json(Json.MAPPER, line).stream())
                .map(row -> row.at(pointer).asString("")).sorted().toList();
    }

    private void check(Page tab) {
        awaitRest(tab);
        walk.expect("the winners", () -> stored("rankings", "/answers/0"),
                counted.stream().map(Rating::winner).sorted().toList());
        walk.expect("the demonstrations", () -> stored("demonstrations", "/messages/1/content"),
                counted.stream().map(Rating::text).filter(text -> !text.isEmpty()).sorted().toList());
    }

    private void run() throws IOException {
        Path data = Files.write(folder.resolve("data.jsonl"), IntStream.range(0, RECORDS)
                .mapToObj("{\"prompt\": \"q%1$d\", \"responses\": [\"a%1$d\", \"b%1$d\"]}"::formatted).toList());
        try (AnnotationServer server = AnnotationServer.start(data, folder.resolve("out"), 0, Map.of(),
                Optional.empty())) {
            walk.run(20, tab -> {
                tab.addInitScript("localStorage.setItem('hone-annotator', 'Ada')");
                tab.navigate(server.web().url());
                awaitRest(tab);
            }, Map.of("submit", tab -> submit(tab, false), "submit twice", tab -> IntStream.range(0, 2).forEach(_ -> {
                submit(tab, false);
                awaitRest(tab);
            }), "submit through a cut", tab -> submit(tab, true), "undo", this::undo, "reload", this::reload),
                    this::check);
        }
    }

    @Test
    void storedRowsAndShownEntriesFollowTheModel() throws IOException { run(); }

    @Test
    void theWalkFindsAnUndoThatCountsTwice() {
        walk.plant("rating-state.js", "annotator: this.annotator, id: newId() }", "annotator: this.annotator }");
        assertThatThrownBy(this::run).isInstanceOf(AssertionError.class).hasMessageContaining("undo in tab");
    }
}
