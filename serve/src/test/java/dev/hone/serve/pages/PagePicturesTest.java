package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.AnnotationServer;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RunStarter;
import dev.hone.testkit.Clone;
import dev.hone.text.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the pictures of the manual: {@code -Dhone.rlhf=FOLDER} names the folder of a finished {@code hone rlhf}, and
 * {@code -Dhone.server=URL} a server with a fine-tuning job. {@code -Dhone.rating=true} needs no run.
 */
@Tag("slow")
class PagePicturesTest {
    private static final Path PICTURES = Clone.path("docs/pictures");
    private static final List<String> ANSWERS = List.of(
            "Put the stems in a glass of water, like flowers, and leave it on the counter.",
            "Basil is a herb of the mint family. It is used in many kitchens around the world.");

    private static void shoot(Page page, String name) {
        page.waitForTimeout(500); // animations
        page.screenshot(new Page.ScreenshotOptions().setPath(PICTURES.resolve(name + ".png")));
    }

    @Test
    void jobs() {
        String server = System.getProperty("hone.server", "");
        assumeTrue(!server.isEmpty(), "-Dhone.server is not set");
        try (TestBrowser browser = TestBrowser.open()) {
            Page page = browser.page(1200, ColorScheme.LIGHT);
            page.setDefaultTimeout(Duration.ofMinutes(10).toMillis());
            page.navigate(server);
            page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName("Jobs")).click();
            page.locator(".state:has-text('succeeded')").first().waitFor();
            assertThat(page.locator(".legend").first()).containsText("train");
            shoot(page, "jobs");

            page.reload(); // the list of models now has the trained one
            page.locator(".welcome").waitFor();
            page.locator("#compare").check();
            page.locator("#probabilities").check();
            page.getByText("Settings").first().click();
            page.locator("#tokens").fill("40");
            page.getByText("Settings").first().click();
            page.locator("#question").fill("Which team answers this customer? My parcel has not arrived.");
            page.keyboard().press("Enter");
            page.locator("#verdict").waitFor();
            page.locator("#status").evaluate("line => line.remove()"); // its time depends on the machine
            shoot(page, "chat-page");
        }
    }

    @Test
    void board() {
        String rlhf = System.getProperty("hone.rlhf", "");
        assumeTrue(!rlhf.isEmpty(), "-Dhone.rlhf is not set");
        Path runs = Path.of(rlhf);
        Board board = new Board(runs, Optional.of(new RunStarter(runs, "", String::valueOf)));
        try (TestBrowser browser = TestBrowser.open();
                WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(), Stream.concat(
                        Pages.board().stream(), board.routes().stream()).toList(), System.err::println,
                        PathKeys.NONE)) {
            Page page = browser.page(server, 1200, ColorScheme.LIGHT);
            page.setViewportSize(1200, 1040);
            page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(Pattern.compile("^reward"))).click();
            page.getByText("accuracy rose").first().waitFor();
            page.locator(".legend").first().waitFor();
            shoot(page, "board");
        }
    }

    @Test
    void rating(@TempDir Path empty) throws IOException {
        assumeTrue(Boolean.getBoolean("hone.rating"), "-Dhone.rating is not set");
        new RatingFolder(empty.resolve("out")).ask(List.of(new AnswerSet(
                List.of(Message.user("How do I keep basil fresh after I have bought it?")),
                ANSWERS.stream().map(text -> new AnswerSet.Answer(RatingFolder.MODEL, text, false)).toList(),
                Map.of())));
        Path guidelines = Files.writeString(empty.resolve("guidelines.txt"), """
                A good answer helps the person who asks.

                1. A right answer beats a wrong one.
                2. Of two right answers, the more useful one is better.
                3. If they are equally useful, the shorter one is better.""");
        try (TestBrowser browser = TestBrowser.open();
                AnnotationServer server = AnnotationServer.start(empty, empty.resolve("out"), 0,
                        Map.of("data", List.of(), "guidelines", guidelines.toString()), Optional.empty())) {
            Page page = browser.page(server.web(), 1200, ColorScheme.LIGHT);
            page.locator("#name").fill("Ada");
            page.keyboard().press("Enter");
            page.setViewportSize(1200, 680);
            page.getByText("like flowers").click();
            page.keyboard().press("e");
            page.keyboard().type(" Do not put it in the fridge: the cold makes the leaves black.");
            shoot(page, "annotate");
        }
    }
}
