package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.Verdict;

/**
 * The stored result of a comparison.
 *
 * @param winner 0 for the input model, and 1 for the first candidate
 * @param matches a table with a row for each candidate
 * @param answers of all models, to a few random prompts
 */
public record Choice(int winner, List<Map<String, String>> matches, List<ReportPage.Answers> answers) {
    private static final String FILE = "choice.json";

    public static Optional<Choice> read(Path folder) { return Results.read(folder.resolve(FILE), Choice.class); }

    static void remove(Path folder) { RunFiles.remove(folder.resolve(FILE)); }

    void write(Path folder) { Results.replace(folder.resolve(FILE), this); }

    /** Begins the report with the verdict in plain words, and with the answers. */
    public ReportPage page(Verdict verdict) {
        return verdict.header("Pipeline", switch (verdict.verdict()) {
            case BETTER -> "The new answers are preferred";
            case MIXED -> "The new answers are preferred, but a check failed";
            case SAME -> "The answers are as good as before";
            case WORSE -> "Training made the answers worse";
            case UNCHECKED -> verdict.isUndecided() ? "No clear difference yet" : "The result is not fully checked";
        }).answers("Answers to random held-out prompts", answers);
    }
}
