package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.stored.StoredJob;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.util.StdConverter;

/**
 * One {@code hone rlhf}, as its folder stores it. Its stages follow from this record alone. It has no keys of URLs, and
 * no settings that concern only one call.
 *
 * @param settings with the method, and with the user's names of models and data sets
 * @param flags the user's values for the stages, by {@code key} or {@code STAGE.key}
 * @param digests of the data sets and models, by key
 */
record RlhfJob(int format,
        @JsonSerialize(converter = ToValues.class) @JsonDeserialize(converter = FromValues.class) RlhfSettings settings,
        Map<String, Object> flags, Map<String, String> digests, Rows rows, ChosenSettings chosen, Rounds rounds) {
    private static final List<String> DATA_SETS = List.of("preferences", "demonstrations", "prompts");
    private static final List<String> MODELS = List.of("model", "reward_base", "reward_model", "teacher",
            "chat_template");
    private static final String PREVIOUS = "previous";

    RlhfJob {
        settings = ConfigReader.record(RlhfSettings.class, UrlKeys.masked(values(settings)));
        flags = UrlKeys.masked(flags);
        digests = new TreeMap<>(digests);
        Stream.of(settings.method().orElseThrow(), rows, chosen, rounds).forEach(Objects::requireNonNull);
    }

    /**
     * The rows in the folder.
     *
     * @param counts of each file of {@link StageRows} that has any
     * @see RlhfData
     */
    record Rows(Map<String, Integer> counts, int longestAnswer, boolean plain, Optional<String> obstacle) {
        Rows { counts = new TreeMap<>(counts); }

        int count(String name) { return counts.getOrDefault(name, 0); }
    }

    static final class ToValues extends StdConverter<RlhfSettings, Map<String, Object>> {
        @Override public Map<String, Object> convert(RlhfSettings settings) { return values(settings); }
    }

    static final class FromValues extends StdConverter<Map<String, Object>, RlhfSettings> {
        @Override public RlhfSettings convert(Map<String, Object> values) {
            return ConfigReader.of(RlhfSettings.class).bind(Section.of(values, ""), Section.of(Map.of(), ""))
                    .get(RlhfSettings.class);
        }
    }

    /** @throws dev.hone.config.ConfigException if the record is damaged, or of a newer version */
    static Optional<RlhfJob> read(Path out) { return StoredJob.read(out, StoredJob.Call.NONE, RlhfJob.class); }

    void write(Path out) {
        Path file = out.resolve(StoredJob.FILE);
        if (!Results.read(file, RlhfJob.class).equals(Optional.of(this))) { Results.replace(file, this); }
        StoredJob.removeReplaced(out);
    }

    /** The settings that determine a job, without the empty ones. */
    static Map<String, Object> values(RlhfSettings settings) {
        Map<String, Object> values = ConfigWriter.toMap(settings);
        values.keySet().removeIf(key -> RlhfSettings.OF_CALL.contains(key)
                && !(key.equals("guidelines") && settings.followsGuidelines()));
        values.values().removeAll(List.of("", List.of(), Map.of()));
        values.entrySet().removeIf(each -> each.getValue().equals(false) && !each.getKey().equals("imitate_rated"));
        return values;
    }

    Method method() { return settings.method().orElseThrow(); }

    /** The same job with the arguments and the inputs of another call. */
    RlhfJob with(RlhfSettings called, Map<String, Object> ofStages, Map<String, String> inputs) {
        return new RlhfJob(format, called, ofStages, inputs, rows, chosen, rounds);
    }

    RlhfJob with(ChosenSettings choices, Rounds others) {
        return new RlhfJob(format, settings, flags, digests, rows, choices, others);
    }

    /** The stages without the user's edits. */
    PipelineFile.Content stages() {
        RlhfStages stages = new RlhfStages(this, Overrides.ofFlags(flags), Optional.empty());
        return stages.content(stages.all());
    }

    /** The settings that make another job. Paths do not count, and the rows decide about the data sets. */
    Set<String> changedSettings(RlhfJob next) {
        Map<String, Object> own = values(settings);
        Map<String, Object> others = values(next.settings);
        Stream.of(own, others).forEach(values -> values.remove("imitate_rated", false));
        Set<String> changed = differences(own, others);
        changed.removeIf(key -> own.containsKey(key) && others.containsKey(key) && (key.equals("out")
                || key.equals(PREVIOUS) || DATA_SETS.contains(key) || MODELS.contains(key) && hasSame(key, next)));
        return changed;
    }

    /** Whether the rows come from the same inputs. If not, they can still be the same. */
    boolean hasSameInputs(RlhfJob next) {
        return settings.previous().equals(next.settings.previous())
                && DATA_SETS.stream().allMatch(key -> hasSame(key, next));
    }

    private boolean hasSame(String key, RlhfJob next) {
        return Objects.equals(digests.get(key), next.digests.get(key));
    }

    /** The names of the models and the template in the next job's file, by their names in this one. */
    Map<String, String> moved(RlhfJob next) {
        Map<String, Object> own = values(settings);
        Map<String, Object> others = values(next.settings);
        Map<String, String> moved = new HashMap<>();
        differences(own, others).stream().filter(MODELS::contains).forEach(key -> moved.put(
                String.valueOf(own.get(key)),
                PipelineFile.nameIn(next.settings.out(), String.valueOf(others.get(key)))));
        return moved;
    }

    /** The keys that only one of the maps has, or that have other values. The spelling of a number does not count. */
    static Set<String> differences(Map<String, Object> values, Map<String, Object> others) {
        Set<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(others.keySet());
        keys.removeIf(key -> values.containsKey(key) && others.containsKey(key)
                && PipelineStage.same(String.valueOf(values.get(key)), String.valueOf(others.get(key))));
        return keys;
    }
}
