package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.stored.StoredVerdict;
import dev.hone.tensor.Machine;
import dev.hone.train.Markup;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.FileDigest;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class RunReportTest {
    private static final String EVIL = "</pre><script>alert('x')</script><img src=http://x.example/ onerror=\"y\">&amp;\u0000\u001b[31m\u202e";

    @TempDir
    private Path folder;

    private static RunHistory history(int steps) {
        RunHistory history = new RunHistory();
        for (int step = 1; step <= steps; step++) {
            Map<String, Double> values = new LinkedHashMap<>();
            values.put("loss", 1 + 4.0 / step);
            values.put("learning_rate", 1e-4 * step / steps);
            values.put("num_tokens", 1000.0 * step);
            values.put("rewards/chosen", 0.1 * step);
            values.put("rewards/rejected", -0.1 * step);
            values.put("rewards/margins", 0.2 * step);
            if (step % 10 == 0) {
                values.put("eval_loss", 1.5);
                values.put("eval_runtime", 3.0);
            }
            history.add(new MetricRow(step, 1000 + step, values));
        }
        return history;
    }

    private static RunManifest manifest(Map<String, Object> settings, String word) {
        return new RunManifest(List.of(), 1, Instant.EPOCH, Optional.empty(), settings, Map.of(),
                Map.of("libtorch", word), word, List.of(new FileDigest(word, 2048, word)),
                new Machine(1, word, 1, word, word));
    }

    private static String html(RunHistory history) {
        return html(new RunReport(history, manifest(Map.of(), ""), List.of(), Path.of("none"), Map.of(),
                Map.of()), "x", "The loss fell", "");
    }

    private static List<String> texts(Document page, String tag) {
        return Markup.elements(page, tag).stream().map(Element::getTextContent).toList();
    }

    @Test
    void showsTheRunInOrder() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("learning_rate", 2e-5);
        settings.put("model", Map.of("path", "m/qwen2"));
        settings.put("api_key", "hunter2");
        String html = html(new RunReport(history(40), manifest(settings, "2.10.0"), List.of("14 rows were cut"),
                folder.resolve("none"), Map.of(),
                Map.of("train_loss", 1.2345678)), "SFT of a model", "The loss fell", "models/base",
                new RunVerdict.Answer("2+2?", "", "the the", "4"));
        Document page = Markup.parse(html);
        assertThat(texts(page, "h1")).containsExactly("The loss fell");
        assertThat(texts(page, "h2")).containsExactly("Warnings", "Before and after", "Training curves");
        assertThat(texts(page, "summary")).containsExactly("All other curves", "Final numbers", "Data",
                "Machine and versions", "Settings");
        assertThat(Markup.elements(page, "details")).noneMatch(details -> details.hasAttribute("open"));
        assertThat(texts(page, "pre")).containsExactly("2+2?", "the the", "4");
        assertThat(texts(page, "th")).contains("train_loss", "file", "size", "learning_rate", "model.path",
                "libtorch", "processors");
        assertThat(texts(page, "td")).contains("1.235", "2.0 KiB", "0.00002", "m/qwen2", "2.10.0",
                "***");
        assertThat(html).doesNotContain("hunter2");
        assertThat(texts(page, "p")).contains("models/base · 40 steps · 40,000 tokens");
    }

    @Test
    void beginsWithTheVerdictItsMarksItsAlternativesAndTheAnswersThatGotWorse() {
        RunVerdict verdict = new RunVerdict(RunVerdict.Outcome.MIXED, "Mixed: it rose", List.of(), List.of(
                check("task", false, 40, 0.1, 0.3), check("alternative/few_shot", false, 20, 0.45, -0.1),
                check("alternative/nearest_row", true, 40, 0.9, -0.6), check("alternative/coin", false, 40, 0.2, 0.1),
                new RunVerdict.Check("collapse", false, "no sign in 40 answers", Optional.empty()),
                new RunVerdict.Check("forgetting", false, "not checked: " + EVIL, Optional.empty()),
                new RunVerdict.Check("answers", false, "9 words", Optional.empty())), List.of(), EVIL,
                Optional.empty());
        AtomicFiles.replace(folder.resolve("verdict.json"), CheckpointJson.bytes(verdict));
        WorseAnswers worse = new WorseAnswers(List.of(new RunVerdict.Answer("When?", "At nine.", "Nine.", EVIL)),
                List.of(new RunVerdict.Answer("2+2?", "4", "4", "Three.")));
        worse.write(folder);
        String html = new RunReport(history(4), manifest(Map.of(), ""), List.of(), folder.resolve("none"),
                Map.of(), Map.of())
                .page("x", verdict.headline(), "", StoredVerdict.read(folder).orElseThrow(), WorseAnswers.read(folder),
                        GuidelineReport.NONE, Map.of())
                .html();

        Document page = Markup.parse(html);
        assertThat(texts(page, "h2")).containsExactly("Checks", "The model beside its alternatives",
                "Answers that got worse", "General answers that were lost", "Training curves");
        assertThat(Markup.elements(page, "li")).map(line -> line.getAttribute("class")).containsExactly("passed",
                "failed", "passed", "doubtful", "remark");
        assertThat(texts(page, "th")).startsWith("trained model", "nearest training row",
                "examples in the prompt (20 rows)", "coin");
        assertThat(texts(page, "td")).containsSubsequence("50 %", "90 %", "45 %", "20 %");
        assertThat(texts(page, "pre")).contains("When?", "Nine.", "Three.");
        assertThat(html).containsOnlyOnce("<script").doesNotContain("<img");
    }

    private static RunVerdict.Check check(String name, boolean failed, int rows, double before, double low) {
        return new RunVerdict.Check(name, failed, name,
                Optional.of(new RunVerdict.Change("exact", rows, before, 0.5, low, low + 0.2, 0.01)));
    }

    private static String policy(Document page) {
        return Markup.elements(page, "meta").stream()
                .filter(meta -> meta.getAttribute("http-equiv").equals("Content-Security-Policy"))
                .findFirst().orElseThrow().getAttribute("content");
    }

    @Test
    void asksNoNetworkAndAllowsNoScriptButTheOneThatDraws() throws NoSuchAlgorithmException {
        String html = html(history(40));
        Document page = Markup.parse(html);
        assertThat(Markup.elements(page, "script")).hasSize(1).noneMatch(Element::hasAttributes);
        int begin = html.indexOf("<script>") + "<script>".length();
        String script = html.substring(begin, html.indexOf("</script>"));
        assertThat(script).contains("uPlot=function", "data-chart").doesNotContain("</");
        String hash = Base64.getEncoder().encodeToString(
                MessageDigest.getInstance("SHA-256").digest(script.getBytes(StandardCharsets.UTF_8)));
        assertThat(policy(page)).startsWith("default-src 'none'").endsWith("; script-src 'sha256-" + hash + "'")
                .doesNotContain("http");
        for (String tag : List.of("link", "img", "iframe", "object", "a", "form", "base")) {
            assertThat(Markup.elements(page, tag)).as(tag).isEmpty();
        }
        assertThat(html.replace(script, "")).doesNotContain("http:", "https:", "url(", "@import");
        assertThat(policy(Markup.parse(new ReportPage("x", "no curves").html()))).doesNotContain("script");
    }

    @Test
    void whateverStandsInTheDataIsTextOnly() {
        RunHistory history = new RunHistory();
        history.add(new MetricRow(1, 1, Map.of(EVIL, 1.0, "eval_" + EVIL, 2.0, EVIL + "/chosen", 3.0)));
        String html = html(new RunReport(history, manifest(Map.of(EVIL, Map.of("a", EVIL)), EVIL), List.of(EVIL),
                folder.resolve("none"), Map.of(EVIL, 1.0), Map.of(EVIL, 1.0)), EVIL, EVIL, EVIL,
                new RunVerdict.Answer(EVIL, "", EVIL, ""));
        Document page = Markup.parse(html);
        assertThat(Markup.elements(page, "script")).hasSize(1);
        assertThat(Markup.elements(page, "img")).isEmpty();
        assertThat(texts(page, "figcaption")).singleElement().asString().startsWith("</pre><script>alert");
        assertThat(html).containsOnlyOnce("<script").doesNotContain("\u0000", "\u001b", "\u202e");
        assertThat(texts(page, "pre")).hasSize(2).allMatch(text -> text
                .equals("</pre><script>alert('x')</script><img src=http://x.example/ onerror=\"y\">&amp;␀␛[31m\ufffd"));
        assertThat(texts(page, "p")).contains("(nothing)");
    }

    @Test
    void showsTheBestTheWorstAndSomeAnswersAsText() throws IOException {
        StringBuilder rows = new StringBuilder("torn {\n");
        for (int i = 0; i < 9; i++) {
            rows.append(
                    ("{\"step\":%d,\"prompt\":\"asked %d\",\"completion\":\"<script>said %d</script>\",\"stop\":\"end_token\","
                            + "\"reward\":%d,\"rewards\":{\"<b>\":%d,\"other\":\"unusable: late\"},\"advantage\":0.5,\"kl\":0.25}\n")
                            .formatted(i + 1, i, i, i, i));
        }
        Path file = Files.writeString(folder.resolve("rollouts.jsonl"), rows);
        RolloutPicks picks = RolloutPicks.read(file).orElseThrow();
        assertThat(picks.best()).map(RolloutPicks.Answer::prompt).containsExactly("asked 8", "asked 7", "asked 6");
        assertThat(picks.worst()).map(RolloutPicks.Answer::prompt).containsExactly("asked 0", "asked 1", "asked 2");
        assertThat(picks.random()).hasSize(3).doesNotHaveDuplicates();
        Map<String, Double> shares = new LinkedHashMap<>();
        shares.put("rollout", 0.52);
        shares.put("reward", 0.0);
        shares.put("optimisation", 0.48);
        String html = html(new RunReport(history(40), manifest(Map.of(), ""), List.of(), file, shares, Map.of()), "x",
                "The loss fell", "");
        Document page = Markup.parse(html);
        assertThat(texts(page, "summary")).contains("Completions and their rewards", "Time per phase");
        assertThat(html).containsOnlyOnce("<script").doesNotContain("<b>");
        assertThat(texts(page, "pre")).contains("<script>said 8</script>", "asked 0");
        assertThat(texts(page, "li")).contains("reward 8", "advantage 0.5000");
        assertThat(texts(page, "td")).contains("52.0 %", "0.0 %", "48.0 %");
        assertThat(Phases.line(shares)).isEqualTo("rollout 52 % · optimisation 48 %");
        assertThat(RolloutPicks.read(folder.resolve("none.jsonl"))).isEmpty();
    }

    @Test
    void anEpisodeHasItsTurnsWithMarksAtTheTrainedOnes() throws IOException {
        Path file = Files.writeString(folder.resolve("rollouts.jsonl"),
                """
                        {"step": 3, "prompt": "Weather in <b>Rome</b>?", "completion": "21", "stop": "end_token", "reward": 1, "turns": [\
                        {"role": "assistant", "content": "I look.", "tool_calls": [{"function": {"name": "weather", "arguments": {"city": "<i>Rome"}}}]}, \
                        {"role": "tool", "name": "weather", "content": "<script>21</script>"}, \
                        {"role": "assistant", "content": "21", "text": "21<|im_end|>"}]}
                        """);
        String html = html(new RunReport(history(4), manifest(Map.of(), ""), List.of(), file, Map.of(), Map.of()), "x",
                "The reward rose", "");
        Document page = Markup.parse(html);
        assertThat(texts(page, "h4")).startsWith("assistant · trained", "tool weather", "assistant · trained");
        assertThat(texts(page, "pre")).contains("I look.\nweather {\"city\":\"<i>Rome\"}", "<script>21</script>",
                "21<|im_end|>").doesNotContain("21");
        assertThat(Markup.elements(page, "li").stream().filter(li -> li.getAttribute("class").equals("trained")))
                .hasSize(6); // the episode is the best, the worst and a random one
        assertThat(html).containsOnlyOnce("<script");
    }

    @Test
    void chartsFollowTheNamesOfTheMetrics() {
        Map<String, Set<String>> groups = MetricChart
                .groups(List.of("learning_rate", "loss", "eval_loss", "epoch", "num_tokens",
                        "rewards/chosen", "rewards/rejected", "rewards/margins", "eval_only_here", "eval_runtime",
                        "eval_samples_per_second",
                        "tokens_per_second"));
        assertThat(groups).containsOnlyKeys("learning_rate", "loss", "rewards", "rewards/margins", "only_here",
                "tokens_per_second");
        assertThat(groups.get("rewards")).containsExactly("rewards/chosen", "rewards/rejected");
        Document page = Markup.parse(html(history(40)));
        // What a run with margins is about comes first.
        assertThat(texts(page, "figcaption")).containsExactly("Lead of the chosen answer", "Loss", "Learning rate",
                "Implicit rewards");
        assertThat(texts(page, "code")).containsExactly("rewards/margins", "loss", "learning_rate", "rewards");
        assertThat(charts(page)).extracting(chart -> chart.path("lines").findValuesAsString("name"))
                .containsExactly(List.of("train"), List.of("train", "held-out"), List.of("train"),
                        List.of("chosen", "rejected"));
    }

    private static List<JsonNode> charts(Document page) {
        return Markup.elements(page, "div").stream().filter(place -> place.hasAttribute("data-chart"))
                .map(place -> JsonMapper.shared().readTree(place.getAttribute("data-chart"))).toList();
    }

    @Test
    void noisyCurvesAreSmoothedSpikesGetALogarithmicScaleAndNoGapIsLost() {
        RunHistory history = new RunHistory();
        Random random = new Random(1);
        for (int step = 1; step <= 20_000; step++) {
            history.add(new MetricRow(step, step, Map.of("loss", step == 777 ? Double.NaN : random.nextDouble(),
                    "grad_norm", 1 + random.nextDouble() + (step == 5000 ? 1000 : 0))));
        }
        List<JsonNode> charts = charts(Markup.parse(html(history)));
        JsonNode loss = charts.getFirst();
        assertThat(loss.path("lines").findValuesAsString("name")).containsExactly("train", "smoothed");
        assertThat(loss.path("lines").path(0).path("y").valueStream().filter(JsonNode::isString)
                .map(JsonNode::stringValue)).containsExactly("NaN");
        assertThat(loss.path("lines").path(0).path("y").size()).isBetween(400, 1000);
        assertThat(charts).map(chart -> chart.path("logarithmic").booleanValue()).containsExactly(false, true);
    }

    @Test
    void aRunWithoutASingleRowStillHasAReport() throws IOException {
        Path metrics = Files.writeString(folder.resolve("metrics.jsonl"), "torn\n");
        Document page = Markup.parse(html(RunHistory.read(metrics)));
        assertThat(texts(page, "h2")).containsExactly("Warnings");
        assertThat(texts(page, "li").getFirst()).startsWith("Unreadable lines in the metrics file").endsWith(": 1");
    }

    private static String html(RunReport report, String title, String headline, String subtitle,
            RunVerdict.Answer... answers) {
        Verdict verdict = Verdict.unchecked("").with(List.of(answers), Optional.empty());
        return report.page(title, headline, subtitle, verdict, WorseAnswers.NONE, GuidelineReport.NONE, Map.of())
                .html();
    }
}
