package dev.hone.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.explode;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.monotonically_increasing_id;
import static org.apache.spark.sql.functions.sequence;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.to_json;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import scala.reflect.ClassTag$;
import tools.jackson.databind.json.JsonMapper;

/**
 * Trains a model on the rows of a table. Each rank is a task; all tasks run at the same time (barrier mode). Executors
 * require JDK 25.
 *
 * @param method a command that trains, such as {@code sft}, {@code dpo} or {@code grpo}
 * @param settings of the command by their keys: texts, numbers, lists. The folders {@code model} and {@code out} must
 *     be available at the same path on all executors; {@code model} can also be a name on the hub
 * @param numWorkers number of ranks; the cluster needs this number of free task slots
 */
public record SparkTrainer(String method, Map<String, ?> settings, int numWorkers) {
    private static final String DATA = "data";
    /** Name of the data file that each executor writes from the rows. */
    static final String ROWS = "rows.jsonl";

    public SparkTrainer {
        new Checks().require(numWorkers >= 1, "numWorkers", numWorkers, "at least 1")
                .require(!settings.containsKey(DATA), DATA, "a value in the settings",
                        "no value: the rows come from the table")
                .done();
        settings = Map.copyOf(settings);
    }

    /**
     * Runs the training. Columns are detected as in data files. If a rank fails, Spark restarts all ranks from the last
     * checkpoint, up to {@code spark.stage.maxConsecutiveAttempts} times.
     *
     * @return the model in {@code out/model}
     * @throws dev.hone.config.ConfigException for invalid settings, before the training starts
     * @throws ChildFailedException for invalid data or an invalid model
     */
    public SparkModel fit(Dataset<Row> rows) {
        Map<String, Object> all = new TreeMap<>(settings);
        all.put(DATA, ROWS);
        JobSettings job = Methods.settings(method, all);
        Recipes.require(job);
        RankTask task = new RankTask(method, new JsonMapper().writeValueAsString(settings));
        RDD<String> ends = copies(rows).javaRDD().rdd().barrier().mapPartitions(task, false,
                ClassTag$.MODULE$.apply(String.class));
        // Spark retries a barrier stage only if another stage follows
        for (String words : ends.toJavaRDD().repartition(1).collect()) { throw new ChildFailedException(words); }
        return new SparkModel(job.run().out().resolve("model").toString());
    }

    /** Copies all rows as JSON to each rank, in the same order. */
    private Dataset<String> copies(Dataset<Row> rows) {
        return rows.select(monotonically_increasing_id().as("row"), to_json(struct(col("*"))).as("json"))
                .withColumn("rank", explode(sequence(lit(0), lit(numWorkers - 1))))
                .repartitionById(numWorkers, col("rank")).sortWithinPartitions("row").select("json")
                .as(Encoders.STRING());
    }
}
