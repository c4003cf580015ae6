package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.eval.TrainingQuestions;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.ProgressLine;
import dev.hone.train.report.RunListeners;
import dev.hone.train.report.StepNoise;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.report.Trackers;
import dev.hone.train.settings.JobSettings;

/**
 * The ranks, the folder and the listeners that all phases of a run share.
 *
 * @param listener passes messages and metrics to the progress line, the files, the trackers and the program
 */
record RunHost(TrainingJob.RunContext context, RunFolder folder, RunListeners listener, ProgressLine progress,
        StepNoise noise, Optional<String> method, TimeAccount time) {
    /** @throws dev.hone.train.checkpoint.CheckpointException if the output folder is not writable */
    static RunHost of(JobSettings settings, TrainingJob.RunContext given, Optional<String> method) {
        TimeAccount time = TimeAccount.start();
        ProgressLine progress = ProgressLine.standard(given.out());
        StepNoise noise = new StepNoise(settings.training().rowsPerStep());
        RunListeners listener = new RunListeners(given.ranks().isFirst()
                ? Stream.concat(Stream.of(progress, noise), given.listeners().stream()).toList()
                : List.of());
        TrainingJob.RunContext context = TrainingQuestions.find(settings, listener.notices()).map(given::with)
                .orElse(given);
        if (given.ranks().isFirst()) { Trackers.open(settings.run(), listener.notices()).forEach(listener::add); }
        OutFolder.keepPrivate(settings.run().out(), settings.data().data());
        return new RunHost(context, RunFolder.open(settings.run().out()), listener, progress, noise, method, time);
    }

    Collective ranks() { return context.ranks(); }

    /** Whether this rank writes the files and messages. */
    boolean isFirst() { return context.ranks().isFirst(); }

    /** The first rank claims the folder for all. */
    OutFolder claim() {
        try {
            return isFirst() ? OutFolder.claim(folder.root(), notices(), OutFiles.RUN) : OutFolder.none();
        } catch (RuntimeException refused) {
            listener.close();
            throw refused;
        }
    }

    Notices notices() { return listener.notices(); }

    void warn(String code, String text) { listener.notice(Notice.warning(code, text)); }
}
