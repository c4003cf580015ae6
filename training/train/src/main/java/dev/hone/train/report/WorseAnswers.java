package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;

/**
 * The answers of a check that became worse through the training, the largest fall first. They are stored beside the
 * verdict.
 *
 * @param task answers to the rows of the task
 * @param general answers to general questions that were right before
 */
public record WorseAnswers(List<RunVerdict.Answer> task, List<RunVerdict.Answer> general) {
    public static final WorseAnswers NONE = new WorseAnswers(List.of(), List.of());

    public WorseAnswers {
        task = List.copyOf(task);
        general = List.copyOf(general);
    }

    /** Returns {@link #NONE} if the folder of a run has no readable file. */
    public static WorseAnswers read(Path folder) {
        return CheckpointJson.readIfValid(new RunFolder(folder).worseAnswers(), WorseAnswers.class).orElse(NONE);
    }

    /**
     * Adds a section with the answers to the task, if there are any.
     *
     * @param place ends the headings, such as {@code " in sft"}; can be empty
     */
    public ReportPage addTask(ReportPage page, String place) {
        return page.answers("Answers that got worse" + place, RunReport.cards(task));
    }

    /** Belongs after all sections about the task. */
    public ReportPage addGeneral(ReportPage page, String place) {
        return page.answers("General answers that were lost" + place, RunReport.cards(general));
    }

    public void write(Path folder) {
        AtomicFiles.replace(new RunFolder(folder).worseAnswers(), CheckpointJson.bytes(this));
    }
}
