package dev.hone.cli.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.pages.TestBrowser;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.testkit.QuickChildren;
import dev.hone.train.report.Verdict;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * From prompts to the result, with one link. A rule stands in for two raters: it prefers longer answers. With
 * {@code -Dhone.host=ADDRESS}, the servers listen on that address, for a Chromium in another network namespace.
 */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class RatingRoundsPageTest {
    private static final String FLAGS = "--rater people --ratings 60 --comparisons 4 --chat_template none"
            + " --dtype fp32 --threads 1 --tensorboard false --verdict false --max_steps 2 --num_generations 4"
            + " --per_device_train_batch_size 8 --max_completion_length 4 --keep_truncated true --gate_accuracy 1e-9"
            + " --fail_if_length_suffices false --grpo.learning_rate 0.02";
    private static final String HOST = System.getProperty("hone.host", "127.0.0.1");
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @AutoClose
    private static TestBrowser browser;

    @TempDir
    private Path folder;
    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void openBrowser() { browser = TestBrowser.open(); }

    private static void press(Page page, String name) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true)).click();
    }

    @AfterEach
    void kill() { processes.forEach(process -> process.destroyForcibly().onExit().join()); }

    /** Starts {@code hone} in a process, and returns the link that it prints. */
    private String start(List<String> words) throws IOException {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                Stream.concat(ClassArchive.addTo(ChildJvm.command(Main.class)).stream(), words.stream()).toList())
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        processes.add(process);
        Pattern link = Pattern.compile("(http://\\S+/login\\?code=\\w+)\\W");
        String text = patiently().until(() -> Files.readString(log),
                each -> link.matcher(each).find() || !process.isAlive());
        assertThat(text).containsPattern(link);
        return link.matcher(text).results().findFirst().orElseThrow().group(1);
    }

    private static Page open(String link, int width) {
        Page page = browser.page(width, ColorScheme.LIGHT);
        page.navigate(link);
        return page;
    }

    private static Page named(Page page, String name) {
        page.locator("#name").fill(name);
        press(page, "Begin");
        return page;
    }

    private static void choose(Page page) {
        assertThat(page.locator("#record")).isVisible();
        assertThat(page.locator(".order")).isEmpty();
        List<String> answers = page.locator(".answer .reply").allTextContents();
        IntStream.range(0, answers.size()).boxed().sorted(Comparator.comparing(i -> -answers.get(i).length()))
                .limit(answers.size() - 1L).forEach(i -> page.keyboard().press(String.valueOf(i + 1)));
    }

    /** Ranks the open records of a run except some, and checks that a comparison names no model. */
    private static void rate(Page page, Path run, int except) {
        RatingFolder ratings = RatingFolder.waiting(run).orElseThrow();
        List<String> models = ratings.asked().getFirst().answers().stream().map(AnswerSet.Answer::model).toList();
        for (int open = ratings.open(); open > except; open--) {
            choose(page);
            String seen = page.locator("body").innerText()
                    + page.waitForResponse("**/annotate/judge*", () -> page.keyboard().press("Enter")).text();
            if (ratings.isComparison()) { assertThat(seen).doesNotContain(models); }
        }
    }

    @Test
    void twoRatersGoFromPromptsToTheResultWithOneLink() throws IOException {
        Path prompts = Files.write(folder.resolve("prompts.txt"),
                IntStream.range(0, 100).mapToObj("Say %d:"::formatted).toList());
        Path out = folder.resolve("rated");
        List<String> words = new ArrayList<>(List.of("rlhf", "--model", Cli.MODEL.toString(), "--prompts",
                prompts.toString(), "--out", out.toString(), "--host", HOST, "--guidelines",
                Files.writeString(folder.resolve("guidelines.md"), MARKUP).toString()));
        words.addAll(List.of(FLAGS.split(" ")));
        String link = start(words);
        Page writer = named(open(link, 1280), "writer");
        write(writer);
        Page leaver = named(open(link, 390), MARKUP);
        rate(leaver, out, 25);

        choose(writer);
        kill();
        press(writer, "Submit");
        assertThat(writer.locator("#news")).containsText("This record is kept in the browser");
        words.add("--resume");
        words.removeAll(List.of("--host", HOST));
        try (RunningCommand rlhf = RunningCommand.interactive(words);
                RunningCommand server = RunningCommand.start("board", folder.toString(), "--files", folder.toString(),
                        "--host", HOST, "--port", "0")) {
            assertThat(rlhf.link(0)).isEqualTo(link);
            Page board = open(server.address(), 1280);
            assertThat(board.locator(".state")).hasText("waits for ratings");
            assertThat(board.getByLabel("Job")).containsText("of computing left");
            browser.requireFaultless(board);
            assertThat(writer.locator("#count")).containsText("2 by you");
            assertThat(writer.locator("#people")).containsText(MARKUP);
            rate(writer, out, 5);
            press(writer, "Train with the ratings so far");
            press(writer, "End the round");
            assertThat(writer.locator("#record")).isHidden();
            assertThat(writer.locator("#between")).containsText("Train the reward model");
            browser.requireFaultless(writer);

            assertThat(leaver.locator("#title")).hasText("Comparing models");
            browser.requireFaultless(leaver);
            leaver.close();
            finishAlone(writer, out);
            rlhf.ended();
            for (String part : Verdict.read(out).orElseThrow().headline().split("; ", -1)) {
                assertThat(writer.locator("#between")).containsText(part);
            }
            browser.requireFaultless(writer);
            assertThat(out.resolve("rate/rows.jsonl")).content().contains(MARKUP);
            assertThat(out.resolve("rate/preferred.jsonl")).content().contains(MARKUP);

            assertThat(board.locator(".state")).hasText("finished"); // the only entry
            assertThat(board.locator(".verdict")).containsText("judged by people");
            browser.requireFaultless(board);
            press(board, "reward");
            assertThat(board.locator(".chosen .name")).hasText("rated/reward");
            press(board, "Whole job");
            fillForm(board, prompts);
            compare(board, out.resolve("grpo/model"));
        }
    }

    private static void write(Page page) {
        assertThat(page.locator("#title")).hasText("Rating answers for training");
        assertThat(page.locator("#guidelines")).hasText(MARKUP);
        press(page, "All bad");
        press(page, "Write a better one");
        browser.requireFaultless(page);
        page.getByLabel("Written answer").fill(MARKUP);
        press(page, "Submit");
        assertThat(page.locator("#count")).containsText("1 by you");
    }

    /** Another rater has left with an open record. */
    private static void finishAlone(Page page, Path out) {
        assertThat(page.locator("#title")).hasText("Comparing models");
        rate(page, out, 1);
        press(page, "Take over a record");
        rate(page, out, 0);
        press(page, "Undo my last rating");
        press(page, "Submit");
        assertThat(page.locator("#idle")).containsText("All answers are rated");
        browser.requireFaultless(page);
        press(page, "Finish");
    }

    /** The form gives such a command too. It is not started, because each round would need a process. */
    private static void fillForm(Page page, Path prompts) {
        press(page, "Start a run");
        page.getByLabel("Method").selectOption("rlhf");
        page.getByLabel("Choose prompts").selectOption(prompts.toString());
        page.locator("[data-key=model] input").fill(Cli.MODEL.toString());
        assertThat(page.locator("#form .mistake")).containsText("rater people");
        page.getByLabel("Choose rater").selectOption("people");
        page.locator("[data-key=ratings] input").fill("120");
        page.locator("[data-key=rounds] input").fill("2");
        assertThat(page.getByLabel("Command line")).containsText("--rater people --ratings 120 --rounds 2");
        for (String setting : List.of("--chat_template=none", "threads 1", "grpo.max_steps 2", "thraeds")) {
            page.getByLabel("Add a setting").fill(setting);
            page.keyboard().press("Enter");
        }
        assertThat(page.locator("#form [type=search]:invalid")).hasValue("thraeds");
        assertThat(page.getByLabel("Command line")).containsText("--threads 1 --grpo.max_steps 2");
        assertThat(page.getByLabel("First rows")).containsText("Say 0:");
        assertThat(page.getByLabel("Plan")).containsText("screens");
        page.getByLabel("Plan").scrollIntoViewIfNeeded();
        browser.requireFaultless(page);
        page.locator("[data-key=rounds] input").clear();
        page.locator("[data-key=ratings] input").clear();
        page.locator("[data-key=reward_model] input").fill("missing");
        assertThat(page.locator("#form .mistake")).containsText("there is no folder missing");
        press(page, "Cancel");
    }

    private void compare(Page page, Path model) throws IOException {
        press(page, "Compare blindly");
        page.getByLabel("Name").fill("blind");
        page.locator("[data-key=model] input").fill(model.toString());
        page.locator("[data-key=before] input").fill(Cli.MODEL.toString());
        page.getByLabel("Upload a file").setInputFiles(Files.writeString(folder.resolve("new.txt"), "One\nTwo\nSix\n"));
        Map.of("max_new_tokens", "8", "temperature", "1", "chat_template", "none", "threads", "1")
                .forEach((key, value) -> BoardToChatTest.set(page, key, value));
        assertThat(page.getByLabel("Command line")).containsText("new.txt");
        browser.requireFaultless(page);
        press(page, "Start");
        press(page, "Rate the answers");
        rate(named(page, "writer"), folder.resolve("blind"), 0);
        press(page, "Finish");
        assertThat(page.locator(".verdict h2"))
                .hasText(Cli.run("ratings", folder.resolve("blind").toString()).lines().getLast());
        browser.requireFaultless(page);
    }
}
