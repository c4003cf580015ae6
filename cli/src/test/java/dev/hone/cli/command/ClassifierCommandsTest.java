package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.TinyEncoder;
import dev.hone.cli.page.RunningCommand;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.ModelReward;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.tensor.ComputeDType;
import dev.hone.train.settings.CostSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Classifiers on a tiny encoder, from {@code hone train} to the commands and programs that use them. */
@Tag("slow")
class ClassifierCommandsTest {
    private static final List<String> WORDS = List.of("the the the", "1 2 3 4 5", "! ? ! ? !");
    private static final List<String> CLASSES = List.of("x", "y", "z");

    @TempDir
    private Path folder;

    private String at(String name) { return folder.resolve(name).toString(); }

    private String encoder() {
        Path model = folder.resolve("encoder");
        if (!Files.exists(model)) { TinyEncoder.write(model); }
        return model.toString();
    }

    private static String text(int row) {
        return WORDS.get(row % 3) + " " + (char) ('a' + row % 26) + " " + (char) ('a' + row / 26);
    }

    private String table(String header, int rows, IntFunction<String> row) throws IOException {
        return Files.writeString(folder.resolve("rows.csv"), IntStream.range(0, rows).mapToObj(row)
                .collect(Collectors.joining("\n", header + "\n", "\n"))).toString();
    }

    private String classes(int rows) throws IOException {
        return table("text,label", rows, row -> text(row) + "," + CLASSES.get(row % 3));
    }

