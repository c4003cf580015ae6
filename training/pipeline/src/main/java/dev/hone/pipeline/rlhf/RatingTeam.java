package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.RatingRules;

/** The settings for the people who rate. The run's folder stores them, so a later call needs only the changed ones. */
public record RatingTeam(RlhfSettings settings) {
    private static final List<String> ADDRESS = List.of("host", "port", "allowed_hosts", "public_url", "api_key_env");
    private static final List<String> OTHERS = List.of("annotators_per_record", "enough_ratings");

    private Path folder() { return settings.out().resolve(AnnotationFolder.ROUNDS); }

    private static Path addressFile(Path run) { return run.resolve(AnnotationFolder.ROUNDS).resolve(".address.json"); }

    private Map<String, Object> given(List<String> keys) {
        Map<String, Object> values = ConfigWriter.toMap(settings);
        values.keySet().retainAll(keys);
        values.values().removeAll(List.of("", false, List.of()));
        return values;
    }

    /** The stored settings of the page's server, by key. */
    public static Map<String, Object> address(Path run) {
        Map<String, Object> values = new TreeMap<>();
        Results.read(addressFile(run), Object.class).ifPresent(json -> {
            if (json instanceof Map<?, ?> stored) { stored.forEach((key, value) -> values.put(key.toString(), value)); }
        });
        return values;
    }

    /** The stored settings of the page's server, changed by the flags of this call. */
    public Map<String, Object> address() {
        Map<String, Object> values = address(source());
        values.putAll(given(ADDRESS));
        return values;
    }

    /** A new folder inherits the settings of the previous run. */
    private Path source() {
        return Files.exists(addressFile(settings.out())) ? settings.out() : settings.previous().orElse(settings.out());
    }

    RatingRules rules() {
        RatingRules stored = RatingRules.read(source().resolve(AnnotationFolder.ROUNDS));
        return new RatingRules(settings.annotatorsPerRecord().orElse(stored.annotatorsPerRecord()),
                settings.guidelines().map(RatingRules::guidelines).orElse(stored.guidelines()));
    }

    void require() {
        Checks checks = new Checks();
        Stream.of(ADDRESS, OTHERS).map(this::given).forEach(values -> values.forEach((key, value) -> checks.require(
                settings.byPeople(), key, value, "no value unless people rate", "Add --rater people, or remove it.")));
        checks.done();
        settings.guidelines().filter(_ -> settings.byPeople()).ifPresent(RatingRules::guidelines);
    }

    /** Stores the settings, and ends the open round if the team has enough ratings. */
    void store(Consumer<String> notes) {
        if (!settings.byPeople()) { return; }
        AtomicFiles.createFolder(folder());
        rules().write(folder());
        Results.replace(addressFile(settings.out()), address());
        if (!settings.enoughRatings()) { return; }
        RatingFolder.waiting(settings.out()).ifPresentOrElse(round -> {
            round.tooFew().ifPresent(reason -> {
                throw new ConfigException(new Problem("enough_ratings", "too few ratings", "enough for a result",
                        round.path().toString(), reason + " Remove the flag, and rate more."));
            });
            round.finish();
        }, () -> Notice.warning("settings", "enough_ratings has no effect, because no answers wait for ratings")
                .sendTo(notes));
    }
}
