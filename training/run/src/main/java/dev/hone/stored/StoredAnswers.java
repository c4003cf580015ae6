package dev.hone.stored;

import module java.base;
import dev.hone.text.annotation.AnnotationFolder;

/**
 * Finds the answers in a {@code samples.cache} of {@code 2d411023}, because ratings belong to these very texts. That
 * version identified a prompt by its position, and let people compare samples instead of delivered answers.
 */
public final class StoredAnswers {
    private final String model;
    private final Map<String, Object> settings;
    private final boolean unfiltered;
    private final boolean comparedByPeople;

    /**
     * @param model the digest of the model that answers
     * @param settings of the stage
     */
    public StoredAnswers(Path stage, String model, Map<String, Object> settings) {
        this.model = model;
        this.settings = settings;
        this.unfiltered = Stream.of("top_k", "top_p", "min_p").noneMatch(settings::containsKey);
        Path ratings = stage.resolveSibling(AnnotationFolder.ROUNDS).resolve(stage.getFileName());
        this.comparedByPeople = settings.containsKey("candidates") && "people".equals(settings.get("rater"))
                && !settings.containsKey("answer_temperature") && Files.exists(new AnnotationFolder(ratings).toRate());
    }

    /** The texts whose digest was the key of an answer; empty if no stored answer can stand for it. */
    public Optional<Stream<String>> key(long position, int[] prompt, int sample, boolean delivered) {
        if (!unfiltered || delivered && !comparedByPeople) { return Optional.empty(); }
        return Optional.of(Stream.of(model, setting("max_completion_length"), setting("temperature"), setting("seed"),
                setting("quantisation").toUpperCase(Locale.ROOT), position, sample, Arrays.toString(prompt))
                .map(String::valueOf));
    }

    private String setting(String key) { return String.valueOf(settings.get(key)); }
}
