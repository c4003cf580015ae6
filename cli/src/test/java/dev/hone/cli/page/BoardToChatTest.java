package dev.hone.cli.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.openai.SmallServer;
import dev.hone.serve.pages.TestBrowser;
import dev.hone.testkit.QuickChildren;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** From a data file to a chat with the trained model, only with the browser. */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class BoardToChatTest {
    @AutoClose
    private static TestBrowser browser;

    private static final String ROW = """
            {"messages": [{"role": "user", "content": "Hi"}, {"role": "assistant", "content": "Hello"}]}""";

    private static final String MARKUP = "<img src=x onerror=f()> ";

    @TempDir
    private Path folder;

    private static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    private static Locator list(Page page, String name) {
        return page.getByRole(AriaRole.COMBOBOX, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    static void set(Page page, String key, String value) {
        page.getByLabel("Add a setting").fill(key);
        page.getByLabel("Add a setting").dispatchEvent("change");
        page.locator("[data-key='" + key + "'] input").fill(value);
    }

    @BeforeAll
    static void openBrowser() { browser = TestBrowser.open(); }

    @Test
    void aUserPicksFilesStopsResumesAndChats() throws IOException {
        Path base = SmallServer.folder(Files.createDirectory(folder.resolve("base")));
        Path data = Files.write(folder.resolve("greetings.jsonl"), Collections.nCopies(16, ROW));
        try (RunningCommand board = RunningCommand.start("board", folder.resolve("runs").toString(), "--files",
                folder.toString(), "--port", "0", "--dtype", "fp32")) {
            Page page = browser.page(1280, ColorScheme.LIGHT);
            page.navigate(board.address());
            button(page, "Start a run").click();
            page.getByLabel("Method").selectOption("sft");
            assertThat(page.locator("[data-key=learning_rate]")).isVisible();
            page.getByLabel("Name").fill("greeter");
            page.getByLabel("Choose model").selectOption(base.toString());
            page.locator("[data-key=data] input[type=text]").fill("missing.jsonl");
            assertThat(page.locator("#form .mistake")).containsText("missing.jsonl does not exist");
            page.getByLabel("Choose data").selectOption(data.toString());
            Map.of("chat_template", "chatml", "max_steps", "80", "learning_rate", "0.02", "threads", "1")
                    .forEach((key, value) -> set(page, key, value));
            assertThat(page.getByLabel("Command line")).containsText("--max_steps 80");
            browser.requireFaultless(page);
            button(page, "Start").click();

            button(page, "Stop").click();
            assertThat(page.locator(".state")).hasText("stopped");
            button(page, "Change settings").click();
            assertThat(page.locator("[data-key=data] input[type=text]")).hasValue(data.toString());
            button(page, "Cancel").click();
            button(page, "Resume").click();
            assertThat(page.locator(".state")).hasText("finished");
            browser.requireFaultless(page);

            button(page, "Chat beside its base").click();
            assertThat(page.locator(".welcome b")).hasText(new String[]{"greeter", base.toString()});
            assertThat(page.locator("#attach")).isHidden();
            page.getByText("Settings").click();
            page.locator("#tokens").fill("12");
            page.getByText("Settings").click();
            page.locator("#question").fill("Hi");
            page.keyboard().press("Enter");
            assertThat(page.locator("#verdict")).isVisible();
            assertThat(page.locator(".assistant .words").first()).hasText("Hello");
            assertThat(page.locator(".assistant .words").last().textContent()).isNotBlank().doesNotContain("Hello");
            browser.requireFaultless(page);
        }
    }

    /** Safety labels give the most stages. {@code RatingRoundsPageTest} shows a run with GRPO. */
    @Test
    void aUserRunsAllStagesOfRlhf() throws IOException {
        Path base = SmallServer.folder(Files.createDirectory(folder.resolve("base")));
        Path pairs = Files.writeString(folder.resolve("pairs.csv"),
                "prompt,chosen,rejected,chosen_safe,rejected_safe\n" + IntStream.range(0, 60)
                        .mapToObj(i -> "Hi " + i + ",Yes,Go away now,true,false\n").collect(Collectors.joining()));
        try (RunningCommand board = RunningCommand.start("board", folder.resolve("runs").toString(), "--files",
                folder.toString(), "--port", "0")) {
            Page page = browser.page(1280, ColorScheme.LIGHT);
            page.navigate(board.address());
            button(page, "Start a run").click();
            page.getByLabel("Method").selectOption("rlhf");
            assertThat(page.locator("#form")).containsText("Still needed: model and preferences");
            page.getByLabel("Name").fill("polite");
            page.getByLabel("Choose model").selectOption(base.toString());
            page.getByLabel("Upload preferences").setInputFiles(pairs);
            set(page, "chat_template", "chatml");
            set(page, "max_completion_length", "6");
            set(page, "sft.max_steps", "4");
            set(page, "ppo-lag.max_steps", "2");
            assertThat(page.getByLabel("Command line")).containsText("hone rlhf ");
            button(page, "Start").click();

            assertThat(page.locator(".state")).hasText("finished");
            assertThat(page.locator(".stages .done button")).hasCount(5);
            assertThat(page.locator(".verdict h2"))
                    .hasText(RunVerdict.read(folder.resolve("runs/polite")).orElseThrow().headline());
            assertThat(button(page, "Export as GGUF")).isVisible();
            browser.requireFaultless(page);
        }
    }

    @Test
    void aUserWithAPhoneGetsFromACsvToAVerdictAndAGgufFile() throws IOException {
        Path base = SmallServer.folder(Files.createDirectory(folder.resolve("base")));
        Files.writeString(base.resolve("chat_template.jinja"), ChatTemplate.named("chatml").source());
        Path data = Files.writeString(folder.resolve("our faq.csv"), "No.;Customer asks;Our reply\n"
                + IntStream.range(0, 12).mapToObj(i -> i + ";" + MARKUP + i + ";Hello\n")
                        .collect(Collectors.joining()));
        Path questions = Files.writeString(folder.resolve("test.csv"), "question,answer\nHi 20,Hello\nHi 21,Hello\n");
        try (RunningCommand board = RunningCommand.start("board", folder.resolve("runs").toString(), "--files",
                folder.toString(), "--port", "0")) {
            Page page = browser.page(390, ColorScheme.LIGHT);
            page.navigate(board.address());
            button(page, "Start a run").click();
            assertThat(page.locator("#form")).containsText("Still needed: model and data");
            assertThat(page.locator("#form .mistake")).isEmpty();
            page.getByLabel("Name").fill("faq");
            page.getByLabel("Choose model").selectOption(base.toString());
            page.getByLabel("Upload a file").setInputFiles(data);
            assertThat(list(page, "Question")).hasValue("Customer asks");
            assertThat(list(page, "Answer")).hasValue("Our reply");
            assertThat(page.getByLabel("First rows").locator("td").nth(1)).hasText(MARKUP + "0");
            assertThat(page.locator("#form .mistake")).containsText("Choose the columns");
            assertThat(button(page, "Start")).isDisabled();
            button(page, "Use these columns").click();
            assertThat(page.getByLabel("Plan")).containsText("prompt = Customer asks, completion = Our reply");
            assertThat(page.getByLabel("Plan")).containsText("expected time");
            assertThat(page.getByLabel("Plan")).containsText("12 rows to train");
            assertThat(page.getByLabel("Command line")).containsText("--prompt_field 'Customer asks'");
            assertThat(page.locator("#form").innerText()).doesNotContain("--");
            browser.requireFaultless(page);
            button(page, "Start").click();
            assertThat(page.locator(".state")).hasText("finished");
            assertThat(page.locator(".verdict h2"))
                    .hasText(RunVerdict.read(folder.resolve("runs/faq")).orElseThrow().headline());
            assertThat(page.locator(".checks .mark").first()).isVisible();
            browser.requireFaultless(page);
            page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName("Completions")).click();
            assertThat(page.locator(".answer .prompt").first()).containsText(MARKUP);
            button(page, "Export as GGUF").click();
            Locator link = page.locator("a[download='model.gguf']");
            assertThat(link).isVisible();
            assertThat(Files.readString(page.waitForDownload(link::click).path(), StandardCharsets.ISO_8859_1))
                    .startsWith("GGUF");
            browser.requireFaultless(page);

            button(page, "Evaluate").click();
            page.getByLabel("Name").fill("scores");
            page.getByLabel("Choose data").selectOption(questions.toString());
            Map.of("chat_template", "chatml", "max_completion_length", "8", "threads", "1")
                    .forEach((key, value) -> set(page, key, value));
            button(page, "Start").click();
            assertThat(page.locator(".state")).hasText(new String[]{"finished", "finished"});
            assertThat(page.locator(".verdict h2"))
                    .hasText(RunVerdict.read(folder.resolve("runs/scores")).orElseThrow().headline());
            browser.requireFaultless(page);
        }
    }
}
