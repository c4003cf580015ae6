package dev.hone.serve.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.annotate.AnnotationServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The annotation page, used with the keyboard alone except where a test says so. */
@Tag("slow")
class AnnotatePageTest {
    private static TestBrowser browser;

    @TempDir
    private Path folder;

    @BeforeAll
    static void open() { browser = TestBrowser.open(); }

    @AfterAll
    static void close() { if (browser != null) { browser.close(); } }

    private AnnotationServer serve(int port, Map<String, ?> settings, String... rows) throws IOException {
        return AnnotationServer.start(Files.write(folder.resolve("data.jsonl"), List.of(rows)), folder.resolve("out"),
                port, settings, Optional.empty());
    }

    private static Page named(AnnotationServer server, String name, int width, ColorScheme colours) {
        Page page = browser.page(server.web(), width, colours);
        page.locator("#name").fill(name);
        page.keyboard().press("Enter");
        assertThat(page.locator(".answers")).isAttached();
        return page;
    }

    private static void press(Page page, String... keys) { for (String key : keys) { page.keyboard().press(key); } }

    private static void requireCount(Page page, String text) { assertThat(page.locator("#count")).hasText(text); }

    private String file(String name) throws IOException {
        return Files.readString(folder.resolve("out").resolve(name));
    }

    @Test
    void ranksByKeysAndKeepsEverything() throws IOException {
        String markup = "<img src=x onerror=alert(1)>";
        String[] rows = {"{\"prompt\": \"one " + markup + "\", \"responses\": [\"" + markup + "\", \"b\", \"c\"]}",
                "{\"prompt\": \"two\", \"responses\": [\"d\", \"e\"]}"};
        int port;
        Page page;
        try (AnnotationServer server = serve(0, Map.of(), rows)) {
            port = URI.create(server.web().url()).getPort();
            page = named(server, "Ada", 1100, ColorScheme.LIGHT);
            assertThat(page.locator(".answer .text").filter(new Locator.FilterOptions()
                    .setHasText(markup))).hasCount(1);
            press(page, "2", "=", "1");
            assertThat(page.locator(".order")).hasText("2 = 1 > 3");
            browser.requireFaultless(page);
            page.reload(); // the draft is still there
            assertThat(page.locator(".order")).hasText("2 = 1 > 3");
            press(page, "Enter");
            requireCount(page, "1 of 2 done, 1 by you");
            press(page, "u");
            assertThat(page.locator(".order")).hasText("2 = 1 > 3");
            press(page, "Enter");
            assertThat(page.locator(".turn .text")).hasText("two"); // the count may still be that before the undo
            requireCount(page, "1 of 2 done, 1 by you");
            press(page, "0");
            assertThat(page.locator(".order")).hasText("all bad");
            press(page, "0", "2");
        }
        press(page, "Enter"); // the server is gone: the page keeps the record and sends it later
        assertThat(page.getByText("This record is kept in the browser")).isVisible();
        try (AnnotationServer again = serve(port, Map.of(), rows)) {
            assertThat(page.getByText("No open records")).isVisible();
            assertThat(again.annotation().done()).isEqualTo(2);
        }
        assertThat(file("pairs.jsonl").lines()).hasSize(3);
    }

    @Test
    void twoPeopleLabelTheSameRecordOnPhones() throws IOException {
        try (AnnotationServer server = serve(0, Map.of("annotators_per_record", 2),
                "{\"prompt\": \"p\", \"completion\": \"c\"}", "{\"prompt\": \"q\", \"completion\": \"d\"}")) {
            Page ada = named(server, "Ada", 380, ColorScheme.DARK);
            Page bob = named(server, "Bob", 380, ColorScheme.LIGHT);
            for (Page page : List.of(ada, bob)) {
                page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Yes")).tap();
                page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Submit")).tap();
                assertThat(page.locator(".answer .text")).hasText("d");
            }
            press(ada, "y", "Enter");
            press(bob, "n", "Enter");
            requireCount(bob, "2 of 2 done, 2 by you");
            bob.locator("summary", new Page.LocatorOptions().setHasText("Annotators")).click();
            assertThat(bob.locator("#people")).containsText("Agreement: 50 % of 2 labels");
            browser.requireFaultless(ada);
            browser.requireFaultless(bob);
        }
        assertThat(file("labels.jsonl").lines()).singleElement().asString().contains("\"label\":true");
    }

    @Test
    void writesAnswersAndKeepsDrafts() throws IOException {
        try (AnnotationServer server = serve(0, Map.of("task", "write"), "{\"prompt\": \"p\"}",
                "{\"prompt\": \"q\"}")) {
            Page page = named(server, "Ada", 900, ColorScheme.DARK);
            page.keyboard().type("first s u d"); // letters are no commands here
            page.keyboard().press("Escape");
            press(page, "d");
            assertThat(page.locator(".turn .text")).hasText("q");
            page.keyboard().type("second");
            page.keyboard().press("Control+Enter");
            assertThat(page.getByText("No open records")).isVisible();
            page.getByLabel("Show").selectOption("draft");
            assertThat(page.getByLabel("Written answer")).hasValue("first s u d");
            browser.requireFaultless(page);
            page.getByLabel("Written answer").press("Control+Enter");
            requireCount(page, "2 of 2 done, 2 by you");
        }
        assertThat(file("demonstrations.jsonl").lines()).hasSize(2);
    }

    @Test
    void writesAPromptAndContinuesItsConversation() throws IOException {
        try (AnnotationServer server = serve(0, Map.of("data", List.of(), "new_prompts", 1, "max_turns", 3))) {
            Page page = named(server, "Ada", 900, ColorScheme.LIGHT);
            for (String question : List.of("Write the user's first prompt.", "Write the best answer.",
                    "Write the user's next message.")) {
                assertThat(page.locator(".question")).hasText(question);
                browser.requireFaultless(page);
                page.keyboard().type("<b>text</b>");
                page.keyboard().press("Control+Enter");
            }
            assertThat(page.getByText("No open records")).isVisible();
            page.getByText("My latest records").click();
            assertThat(page.locator("#latest li")).hasCount(3);
            browser.requireFaultless(page);
        }
        assertThat(file("written-prompts.jsonl").lines()).hasSize(2);
    }

    @Test
    void answersShowEveryCharacterInTheirOwnDirection() throws IOException {
        try (AnnotationServer server = serve(0, Map.of(),
                """
                        {"prompt": "كيف أطبع قائمة في Python؟", "responses": [\
                        "استخدم حلقة على **a**:\\n```python\\nfor x in a[1:]:\\n    print(f(x))\\n```",\
                        "`print(a)` تطبع **القائمة** كلها.\\n\\n\
                        - سطر واحد\\n- بدون حلقة 2*3*4 __init__ \\u200b\\n[a]: b"]}""")) {
            Page page = named(server, "Ada", 390, ColorScheme.LIGHT);
            assertThat(page.locator(".answers")).containsText("**a**:\n```python");
            assertThat(page.locator(".answers")).containsText("2*3*4 __init__ U+200B\n[a]: b");
            assertThat(page.locator(".answer .reply:dir(rtl)")).hasCount(2);
            assertThat(page.locator(".answer pre")).hasCSS("direction", "ltr");
            press(page, "2");
            assertThat(page.locator(".question")).containsText("Which answer is better?");
            assertThat(page.locator(".answer.best")).containsText("Answer 2");
            browser.requireFaultless(page);

        }
    }
}
