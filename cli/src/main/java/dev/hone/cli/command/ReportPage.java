package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.command.DoctorCommand.Finding;
import dev.hone.cli.command.DoctorReport.Part;
import dev.hone.model.backbone.SelfCheckErrors;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Machine;
import dev.hone.train.checkpoint.HoneVersion;
import dev.hone.train.report.RunManifest;

/** A {@link DoctorReport} as one page of Markdown. */
final class ReportPage {
    /** The largest error of a trial's value, relative to the largest expected value or to {@link #LEAST_SIZE}. */
    private static final double WIDE_TOLERANCE = 0.005;
    private static final double NARROW_TOLERANCE = 0.06;
    private static final double LEAST_SIZE = 2;
    private static final int SHOWN_VALUES = 4;

    private final DoctorReport report;
    private final StringBuilder body = new StringBuilder();
    private final List<String> problems = new ArrayList<>();
    /** The parts that have failed, by their output. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    ReportPage(DoctorReport report) {
        this.report = report;
        result("machine", report.machine()).ifPresent(machine -> machine(machine.findings()));
        result("self-check", report.selfCheck()).ifPresent(this::selfCheck);
        trials();
        failures.forEach((output, parts) -> body.append("\n## Failed: ").append(parts).append("\n\n")
                .append(output.indent(4)));
    }

    /** Whether all parts have run, and all numbers agree. */
    boolean passes() { return problems.isEmpty(); }

    /** The page, with any private text that the parts have printed. */
    String text() {
        return "# Report of Hone " + RunManifest.version() + HoneVersion.commit().map(id -> " (" + id + ")").orElse("")
                + "\n\n"
                + (passes() ? "All parts ran, and their numbers agree." : "**" + String.join("; ", problems) + ".**")
                + "\n" + body;
    }

    private <T> Optional<T> result(String name, Part<T> part) {
        if (part.result().isEmpty()) { fail(name, part.failure()); }
        return part.result();
    }

    private void fail(String name, String output) {
        problems.add(name + " failed");
        failures.merge(output, name, (first, next) -> first + ", " + next);
    }

    private void table(String heading, String text, List<String> columns) {
        body.append("\n## ").append(heading).append("\n\n").append(text.isEmpty() ? "" : text + "\n\n");
        row(columns);
        body.append("|---".repeat(columns.size())).append("|\n");
    }

    private void row(List<String> cells) {
        cells.forEach(cell -> body.append("| ").append(cell.replaceAll("\\R", " ").replace("|", "\\|")).append(' '));
        body.append("|\n");
    }

    private void machine(List<Finding> findings) {
        table("Machine", "", List.of("part", "value", "result"));
        row(List.of("system", Machine.here().os(), "ok"));
        List<String> fastPaths = new ArrayList<>();
        for (Finding finding : findings) {
            if (finding.failed()) { problems.add("the check \"" + finding.subject() + "\" failed"); }
            if (finding.subject().equals(DoctorCommand.FAST_PATH) && finding.advice().isEmpty()) {
                fastPaths.add(finding.value());
            } else {
                row(List.of(finding.subject(), finding.value(),
                        finding.verdict() + (finding.advice().isEmpty() ? "" : ": " + finding.advice())));
            }
        }
        if (!fastPaths.isEmpty()) { row(List.of("fast paths in use", String.join(", ", fastPaths), "ok")); }
    }

    private void selfCheck(DoctorReport.SelfCheckPart check) {
        List<SelfCheckErrors> trials = check.trials();
        table("Self-check on " + check.device(),
                "Errors relative to Hone's CPU kernels in fp32. Bold ones are too large.",
                Stream.concat(Stream.of("computation"), trials.stream().map(SelfCheckErrors::trial)).toList());
        for (String name : trials.stream().flatMap(trial -> trial.errors().keySet().stream()).distinct().toList()) {
            row(Stream.concat(Stream.of(name), trials.stream().map(trial -> error(trial, name))).toList());
        }
        for (SelfCheckErrors trial : trials) {
            String name = "self-check (" + trial.trial() + ")";
            if (!trial.failure().isEmpty()) {
                fail(name, trial.failure());
            } else if (!trial.agrees()) { problems.add(name + " differs"); }
        }
    }

    private static String error(SelfCheckErrors trial, String name) {
        Double error = trial.errors().get(name);
        if (error == null) { return "–"; }
        String text = error == 0 ? "0" : number("%.1e", error);
        return error <= trial.tolerance() ? text : "**" + text + "**";
    }

    private void trials() {
        table("Runs", "Short runs of " + report.model() + ". The expected values come from a CPU in fp32.",
                List.of("run", "result", "device", "values", "expected", "tokens/s", "planned GB", "used GB"));
        Map<ReportTrial, List<Double>> onCpu = result(DoctorReport.EXPECTED, report.expected())
                .map(DoctorReport.Expected::values).orElse(Map.of());
        report.trials().forEach((trial, part) -> {
            List<Double> expected = onCpu.getOrDefault(trial.reference(), List.of());
            row(result(trial.label(), part)
                    .map(found -> List.of(trial.label(), judge(trial, found, expected),
                            found.device() + ", " + found.dtype(), trial.metric() + " " + some(found.values()),
                            some(expected), number("%.0f", found.tokensPerSecond()), gigabytes(found.plannedBytes()),
                            gigabytes(found.usedBytes())))
                    .orElse(List.of(trial.label(), "**failed**", "–", "–", some(expected), "–", "–", "–")));
        });
    }

    private String judge(ReportTrial trial, ReportTrial.Result found, List<Double> expected) {
        boolean finite = !found.values().isEmpty() && found.values().stream().allMatch(Double::isFinite);
        if (finite && !trial.isRepeatable()) { return "ran"; }
        if (finite && expected.isEmpty()) {
            problems.add(trial.label() + " has no expected values");
            return "**not compared**";
        }
        double size = Math.max(LEAST_SIZE, expected.stream().mapToDouble(Math::abs).max().orElse(0));
        double limit = size * (found.dtype().equals(ComputeDType.FP32.toString()) ? WIDE_TOLERANCE : NARROW_TOLERANCE);
        if (finite && found.values().size() == expected.size() && IntStream.range(0, expected.size())
                .allMatch(i -> Math.abs(found.values().get(i) - expected.get(i)) <= limit)) {
            return "agrees";
        }
        problems.add(trial.label() + " differs");
        return "**differs**";
    }

    /** The first value, the last one and some between them. */
    private static String some(List<Double> values) {
        int count = Math.min(SHOWN_VALUES, values.size());
        return count == 0
                ? "–"
                : IntStream.range(0, count).map(i -> i * (values.size() - 1) / Math.max(1, count - 1))
                        .mapToObj(i -> number("%.3f", values.get(i))).collect(Collectors.joining(", "));
    }

    private static String gigabytes(double bytes) { return bytes > 0 ? number("%.2f", bytes / 1e9) : "–"; }

    private static String number(String format, double value) { return String.format(Locale.ROOT, format, value); }
}
