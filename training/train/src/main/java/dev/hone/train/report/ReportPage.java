package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JarFiles;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.Image;

/**
 * Builds a self-contained HTML page with a headline, followed by tables, bars, curves and completions in the order in
 * which you add them. Sections without content are omitted. A run's {@code report.html} is such a page.
 *
 * <p>The page makes no network requests and escapes all given text. Its only script draws the curves; the content
 * security policy allows this script by its hash and forbids all others.
 *
 * <pre>{@code
 * new ReportPage("My model", "It answers 81 of 100 questions, 62 before preferences")
 *         .bars("Right answers", List.of(new ReportPage.Bar("fine-tuned", 0.62, "62 %"), new ReportPage.Bar("DPO",
 *         0.81, "81 %")))
 *         .write(Path.of("report.html"));
 * }</pre>
 */
public final class ReportPage {
    /** Ends the source of the completion to highlight. Without it, the last one is highlighted. */
    public static final String CHOSEN = " · your model";
    private static final String POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none';"
            + " form-action 'none'";
    /** The longer side of an image, in pixels. */
    private static final int PREVIEW = 192;
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/";

    private final String title;
    private final String headline;
    private final StringBuilder body = new StringBuilder();
    private String subtitle = "";
    private String outcome = "";
    private String advice = "";
    private boolean folded;
    private boolean drawn;

    /**
     * @param title title of the window, also shown in small print above the headline
     * @param headline the most important result in one sentence
     */
    public ReportPage(String title, String headline) {
        this.title = title;
        this.headline = headline;
    }

    /** Sets the line below the headline, such as model, data and date. */
    public ReportPage subtitle(String line) {
        subtitle = line;
        return this;
    }

    /** Gives the header the colour of a verdict's outcome, and adds the advice, which can be empty. */
    ReportPage verdict(String name, String next) {
        outcome = name;
        advice = next.isEmpty() ? "" : "<p class=\"advice\"><b>Next</b> " + escape(next) + "</p>";
        return this;
    }

    /** Adds a table. Its columns are the keys of the rows in order of first appearance. */
    public ReportPage table(String heading, List<? extends Map<String, String>> rows) {
        Set<String> columns = new LinkedHashSet<>();
        rows.forEach(row -> columns.addAll(row.keySet()));
        if (columns.isEmpty()) { return this; }
        String head = join(columns, column -> "<th scope=\"col\">" + escape(column) + "</th>");
        String cells = join(rows, row -> "<tr>"
                + join(columns, column -> "<td>" + escape(row.getOrDefault(column, "")) + "</td>") + "</tr>\n");
        return section(heading, "<div class=\"card scroll\"><table class=\"rows\"><thead><tr>" + head
                + "</tr></thead><tbody>\n" + cells + "</tbody></table></div>\n");
    }

    /** A row of a table, from names and texts in turn. */
    public static Map<String, String> row(String... namesAndTexts) {
        Map<String, String> row = new LinkedHashMap<>();
        for (int i = 0; i < namesAndTexts.length; i += 2) { row.put(namesAndTexts[i], namesAndTexts[i + 1]); }
        return row;
    }

    /** Adds a table of names and values, one pair per row. */
    public ReportPage facts(String heading, Map<String, String> values) {
        String rows = join(values.entrySet(), fact -> "<tr><th scope=\"row\">" + escape(fact.getKey())
                + "</th><td>" + escape(fact.getValue()) + "</td></tr>\n");
        return keys(heading, rows);
    }

    private ReportPage keys(String heading, String rows) {
        return section(heading, rows.isEmpty()
                ? ""
                : "<div class=\"card scroll\"><table class=\"keys\"><tbody>\n" + rows + "</tbody></table></div>\n");
    }

    private static <T> String join(Collection<T> parts, Function<? super T, String> markup) {
        return parts.stream().map(markup).collect(Collectors.joining());
    }

    /**
     * One bar of a bar chart.
     *
     * @param name stage, model or method
     * @param share length of the bar as a share of the full length; values outside 0 to 1 are clamped
     * @param value text next to the bar, such as {@code 62 %} or {@code 3 min 10 s}
     */
    public record Bar(String name, double share, String value) {}

    /**
     * Adds a bar chart, with bars from top to bottom. Two successive charts share a row if the window is wide enough.
     */
    public ReportPage bars(String heading, List<Bar> bars) { return bars(heading, "", "", bars); }

