package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.openai.ScriptedModel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Chats in a browser with a model whose replies are prepared. */
@Tag("slow")
class ChatPageTest {
    private static TestBrowser browser;

    private final ScriptedModel model = new ScriptedModel();
    private final WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(),
            Stream.concat(Pages.routes().stream(), model.routes().stream()).toList(), System.err::println,
            PathKeys.NONE);

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    @AfterEach
    void stop() { server.close(); }

    private static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }

    private static void send(Page page, String text) {
        assertThat(page.locator(".turns").first()).isVisible();
        page.locator("#question").fill(text);
        page.keyboard().press("Enter");
    }

    @Test
    void rendersMarkdownButNoMarkupAndSurvivesAReload() {
        model.willSay("""
                **Bold** 汉字 <img src=x onerror=alert(1)> [link](javascript:alert(1)) ![image](/health)

                ```html
                <script>alert(1)</script> and a line of code that is much wider than the window of a telephone
                ```""");
        Page page = browser.page(server, 390, ColorScheme.LIGHT);
        assertThat(page.locator(".welcome")).containsText("zeta");
        send(page, "<b>Hi</b>");
        assertThat(button(page, "Save as data")).isVisible();
        page.reload();
        Locator reply = page.locator(".assistant .words");
        assertThat(page.locator(".user .words")).hasText("<b>Hi</b>");
        assertThat(reply.locator("strong")).hasText("Bold");
        assertThat(reply.locator("pre code")).containsText("<script>alert(1)</script>");
        assertThat(reply).containsText("<img src=x onerror=alert(1)>");
        assertThat(reply.locator("img, script, a[href^=javascript]")).hasCount(0);
        browser.requireFaultless(page);

        page.locator("#probabilities").check();
        assertThat(page.locator("#legend")).isVisible();
        assertThat(reply).containsText("**Bold** 汉字 <img");
        browser.requireFaultless(page);
    }

    @Test
    void aTruncatedReplyIsNoDataUntilItIsContinued() {
        model.willSay("one two three four five", "!");
        Page page = browser.page(server, 1280, ColorScheme.DARK);
        page.getByText("Settings").click();
        page.locator("#tokens").fill("3");
        page.getByText("Settings").click();
        send(page, "Count");
        assertThat(page.locator(".cut")).containsText("length limit");
        assertThat(button(page, "Save as data")).hasCount(0);
        browser.requireFaultless(page);
        button(page, "Continue").click();
        button(page, "Save as data").click();
        assertThat(page.locator(".assistant .words")).hasText(Pattern.compile("^on.*!\\s*$"));
        assertThat(model.requests().getLast().continues()).isTrue();
    }

    @Test
    void aNewChatCancelsTheReply() {
        Page page = browser.page(server, 1280, ColorScheme.LIGHT);
        send(page, "Wait");
        patiently().until(() -> !model.requests().isEmpty());
        button(page, "New chat").click();
        assertThat(button(page, "Send")).isVisible();
        assertThat(page.locator(".turn")).hasCount(0);
        patiently().until(() -> server.running() == 0);
        browser.requireFaultless(page);
    }

    @Test
    void earlierChatsAreListedAndRepliesCopied() {
        model.willSay("**One**", "Two");
        Page page = browser.page(server, 390, ColorScheme.LIGHT);
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        for (String question : List.of("First", "Second")) {
            send(page, question);
            assertThat(button(page, "Save as data")).isVisible();
            button(page, "New chat").click();
        }
        page.reload();
        page.getByLabel("Earlier chats").selectOption("First");
        button(page, "Copy").last().click();
        assertThat(page.locator("#status")).hasText("Copied.");
        assertThat((String) page.evaluate("navigator.clipboard.readText()")).isEqualTo("**One**");
        browser.requireFaultless(page);
        button(page, "Delete chat").click();
        page.reload();
        assertThat(page.locator("#chats option")).hasText(new String[]{"Earlier chats", "Second"});
    }
}
