package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import module java.base;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.config.Config;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.TestProxy;
import dev.hone.serve.annotate.RunAnnotations;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RunStarter;
import dev.hone.serve.openai.ScriptedModel;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The board, its chat page and its rating page in a browser, behind a proxy and below a path. */
@Tag("slow")
class ProxiedPagesTest {
    private static TestBrowser browser;

    @TempDir
    private Path folder;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    private static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    @ParameterizedTest
    @EnumSource
    void theOwnerChatsAndInvitesARater(TestProxy.Mode mode) throws IOException {
        RatingFolder round = PageKeysTest.waitingRun(folder.resolve("first"));
        Board board = new Board(folder, Optional.of(new RunStarter(folder, "", String::valueOf)));
        ScriptedModel model = new ScriptedModel();
        model.willSay("A streamed reply.");
        try (TestProxy proxy = new TestProxy("/proxy/8001", mode);
                RunAnnotations annotations = new RunAnnotations(board, _ -> {});
                PageServer server = PageServer.board(
                        Config.with(ServerSettings.local(), Map.of("public_url", proxy.url())),
                        board, Stream.concat(annotations.routes().stream(), model.routes().stream()).toList(),
                        _ -> {})) {
            proxy.forwardTo(server.port());
            Page owner = browser.page(1100, ColorScheme.LIGHT);
            owner.navigate(server.link());
            button(owner, "Link for raters").click();
            assertThat(owner.locator("#link")).isVisible();
            browser.requireFaultless(owner);
            rate(owner.locator("#link").inputValue(), proxy);
            Assertions.assertThat(round.open()).isZero();

            owner.navigate(proxy.url() + "/chat");
            assertThat(owner.locator(".turns").first()).isVisible();
            owner.locator("#question").fill("Hi");
            owner.keyboard().press("Enter");
            assertThat(owner.locator(".assistant .words")).hasText("A streamed reply.");
            owner.locator("#back").click();
            assertThat(button(owner, "Start a run")).isVisible();
            browser.requireFaultless(owner);
            Assertions.assertThat(proxy.outside()).isEmpty();
        }
    }

    /** The rater enters the link's key in the form. */
    private static void rate(String link, TestProxy proxy) {
        Assertions.assertThat(link).startsWith(proxy.url() + "/login?code=");
        Page rater = browser.page(1100, ColorScheme.LIGHT);
        rater.navigate(proxy.url() + "/");
        rater.getByLabel("Key").fill(link.substring(link.indexOf('=') + 1));
        button(rater, "Log in").click();
        rater.locator("#name").fill("Ada");
        button(rater, "Begin").click();
        for (int done = 0; done < 2; done++) {
            assertThat(rater.locator("#count")).containsText(done + " of 2");
            assertThat(rater.locator("#record")).containsText("question");
            rater.keyboard().press("1");
            rater.keyboard().press("Enter");
        }
        assertThat(rater.locator("#count")).containsText("2 of 2");
        assertThat(rater.locator("#board")).isHidden();
        browser.requireFaultless(rater);
        rater.close();
    }
}