    /** @param measure the text above the bars; can be empty */
    ReportPage bars(String heading, String style, String measure, List<Bar> bars) {
        String rows = join(bars, bar -> String.format(Locale.ROOT, """
                <tr><th scope="row">%s</th><td class="track"><span style="width: %.1f%%"></span></td><td>%s</td></tr>
                """, escape(bar.name()), 100 * Math.clamp(Double.isNaN(bar.share()) ? 0 : bar.share(), 0.0, 1.0),
                escape(bar.value())));
        return section("half", heading, bars.isEmpty()
                ? ""
                : "<div class=\"card " + style + "\">" + (measure.isEmpty() ? "" : "<h3>" + escape(measure) + "</h3>")
                        + "<table class=\"bars\"><tbody>\n" + rows + "</tbody></table></div>\n");
    }

    /** Adds line charts, several per row if the window is wide enough. */
    ReportPage charts(String heading, List<MetricChart> charts) {
        drawn |= !charts.isEmpty();
        String all = join(charts, MetricChart::markup);
        return section(heading, all.isEmpty() ? "" : "<div class=\"charts\">\n" + all + "</div>\n");
    }

    /**
     * Adds a line chart with logarithmic axes, for a quantity that doubles from point to point.
     *
     * @param across label of the x-axis
     * @param numbers positions on the x-axis
     * @param lines positive values at these positions, by name of the line
     */
    public ReportPage curves(String heading, String across, double[] numbers, Map<String, double[]> lines) {
        List<MetricChart.Line> drawnLines = new ArrayList<>();
        lines.forEach((name, values) -> drawnLines.add(new MetricChart.Line(name, MetricChart.Style.LINE,
                drawnLines.size(), numbers, values)));
        return charts(heading, List.of(new MetricChart(heading, across, true, drawnLines)));
    }

    /** Adds a chart that compares a metric across runs, by run name. The first run is highlighted. */
    public ReportPage runs(String metric, Map<String, Curve> runs) { return runs(Map.of(metric, runs)); }

    /** Adds one section with such a chart for each metric. */
    public ReportPage runs(Map<String, Map<String, Curve>> metrics) {
        return charts("Training curves",
                metrics.entrySet().stream().map(each -> chart(each.getKey(), each.getValue())).toList());
    }

    private static MetricChart chart(String metric, Map<String, Curve> runs) {
        List<MetricChart.Line> lines = new ArrayList<>();
        runs.forEach((name, curve) -> lines.add(MetricChart.Line.of(name,
                lines.isEmpty() ? MetricChart.Style.LINE : MetricChart.Style.FAINT, lines.size(), curve)));
        return new MetricChart(metric, "step", false, lines);
    }

    /** Adds links to files, given relative to the page, with their texts. */
    public ReportPage links(String heading, Map<Path, String> files) {
        String rows = join(files.entrySet(), link -> "<tr><td><a href=\"" + address(link.getKey()) + "\">"
                + escape(link.getValue()) + "</a></td></tr>\n");
        return keys(heading, rows);
    }

    private static String address(Path file) {
        List<String> names = new ArrayList<>();
        file.forEach(name -> names.add(URLEncoder.encode(name.toString(), StandardCharsets.UTF_8).replace("+", "%20")));
        return String.join("/", names);
    }

    /** Adds a command to copy. Lines break only between words. */
    public ReportPage command(String heading, String line) {
        return section(heading, "<p class=\"card command\">" + join(List.of(line.split(" ")),
                word -> "<span>" + escape(word) + "</span> ") + "</p>\n");
    }

