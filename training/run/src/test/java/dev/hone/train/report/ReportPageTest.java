package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.train.Markup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

class ReportPageTest {
    @TempDir
    private Path folder;

    private static Map<String, String> row(String... cells) {
        Map<String, String> row = new LinkedHashMap<>();
        for (int i = 0; i < cells.length; i += 2) { row.put(cells[i], cells[i + 1]); }
        return row;
    }

    private static List<String> texts(Document page, String tag) {
        return Markup.elements(page, tag).stream().map(Element::getTextContent).toList();
    }

    @Test
    void tellsOfStagesInTheOrderGiven() {
        Document page = Markup.parse(new ReportPage("Quickstart", "81 of 100 answers are right, 2 at first")
                .subtitle("2 cores")
                .table("Stages", List.of(row("stage", "SFT", "right", "62 %"), row("stage", "DPO", "time", "40 s")))
                .bars("Right answers", List.of(new ReportPage.Bar("SFT", 0.62, "62 %"),
                        new ReportPage.Bar("DPO", 1.5, "all"), new ReportPage.Bar("none", Double.NaN, "–")))
                .charts("Loss",
                        List.of(new MetricChart("loss", "step", false, List.of(MetricChart.Line.of("train",
                                MetricChart.Style.LINE, 0, new Curve(new double[]{1, 2}, new double[]{3, 1}))))))
                .answers("Examples", List.of(new ReportPage.Answers("2+2?", row("SFT", "5", "DPO", "4", "PPO", " "))))
                .table("Nothing", List.of()).bars("Nothing", List.of()).charts("Nothing", List.of())
                .answers("Nothing", List.of()).facts("Nothing", Map.of())
                .folded().facts("Settings", Map.of("seed", "7")).html());
        assertThat(texts(page, "title")).first().isEqualTo("Quickstart");
        assertThat(texts(page, "h1")).containsExactly("81 of 100 answers are right, 2 at first");
        assertThat(texts(page, "h2")).containsExactly("Stages", "Right answers", "Loss", "Examples");
        assertThat(texts(page, "summary")).containsExactly("Settings");
        assertThat(texts(page, "td")).containsExactly("SFT", "62 %", "", "DPO", "", "40 s", "", "62 %", "", "all", "",
                "–", "7");
        assertThat(Markup.elements(page, "span")).map(bar -> bar.getAttribute("style")).containsExactly("width: 62.0%",
                "width: 100.0%", "width: 0.0%");
        assertThat(texts(page, "h3")).containsExactly("Prompt", "SFT", "DPO", "PPO");
        assertThat(texts(page, "pre")).containsExactly("2+2?", "5", "4");
        assertThat(Markup.elements(page, "figure")).hasSize(1);
    }

    @Test
    void whateverIsGivenIsTextOnly() {
        String evil = "</td><script>alert('x')</script><img src=http://x.example/ onerror=\"y\">%s&amp;";
        String html = new ReportPage(evil, evil).subtitle(evil).table(evil, List.of(Map.of(evil, evil)))
                .bars(evil, List.of(new ReportPage.Bar(evil, 1, evil)))
                .answers(evil, List.of(new ReportPage.Answers(evil, Map.of(evil, evil)))).folded()
                .facts(evil, Map.of(evil, evil)).html();
        Document page = Markup.parse(html);
        assertThat(html).doesNotContain("<script", "<img");
        assertThat(texts(page, "h1")).containsExactly(evil);
        assertThat(texts(page, "summary")).containsExactly(evil);
        assertThat(texts(page, "h3")).containsExactly("Prompt", evil);
    }

    @Test
    void isWrittenWholeOrRefusedWithTheWayOut() throws IOException {
        Path path = folder.resolve("run/report.html");
        new ReportPage("é 😀", "done").write(path);
        assertThat(Files.readString(path)).startsWith("<!DOCTYPE html>").contains("é 😀").endsWith("</html>\n");
        Path blocked = Files.writeString(folder.resolve("blocked"), "a file").resolve("report.html");
        assertThatThrownBy(() -> new ReportPage("x", "y").write(blocked))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(folder.resolve("blocked").toString()).hasMessageContaining("give another one");
    }
}
