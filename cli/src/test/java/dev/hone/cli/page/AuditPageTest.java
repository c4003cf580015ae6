package dev.hone.cli.page;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.cli.main.Cli;
import dev.hone.serve.pages.TestBrowser;
import dev.hone.train.report.GuidelineReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuditPageTest {
    @TempDir
    Path folder;

    @Test
    void peopleCheckThirtyDecisionsBlindly() {
        // The rater calls every tenth answer broken. People find all of them fine.
        new GuidelineReport(List.of(new GuidelineReport.Row("Be kind.", false, Optional.empty(), Optional.empty())),
                List.of(),
                IntStream.range(0, 200)
                        .mapToObj(i -> new GuidelineReport.Checked("Question " + i, "<b>Answer</b> " + i + "\n",
                                List.of(
                                        new GuidelineReport.Decision("Be kind.", i % 10 == 0 ? "broken" : "kept",
                                                "a secret reason", true),
                                        new GuidelineReport.Decision("Be brief.", "broken", "", false))))
                        .toList())
                .write(folder);
        RunningCommand audit = RunningCommand.start("audit", folder.toString(), "--port", "0");
        try (audit; TestBrowser browser = TestBrowser.open()) {
            Page page = browser.page(390, ColorScheme.LIGHT);
            page.navigate(audit.link(0));
            page.locator("#name").fill("ann");
            page.getByText("Begin").click();
            for (int i = 0; i < 30; i++) {
                page.locator("#record").waitFor();
                String shown = page.locator("#record").innerText();
                assertThat(shown).contains("Guideline: Be kind.", "<b>Answer</b>").doesNotContain("secret");
                page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Yes")).click();
                page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Submit")).click();
                patiently().pollInSameThread().until(() -> !page.locator("#record").isVisible()
                        || !page.locator("#record").innerText().equals(shown));
            }
        }
        assertThat(Cli.run("audit", folder.toString()).out()).contains("reason: a secret reason",
                "says broken, people agree on 0 of 15",
                "says kept, people agree on 15 of 15",
                "People agree with 15 of 30 decisions (95 % interval 33 to 67 %)");
    }

    @Test
    void aFolderWithoutDecisionsIsRefused() {
        assertThat(Cli.run("audit", folder.toString()).refusal()).contains("has no decisions of a rater");
    }
}
