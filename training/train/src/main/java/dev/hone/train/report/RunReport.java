package dev.hone.train.report;

import static dev.hone.train.report.ReportPage.escape;
import static dev.hone.train.report.ReportPage.row;

import module java.base;

import dev.hone.hub.Hub;
import dev.hone.tensor.Machine;
import dev.hone.train.checkpoint.CheckpointJson;
import tools.jackson.databind.JsonNode;

/**
 * Creates {@code report.html}. It begins with the verdict, completions before and after training, and the key metrics.
 * All other details are in collapsed sections below.
 *
 * @param warnings problems that affect the results, such as skipped rows or steps without a finite loss
 * @param rollouts file with the run's completions, which can be missing; the report shows a selection
 * @param phases share of the time that each phase of a step took, 0 to 1
 * @param results final metrics
 */
public record RunReport(RunHistory history, RunManifest manifest, List<String> warnings,
        Path rollouts, Map<String, Double> phases, Map<String, Double> results) {
    /**
     * @param headline the changes in one sentence
     * @param subtitle model and data
     * @param tables of the method, by heading
     */
    public ReportPage page(String title, String headline, String subtitle, Verdict verdict, WorseAnswers worse,
            GuidelineReport guidelines,
            Map<String, List<Map<String, String>>> tables) {
        List<String> allWarnings = new ArrayList<>(warnings.stream().map(Hub::withNames).toList());
        if (history.unreadableLines() > 0) {
            allWarnings.add(
                    "Unreadable lines in the metrics file were skipped: " + history.unreadableLines());
        }
        Map<String, String> numbers = new LinkedHashMap<>();
        results.forEach((name, value) -> numbers.put(name, Numbers.value(value)));
        Map<String, String> settings = new LinkedHashMap<>();
        flatten("", CheckpointJson.MAPPER.valueToTree(manifest.configuration()), settings);
        settings.replaceAll((key, value) -> Hub.withNames(value));
        ReportPage page = verdict.page(title, headline).subtitle(Hub.withNames(subtitle) + size())
                .warnings(allWarnings);
        verdict.addAnswers(worse.addTask(guidelines.addTo(page), ""));
        tables.forEach(page::table);
        worse.addGeneral(page, "");
        return page.charts("Training curves", MetricChart.key(history))
                .folded()
                .section("Completions and their rewards",
                        RolloutPicks.read(rollouts).map(RunReport::answers).orElse(""))
                .charts("All other curves", MetricChart.others(history))
                .bars("Time per phase", phases.entrySet().stream().map(phase -> new ReportPage.Bar(phase.getKey(),
                        phase.getValue(), String.format(Locale.ROOT, "%.1f %%", 100 * phase.getValue()))).toList())
                .facts("Final numbers", numbers)
                .table("Data", manifest.data().stream().map(file -> row("file", file.path(), "size",
                        Numbers.bytes(file.bytes()), "SHA-256", file.sha256())).toList())
                .facts("Machine and versions", machine())
                .facts("Settings", settings);
    }

    static List<ReportPage.Answers> cards(List<RunVerdict.Answer> answers) {
        List<ReportPage.Answers> cards = new ArrayList<>();
        for (RunVerdict.Answer answer : answers) {
            Map<String, String> texts = answer.expected().isEmpty() ? row() : row("Expected", answer.expected());
            texts.putAll(row("Before", answer.before(), "After", answer.after()));
            cards.add(new ReportPage.Answers(answer.prompt(), texts));
        }
        return cards;
    }

    private Map<String, String> machine() {
        Machine where = manifest.machine();
        Map<String, String> machine = row("cpu", where.cpu(), "processors", Integer.toString(where.processors()),
                "memory", Numbers.bytes(where.memoryBytes()), "system", where.os(), "java", where.java());
        machine.putAll(manifest.versions());
        return machine;
    }

    /** Formats the number of steps and tokens for the subtitle. */
    private String size() {
        String steps = history.lastStep() > 0 ? " · " + Numbers.grouped(history.lastStep()) + " steps" : "";
        OptionalDouble tokens = history.last("num_tokens");
        Curve speed = history.curve("tokens_per_second");
        return steps + (tokens.isPresent() ? " · " + Numbers.grouped(tokens.getAsDouble()) + " tokens" : "")
                + (speed.size() > 0 ? " · " + Numbers.grouped(speed.median()) + " tokens per second" : "");
    }

    /** Converts nested settings to dotted names. */
    private static void flatten(String prefix, JsonNode node, Map<String, String> into) {
        node.forEachEntry((name, value) -> {
            if (value.isObject() && !value.isEmpty()) {
                flatten(prefix + name + ".", value, into);
            } else {
                into.put(prefix + name, plain(value));
            }
        });
    }

    private static String plain(JsonNode value) {
        if (value.isFloatingPointNumber() && Double.isFinite(value.doubleValue())) {
            return new BigDecimal(Double.toString(value.doubleValue())).stripTrailingZeros().toString();
        }
        return value.isString() ? value.stringValue() : value.toString();
    }

    private static String answers(RolloutPicks picks) {
        return group("Best", "good", picks.best()) + group("Worst", "bad", picks.worst())
                + group("At random", "any", picks.random());
    }

    private static String group(String heading, String style, List<RolloutPicks.Answer> answers) {
        return answers.isEmpty()
                ? ""
                : answers.stream().map(answer -> card(answer, style)).collect(Collectors.joining("",
                        "<h3 class=\"group\">" + heading + "</h3>\n<div class=\"rollouts\">\n", "</div>\n"));
    }

    /** The completion, or the turns of an episode with marks at the trained ones. */
    private static String reply(RolloutPicks.Answer answer) {
        return answer.turns().isEmpty()
                ? ReportPage.text("answered", answer.completion())
                : "<ol class=\"turns\">" + answer.turns().stream()
                        .map(turn -> "<li class=\"" + (turn.trained() ? "trained" : "read") + "\"><h4>"
                                + escape(turn.speaker()) + (turn.trained() ? " · trained" : "") + "</h4>"
                                + ReportPage.text("", turn.text()) + "</li>")
                        .collect(Collectors.joining()) + "</ol>";
    }

    private static String card(RolloutPicks.Answer answer, String style) {
        return """
                <article class="card rollout %s"><p class="note">step %s, ended by %s</p>%s%s<ul class="numbers">%s</ul></article>
                """
                .formatted(style, Numbers.grouped(answer.step()), escape(answer.stop().replace('_', ' ')),
                        ReportPage.text("asked", answer.prompt()), reply(answer),
                        answer.numbers().entrySet().stream().map(number -> "<li><span>" + escape(number.getKey())
                                + "</span> " + escape(number.getValue()) + "</li>").collect(Collectors.joining()));
    }
}
