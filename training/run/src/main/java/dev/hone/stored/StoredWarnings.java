package dev.hone.stored;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.report.WarningLog;

/** Reads the warnings of a run that another process writes. */
public final class StoredWarnings {
    private StoredWarnings() {}

    /** @param log the output of the process, for folders without a {@link WarningLog}, as from earlier versions */
    public static List<String> texts(Path run, Supplier<String> log) {
        return WarningLog.read(run).orElseGet(() -> log.get().lines().map(Notice::parse).toList()).stream()
                .filter(Notice::isWarning).map(Notice::text).toList();
    }
}
