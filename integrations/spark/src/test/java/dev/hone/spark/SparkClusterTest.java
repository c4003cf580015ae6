package dev.hone.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigException;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.hone.train.report.RunHistory;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster on this machine: two executors, each a process with one core. */
@Tag("slow")
class SparkClusterTest {
    private static final String SHORT_LIVED = String.join(" ", ChildJvm.SHORT_LIVED);
    private static final String MODEL = Golden.path("runs", "init").toString();

    @TempDir
    static Path folder;

    private static SparkSession spark;

    @BeforeAll
    static void start() throws IOException {
        Files.createDirectories(Path.of(System.getenv("SPARK_HOME"), "jars")); // it must be there, and may be empty
        spark = SparkSession.builder().master("local-cluster[2,1,512]").appName("hone")
                .config("spark.ui.enabled", false).config("spark.driver.host", "127.0.0.1")
                .config("spark.executor.memory", "512m").config("spark.sql.shuffle.partitions", 2)
                .config("spark.sql.warehouse.dir", folder.resolve("warehouse").toString())
                .config("spark.executor.extraClassPath", System.getProperty("java.class.path"))
                // a suspended machine is no lost worker
                .config("spark.worker.timeout", 3600).config("spark.network.timeout", "3600s")
                .config("spark.executor.extraJavaOptions", SHORT_LIVED)
                .config("spark.executorEnv.HONE_HEAP", "512m")
                .config("spark.executorEnv.HONE_JAVA_OPTS", SHORT_LIVED)
                // tasks take the executor that is free, and ranks start as soon as both are there
                .config("spark.locality.wait", "0s")
                .config("spark.scheduler.barrier.maxConcurrentTasksCheck.interval", "1s")
                .getOrCreate();
    }

    @AfterAll
    static void stop() { spark.stop(); }

    private static Dataset<Row> numbers(int count) {
        return spark.range(0, count, 1, 2).selectExpr("id", "concat('Say ', id, ': ') as prompt",
                "concat('It is ', id, '.') as completion");
    }

    private static double[] losses(String out) {
        return RunHistory.read(folder.resolve(out, "metrics.jsonl")).curve("loss").ys();
    }

    private static Stream<ProcessHandle> executors() { return ProcessHandle.current().children(); }

    /** One of the ranks is killed on the way. */
    @Test
    void theProgramOfThePageTeachesWhatAFileDoes() throws Exception {
        Files.createSymbolicLink(folder.resolve("base"), Path.of(MODEL));
        spark.range(0, 40, 1, 2).selectExpr("id", "concat('Where is ', id, '?') as question",
                "concat('Behind ', id - 1, '.') as answer", "id < 36 as solved").createOrReplaceTempView("tickets");
        spark.sql("select question as prompt, answer as completion from tickets where solved").coalesce(1).write()
                .json(folder.resolve("rows").toString());
        assertThat(Main.run(List.of("sft", "--model", MODEL, "--data", folder.resolve("rows").toString(), "--out",
                folder.resolve("alone").toString(), "--max_steps", "20"), InputStream.nullInputStream(), System.out,
                System.err)).isZero();

        CompletableFuture<Boolean> killer = CompletableFuture.supplyAsync(() -> {
            Awaitility.await().atMost(Duration.ofMinutes(4)).pollInterval(Duration.ofMillis(5))
                    .until(() -> Files.exists(folder.resolve("support", "checkpoint-5")));
            return executors().flatMap(ProcessHandle::children).findFirst().orElseThrow().destroyForcibly();
        });
        SupportExample.run(spark, folder.toString());
        assertThat(killer.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(losses("support")).hasSizeGreaterThan(1).containsExactly(losses("alone"), within(1e-4));
        assertThat(spark.read().json(folder.resolve("drafts").toString()).orderBy("id").collectAsList()).hasSize(4)
                .allSatisfy(row -> assertThat(row.<String>getAs("completion")).isNotNull());
    }

    @Test
    void aLargeTableIsScored() {
        int count = 2_000;
        Dataset<Row> table = spark.range(0, count, 1, 2).selectExpr("id", "concat(id, ':') as prompt",
                "if(id % 2 = 0, 'a', 'xyzxyz') as completion");
        Dataset<Row> scored = new SparkModel(MODEL).score(table, Map.of("dtype", "fp32", "chat_template", "none"));
        assertThat(scored.columns()).containsExactly("id", "prompt", "completion", "logprob", "token_count",
                "perplexity");
        Row all = scored.selectExpr("count(distinct id)", "max(logprob)", "max(if(id % 2 = 0, token_count, 0))",
                "min(if(id % 2 = 0, 100, token_count))").first();
        assertThat(all.getLong(0)).isEqualTo(count);
        assertThat(all.getDouble(1)).isNegative();
        assertThat(all.getInt(2)).as("tokens of short answers, beside those of long ones").isPositive()
                .isLessThan(all.getInt(3));
    }

    @Test
    void thePageShowsWhatRuns() throws IOException {
        String program = Files.readString(Path.of("src/test/java/dev/hone/spark/SupportExample.java"));
        String body = program.substring(program.indexOf("shared) {\n") + 10, program.indexOf("\n    }\n}"))
                .stripIndent();
        assertThat(Files.readString(Clone.path("docs/java.md"))).contains("```java\n" + body + "\n```");
    }

    @Test
    void mistakesAreToldBeforeOrOnce() {
        assertThatThrownBy(() -> new SparkTrainer("sft", Map.of("model", MODEL, "learning_rat", 1), 2).fit(numbers(2)))
                .isInstanceOf(ConfigException.class).hasMessageContaining("learning_rate").hasMessageContaining("out");
        assertThatThrownBy(() -> new SparkModel(MODEL).generate(numbers(2), Map.of()))
                .isInstanceOf(ConfigException.class).hasMessageContaining("completion");
        assertThatThrownBy(
                () -> new SparkTrainer("sft", Map.of("model", MODEL, "out", folder.resolve("none").toString()), 1)
                        .fit(spark.range(4).selectExpr("id as size")))
                .isInstanceOf(ChildFailedException.class).hasMessageContaining("size");
    }
}
