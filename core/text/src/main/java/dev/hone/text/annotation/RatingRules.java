package dev.hone.text.annotation;

import module java.base;

import dev.hone.config.TextFile;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.text.DataException;
import tools.jackson.databind.JsonNode;

/**
 * The settings that a folder of ratings stores. The rounds of a run share the settings of their parent {@code ratings}.
 *
 * @param guidelines the text; empty if there are none
 */
public record RatingRules(int annotatorsPerRecord, String guidelines, Optional<Question> question) {
    /** What the labels of a folder mean. The text is empty for the usual question. */
    public record Question(String text, int scale) {}

    public RatingRules(int annotatorsPerRecord, String guidelines) {
        this(annotatorsPerRecord, guidelines, Optional.empty());
    }

    public RatingRules asking(String text, int scale) {
        return new RatingRules(annotatorsPerRecord, guidelines, Optional.of(new Question(text, scale)));
    }

    private static final String FILE = "rules.json";

    /** A folder without stored rules has one annotator for each record, and no guidelines. */
    public static RatingRules read(Path folder) {
        Path file = file(folder);
        if (!Files.exists(file)) { return new RatingRules(1, ""); }
        JsonNode json = TryParse.json(SyncedLog.JSON, file)
                .filter(each -> each.path("annotators_per_record").asInt(0) > 0)
                .orElseThrow(() -> new DataException(file + " is damaged: delete it, and set annotators_per_record"
                        + " and guidelines again"));
        return new RatingRules(json.path("annotators_per_record").asInt(1), json.path("guidelines").asString(""),
                Optional.of(new Question(json.path("question").asString(""), json.path("scale").asInt(0)))
                        .filter(asked -> asked.scale > 0));
    }

    /** Stores these rules if the folder has others. */
    public void write(Path folder) {
        if (equals(read(folder))) { return; }
        Map<String, Object> values = new TreeMap<>(
                Map.of("annotators_per_record", annotatorsPerRecord, "guidelines", guidelines));
        question.ifPresent(asked -> values.putAll(Map.of("question", asked.text, "scale", asked.scale)));
        AtomicFiles.replace(file(folder), SyncedLog.JSON.writeValueAsBytes(values));
    }

    private static Path file(Path folder) {
        return new AnnotationFolder(folder).run().map(run -> run.resolve(AnnotationFolder.ROUNDS)).orElse(folder)
                .resolve(FILE);
    }

    /** @throws dev.hone.config.ConfigException if the file is missing or no text */
    public static String guidelines(Path file) { return TextFile.content("guidelines", file); }
}
