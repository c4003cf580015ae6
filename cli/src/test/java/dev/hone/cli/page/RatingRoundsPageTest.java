package dev.hone.cli.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.cli.main.Cli;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.pages.TestBrowser;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From prompts through two rounds to the blind comparison. A rule stands in for people: it prefers longer answers. */
@Tag("slow")
class RatingRoundsPageTest {
    private static final String FLAGS = "--rater people --rounds 2 --ratings 120 --comparisons 4 --chat_template none"
            + " --dtype fp32 --threads 1 --tensorboard false --verdict false --max_steps 2 --num_generations 4"
            + " --per_device_train_batch_size 8 --max_completion_length 4 --keep_truncated true --gate_accuracy 1e-9"
            + " --fail_if_length_suffices false --grpo.learning_rate 0.02";

    @AutoClose
    private static TestBrowser browser;

    @TempDir
    private Path folder;

    @BeforeAll
    static void openBrowser() { browser = TestBrowser.open(); }

    private static void press(Page page, String name) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true)).click();
    }

    private static void logIn(Page page) {
        page.locator("#name").fill("ada");
        press(page, "Begin");
    }

    /** Ranks all open records of a run, and checks that neither the page nor a response names a model. */
    private static void rate(Page page, Path run, String stage) {
        RatingFolder ratings = RatingFolder.waiting(run).orElseThrow();
        assertThat(ratings.path()).hasFileName(stage);
        List<String> models = ratings.asked().getFirst().answers().stream().map(AnswerSet.Answer::model).toList();
        int total = ratings.open();
        for (int done = 0; done < total; done++) {
            assertThat(page.locator("#count")).containsText(done + " of " + total + " done");
            if (done == 1) { browser.requireFaultless(page); }
            List<String> answers = page.locator(".answer .reply").allTextContents();
            IntStream.range(0, answers.size()).boxed().sorted(Comparator.comparing(i -> -answers.get(i).length()))
                    .limit(answers.size() - 1L).forEach(i -> page.keyboard().press(String.valueOf(i + 1)));
            assertThat(page.locator("body").innerText()).doesNotContain(models);
            assertThat(page.waitForResponse("**/annotate/judge*", () -> page.keyboard().press("Enter")).text())
                    .doesNotContain(models);
        }
        assertThat(page.locator("#idle")).containsText("All answers are rated");
    }

    @Test
    void peopleRateOnTheBoardAndInATerminalAndThenCompareTwoModels() throws IOException {
        Path prompts = Files.write(folder.resolve("prompts.txt"),
                IntStream.range(0, 100).mapToObj("Say %d:"::formatted).toList());
        Path out = folder.resolve("rated");
        List<String> words = new ArrayList<>(List.of("rlhf", "--model", Cli.MODEL.toString(), "--prompts",
                prompts.toString(), "--out", out.toString()));
        words.addAll(List.of(FLAGS.split(" ")));
        Cli waiting = Cli.run(words.toArray(String[]::new));
        assertThat(waiting.code()).as(waiting.err()).isNotEqualTo(2);
        try (RunningCommand board = RunningCommand.start("board", folder.toString(), "--files", folder.toString(),
                "--port", "0")) {
            Page page = browser.page(1280, ColorScheme.LIGHT);
            page.navigate(board.address());
            assertThat(page.locator(".state")).hasText("waits for ratings");
            browser.requireFaultless(page);
            fillForm(page, prompts);
            press(page, "Rate the answers");
            logIn(page);
            rate(page, out, "rate");
            page.locator("a#board").click();
            assertThat(page.locator(".state")).hasText("rated");

            words.add("--resume");
            try (RunningCommand rlhf = RunningCommand.interactive(words)) {
                Page own = browser.page(1280, ColorScheme.LIGHT);
                List<String> stages = List.of("rate-2", "compare");
                for (String stage : stages) {
                    own.navigate(rlhf.link(stages.indexOf(stage)));
                    logIn(own);
                    rate(own, out, stage);
                }
                assertThat(rlhf.ended()).containsIgnoringCase(RunVerdict.read(out).orElseThrow().headline());
            }
            assertThat(page.locator(".verdict h2")).containsText("people");
            browser.requireFaultless(page);
            compare(page, out.resolve("grpo-2/model"));
        }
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
        rate(page, folder.resolve("blind"), "blind");
        page.locator("a#board").click();
        assertThat(page.locator(".verdict h2"))
                .hasText(Cli.run("ratings", folder.resolve("blind").toString()).lines().getLast());
        browser.requireFaultless(page);
    }
}
