package dev.hone.spark;

import module java.base;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** The program of docs/java.md#other-integrations. */
final class SupportExample {
    private SupportExample() {}

    static void run(SparkSession spark, String shared) {
        // the answers that solved a ticket
        Dataset<Row> solved = spark.sql("select question as prompt, answer as completion from tickets where solved");
        SparkTrainer trainer = new SparkTrainer("sft", Map.of("model", shared + "/base", "out", shared + "/support",
                "max_steps", 20, "save_steps", 5), 2);
        SparkModel model = trainer.fit(solved);

        // a draft for every open question
        Dataset<Row> open = spark.sql("select id, question as prompt from tickets where not solved");
        model.generate(open, Map.of("max_new_tokens", 20)).write().json(shared + "/drafts");
    }
}
