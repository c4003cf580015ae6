package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyFormat;
import dev.hone.train.data.PromptRow;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WarningLog;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EvaluationTest {
    @TempDir
    Path folder;

    private Path questions;

    @BeforeEach
    void write() throws IOException {
        questions = folder.resolve("questions.jsonl");
        Files.writeString(questions, """
                {"question": "Where do boats sleep?", "answer": "in the harbour"}
                {"question": "What do gulls eat?"}
                {"question": "Where do boats sleep?", "answer": "in the harbour"}
                {"question": "How deep is the sea?", "answer": "%s"}
                {"prompt": "Who rows?", "question": "Who rows?", "answer": ["the crew", "we do"]}
                """.formatted("very ".repeat(40)));
    }

    private Evaluate evaluation(String out) {
        return Evaluate.model(Golden.path("runs", "init").toString(), questions.toString(),
                folder.resolve(out).toString()).with("max_completion_length", 5).with("prompt_field", "question")
                .with("dtype", "fp32");
    }

    @Test
    void everyQuestionWithoutAScoreIsCounted() {
        Evaluation.Result found = evaluation("out")
                .check("judge", input -> input.prompt().contains("gulls")
                        ? Score.unusable("the judge gave no verdict")
                        : Score.of(true))
                .with("metrics", List.of("chrf", "ter")).with("group_by", "answer")
                .with("diversity", true).run();
        assertThat(found.after()).containsKeys("diversity/distinct-1", "completions/mean_length");
        assertThat(found.score("judge/in the harbour").judged()).isEqualTo(2);
        assertThat(found.score("judge/(no answer)").judged()).isZero();
        ScoreSummary judge = found.score("judge");
        assertThat(judge.value()).isEqualTo(1);
        assertThat(judge.judged()).isEqualTo(4);
        assertThat(judge.atLeast()).isEqualTo(0.8);
        assertThat(judge.missing()).containsExactly(Map.entry("the judge gave no verdict", 1));
        assertThat(judge.lines()).anyMatch(line -> line.contains("1 of 5 questions have no score: the judge gave"));
        assertThat(found.score("chrf").missing().values()).containsExactly(1);
        assertThat(found.score("ter").value()).isEqualTo(100);
        assertThat(found.score("ter").interval()).as("all rows have the same rate").isEmpty();
        assertThat(found.findings().stream().map(Finding::toString)).contains(
                "questions without an expected answer: 1 (line 2)",
                "repeated questions, which count as one: 1 (line 3 repeats line 1)",
                "answers truncated at 5 tokens (max_completion_length): 5 (line 1, line 2, line 3, line 4, line 5)")
                .anyMatch(line -> line.contains("which no model can give: ") && line.contains("line 4"));
        assertThat(folder.resolve("out/report.html")).content().contains("judge", "Where do boats sleep?");
    }

    @Test
    void withoutAScoreTheExpectedAnswersChooseOne() throws IOException {
        String row = "{\"question\": \"Say %d.\", \"answer\": \"%s\"}\n";
        Map<String, String> scores = Map.of("right_answers", "the harbour", "word_overlap",
                "Your order is on its way, and it will arrive within three working days.");
        for (Map.Entry<String, String> each : scores.entrySet()) {
            Files.write(questions,
                    IntStream.range(0, 6).mapToObj(i -> row.formatted(i, each.getValue() + i).strip()).toList());
            Evaluation.Result found = evaluation(each.getKey()).with("before", Golden.path("runs", "init").toString())
                    .with("min_score", Map.of(each.getKey(), "0")).run();
            assertThat(found.scores()).extracting(ScoreSummary::name).containsExactly(each.getKey());
            assertThat(found.score(each.getKey()).judged()).isEqualTo(6);
            assertThat(folder.resolve(each.getKey()).resolve("verdict.json")).content()
                    .contains(each.getKey().replace('_', ' ')).doesNotContain("mean reward");
        }
        Files.writeString(questions, "{\"question\": \"Why?\"}");
        assertThatThrownBy(() -> evaluation("none").run()).hasMessageContaining("no row has an expected answer");
    }

    @Test
    void aCheckThatThrowsOnTheOtherModelIsReported() {
        Set<String> seen = Collections.synchronizedSet(new HashSet<>());
        Evaluation.Result found = evaluation("out").with("before", Golden.path("runs", "init").toString())
                .with("max_samples", 2)
                .check("right", input -> {
                    if (seen.add(input.prompt())) { throw new IllegalStateException("not JSON"); }
                    return Score.of(1);
                }).run();
        assertThat(found.findings())
                .anyMatch(each -> each.count() == 2 && each.what().matches(".*other model.*not JSON.*"));
        assertThat(RunVerdict.read(folder.resolve("out")).orElseThrow().verdict())
                .isEqualTo(RunVerdict.Outcome.UNCHECKED);
    }

    @Test
    void aCheckWithTheWeightZeroIsNeitherBetterNorWorse() throws IOException {
        Files.write(questions,
                IntStream.range(0, 12).mapToObj(i -> "{\"question\": \"Where is boat " + i + "?\"}").toList());
        Set<String> seen = ConcurrentHashMap.newKeySet();
        List<NamedReward> checks = List.of(new NamedReward("same", (RewardFunction) _ -> Score.of(1), 1),
                new NamedReward("watched", (RewardFunction) input -> Score.of(seen.add(input.prompt())), 0));
        String model = Golden.path("runs", "init").toString();
        Evaluation.Result found = new Evaluate(Map.of("model", model, "before", model, "data", questions.toString(),
                "out", folder.resolve("out").toString(), "max_completion_length", 2, "dtype", "fp32", "fail_if_worse",
                true), checks).run();
        assertThat(found.headline()).contains("watched went from 1.000 (earlier model) to 0.000");
        assertThat(found.score("watched").lines().getLast()).contains("−1.000").endsWith(": lower");
        assertThat(folder.resolve("out/evaluation.json")).content().contains("\"lower\"").doesNotContain("worse");
        assertThat(WarningLog.read(folder.resolve("out")).orElseThrow()).extracting(Notice::code)
                .contains("evaluation");
    }

    @Test
    void anAnswerInASentenceIsReported() {
        Question question = new Question(new PromptRow(0, Sample.dialogue(Message.user("Capital?")), new int[1]),
                "Capital?", List.of("Paris"), Map.of());
        List<Answer> answers = Stream.of("It is Paris.", "Parisian")
                .map(text -> new Answer("Capital?", text, false, Score.of(0), Map.of("exact_match", Score.of(0)),
                        ReplyFormat.DEFAULT.read(text).answer()))
                .toList();
        assertThat(
                ScoreFindings.of(List.of(question, question), answers, Collections.nCopies(2, Optional.empty()), false))
                .singleElement().asString().contains("words(fact=answer) counts them: 1");
    }

    @Test
    void questionsAreReadWithTheSettingsOfTraining() throws IOException {
        Path table = Files.writeString(folder.resolve("table.csv"), "Frage;Lösung\n" + "Wer?;wir\n".repeat(6));
        Evaluation.Result found = evaluation("out").with("data", List.of(table + "(size=4)"))
                .with("prompt_field", "frage").with("completion_field", "Lösung")
                .check("known", input -> Score.of(input.fact("answer").equals(Optional.of("wir")))).run(_ -> {});
        assertThat(found.expected()).hasSize(4).containsOnly(List.of("wir"));
        assertThat(found.headline()).isEqualTo("Result: known is 1.000");
    }

    @Test
    void missingAnswersAreReportedOnlyIfTheyAreNeeded() {
        assertThat(evaluation("out").with("reward", "exact_match").run(_ -> {}).findings())
                .anyMatch(finding -> finding.what().equals("questions without an expected answer"));
        assertThat(evaluation("out").with("reward", "length(target=3)").run(_ -> {}).findings())
                .noneMatch(finding -> finding.what().equals("questions without an expected answer"));
    }

    @Test
    void anEvaluationOfTwoModelsIsEnoughToCompareThem() {
        AtomicInteger asked = new AtomicInteger(); // the model of before answers first
        Evaluation.Result found = evaluation("out").with("before", Golden.path("runs", "init").toString())
                .check("later", input -> Score.of(asked.incrementAndGet() > 5)).run(_ -> {});
        assertThat(found.headline()).isEqualTo("Unchecked: too few questions: a judgement needs 6 different ones");
        assertThat(ModelTable.read(List.of(folder.resolve("out"))).rows()).extracting(row -> row.get("evaluation"))
                .containsExactly("out", Golden.path("runs", "init") + " (before)");
    }

    @Test
    void aHigherCostIsWorseAndNoPartOfTheReward() throws IOException {
        String row = "{\"prompt\": \"%s\", \"after\": {\"completion\": \"silence\", \"reward\": 0, \"rewards\": {\"cost\": 0}}}\n";
        List<String> asked = IntStream.range(0, 8).mapToObj(i -> "Boat " + i + "?").toList();
        Files.write(questions, asked.stream().map("{\"question\": \"%s\"}"::formatted).toList());
        Files.writeString(folder.resolve("answers.jsonl"),
                asked.stream().map(row::formatted).collect(Collectors.joining()));
        Evaluation.Result found = evaluation("out").with("earlier", folder.toString())
                .with("cost", "regex(pattern='^(?!silence)')")
                .check("always", input -> Score.of(input.completion().equals("silence") ? 0 : 2)).run(_ -> {});
        assertThat(found.score("reward").value()).isEqualTo(2);
        assertThat(found.score("cost").other().orElseThrow().verdict()).isEqualTo(Verdict.WORSE);
        assertThat(found.arena()).hasValue(new Arena(0, 8, 0, 0, 0));
    }

    /** A judge that always prefers the first answer gives ties, because it sees each pair in both orders. */
    @Test
    void aJudgeReportsTheWinRateDuringTraining() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"),
                "{\"prompt\": \"Who?\", \"completion\": \" we\"}\n");
        HttpServer judge = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        judge.createContext("/", exchange -> {
            byte[] reply = "{\"choices\": [{\"message\": {\"content\": \"[[A]]\"}, \"finish_reason\": \"stop\"}]}"
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, reply.length);
            exchange.getResponseBody().write(reply);
            exchange.close();
        });
        judge.start();
        try {
            Recipes.job(Methods.settings("sft", Map.of("model", Golden.path("runs", "init").toString(), "data",
                    rows.toString(), "out", folder.resolve("run").toString(), "max_steps", 1, "eval_questions",
                    rows.toString(), "eval_max_completion_length", 2, "eval_judge_name", "judge", "eval_judge_url",
                    "http://127.0.0.1:" + judge.getAddress().getPort() + "/v1", "samples", 0)),
                    TrainingJob.RunContext.program()).run();
        } finally {
            judge.stop(0);
        }
        assertThat(folder.resolve("run/metrics.jsonl")).content().contains("\"eval_win_rate\":0.5")
                .doesNotContain("eval_exact_match");
    }

    @Test
    void aLimitMustNameOneOfSeveralTextMetrics() {
        assertThatThrownBy(() -> evaluation("out").with("metrics", List.of("chrf", "bleu"))
                .with("min_score", Map.of("reward", "0"))
                .run()).isInstanceOf(ConfigException.class)
                .hasMessageContaining("scores of this evaluation: bleu, chrf");
    }

    @Test
    void eachDecodingHasItsScoresAndAnswers() {
        Evaluation.Result found = evaluation("out").check("length", input -> Score.of(input.completion().length()))
                .with("decodings", List.of("top_k=1", "hot(temperature=2,top_p=0.99)")).with("metrics", "chrf")
                .with("min_score", Map.of("reward", "0")).run();
        assertThat(found.scores()).extracting(ScoreSummary::name).containsExactly("length", "chrf", "length@top_k=1",
                "chrf@top_k=1", "length@hot", "chrf@hot");
        assertThat(found.decodings().get("top_k=1")).isEqualTo(found.answers());
        List<Answer> hot = found.decodings().get("hot");
        assertThat(hot).hasSize(5).isNotEqualTo(found.answers());
        int[] lengths = hot.stream().mapToInt(answer -> answer.text().length()).toArray();
        assertThat(found.score("length@hot").value()).as("the third question repeats the first")
                .isEqualTo(((lengths[0] + lengths[2]) / 2.0 + lengths[1] + lengths[3] + lengths[4]) / 4);
        assertThat(found.after()).containsKey("completions/mean_length@hot");
        assertThat(folder.resolve("out/answers.jsonl")).content().contains("\"decodings\":{\"top_k=1\":{");
        assertThat(folder.resolve("out/report.html")).content().contains("With hot (", "length@hot");
    }

    @Test
    void mistakesInDecodingsAreReportedTogether() {
        assertThatThrownBy(evaluation("out").with("metrics", "chrf")
                .with("decodings", List.of("hot", "temprature=1", "a(top_p=2)", "b(top_k=1)", "b(top_k=2)"))::run)
                .hasMessageContainingAll("found hot", "Did you mean temperature", "(decoding a)", "b twice");
    }

    @Test
    void questionsOfTheTrainingDataAreFound() throws IOException {
        Path training = folder.resolve("training.json");
        Files.writeString(training,
                """
                        [{"messages": [{"role": "user", "content": " what do  gulls eat?"}, {"role": "assistant", "content": "fish"}]}]
                        """);
        Evaluation.Result found = evaluation("out").check("any", input -> Score.of(1))
                .with("train_data", training.toString()).run();
        assertThat(found.findings().stream().map(Finding::toString))
                .contains("questions that are also in the training data: 1 (line 2)");
    }

    @Test
    void comparesWithAnEarlierEvaluation() throws IOException {
        evaluation("first").check("long", input -> Score.of(input.prompt().length())).run();
        Files.writeString(questions, Files.readString(questions).replace("Who rows?", "Who sails?"));
        Evaluate again = evaluation("second").with("earlier", folder.resolve("first").toString());
        Evaluation.Result same = again.check("long", input -> Score.of(input.prompt().length())).run();
        ScoreSummary.Other compared = same.score("long").other().orElseThrow();
        assertThat(compared.questions()).isEqualTo(3);
        assertThat(compared.verdict()).isEqualTo(Verdict.NO_DIFFERENCE);
        assertThat(same.findings().stream().map(Finding::toString))
                .contains("questions that the earlier evaluation does not have: 1 (line 5)");
        assertThatThrownBy(() -> evaluation("third").check("long", input -> Score.of(1))
                .with("earlier", folder.toString()).run()).isInstanceOf(ConfigException.class)
                .hasMessageContaining("answers.jsonl");
    }

    /** The best checkpoint is that of the first step: later ones have lower scores. */
    @Test
    void decidesWhichCheckpointIsTheBest() throws IOException {
        Path rows = folder.resolve("rows.jsonl");
        Files.writeString(rows, "{\"prompt\": \"Who rows?\", \"completion\": \" the crew\"}\n".repeat(4));
        AtomicInteger asked = new AtomicInteger();
        Evaluate questions = evaluation("unused").check("early", input -> Score.of(100 - asked.incrementAndGet()));
        RunSummary found = Recipes.job(
                Methods.settings("sft", Map.of("model", Golden.path("runs", "init").toString(), "data",
                        List.of(rows.toString()),
                        "out", folder.resolve("run").toString(), "max_steps", 2, "eval_steps", 1,
                        "metric_for_best_model", "early",
                        "load_best_model_at_end", true, "save_steps", 1)),
                TrainingJob.RunContext.program().with(questions.evaluator())).run();
        assertThat(asked.get()).isGreaterThanOrEqualTo(10);
        assertThat(folder.resolve("run/metrics.jsonl")).content().contains("\"eval_early\":96.75",
                "eval_questions_without_score");
        assertThat(found.metrics()).isNotEmpty();
    }

    @Test
    void settingsOfATrainingNameQuestions() throws IOException {
        Path rows = folder.resolve("rows.jsonl");
        Files.writeString(rows, "{\"prompt\": \"Who rows?\", \"completion\": \" the crew\"}\n".repeat(4));
        Files.writeString(questions, """
                {"prompt": "Who rows?", "answer": "the crew"}
                {"prompt": "Who sails?", "answer": "no one"}
                """);
        Map<String, Object> settings = new HashMap<>(Map.of("model", Golden.path("runs", "init").toString(), "data",
                List.of(rows.toString()), "out", folder.resolve("run").toString(), "max_steps", 1, "eval_questions",
                List.of(questions.toString()), "eval_max_completion_length", 4));
        settings.putAll(Map.of("eval_reward", List.of("exact_match", "length(target=3)"), "eval_metrics",
                List.of("chrf"), "metric_for_best_model", "eval_chrf", "dtype", "fp32"));
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        Recipes.job(Methods.settings("sft", settings),
                new TrainingJob.RunContext(List.of(), new PrintStream(told, true), () -> false)).run();
        assertThat(folder.resolve("run/metrics.jsonl")).content().contains("\"eval_exact_match\":",
                "\"eval_length\":", "\"eval_reward\":", "\"eval_chrf\":");
        assertThat(told.toString()).contains("warning: questions that are also in the training data: 1 (line 1)");
        settings.put("eval_reward", List.of("exact_mach"));
        assertThatThrownBy(() -> Recipes.job(Methods.settings("sft", settings), TrainingJob.RunContext.program()))
                .isInstanceOf(ConfigException.class).hasMessageContaining("eval_reward: found exact_mach");
        settings.remove("eval_questions");
        assertThatThrownBy(() -> Methods.settings("sft", settings)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("no value without eval_questions");
    }

    @Test
    void failsBelowALimit() {
        Evaluate checked = evaluation("out").check("right", input -> input.fact("answer").isPresent()
                ? Score.of(true)
                : Score.unusable("no answer"));
        assertThat(checked.with("min_score", Map.of("right", "0.8")).run().score("right").atLeast()).isEqualTo(0.8);
        assertThatThrownBy(() -> checked.with("min_score", Map.of("right", "0.9")).run())
                .isInstanceOf(GateException.class)
                .hasMessageContaining(
                        "right is 0.800, expected at least 0.900 (questions without a score, which count as 0: 1)");
        assertThatThrownBy(() -> checked.with("min_score", Map.of("wrong", "0.9")).run())
                .isInstanceOf(ConfigException.class).hasMessageContaining("reward, right");
        assertThatThrownBy(() -> checked.with("fail_if_worse", true).run()).isInstanceOf(ConfigException.class)
                .hasMessageContaining("before or earlier");
        assertThatThrownBy(() -> evaluation("out").with("judge", Golden.path("runs", "init").toString()).run())
                .isInstanceOf(ConfigException.class).hasMessageContaining("before or earlier");
        assertThatThrownBy(() -> evaluation("out").with("min_score", Map.of("wrong", "0.9")).run())
                .isInstanceOf(ConfigException.class).hasMessageContaining("scores of this evaluation: reward,");
    }
}
