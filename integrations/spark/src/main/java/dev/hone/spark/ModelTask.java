package dev.hone.spark;

import module java.base;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generates or scores the rows of a partition.
 *
 * @param command {@code generate} or {@code score}
 * @param settings as JSON
 * @param added result fields to add as columns
 */
record ModelTask(String command, String settings, StructType added) implements MapPartitionsFunction<Row, Row> {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern LINE = Pattern.compile("line (\\d+)$");

    @Override public Iterator<Row> call(Iterator<Row> partition) throws Exception {
        if (!partition.hasNext()) { return partition; }
        TaskContext context = TaskContext.get();
        HoneChild child = HoneChild.of(context);
        List<Row> rows = new ArrayList<>();
        Path data = child.write(SparkTrainer.ROWS, new Iterator<>() {
            @Override public boolean hasNext() { return partition.hasNext(); }

            @Override public String next() {
                rows.add(partition.next());
                return rows.getLast().json();
            }
        });
        List<String> words = new ArrayList<>(List.of(command, "--config",
                child.write("settings.yaml", List.of(settings).iterator()).toString(), "--data", data.toString(),
                "--out", child.file("results.jsonl").toString()));
        if (!settings.contains("\"threads\"")) { words.addAll(List.of("--threads", String.valueOf(context.cpus()))); }
        HoneChild.End end = child.run(words, Map.of());
        if (end.code() != 0) {
            throw new ChildFailedException("hone " + command + " ended with exit code " + end.code() + ": "
                    + end.words());
        }
        return child.read("results.jsonl").map(JSON::readTree).map(result -> joined(rows, result)).iterator();
    }

    private Row joined(List<Row> rows, JsonNode result) {
        Matcher line = LINE.matcher(result.path("source").asString(""));
        Row row = rows.get(line.find() ? Integer.parseInt(line.group(1)) - 1 : result.get("row").asInt());
        List<Object> values = new ArrayList<>(CollectionConverters.asJava(row.toSeq()));
        for (StructField field : added.fields()) { values.add(value(result.path(field.name()), field)); }
        return RowFactory.create(values.toArray());
    }

    private static @Nullable Object value(JsonNode json, StructField field) {
        if (json.isMissingNode() || json.isNull()) { return null; }
        return switch (field.dataType()) {
            case IntegerType whole -> json.asInt();
            case DoubleType number -> json.asDouble();
            case MapType scores -> CollectionConverters.asScala(json.propertyStream()
                    .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().asDouble())));
            default -> json.asString();
        };
    }
}
