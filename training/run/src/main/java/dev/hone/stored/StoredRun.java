package dev.hone.stored;

import module java.base;
import dev.hone.train.task.AnswerSchema;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.model.StoredManifest;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.data.SplitRule;
import dev.hone.train.settings.Methods;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the folder of a run that resumes. The conversion is in memory and writes nothing, so it cannot damage the
 * folder. The run's next checkpoint has today's format.
 */
public final class StoredRun {
    /** In the description of a schema: {@code judged answer (prompt, completion = reply, label)}. */
    private static final Pattern PARTS = Pattern.compile("^[^(;]* \\((.*?)\\)(?=[;,]|$)");

    private StoredRun() {}

    /** The checkpoint with today's state values and tensor names. It has the same open files. */
    public static Checkpoint converted(Checkpoint stored) {
        return stored.format() == FirstFormat.FORMAT ? FirstFormat.converted(stored) : stored;
    }

    /** The method of a run. If its manifest names none, it is the one whose keys differ least from the stored ones. */
    public static Objectives.Entry method(StoredManifest manifest) {
        return manifest.method().flatMap(Objectives::find).orElseGet(() -> method(manifest.settings().keySet()));
    }

    private static Objectives.Entry method(Set<String> stored) {
        return Stream.of(Supervision.values()).map(each -> Objectives.find(each.method()).orElseThrow())
                .min(Comparator.comparingLong(method -> {
                    List<String> keys = Methods.reader(method).keys();
                    return keys.size() - 2 * keys.stream().filter(stored::contains).count();
                })).orElseThrow();
    }

    /**
     * The newest {@code run.json}, with the date, the split and the schemas that early versions did not store there.
     *
     * @return empty if no checkpoint describes the run, which then begins anew
     */
    public static Optional<ObjectNode> identity(EarlierRun run) {
        return run.identities().stream().filter(JsonNode::isObject).findFirst().map(stored -> {
            ObjectNode identity = (ObjectNode) stored.deepCopy();
            run.manifest().started().ifPresent(time -> identity.putIfAbsent("date",
                    identity.stringNode(time.atZone(ZoneId.systemDefault()).toOffsetDateTime().toString())));
            ObjectNode data = identity.withObjectProperty("data");
            data.putIfAbsent(SplitRule.KEY, identity.stringNode(LastRows.ROW.name()));
            data.putIfAbsent(StoredSchemas.KEY, columns(run.manifest().schema()));
            return identity;
        });
    }

    /**
     * The names in the typed answers of a program's run. Runs without a schema have ignored Jackson's annotations.
     *
     * @param schema the file in which the run has stored the schema of its answers
     */
    public static TrainedAnswers answers(Path schema) {
        return Files.exists(schema)
                ? new TrainedAnswers(Optional.of(AnswerSchema.read(schema)), TrainedAnswers.Names.JACKSON)
                : TrainedAnswers.JAVA_NAMES;
    }

    /** The rule that a checkpoint names. */
    public static SplitRule split(String name) {
        return Stream.<SplitRule>of(LastRows.values()).filter(rule -> rule.name().equals(name)).findFirst()
                .orElse(SplitRule.DRAW);
    }

    /** Runs without stored schemas have only described their columns, in the manifest. */
    private static ObjectNode columns(String description) {
        ObjectNode schemas = CheckpointJson.MAPPER.createObjectNode();
        PARTS.matcher(description).results().flatMap(parts -> Stream.of(parts.group(1).split(", ")))
                .map(part -> part.split(" = ", 2))
                .forEach(part -> schemas.withObjectProperty(StoredSchemas.COLUMNS).put(part[0], part[part.length - 1]));
        return schemas;
    }
}
