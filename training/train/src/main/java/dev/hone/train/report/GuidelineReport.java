package dev.hone.train.report;

import dev.hone.train.checkpoint.RunFolder;
import dev.hone.config.io.AtomicFiles;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How often the answers keep each guideline. It is stored as {@code guidelines.json}.
 *
 * @param rows one for each guideline, and a last one for all together
 * @param worst answers of the model, with the reasons
 * @param answers all answers of the model
 */
public record GuidelineReport(List<Row> rows, List<ReportPage.Answers> worst, List<Checked> answers) {
    public static final GuidelineReport NONE = new GuidelineReport(List.of(), List.of(), List.of());

    /** A share is empty without that model, or if the guideline applies to none of its answers. */
    public record Row(String guideline, boolean hard, Optional<Share> before, Optional<Share> after) {}

    /** The kept share among the prompts to which a guideline applies, with its 95 % interval. */
    public record Share(double value, double low, double high, int prompts) {
        @Override public String toString() {
            return String.format(Locale.ROOT, "%.0f %% (%.0f to %.0f)", 100 * value, 100 * low, 100 * high);
        }
    }

    public record Checked(String prompt, String answer, List<Decision> decisions) {}

    /** @param state kept, broken, not applicable or unknown */
    public record Decision(String guideline, String state, String reason, boolean byRater) {
        public boolean isKept() { return state.equals("kept"); }

        /** Whether people can check it. */
        public boolean isOpinion() { return byRater && (isKept() || state.equals("broken")); }
    }

    public boolean hasOpinions() {
        return answers.stream().flatMap(each -> each.decisions.stream()).anyMatch(Decision::isOpinion);
    }

    public static GuidelineReport read(Path folder) {
        return CheckpointJson.readIfValid(new RunFolder(folder).guidelines(), GuidelineReport.class).orElse(NONE);
    }

    /** Without rows, it removes the file of an earlier run. */
    public void write(Path folder) {
        if (rows.isEmpty()) {
            RunFiles.remove(new RunFolder(folder).guidelines());
        } else {
            AtomicFiles.replace(new RunFolder(folder).guidelines(), CheckpointJson.bytes(this));
        }
    }

    private boolean compares() { return rows.stream().anyMatch(row -> row.before.isPresent()); }

    private List<Map<String, String>> table() {
        return rows.stream().map(row -> {
            Map<String, String> cells = ReportPage.row("guideline", row.guideline);
            if (compares()) { cells.put("kept before", text(row.before)); }
            cells.put(compares() ? "kept after" : "kept", text(row.after));
            cells.put("prompts", String.valueOf(row.after.map(Share::prompts).orElse(0)));
            return cells;
        }).toList();
    }

    private static String text(Optional<Share> share) { return share.map(Share::toString).orElse("does not apply"); }

    /** The table for a terminal. The guideline comes last, because it can be long. */
    public List<String> lines() {
        if (rows.isEmpty()) { return List.of(); }
        String format = compares() ? "%-20s%-20s%s" : "%2$-20s%3$s";
        return Stream
                .concat(Stream.of(format.formatted("kept before", compares() ? "kept after" : "kept", "guideline")),
                        rows.stream().map(row -> format.formatted(text(row.before), text(row.after), row.guideline)))
                .toList();
    }

    public ReportPage addTo(ReportPage page) {
        return page.table("Guidelines, with 95 % intervals", table()).answers("The worst answers", worst);
    }
}
