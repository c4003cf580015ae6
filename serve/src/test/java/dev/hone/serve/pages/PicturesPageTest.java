package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.annotate.AnnotationServer;
import dev.hone.serve.openai.ScriptedModel;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pictures on the chat page and on the annotation page. */
@Tag("slow")
class PicturesPageTest {
    @TempDir
    Path folder;

    @Test
    void picturesAreSentAndShown() throws IOException {
        Path picture = Files.write(folder.resolve("wide.png"), Pixels.filled(900, 300, 0x2850DC).png());
        try (TestBrowser browser = TestBrowser.open()) {
            chat(browser, picture);
            annotate(browser, picture);
        }
    }

    private void chat(TestBrowser browser, Path picture) throws IOException {
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(),
                Stream.concat(Pages.routes().stream(), new ScriptedModel().routes().stream()).toList(),
                System.err::println, PathKeys.NONE)) {
            Page page = browser.page(server, 390, ColorScheme.LIGHT);
            assertThat(page.locator(".welcome")).isVisible();
            page.locator("#files").setInputFiles(Files.writeString(folder.resolve("text.png"), "no picture"));
            assertThat(page.locator("#status")).containsText("text.png is not a picture");
            page.locator("#files").setInputFiles(new Path[]{picture, picture});
            assertThat(page.locator("#attached img")).hasCount(2);
            browser.requireFaultless(page);
            page.locator("#attached button").first().click();
            page.locator("#question").fill("Which colour?");
            Request sent = page.waitForRequest("**/v1/chat/completions", () -> page.keyboard().press("Enter"));
            assertThat(sent.postData()).contains("[{\"type\":\"image_url\",\"image_url\":{\"url\":\""
                    + Image.of(picture).dataUrl() + "\"}},{\"type\":\"text\",\"text\":\"Which colour?\"}]");
            assertThat(page.locator("#send")).isVisible();
            page.reload();
            assertThat(page.locator(".user img")).hasJSProperty("naturalWidth", 900);
            browser.requireFaultless(page);
        }
    }

    private void annotate(TestBrowser browser, Path picture) throws IOException {
        Path data = Files.writeString(folder.resolve("data.jsonl"), """
                {"image": "wide.png", "prompt": "Which colour?", "responses": ["Blue.", "Red."]}""");
        try (AnnotationServer server = AnnotationServer.start(data, folder.resolve("out"), 0, Map.of(),
                Optional.empty())) {
            Page page = browser.page(server.web(), 390, ColorScheme.DARK);
            page.locator("#name").fill("Ada");
            page.keyboard().press("Enter");
            assertThat(page.locator(".turn img")).hasJSProperty("naturalWidth", 900);
            browser.requireFaultless(page);
            page.keyboard().press("1");
            page.keyboard().press("Enter");
            assertThat(page.locator("#count")).hasText("1 of 1 done, 1 by you");
            server.annotation().save();
            assertThat(Files.readString(folder.resolve("out/pairs.jsonl"))).contains("<image>Which colour?",
                    "\"images\":[", picture.getFileName().toString());
        }
    }
}
