package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.eval.VersionRatings;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.AnnotationServer;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RecorderFolders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages for a recorder's folder: the board's ratings, and the review of corrections. They share one browser. */
@Tag("slow")
class FeedbackPagesTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @TempDir
    private Path folder;

    @Test
    void ratingsAreComparedAndCorrectionsReviewed() throws IOException {
        try (TestBrowser browser = TestBrowser.open(); Recorder recorder = Recorder.open(folder.resolve("feedback"))) {
            recorder.correct(recorder.recordClass("router", "My parcel is late. " + MARKUP, "SHIPPING"), "BILLING");
            recorder.correct(recorder.recordClass("router", "I paid twice.", "ACCOUNT"), MARKUP);
            recorder.correct(recorder.record("chat", "Is shipping free?", "Yes."), "From 50 euros.");
            review(browser);
            ratings(browser, recorder);
        }
    }

    private void review(TestBrowser browser) throws IOException {
        Path feedback = folder.resolve("feedback");
        try (AnnotationServer server = AnnotationServer.start(feedback, feedback, 0, Map.of("task", "review"),
                Optional.empty())) {
            Page page = browser.page(server.web(), 1100, ColorScheme.LIGHT);
            page.locator("#name").fill("Ada");
            page.keyboard().press("Enter");
            assertThat(page.locator(".review .text")).hasText(new String[]{"SHIPPING", "BILLING"});
            page.keyboard().press("y");
            assertThat(page.locator(".order")).hasText("Trained as BILLING");
            page.keyboard().press("4");
            assertThat(page.locator(".order")).hasText("Trained as SHIPPING");
            browser.requireFaultless(page);
            page.keyboard().press("Enter");
            assertThat(page.locator(".review .text").last()).hasText(MARKUP);
            page.locator("[data-name=reject]").click();
            page.keyboard().press("Enter");
            assertThat(page.locator(".review .text").last()).hasText("From 50 euros.");
            page.keyboard().press("e");
            page.keyboard().press("End");
            page.keyboard().type(" Otherwise 4 euros.");
            browser.requireFaultless(page);
            page.keyboard().press("Control+Enter");
            assertThat(page.locator("#count")).hasText("3 of 3 done, 3 by you");
        }
        assertThat(Files.readAllLines(feedback.resolve("reviews.jsonl")))
                .map(row -> row.replaceAll(".*\"text\":\"(.*?)\".*", "$1"))
                .containsExactly("SHIPPING", "", "From 50 euros. Otherwise 4 euros.");
    }

    private void ratings(TestBrowser browser, Recorder recorder) {
        Board board = new Board(folder.resolve("runs"),
                new RecorderFolders(List.of(folder), each -> VersionRatings.read(List.of(each))), _ -> Map.of(),
                Optional.empty());
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(),
                Stream.concat(Pages.board().stream(), board.routes().stream()).toList(), System.err::println,
                PathKeys.NONE)) {
            Page page = browser.page(server, 1200, ColorScheme.LIGHT);
            page.locator("#switch").click();
            assertThat(page.locator("#ratings h2")).hasText(new String[]{"chat", "router"});
            for (int i = 0; i < 120; i++) {
                ModelVersion version = ModelVersion.of("chat", i % 2 == 0 ? "v1" : MARKUP)
                        .withLocation("runs/" + i % 2 + "/model");
                recorder.rate(recorder.record(version, "Hi", "Hello"), i % 2 == 0 ? i % 8 == 0 : i % 10 != 1);
            }
            page.locator("#reread").click();
            assertThat(page.locator("#ratings .verdict.better")).containsText("Better: " + MARKUP + " has");
            assertThat(page.locator("#ratings .warnings"))
                    .containsText("v1 and unknown did not serve at the same time");
            browser.requireFaultless(page);
            page.setViewportSize(390, 800);
            assertThat(page.locator("#board")).isHidden();
            browser.requireFaultless(page);
        }
    }
}