    /**
     * Completions of one prompt.
     *
     * @param given completions by source, such as a model or a stage
     */
    public record Answers(String prompt, Map<String, String> given) {
        public Answers { given = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(given)); }
    }

    /** Adds prompts with the completions of several stages, in columns if the window is wide enough. */
    public ReportPage answers(String heading, List<Answers> prompts) {
        return section(heading, join(prompts, each -> "<article class=\"card sample\">"
                + textBlock("prompt", "Prompt", each.prompt()) + "<div class=\"answers\">"
                + join(each.given().entrySet(),
                        answer -> textBlock(answer.getKey().endsWith(CHOSEN) ? "answer chosen" : "answer",
                                answer.getKey(), answer.getValue()))
                + "</div></article>\n"));
    }

    private static String textBlock(String style, String heading, String text) {
        return "<div class=\"" + style + "\"><h3>" + escape(heading) + "</h3>" + text("", text) + "</div>";
    }

    static String text(String style, String text) {
        return text.isBlank()
                ? "<p class=\"empty\">(nothing)</p>"
                : "<pre dir=\"auto\" class=\"" + style + "\">" + withImages(text) + "</pre>";
    }

    /** Escapes a text, with a small copy of each image in place of its tag. */
    private static String withImages(String text) {
        String markup = escape(text);
        for (Image image : new LinkedHashSet<>(Image.in(text))) {
            try {
                markup = markup.replace(escape(image.tag()), "<img alt=\"Image\" src=\"data:image/png;base64,"
                        + Base64.getEncoder().encodeToString(image.preview(PREVIEW)) + "\"/>");
            } catch (DataException removed) {
                markup = markup.replace(escape(image.tag()), "(an image whose file has changed)");
            }
        }
        return markup;
    }

    /** Adds a section with HTML content. */
    ReportPage section(String heading, String markup) { return section("", heading, markup); }

    ReportPage section(String style, String heading, String markup) {
        if (!markup.isEmpty()) {
            body.append(folded ? "<details><summary>" : "<section class=\"" + style + "\"><h2>")
                    .append(escape(heading)).append(folded ? "</summary>\n" : "</h2>\n").append(markup)
                    .append(folded ? "</details>\n" : "</section>\n");
        }
        return this;
    }

    /** Collapses all sections that are added after this call; the reader can expand them. */
    public ReportPage folded() {
        folded = true;
        return this;
    }

    /** Adds warnings that affect how the results should be read. */
    ReportPage warnings(List<String> lines) {
        if (!lines.isEmpty()) {
            body.append("<aside class=\"card warnings\" role=\"note\"><h2>Warnings</h2><ul>\n")
                    .append(join(lines, line -> "<li>" + escape(line) + "</li>\n")).append("</ul></aside>\n");
        }
        return this;
    }

    /** Returns the page as HTML that is also well-formed XML. */
    public String html() {
        String script = drawn
                ? "/*<![CDATA[\n" + resource(UPLOT + "LICENSE") + "*/\n" + resource(UPLOT + "dist/uPlot.iife.min.js")
                        + resource("charts.js") + "/*]]>*/"
                : "";
        return """
                <!DOCTYPE html>
                <html lang="en">
                <head>
                <meta charset="utf-8"/>
                <meta http-equiv="Content-Security-Policy" content="%s"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <meta name="referrer" content="no-referrer"/>
                <title>%s</title>
                <style>
                %s%s</style>
                </head>
                <body>
                <main>
                <header class="card %s"><p class="kind">%s</p><h1>%s</h1><p class="subtitle">%s</p>%s</header>
                %s</main>
                %s</body>
                </html>
                """.formatted(POLICY + (drawn
                ? "; script-src 'sha256-" + Base64.getEncoder().encodeToString(
                        Sha256.newDigest().digest(script.getBytes(StandardCharsets.UTF_8))) + "'"
                : ""), escape(title),
                drawn ? resource(UPLOT + "dist/uPlot.min.css") : "", resource("report.css"), outcome, escape(title),
                escape(headline.replace(" %", "\u00a0%")), escape(subtitle), advice, body,
                drawn ? "<script>" + script + "</script>\n" : "");
    }

    static String resource(String name) { return JarFiles.text(ReportPage.class, name); }

    /**
     * Escapes text for use between tags and in quoted attributes. Control characters become visible symbols; other
     * characters that are invalid in HTML, such as lone surrogates, become the replacement character.
     */
    static String escape(String text) {
        StringBuilder safe = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(c -> {
            switch (c) {
                case '&' -> safe.append("&amp;");
                case '<' -> safe.append("&lt;");
                case '>' -> safe.append("&gt;");
                case '"' -> safe.append("&quot;");
                case '\'' -> safe.append("&#39;");
                default -> safe.appendCodePoint(drawable(c));
            }
        });
        return safe.toString();
    }

    private static int drawable(int c) {
        if (c == '\n' || c == '\t') { return c; }
        if (c < 0x20) { return 0x2400 + c; }
        boolean forbidden = c >= 0x7f && c < 0xa0 || c >= 0xd800 && c < 0xe000 || (c & 0xfffe) == 0xfffe
                || c >= 0xfdd0 && c <= 0xfdef;
        // Characters that change the text direction could disguise the content of a sample.
        boolean reorders = c >= 0x202a && c <= 0x202e || c >= 0x2066 && c <= 0x2069;
        return forbidden || reorders ? 0xfffd : c;
    }

    /**
     * Writes the page atomically, so that a browser never loads an incomplete page.
     *
     * @throws java.io.UncheckedIOException if the file cannot be written
     */
    public void write(Path path) { AtomicFiles.replace(path, html().getBytes(StandardCharsets.UTF_8)); }
}
