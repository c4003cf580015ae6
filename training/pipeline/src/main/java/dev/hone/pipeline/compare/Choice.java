package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.report.ReportPage;

/**
 * The stored result of a comparison.
 *
 * @param winner 0 for the input model, and 1 for the first candidate
 * @param answers of all models, to a few random prompts, and to some on which the input model has won
 */
public record Choice(int winner, List<ReportPage.Answers> answers) {
    private static final String FILE = "choice.json";

    public static Optional<Choice> read(Path folder) { return Results.read(folder.resolve(FILE), Choice.class); }

    static void remove(Path folder) { RunFiles.remove(folder.resolve(FILE)); }

    void write(Path folder) { Results.replace(folder.resolve(FILE), this); }
}