    private Cli attempt(String data, String... more) {
        return Cli.run(Stream
                .concat(Stream.of("train", "--model", encoder(), "--data", data, "--out", at("run"), "--dtype", "fp32"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private String train(String data, String... more) {
        Cli run = attempt(data, more);
        assertThat(run.code()).as(run.err()).isZero();
        return run.err();
    }

    private List<JsonNode> score(String data) {
        Cli scored = Cli.run("score", "--reward", at("run/model"), "--data", data, "--dtype", "fp32");
        assertThat(scored.code()).as(scored.err()).isZero();
        return scored.out().lines().map(Json.MAPPER::readTree).toList();
    }

    private String evaluate(String data) {
        Cli evaluated = Cli.run("evaluate", "--model", at("run/model"), "--data", data, "--out", at("evaluation"));
        assertThat(evaluated.code()).as(evaluated.err()).isZero();
        return evaluated.out() + evaluated.err();
    }

    private JsonNode classify(Map<String, Object> body) throws IOException {
        try (RunningCommand server = RunningCommand.start("serve", "--model", at("run/model"), "--dtype", "fp32",
                "--port", "0")) {
            return Json.MAPPER.readTree(new RawClient(URI.create(server.address()))
                    .send("POST", "/classify", Json.text(body), "Content-Type: application/json").body()).path("data");
        }
    }

    private LocalClassifier open() { return ModelLoader.of(at("run/model")).dtype(ComputeDType.FP32).classifier(); }

    @Test
    void fewRowsAreCrossValidatedAndKeepAPromiseEverywhere() throws IOException {
        String data = table("text,label", 90, row -> text(row) + "," + CLASSES.get(row == 4 ? 0 : row % 3));
        assertThat(train(data, "--target_accuracy", "0.8")).contains("--head_fit only", "x 31, y 29, z 30",
                "verdict: better", "on 90 held-out rows",
                "it promises 80.0 % accuracy", "line 6: labelled x, probably y");
        assertThat(folder.resolve("run/report.html")).content().contains("share of answered texts",
                "Commonest confusions", "probably wrong");
        assertThat(score(data).getFirst().path("declined").isBoolean()).isTrue();
        assertThat(evaluate(data)).contains("answered share");
        JsonNode blank = classify(Map.of("input", List.of(" "))).path(0);
        assertThat(blank.path("declined").asBoolean()).isTrue();

        LocalClassifier classifier = open();
        try (classifier) {
            List<String> texts = IntStream.range(0, 300).mapToObj(ClassifierCommandsTest::text).toList();
            assertThat(classifier.answers(texts)).hasSize(300).startsWith("x", "y", "z")
                    .endsWith(classifier.answer(texts.getLast()));
            assertThat(classifier.confidentAnswers(texts)).contains(Optional.of("x"));
            assertThat(classifier.confidentAnswer("")).isEmpty();
            assertThat(classifier.probabilities(" ").get("x")).isCloseTo(blank.at("/probs/0").asDouble(), within(1e-4));
            assertThat(classifier.predict("a ".repeat(500)).truncated()).isTrue();
            assertThatThrownBy(() -> classifier.requireFits("a ".repeat(500)))
                    .isInstanceOf(PromptTooLongException.class);
        }
        assertThatThrownBy(() -> classifier.answer("a")).isInstanceOf(IllegalStateException.class);
        assertThat(train(data, "--target_accuracy", "0.8", "--resume", "true")).contains("verdict: better");
    }

    /** The same texts are right as new rows of their own class, and contradict the table in another class. */
    @Test
    void aClassifierIsComparedWithTheOneThatHasServed() throws IOException {
        String data = classes(30);
        assertThat(train(data).lines()).hasSizeLessThan(13).noneMatch(line -> line.contains("reward-bins"));
        Files.move(folder.resolve("run"), folder.resolve("served"));
        ModelVersion served = ModelVersion.of("router", folder.resolve("served/model"));
        for (String label : List.of("x", "y")) {
            try (Recorder recorder = Recorder.open(folder.resolve(label))) {
                IntStream.range(10, 40)
                        .forEach(row -> recorder.correct(recorder.recordClass(served, text(3 * row), "z"), label));
            }
        }
        String[] gate = {"--overwrite", "true", "--require_verdict", "better"};
        assertThat(train(data + "," + at("x#classes"), gate)).contains("has served as router", "(untrained)",
                "loses none of the 30 older rows");

        Cli wrong = attempt(data + "," + at("y#classes"), gate);
        assertThat(wrong.code()).as(wrong.err()).isEqualTo(2);
        assertThat(wrong.err()).contains("older rows (failed)", "\"x\" → \"y\"", "Keep the replaced model");
        assertThat(folder.resolve("run/report.html")).content().contains("Answers that got worse");

        assertThat(train(data, "--overwrite", "true", "--verdict_baseline", at("served/model")))
                .contains("verdict: unchecked: the replaced model has learned all these rows");
        Files.writeString(folder.resolve("served/model/notes.txt"), "changed");
        assertThat(train(data + "," + at("x#classes"), gate)).contains("is missing here or has changed");
    }

    @Test
    void theOutputIsForPeople() throws IOException {
        assertThat(train(classes(30), "--decline_below", "0.5").lines()).hasSizeLessThan(13);
        String data = table("te\u009bxt", 2, row -> row == 0 ? text(0) : "\u001b[2J\u009b" + "包".repeat(90));
        Cli shown = Cli.onScreen("score", "--model", at("run"), "--data", data);
        assertThat(shown.code()).as(shown.err()).isZero();
        assertThat(shown.lines()).hasSize(3);
        assertThat(shown.lines().getFirst()).matches("text +answer +confidence +declined").hasSize(80);
        assertThat(shown.lines().get(1)).matches(text(0) + " +x +[01]\\.\\d\\d +no");
        assertThat(shown.out() + shown.err()).doesNotContain("\u001b", "\u009b");
        assertThat(Cli.onScreen("score", "--model", at("run"), "--data", data, "--out", at("scores.jsonl")).out())
                .isEmpty();
        assertThat(folder.resolve("scores.jsonl"))
                .hasContent(Cli.run("score", "--reward", at("run/model"), data).out());
        try (LocalClassifier ofRun = ModelLoader.of(at("run")).classifier()) {
            assertThat(ofRun.answer(text(1))).isEqualTo("y");
        }

        Files.move(folder.resolve("run"), folder.resolve("old"));
        train(table("text,label", 30, row -> text(row) + "," + List.of("x", "z", "y").get(row % 3)));
        Cli compared = Cli.run("evaluate", "--model", at("run"), "--before", at("old"), "--out", at("evaluation"),
                "--data", table("text,label", 6, row -> text(row == 5 ? 1 : 3 * row) + (row == 5 ? ",y" : ",x")));
        assertThat(compared.code()).as(compared.err()).isZero();
        assertThat(compared.out())
                .contains("verdict: unchecked: accuracy went from 100 % (earlier model) to 83 % on 6 rows")
                .containsOnlyOnce("could tell").doesNotContain("question", "reward", "win rate", "collapse", "words");
        String needed = compared.out().replaceAll("(?s).*about (\\d+ rows could tell).*", "$1");
        assertThat(folder.resolve("evaluation/report.html")).content().contains(needed);
    }

    @Test
    void aClassifierIsARewardAndACost() throws IOException {
        String data = classes(30);
        train(data, "--decline_below", "0.5");
        double probability = score(data).getFirst().path("probability").asDouble();
        Optional<Path> model = Optional.of(folder.resolve("run/model"));
        List<AutoCloseable> opened = new ArrayList<>();
        NamedReward cost = new CostSettings(List.of(), model, Optional.empty(), Optional.empty(), false,
                Optional.of("x"), false).chosen().getFirst()
                .open(opened, Optional.empty());
        try (ModelReward reward = (ModelReward) cost.function()) {
            assertThat(reward.scoreAll(List.of(RewardInput.text("any prompt", text(0), Map.of()))).getFirst().total())
                    .isCloseTo(Math.log(probability / (1 - probability)), within(0.1));
        }
        Cli run = Cli.model("ppo-lag", "--data", table("prompt", 8, row -> "Say " + row), "--out", at("policy"),
                "--reward_model", at("run/model"),
                "--reward_label", "y", "--cost_model", at("run/model"), "--cost_label", "x", "--max_steps", "1",
                "--max_completion_length", "4",
                "--verdict", "false");
        assertThat(run.code()).as(run.err()).isZero();
    }

    @Test
    void tooFewRowsForAPromiseAreNamed() throws IOException {
        assertThat(train(classes(30), "--target_accuracy", "0.95")).contains("too few rows to promise", "found 30",
                "at least 59");
        assertThat(score(at("rows.csv"))).allMatch(row -> row.path("declined").asBoolean());
    }

    @Test
    void stepsThatDoNotHelpLeaveTheFittedHead() throws IOException {
        String data = classes(90);
        assertThat(train(data, "--learning_rate", "1", "--max_steps", "3", "--max_length", "10")).contains(
                "--head_fit first",
                "keeps its weights from before them", "texts are cut to 10 tokens");
        List<JsonNode> scored = score(data);
        assertThat(IntStream.range(0, 90)
                .filter(row -> scored.get(row).path("label").asString().equals(CLASSES.get(row % 3))).count())
                .isGreaterThan(85);
    }

    @Test
    void aStoppedRunResumesToTheSameModel() throws IOException {
        String data = classes(90);
        train(data, "--max_steps", "4", "--load_best_model_at_end", "false");
        List<JsonNode> whole = score(data);
        assertThat(attempt(data, "--max_steps", "4", "--load_best_model_at_end", "false", "--overwrite", "true",
                "--stop_at", "2").code()).isZero();
        train(data, "--max_steps", "4", "--load_best_model_at_end", "false", "--resume", "true");
        assertThat(score(data)).isEqualTo(whole);
    }

    @Test
    void trainsSeveralLabelsAlsoWithAnAdapter() throws IOException {
        String data = table("text,labels", 60, row -> text(row) + "," + List.of("x", "x|y", "").get(row % 3));
        assertThat(train(data, "--train_mode", "lora", "--lora_r", "2", "--max_steps", "2"))
                .contains("can have several", "micro F1");
        assertThat(score(data).subList(0, 3)).map(row -> row.path("labels").toString()).containsExactly("[\"x\"]",
                "[\"x\",\"y\"]", "[]");
        assertThat(evaluate(data)).contains("micro f1");
    }

    @Test
    void readsPairsAlikeEverywhere() throws IOException {
        String data = table("premise,hypothesis,label", 30,
                row -> text(row / 3 * 3) + "," + text(row) + "," + CLASSES.get(row % 3));
        train(data, "--max_steps", "2");
        JsonNode scored = score(data).get(1);
        assertThat(scored.path("label").asString()).isEqualTo("y");
        assertThat(evaluate(data)).contains("calibration error");
        double served = classify(Map.of("input", text(0), "text_pair", text(1))).at("/0/probs/1").asDouble();
        assertThat(served).isCloseTo(scored.path("probability").asDouble(), within(1e-4));
        try (LocalClassifier classifier = open()) {
            assertThat(classifier.predict(text(0), text(1)).confidence()).isCloseTo(served, within(1e-4));
            assertThatThrownBy(() -> classifier.answer("a")).hasMessageContaining("reads pairs");
        }
    }

    @Test
    void aFaqReturnsItsOwnAnswersAndPromisesNothing() throws IOException {
        String data = table("question,answer", 3, row -> text(row) + ",\"Yes,  " + WORDS.get(row) + ".\"");
        assertThat(train(data)).contains("3 answers of a FAQ", "verdict: unchecked", "it promises no accuracy")
                .doesNotContain("eval_split");
        try (LocalClassifier faq = open()) {
            assertThat(faq.confidentAnswer(text(1))).contains("Yes,  " + WORDS.get(1) + ".");
        }
    }

    @Test
    void badRowsAreNamed() throws IOException {
        List<String> odd = List.of(text(0) + ",y", "a,alone", "b,nan", ",x");
        assertThat(train(
                table("text,label", 16, row -> row < 12 ? text(row) + "," + CLASSES.get(row % 3) : odd.get(row - 12))))
                .contains("repeats a text with another label", "line 14 (y)", "only one row", "line 15 (alone)",
                        "line 16", "an empty text", "line 17 (x)");
        Map<String, IntFunction<String>> refused = Map.of("is 1, expected 2", row -> text(row % 90) + ",x",
                "is 2000, expected 2",
                row -> text(row % 90) + ",c" + row);
        for (Map.Entry<String, IntFunction<String>> each : refused.entrySet()) {
            Cli run = attempt(table("text,label", 2000, each.getValue()), "--overwrite", "true");
            assertThat(run.code()).as(run.err()).isEqualTo(2);
            assertThat(run.err()).contains(each.getKey(), "rows.csv, line 2");
        }
    }

    @Test
    void aClassifierContinuesTheAdapterOfALanguageModel() throws IOException {
        assertThat(Cli.model("sft", "--data", table("text", 4, ClassifierCommandsTest::text), "--out", at("sft"),
                "--train_mode", "lora",
                "--max_steps", "1", "--verdict", "false").code()).isZero();
        Cli run = Cli.run("reward-bins", "--model", at("sft/model"), "--data", classes(6), "--out", at("run"),
                "--train_mode", "lora", "--max_steps", "1", "--verdict", "false");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(TextClassifier.classes(Path.of(at("run/model")))).hasSizeGreaterThan(1);
    }
}
