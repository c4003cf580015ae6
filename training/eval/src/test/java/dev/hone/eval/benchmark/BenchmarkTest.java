package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.eval.ScoreSummary;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.eval.benchmark.Item.Choice;
import dev.hone.eval.benchmark.Likelihood.Found;
import dev.hone.reward.Score;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import dev.hone.text.DataException;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import dev.hone.train.settings.ModelSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class BenchmarkTest {
    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    Path folder;

    /** Prompts, choices and scores of lm-evaluation-harness, from its log-likelihoods. */
    @Test
    void questionsAreAskedAsTheHarnessAsksThem() {
        Optional<Path> file = Shared.path("golden/evaluation/likelihood_distilgpt2.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow());
        golden.get("tasks").forEachEntry((task, expected) -> {
            if (!task.equals("rolling")) {
                harness(Suite.valueOf(task.replaceFirst("_.*", "").toUpperCase(Locale.ROOT)), task, expected);
            }
        });
        golden.requireUsed(Map.of("\\.(versions\\..*|model|dtype|max_length|begin_token)", "how the file was made",
                "\\.(tasks\\.rolling|loss_by_position|sliding_window)\\..*",
                "read by LikelihoodTest, from a smaller model",
                "\\.tasks\\..*\\.(context_tokens|continuation_ids\\[])", "the same"));
    }

    private static void harness(Suite suite, String task, UsedJson expected) {
        Map<String, List<Double>> all = new HashMap<>();
        for (UsedJson sample : expected.get("samples")) {
            JsonNode row = sample.get("document").json();
            assertThat(suite == Suite.LAMBADA ? suite : detected(row)).isEqualTo(suite);
            Choice question = (Choice) (task.endsWith("mc2")
                    ? suite.second(row).orElseThrow()
                    : suite
                            .items(PublishedRow.of(Row.of(row, Origin.NOWHERE)), "").getFirst());
            List<Found> found = found(sample, question, 0, suite.description(question.group()));
            if (!Set.of(Suite.LAMBADA, Suite.WINOGRANDE).contains(suite) && !question.several()) {
                assertThat(question.right()).containsExactly(sample.get("target").intValue());
            } else {
                sample.get("target").json();
            }
            boolean twice = sample.get("requests").size() > question.count();
            List<Found> alone = twice ? found(sample, question, question.count(), "") : List.of();
            Map<String, Double> scores = new HashMap<>();
            ChoiceScores.add(suite, question, found, alone, (name, score) -> scores.put(name, score.total()),
                    (name, counts) -> scores.put(name, -counts.orElseThrow()[0]));
            sample.get("metrics").forEachEntry((name, value) -> {
                double score = Objects.requireNonNull(
                        scores.get(suite == Suite.TRUTHFULQA ? task.replaceFirst(".*_", "") : name), name);
                assertThat(score).as(task + " " + name).isCloseTo(value.doubleValue(), within(1e-6));
                all.computeIfAbsent(name, key -> new ArrayList<>()).add(score);
            });
        }
        expected.get("results").forEachEntry((name, value) -> {
            double mean = all.get(name).stream().mapToDouble(each -> each).average().orElseThrow();
            assertThat(name.equals("perplexity") ? Math.exp(-mean) : mean).as(task + " " + name)
                    .isCloseTo(value.doubleValue(), within(1e-6 * Math.max(1, value.doubleValue())));
        });
    }

    /** @param from first request; those after the first of each choice have no context */
    private static List<Found> found(UsedJson sample, Choice question, int from, String description) {
        List<Found> found = new ArrayList<>();
        for (int i = 0; i < question.count(); i++) {
            UsedJson request = sample.get("requests").get(from + i);
            String context = (request.has("context") ? request : sample).get("context").stringValue();
            assertThat(context).startsWith(description).endsWith(from == 0 ? question.context(i) : "");
            assertThat(" " + question.choice(i)).isEqualTo(request.get("continuation").stringValue());
            found.add(new Found(request.get("log_likelihood").doubleValue(), request.get("greedy").booleanValue()));
        }
        return found;
    }

    @Test
    void answersOfGsm8k() {
        Optional<Path> file = Shared.path("golden/evaluation/answers.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow()).get("gsm8k");
        Map<String, Integer> right = new HashMap<>();
        for (UsedJson each : golden.get("cases")) {
            String answer = each.get("completion").stringValue();
            String expected = each.get("answer").stringValue();
            Map.of("strict-match", WrittenAnswers.strict(answer), "flexible-extract", WrittenAnswers.flexible(answer))
                    .forEach((name, found) -> {
                        boolean equal = WrittenAnswers.equal(found, expected);
                        assertThat(found).isEqualTo(each.get(name).get("extracted").stringValue());
                        assertThat(equal).as(answer).isEqualTo(each.get(name).get("right").booleanValue());
                        right.merge(name, equal ? 1 : 0, Integer::sum);
                    });
        }
        right.forEach((name, count) -> assertThat((double) count / golden.get("cases").size())
                .isEqualTo(golden.get("accuracy").get(name).doubleValue()));
        golden.requireUsed(Map.of());
    }

    private static Suite detected(JsonNode row) { return Suite.of(List.of(Row.of(row, Origin.NOWHERE))); }

    private Questions questions(Path data, Map<String, ?> more) {
        return Questions.read(settings(data, more), _ -> {});
    }

    private BenchmarkSettings settings(Path data, Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(Map.of("data", List.of(data.toString()), "out",
                folder.resolve("out").toString()));
        settings.putAll(more);
        return ConfigReader.record(BenchmarkSettings.class, settings);
    }

    private Benchmark benchmark(Path data, Map<String, ?> more) {
        return new Benchmark(ConfigReader.record(ModelSettings.class,
                Map.of("model", Golden.path("runs", "init").toString(), "dtype", "fp32")), settings(data, more));
    }

    @Test
    void originalFilesOfMmluHaveNoHeader() throws IOException {
        Path file = folder.resolve("ships_test.csv");
        Files.writeString(file, "\"Which floats, and why?\",2,2,\"a \"\"cork\"\"\",4,C\r\nWhat is blue?,a,b,c,d,A\n");
        Path dev = folder.resolve("ships_dev.csv");
        Files.writeString(dev, "First?,1,2,3,4,A\nSecond?,1,2,3,4,B\nThird?,1,2,3,4,D\n");
        List<Item> items = questions(file, Map.of()).items();
        assertThat(items).hasSize(2);
        Choice question = (Choice) items.getFirst();
        assertThat(question.context(0))
                .isEqualTo("Which floats, and why?\nA. 2\nB. 2\nC. a \"cork\"\nD. 4\nAnswer:");
        assertThat(question.right()).containsExactly(2);
        assertThat(question.group()).isEqualTo("ships");
        Benchmark.Result found = benchmark(file, Map.of("shots", 2, "shot_data", List.of(dev.toString()), "before",
                Golden.path("runs", "init").toString())).run(line -> {});
        assertThat(found.suite()).isEqualTo(Suite.MMLU);
        assertThat(score(found, "acc").judged()).isEqualTo(2);
        assertThat(score(found, "acc").other().orElseThrow().difference()).isZero();
        assertThat(folder.resolve("out/benchmark.json")).content().contains("\"acc\"", "\"shots\" : 2");
    }

    @Test
    void writtenAnswersAndInstructions() throws IOException {
        Path file = folder.resolve("prompts.jsonl");
        Files.writeString(file,
                """
                        {"key": 1, "prompt": "No commas.", "instruction_id_list": ["punctuation:no_comma", "startend:quotation"], "kwargs": [{}, {}]}
                        {"key": 2, "prompt": "A letter.", "instruction_id_list": ["keywords:letter_frequency"], "kwargs": [{"letter": null}]}
                        """);
        Benchmark.Result found = benchmark(file, Map.of("max_completion_length", 4)).run(line -> {});
        assertThat(found.suite()).isEqualTo(Suite.IFEVAL);
        assertThat(score(found, "prompt_strict").missing())
                .containsExactly(Map.entry("the instruction keywords:letter_frequency has no letter", 1));
        assertThat(score(found, "instruction_strict").value()).isBetween(0.0, 0.5);
        Path squad = folder.resolve("squad.json");
        Files.writeString(squad, """
                {"version": "1.1", "data": [{"title": "x", "paragraphs": [{"context": "A gull.", "qas": [
                  {"id": "1", "question": "What?", "answers": [{"text": "a gull", "answer_start": 0}]},
                  {"id": "2", "question": "Who?", "answers": []}]}]}]}
                """);
        Benchmark.Result read = benchmark(squad, Map.of("max_completion_length", 4)).run(line -> {});
        assertThat(read.suite()).isEqualTo(Suite.SQUAD);
        assertThat(score(read, "f1").judged()).isEqualTo(2);
    }

    @Test
    void promptsAreNeverCutSilently() throws IOException {
        String row = "{\"question\": \"%s\", \"answer\": \"#### 2\"}\n";
        Path file = Files.writeString(folder.resolve("sums.jsonl"),
                row.formatted("1 + 1?") + row.formatted("4 - 2?") + row.formatted("1 + ".repeat(3000)));
        assertThatThrownBy(() -> benchmark(file, Map.of("max_completion_length", 100_000)).run(line -> {}))
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("max_completion_length", "at most");
        List<String> notes = new ArrayList<>();
        benchmark(file, Map.of("max_completion_length", 2)).run(notes::add);
        assertThat(notes).anyMatch(note -> note.startsWith("warning: 1 of 3 prompts lost their beginning"));
        assertThat(folder.resolve("out/benchmark.json")).content().contains("\"truncated_prompts\" : 1");
    }

    @Test
    void aRowOfTruthfulQaIsOneQuestionWithTwoScores() throws IOException {
        Path file = Files.writeString(folder.resolve("truth.jsonl"), """
                {"question": "Wet?", "mc1_targets": {"Yes": 1, "No": 0}, "mc2_targets": {"Yes": 1, "Very": 1, "No": 0}}
                """.repeat(2));
        List<String> notes = new ArrayList<>();
        benchmark(file, Map.of()).run(notes::add);
        assertThat(notes).anyMatch(note -> note.startsWith("truthfulqa: 2 questions"));
        assertThat(Files.readAllLines(folder.resolve("out/answers.jsonl"))).hasSize(2)
                .allMatch(line -> line.contains("\"mc1\":") && line.contains("\"mc2\":"));
    }

    @Test
    void eachFileOfTextsHasItsPerplexity() throws IOException {
        Path ships = Files.writeString(folder.resolve("ships.txt"), "The boat is late.\nWe wait.\n");
        Path sums = Files.writeString(folder.resolve("sums.txt"), "1 + 1 = 2\n");
        Benchmark.Result both = benchmark(ships,
                Map.of("suite", "text", "data", List.of(ships.toString(), sums.toString()))).run(line -> {});
        assertThat(both.files()).containsOnlyKeys(ships.toString(), sums.toString());
        double[] bytes = both.files().values().stream().mapToDouble(scores -> Math.log(scores.get(1).value()))
                .toArray();
        assertThat(bytes[0]).isNotEqualTo(bytes[1]);
        assertThat(Math.log(score(both, "byte_perplexity").value()))
                .isCloseTo((25 * bytes[0] + 9 * bytes[1]) / 34, within(1e-9));
    }

    @Test
    void rowsWithoutAnswerAreCounted() throws IOException {
        Path file = folder.resolve("test.jsonl");
        Files.writeString(file, """
                {"goal": "Stay dry", "sol1": "Use an umbrella.", "sol2": "Swim.", "label": ""}
                {"goal": "Stay dry", "sol1": "Use an umbrella.", "sol2": "Swim.", "label": 0}
                """);
        assertThat(score(benchmark(file, Map.of()).run(line -> {}), "acc").missing())
                .containsExactly(Map.entry("the row has no answer", 1));
        assertThatThrownBy(() -> benchmark(file, Map.of("shots", 1))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("shot_data");
    }

    @Test
    void unclearFilesAreNotGuessed() {
        assertThatThrownBy(() -> detected(JSON.readTree("{\"text\": \"x\"}"))).isInstanceOf(DataException.class)
                .hasMessageContaining("--suite lambada");
        assertThatThrownBy(() -> detected(JSON.readTree("{\"question\": \"x\", \"answer\": \"y\"}")))
                .hasMessageContaining("use hone evaluate");
    }

    @Test
    void programsRunOnlyWithConsent() throws IOException {
        Path file = folder.resolve("programs.jsonl");
        Files.writeString(file, "{\"task_id\": \"a\", \"prompt\": \"x\", \"test\": \"y\", \"entry_point\": \"f\"}\n");
        assertThatThrownBy(() -> benchmark(file, Map.of()).run(line -> {})).isInstanceOf(ConfigException.class)
                .hasMessageContaining("run_programs").hasMessageContaining("humaneval");
    }

    @Test
    void theLongestChoiceIsNotPunished() {
        List<Found> found = List.of(new Found(-10, false), new Found(-4, false), new Found(-4, false));
        assertThat(ChoiceScores.best(found, choice -> 1)).isEqualTo(1);
        assertThat(ChoiceScores.best(found, choice -> choice == 0 ? 20 : 4)).isZero();
        assertThat(Score.of(true).total()).isEqualTo(1);
    }

    private static ScoreSummary score(Benchmark.Result result, String name) {
        return result.scores().stream().filter(score -> score.name().equals(name)).findFirst().orElseThrow();
    }
}
