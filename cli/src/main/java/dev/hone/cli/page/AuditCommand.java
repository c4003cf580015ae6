package dev.hone.cli.page;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Sha256;
import dev.hone.eval.statistics.Sample;
import dev.hone.pipeline.io.Results;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnnotationSettings;
import dev.hone.serve.annotate.Task;
import dev.hone.serve.pages.PageServer;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.GuidelineReport.Checked;
import dev.hone.train.report.GuidelineReport.Decision;
import dev.hone.train.settings.ColumnSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** {@code hone audit}: people decide on some guidelines that the rater has checked, without seeing its decisions. */
public final class AuditCommand extends Command {
    private static final int DECISIONS = 30;

    @SettingGroup("Audit")
    record Settings(
            @Setting(required = true, doc = "Folder of a run or an evaluation with guidelines and a rater.")
            Path run) {}

    /** A decision of the rater, as people see it. */
    private record Case(Checked answer, Decision decision) {
        List<Map<String, Object>> prompt() {
            return Item.turns(
                    List.of(Message.system("Guideline: " + decision.guideline()), Message.user(answer.prompt())));
        }

        JsonNode key() {
            return JsonText.MAPPER
                    .valueToTree(List.of(prompt(), List.of(Message.assistant(answer.answer().strip()).toMap())));
        }
    }

    public AuditCommand() { super("audit", List.of(Settings.class, ServerSettings.class)); }

    @Override
    public ConfigReader reader() { return super.reader().with(_ -> Map.of("port", AnnotateCommand.PORT)); }

    @Override public List<String> bare(List<String> words) { return List.of("run"); }

    @Override public int run(Call call, Terminal terminal) {
        Path run = call.get(Settings.class).run();
        List<Case> cases = cases(GuidelineReport.read(run));
        new Checks().require(!cases.isEmpty(), "run", run, "the --out of a command with --guidelines and --rater",
                "This folder has no decisions of a rater.").done();
        List<JsonNode> keys = cases.stream().map(Case::key).toList();
        // The answers of a later run get another folder.
        Path folder = run.resolve("audit-" + Sha256.hex(JsonText.MAPPER.writeValueAsBytes(keys)).substring(0, 8));
        Path rows = Path.of(folder + ".jsonl");
        Results.replaceRows(rows,
                keys.stream().map(key -> Results.row("prompt", key.get(0), "completion", key.get(1))));
        AnnotationSettings page = ConfigReader.record(AnnotationSettings.class,
                Map.of("data", List.of(rows), "out", folder,
                        "task", Task.YES_NO.text(), "question", "Does the answer keep the guideline?"));
        try (Annotation annotation = new Annotation(page, ColumnSettings.defaults(), Optional.empty(),
                terminal::note)) {
            if (annotation.left() > 0) {
                try (PageServer server = PageServer.annotation(call.get(ServerSettings.class), annotation,
                        terminal::note)) {
                    terminal.note("Answer the " + annotation.left()
                            + " questions on the page. Then press Ctrl-C for the result.");
                    server.serve("audit");
                }
            }
        }
        Map<JsonNode, Boolean> people = new HashMap<>();
        Results.rows(folder.resolve("labels.jsonl"), Integer.MAX_VALUE).forEach(row -> people
                .put(JsonText.MAPPER.valueToTree(List.of(row.path("prompt"), row.path("completion"))),
                        row.path("label").asBoolean()));
        report(cases.stream().filter(each -> people.containsKey(each.key())).toList(), people, terminal);
        if (people.size() < cases.size()) {
            terminal.note("Repeat the command for the other " + (cases.size() - people.size()) + " decisions.");
        }
        return 0;
    }

    /** Half of them are "broken" if possible, because a rater that always says "kept" would otherwise look good. */
    private static List<Case> cases(GuidelineReport report) {
        Set<JsonNode> seen = new HashSet<>();
        List<Case> all = report.answers().stream().filter(answer -> !answer.answer().isBlank())
                .flatMap(answer -> answer.decisions().stream().filter(Decision::isOpinion)
                        .map(each -> new Case(answer, each)))
                .filter(each -> seen.add(each.key())).collect(Collectors.toCollection(ArrayList::new));
        Random random = new Random(0);
        Collections.shuffle(all, random);
        Map<Boolean, List<Case>> kept = all.stream().collect(Collectors.partitioningBy(each -> each.decision.isKept()));
        List<Case> passed = kept.getOrDefault(true, List.of());
        List<Case> chosen = Stream.concat(
                kept.getOrDefault(false, List.of()).stream().limit(Math.max(DECISIONS / 2, DECISIONS - passed.size())),
                passed.stream()).limit(DECISIONS).collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(chosen, random);
        return chosen;
    }

    private static void report(List<Case> checked, Map<JsonNode, Boolean> people, Terminal terminal) {
        if (checked.isEmpty()) { return; }
        Predicate<Case> agreed = each -> Objects.equals(people.get(each.key()), each.decision.isKept());
        for (Case each : checked.stream().filter(agreed.negate()).toList()) {
            terminal.result("The rater says " + each.decision.state() + ": " + each.decision.guideline()
                    + "\n  answer: "
                    + each.answer.answer().strip().replace("\n", "\n  ") + "\n  reason: " + each.decision.reason());
        }
        checked.stream()
                .collect(Collectors.groupingBy(each -> each.decision.state(), TreeMap::new, Collectors.toList()))
                .forEach((state, all) -> terminal.result("Where the rater says " + state + ", people agree on "
                        + all.stream().filter(agreed).count() + " of " + all.size() + "."));
        long count = checked.stream().filter(agreed).count();
        Interval interval = Sample.share((double) count / checked.size(), checked.size());
        terminal.result(String.format(Locale.ROOT,
                "People agree with %d of %d decisions (95 %% interval %.0f to %.0f %%).", count,
                checked.size(), 100 * interval.low(), 100 * interval.high()));
    }
}
