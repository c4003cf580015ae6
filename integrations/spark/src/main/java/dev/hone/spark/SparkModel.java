package dev.hone.spark;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.config.Checks;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import tools.jackson.databind.json.JsonMapper;

/**
 * A model for inference on tables. Each partition starts one process, with as many threads as a task has cores. For the
 * best speed, repartition a table to the number of task slots.
 *
 * @param model a folder that is available at the same path on all executors, or a name on the hub
 */
public record SparkModel(String model) {
    private static final DataType SCORES = DataTypes.createMapType(DataTypes.StringType, DataTypes.DoubleType);

    /**
     * Generates completions of prompts.
     *
     * @param settings of {@code hone generate}, such as {@code max_new_tokens}
     * @return the rows with {@code completion}, {@code stop} (the stop reason) and {@code token_count}; each row is
     *     repeated {@code num_return_sequences} times
     */
    public Dataset<Row> generate(Dataset<Row> rows, Map<String, ?> settings) {
        return transform(rows, "generate", "model", settings, new StructType().add("completion", DataTypes.StringType)
                .add("stop", DataTypes.StringType).add("token_count", DataTypes.IntegerType));
    }

    /**
     * Computes log-probabilities of texts.
     *
     * @param settings of {@code hone score}
     * @return the rows with {@code logprob}, {@code token_count} and {@code perplexity}, which is null if a row has no
     *     scored tokens
     */
    public Dataset<Row> score(Dataset<Row> rows, Map<String, ?> settings) {
        return transform(rows, "score", "model", settings, new StructType().add("logprob", DataTypes.DoubleType)
                .add("token_count", DataTypes.IntegerType).add("perplexity", DataTypes.DoubleType));
    }

    /**
     * Scores answers or texts with a reward model or classifier.
     *
     * @param settings of {@code hone score}
     * @return the rows with {@code score}, or with {@code scores} by label if the model has several labels; the other
     *     column is null
     */
    public Dataset<Row> reward(Dataset<Row> rows, Map<String, ?> settings) {
        return transform(rows, "score", "reward", settings,
                new StructType().add("score", DataTypes.DoubleType).add("scores", SCORES));
    }

    private Dataset<Row> transform(Dataset<Row> rows, String command, String role, Map<String, ?> settings,
            StructType added) {
        Map<String, Object> all = new TreeMap<>(settings);
        all.put(role, model);
        all.put("data", SparkTrainer.ROWS);
        Main.COMMANDS.require(command).reader().bind(all, "");
        all.remove("data");
        Set<String> taken = new TreeSet<>(List.of(rows.columns()));
        taken.retainAll(List.of(added.fieldNames()));
        new Checks().require(taken.isEmpty(), "columns", taken, "names other than those that " + command + " adds",
                "Rename them: table.withColumnRenamed(…).").done();
        StructType schema = rows.schema();
        for (var field : added.fields()) { schema = schema.add(field); }
        return rows.mapPartitions(new ModelTask(command, new JsonMapper().writeValueAsString(all), added),
                Encoders.row(schema));
    }
}
