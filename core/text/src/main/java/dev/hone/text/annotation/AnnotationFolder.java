package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.AtomicFiles;

/** The files of the store in a folder. {@code hone annotate} or a recorder writes them. */
public record AnnotationFolder(Path path) {
    /** The task of a recorder's folder: each answer is good or bad. */
    public static final String RECORDED_TASK = "yes_no";
    /** The key of a recorded row that is true if its answer is a class. */
    public static final String CLASS = "class";
    /** The key of a recorded reply or correction that is true if the redactor has changed its text. */
    public static final String REDACTED = "redacted";

    /** The log of {@linkplain Item records}. */
    public Path records() { return path.resolve("records.jsonl"); }

    /** The log of {@linkplain Judgement judgements}. */
    public Path judgements() { return path.resolve("annotations.jsonl"); }

    private Path marker() { return path.resolve("recorder.json"); }

    /** Whether a recorder writes this folder. */
    public boolean isRecorded() { return Files.isRegularFile(marker()); }

    /**
     * Makes this the folder of a recorder.
     *
     * @throws dev.hone.config.ConfigException if it has other content
     */
    public void markRecorded() {
        if (isRecorded()) { return; }
        AtomicFiles.createFolder(path);
        // lost+found is in the root of a new volume, and a killed process can leave the temporary marker
        boolean empty = AtomicFiles.names(path).stream()
                .allMatch(name -> name.startsWith(".") || name.equals("lost+found") || name.startsWith("recorder."));
        new Checks().require(empty, "folder", path, "an empty folder, or that of a recorder",
                "Name a new folder for the recorder.").done();
        AtomicFiles.replace(marker(), "{\"format\": 1}\n".getBytes(StandardCharsets.UTF_8));
    }
}
