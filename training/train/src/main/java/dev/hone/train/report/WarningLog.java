package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.config.io.TryParse;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;

/** The file {@code warnings.jsonl} of a run or an evaluation. Each line has the code and the text of a warning. */
public final class WarningLog implements RunListener {
    private final AppendFile file;
    private final Set<Notice> written;

    private WarningLog(AppendFile file, List<Notice> written) {
        this.file = file;
        this.written = new HashSet<>(written);
    }

    /** @param resumes whether to keep the warnings that the file has */
    static WarningLog open(RunFolder folder, boolean resumes) {
        List<Notice> kept = resumes ? read(folder.root()).orElse(List.of()) : List.of();
        write(folder.root(), kept);
        return new WarningLog(AppendFile.open(folder.warnings()), kept);
    }

    /**
     * Does some work that fills a folder, and then writes its warnings there.
     *
     * @param receiver gets all notices of the work at once
     */
    public static <T> T during(Path folder, Consumer<String> receiver, Function<Notices, T> work) {
        Set<Notice> warnings = Collections.synchronizedSet(new LinkedHashSet<>());
        T result = work.apply(notice -> {
            if (notice.isWarning()) { warnings.add(notice); }
            notice.sendTo(receiver);
        });
        write(folder, List.copyOf(warnings));
        return result;
    }

    private static void write(Path folder, List<Notice> warnings) {
        AtomicFiles.replace(new RunFolder(folder).warnings(), warnings.stream().map(WarningLog::line)
                .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
    }

    /** The warnings in a folder. Empty if it has no readable file. */
    public static Optional<List<Notice>> read(Path folder) {
        List<Notice> warnings = new ArrayList<>();
        try {
            AppendFile.readLines(new RunFolder(folder).warnings(), line -> parse(line).ifPresent(warnings::add));
            return Optional.of(warnings);
        } catch (UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<Notice> parse(String line) {
        return TryParse.json(CheckpointJson.MAPPER, line) // the run may be writing this line, or was killed
                .filter(row -> row.path("code").isString() && row.path("text").isString())
                .map(row -> Notice.warning(row.path("code").stringValue(), row.path("text").stringValue()));
    }

    private static String line(Notice warning) {
        return CheckpointJson.MAPPER.createObjectNode().put("code", warning.code()).put("text", warning.text()) + "\n";
    }

    @Override public synchronized void notice(Notice notice) {
        if (notice.isWarning() && written.add(notice)) { file.append(line(notice).getBytes(StandardCharsets.UTF_8)); }
    }

    @Override public void close() { file.close(); }
}
