package dev.hone.rollout.constraint;

import module java.base;

import dev.hone.model.GgufFolder;
import dev.hone.model.TrainingRecord;
import tools.jackson.databind.JsonNode;

/**
 * The form of the typed answers that a model has learned, as its files record it.
 *
 * @param schema the schema of its training, if its folder has one
 * @param names the names in its answers, if no schema is stored
 */
public record TrainedAnswers(Optional<JsonNode> schema, Names names) {
    /** For a model that Hone has not trained. */
    public static final TrainedAnswers NONE = new TrainedAnswers(Optional.empty(), Names.JACKSON);

    /** For a run of a version that stored no schema. */
    public static final TrainedAnswers JAVA_NAMES = new TrainedAnswers(Optional.empty(), Names.JAVA);

    /** Early versions of Hone ignored Jackson's annotations and used the names in Java. */
    public enum Names {
        JACKSON, JAVA, UNKNOWN
    }

    /** @param folder of a model or an adapter */
    public static TrainedAnswers of(Path folder) {
        TrainingRecord record = TrainingRecord.read(folder);
        JsonNode settings = record.settings().json();
        Optional<JsonNode> schema = Optional.of(settings.path(TrainingRecord.ANSWER_SCHEMA)).filter(JsonNode::isObject);
        boolean trained = TrainingRecord.isIn(folder) || !settings.isEmpty() || GgufFolder.weights(folder).isPresent();
        return new TrainedAnswers(schema, schema.isEmpty() && trained ? Names.UNKNOWN : Names.JACKSON);
    }

    /** The names of the properties that the schema allows to be null. */
    Set<String> nulls() {
        Set<String> names = new TreeSet<>();
        schema.stream().flatMap(TrainedAnswers::nodes)
                .forEach(node -> node.path("properties").forEachEntry((name, value) -> {
                    if (value.path("anyOf").valueStream()
                            .anyMatch(JsonType.ofKind("null")::equals)) { names.add(name); }
                }));
        return names;
    }

    /** The number of names and values that only the stored schema or only another one has. */
    long distance(JsonNode other) {
        Set<String> stored = schema.map(TrainedAnswers::words).orElse(Set.of());
        Set<String> given = words(other);
        return stored.size() + given.size() - 2 * given.stream().filter(stored::contains).count();
    }

    private static Set<String> words(JsonNode schema) {
        return nodes(schema).flatMap(node -> node.isString()
                ? Stream.of(node.asString())
                : node.path("properties").propertyNames().stream()).filter(word -> !word.equals("null"))
                .collect(Collectors.toSet());
    }

    private static Stream<JsonNode> nodes(JsonNode node) {
        return Stream.concat(Stream.of(node), node.valueStream().flatMap(TrainedAnswers::nodes));
    }
}
