package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.reward.Score;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Comparisons with planted earlier answers, which the tiny model never writes. */
class ComparedScoresTest {
    private static final String PLANTED = "\\boxed{77}";
    @TempDir
    Path folder;

    private String file(String name, Stream<?> rows) throws IOException {
        return Files.write(folder.resolve(name), rows.map(JsonMapper.shared()::writeValueAsString).toList()).toString();
    }

    private Evaluate evaluation(Stream<?> rows) throws IOException {
        return Evaluate
                .model(Golden.path("runs", "init").toString(), file("rows.jsonl", rows),
                        folder.resolve("out").toString())
                .with("max_completion_length", 2).with("dtype", "fp32").with("chat_template", "chatml");
    }

    /** Eight rows with earlier answers, whose stored scores are nonsense. */
    private Evaluate compared(int distinct, String earlier) throws IOException {
        List<String> prompts = IntStream.range(0, 8).mapToObj(i -> "Boat " + i % distinct).toList();
        file("answers.jsonl",
                prompts.stream().map(prompt -> Map.of("prompt", prompt, "expected", List.of("77"), "after",
                        Map.of("completion", earlier, "reward", -5, "rewards", Map.of("numeric_match", -5)))));
        return evaluation(prompts.stream().map(prompt -> Map.of("prompt", prompt, "answer", "77"))).with("earlier",
                folder.toString());
    }

    private static Map<String, Object> dialogue(String topic) {
        return Map.of("messages",
                Stream.of(Message.user(topic), Message.assistant("Yes"), Message.user("Why?"), Message.assistant("So"))
                        .map(Message::toRequest).toList());
    }

    @Test
    void earlierAnswersAreScoredAgain() throws IOException {
        Evaluate gate = compared(8, PLANTED).with("reward", "numeric_match").with("fail_if_worse", true);
        assertThatThrownBy(() -> gate.run(_ -> {})).isInstanceOf(GateException.class)
                .hasMessageContaining("became worse: 0.000, before 1.000");
    }

    @Test
    void aPenaltyThatFallsIsBetter() throws IOException {
        Evaluation.Result result = compared(8, PLANTED).with("reward", "regex(pattern=boxed):-2")
                .with("group_by", "answer").run(_ -> {});
        assertThat(result.headline()).contains("mean reward rose from -2.00")
                .isEqualTo(RunVerdict.read(folder.resolve("out")).orElseThrow().headline());
        assertThat(folder.resolve("out/report.html")).content()
                .contains("<h1>" + result.headline().replace(" %", "\u00a0%"));
        assertThat(result.scores()).hasSize(3)
                .allMatch(score -> score.other().orElseThrow().verdict() == Verdict.BETTER);
    }

    @Test
    void anUnreadableAnswerIsWrong() throws IOException {
        assertThat(compared(8, "\\boxed{\\oint}").with("reward", "numeric_match").run(_ -> {}).others())
                .allMatch(answer -> answer.orElseThrow().total().equals(Score.of(0)));
    }

    @Test
    void lostScoresFailTheGate() throws IOException {
        Evaluate gate = compared(8, PLANTED).with("fail_if_worse", true)
                .check("parsed", input -> input.completion().equals(PLANTED) ? Score.of(1) : Score.unusable("no box"));
        assertThatThrownBy(() -> gate.run(_ -> {}))
                .hasMessageContaining("parsed could score fewer answers than before (no box)");
    }

    @Test
    void twoQuestionsGiveNoVerdictHoweverOftenTheyOccur() throws IOException {
        Evaluation.Result result = compared(2, "77").with("reward", "exact_match")
                .with("metrics", List.of("exact_match", "chrf"))
                .check("half", input -> Score.of(input.completion().equals("77") ? 0.5 : 0)).run(_ -> {});
        assertThat(result.scores()).extracting(ScoreSummary::name).containsExactly("exact_match", "half", "reward",
                "exact_match_metric", "chrf");
        assertThat(result.scores()).map(score -> score.other().orElseThrow())
                .allMatch(other -> other.questions() == 2 && other.difference() < 0
                        && other.verdict() == Verdict.NO_DIFFERENCE);
        assertThat(result.score("exact_match_metric").interval()).isEqualTo(result.score("exact_match").interval());
        assertThat(result.wins().orElseThrow().pairs()).isEqualTo(2);
    }

    @Test
    void dialoguesArePairedAndJudgedAsAWhole() throws IOException {
        evaluation(Stream.of(dialogue("Tides"), dialogue("Fog"))).with("metrics", "f1").with("out", folder.toString())
                .run(_ -> {});
        List<String> asked = new CopyOnWriteArrayList<>();
        HttpServer judge = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        judge.createContext("/", exchange -> {
            asked.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("{\"choices\": [{\"message\": {\"content\": \"[[C]]\"}}]}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        judge.start();
        try {
            Evaluation.Result result = evaluation(Stream.of(dialogue("Ice"), dialogue("Fog")))
                    .with("earlier", folder.toString())
                    .with("system_prompt", "Be brief").with("temperature", 5)
                    .with("judge_url", "http://127.0.0.1:" + judge.getAddress().getPort()).run(_ -> {});
            assertThat(result.others()).map(Optional::isPresent).containsExactly(false, true);
        } finally {
            judge.stop(0);
        }
        assertThat(asked.stream().skip(1)).as("after the trial").hasSize(2)
                .allMatch(request -> request.contains("user: Fog") && request.contains("Be brief"));
        assertThat(ModelTable.read(List.of(folder, folder.resolve("out"))).questions()).isEqualTo(1);
    }

    @Test
    void trainingDataIsComparedByItsPrompts() throws IOException {
        Function<String, Object> task = input -> Map.of("instruction", "Spell it.", "input", input, "output", "no");
        for (Function<String, ?> row : List.<Function<String, ?>>of(task, ComparedScoresTest::dialogue)) {
            assertThat(evaluation(Stream.of("Ice", "Fog").map(row)).with("metrics", "f1")
                    .with("train_data", file("train.jsonl", Stream.of("Fog", "Tides").map(row))).run(_ -> {})
                    .findings())
                    .map(Finding::toString).contains("questions that are also in the training data: 1 (line 2)");
        }
    }

    @Test
    void equalModelsRarelyFailInOneOfTwentyGroups() {
        Random random = new Random(1);
        Supplier<double[]> scores = () -> random.ints(50, 0, 2).asDoubleStream().toArray();
        long failed = IntStream.range(0, 200).filter(_ -> Stream
                .generate(() -> Comparison.of(scores.get(), scores.get())).limit(20)
                .anyMatch(group -> group.verdict() == Verdict.WORSE && Comparison.holdsAmong(group.interval(), 20)))
                .count();
        assertThat(failed).isLessThan(20);
        assertThat(Comparison.holdsAmong(Comparison.of(new double[50], scores.get()).interval(), 20)).isTrue();
    }

    @Test
    void aMetricWithDifferentRowsHasABootstrapInterval() {
        List<Optional<double[]>> now = IntStream.range(0, 12).mapToObj(i -> Optional.of(new double[]{i, 20})).toList();
        ScoreSummary score = ScoreSummary.ofSet("rate", sums -> sums[0] / sums[1], true, now,
                Collections.nCopies(12, Optional.of(new double[]{15, 20})), "", "", 1);
        assertThat(score.value()).isStrictlyBetween(score.interval().orElseThrow().low(),
                score.interval().orElseThrow().high());
        assertThat(score.other().orElseThrow().verdict()).isEqualTo(Verdict.BETTER);
    }
}
