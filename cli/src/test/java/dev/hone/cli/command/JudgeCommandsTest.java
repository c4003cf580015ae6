package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.HoneProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** One judge in all commands. The mock counts its paid replies, and prefers the answer "White". */
@Tag("slow")
class JudgeCommandsTest {
    private static final String KEY = "open-sesame";

    @TempDir
    Path folder;

    private final Queue<String> paid = new ConcurrentLinkedQueue<>();
    private final Set<String> queries = ConcurrentHashMap.newKeySet();
    private final AtomicInteger credit = new AtomicInteger(Integer.MAX_VALUE);
    private final AtomicInteger unanswered = new AtomicInteger();
    /** Whether requests beyond the credit stay under way, instead of being refused. */
    private volatile boolean hangs;
    private volatile Predicate<String> prefersFirst = asked -> asked.contains("[answer A]\\nWhite");
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/chat/completions", this::answer);
        server.start();
    }

    @AfterEach
    void stop() { server.stop(0); }

    private void answer(HttpExchange exchange) throws IOException {
        String asked = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
        boolean pays = credit.getAndDecrement() > 0;
        if (pays) {
            paid.add(asked);
        } else {
            unanswered.incrementAndGet();
            if (hangs) { return; }
        }
        String reply = "{\"score\": %d, \"better\": \"%s\"}".formatted(1 + Math.floorMod(asked.hashCode(), 10),
                prefersFirst.test(asked) ? "A" : "B");
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(pays ? 200 : 429, 0);
        JsonMapper.shared().writeValue(exchange.getResponseBody(), pays
                ? Map.of("choices", List.of(Map.of("message", Map.of("content", reply))), "usage",
                        Map.of("total_tokens", 100))
                : Map.of("error", Map.of("code", "insufficient_quota", "message", "No quota for " + KEY)));
    }

    private String url() { return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1?key=" + KEY; }

    private String judge(String more) { return "judge(url=" + url() + ", model=large" + more + ")"; }

    private String at(String name) { return folder.resolve(name).toString(); }

    private String rows(int count) throws IOException {
        return Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, count)
                .mapToObj("{\"prompt\": \"Flake %d?\", \"completion\": \"White\"}"::formatted).toList()).toString();
    }

    private String[] label(String out, String more) {
        return new String[]{"label", "--data", at("rows.jsonl"), "--out", at(out), "--judge", judge(more)};
    }

    private static String output(Cli run) {
        assertThat(run.code()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", mode=pairs"})
    void aJudgeRatesForRlhfAndIsPaidOnceAlthoughItsCreditEnds(String mode) throws IOException {
        prefersFirst = asked -> mode.isEmpty()
                || asked.substring(asked.indexOf("[answer A]\\n")).replace("[answer A]", "")
                        .compareTo(asked.substring(asked.indexOf("[answer B]\\n")).replace("[answer B]", "")) < 0;
        String flags = "--ratings 120 --verdict false --keep_truncated true --gate_accuracy 1e-9"
                + " --fail_if_length_suffices false --rater";
        credit.set(50);
        assertThat(rlhf(flags, mode).refusal()).contains("no credit left").doesNotContain(KEY);
        credit.set(Integer.MAX_VALUE);
        assertThat(output(rlhf("--resume " + flags, mode))).contains("judged by the judge").doesNotContain(KEY);
        paid.removeIf(asked -> !asked.contains("Flake")); // these requests test the connection
        // The ratings, the six pairs of four models in both orders, and the test of the picks.
        assertThat(paid).hasSizeBetween(121, 120 + 2 * 6 * 8 + 2 * 8);
        assertThat(paid.stream().limit(120)).doesNotHaveDuplicates();
        assertThat(folder.resolve("run/rate/rows.jsonl")).content().contains("the judge");
        assertKeyIsSentAndNotStored();
    }

    /** @param flags the last one takes the judge */
    private Cli rlhf(String flags, String mode) throws IOException {
        Path prompts = Files.write(folder.resolve("prompts.txt"),
                IntStream.range(0, 80).mapToObj("Flake %d?"::formatted).toList());
        String command = "rlhf --chat_template none --dtype fp32 --threads 1 --max_steps 1 --max_completion_length 4"
                + " --verbose true --comparisons 8 --grpo.learning_rate 0.01 " + flags;
        return Cli.run(Stream.concat(Stream.of(command.split(" ")),
                Stream.of(judge(mode), "--model", Cli.MODEL, "--prompts", prompts, "--out", at("run")))
                .map(String::valueOf).toArray(String[]::new));
    }

    private void assertKeyIsSentAndNotStored() throws IOException {
        assertThat(queries).containsExactly("key=" + KEY);
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(KEY));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--rater", "--rater length(target=3) --reward"})
    void aJudgeThatRewardsThePolicyOfRlhfGetsItsKey(String flag) throws IOException {
        assertThat(output(rlhf("--rater_as_reward " + flag, ""))).doesNotContain(KEY);
        assertKeyIsSentAndNotStored();
    }

    @Test
    void labellingContinuesAfterEndedCreditASpentBudgetAndAKill() throws Exception {
        rows(1);
        assertThat(output(Cli.run(label("out.jsonl", ", cache=" + at("other.cache"))))).contains("labelled");
        Path out = folder.resolve("out.jsonl");
        String earlier = Files.readString(out);
        paid.clear();
        rows(1000);
        credit.set(300);
        assertThat(Cli.run(label("out.jsonl", "")).refusal())
                .contains("will get 1,000 requests", "no credit left", "used 30,000 tokens in 300").doesNotContain(KEY);
        assertThat(unanswered.getAndSet(0)).as("no retries").isBetween(1, 8);

        credit.set(Integer.MAX_VALUE);
        assertThat(Cli.run(label("out.jsonl", ", token_budget=30000")).refusal()).contains("will get 701 requests",
                "of its 30,000 tokens", "repeat the command");
        assertThat(paid).hasSizeBetween(590, 600);

        hangs = true;
        credit.set(610 - paid.size());
        try (HoneProcess process = HoneProcess.withoutVectors(List.of(), folder.resolve("log"),
                List.of(label("out.jsonl", "")))) {
            process.await(() -> unanswered.get() == 8);
            process.kill();
        }
        assertThat(out).hasContent(earlier);

        credit.set(Integer.MAX_VALUE);
        assertThat(output(Cli.run(label("out.jsonl", "")))).contains("in 394 requests; 607 replies came from");
        assertThat(paid).as("each start has a trial").filteredOn(asked -> !asked.contains("2 + 2")).hasSize(1000)
                .doesNotHaveDuplicates();
        assertThat(output(Cli.run(label("unbroken.jsonl", "")))).contains("1,000 rows labelled", "in 1,001 requests");
        assertThat(out).hasSameBinaryContentAs(folder.resolve("unbroken.jsonl"));
    }

    private Cli sft(String out) throws IOException {
        return Cli.model("sft", "--data", rows(40), "--max_steps", "15", "--learning_rate", "2e-2", "--eval_split",
                "20", "--out", at(out), "--verdict_judge",
                judge(", mode=pairs, extra_body='{\"a\": [1, 2], \"b\": 3}'"));
    }

    private Cli evaluate(String before, String... judge) {
        return Cli.model("evaluate", Stream.concat(Stream.of("--before", before, "--data", at("rows.jsonl"),
                "--max_samples", "3", "--max_completion_length", "8", "--out", at("evaluation")), Stream.of(judge))
                .toArray(String[]::new));
    }

    @Test
    void aVerdictAndAnEvaluationCompareOldAndNewAnswers() throws IOException {
        assertThat(output(sft("run"))).containsPattern("judge.* rose from 0");
        assertThat(paid).as("a trial before the training and one after it, and 20 pairs in both orders").hasSize(42)
                .allMatch(request -> request.endsWith("\"a\":[1,2],\"b\":3}"));

        paid.clear();
        assertThat(output(evaluate(at("run/model"), "--judge", judge("")))).contains("will get 6 requests",
                "700 tokens in 7 requests");
        assertThat(output(evaluate(at("run/model"), "--judge_url", url(), "--judge_name", "large")))
                .contains("will get 0 requests", "6 replies came from");
        assertThat(output(evaluate(Cli.MODEL.toString(), "--judge", url()))).as("equal answers")
                .contains("will get 0 requests").doesNotContain("NaN");
        assertThat(paid).hasSize(6 + 3);
        assertNoFileHasTheKey();
    }

    private void assertNoFileHasTheKey() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile)).allSatisfy(file -> assertThat(
                    Files.readString(file, StandardCharsets.ISO_8859_1).contains(KEY)).as("%s", file).isFalse());
        }
    }

    @Test
    void aVerdictGivesUpOnlyTheCheckOfAFailingJudge() throws IOException {
        credit.set(5);
        assertThat(output(sft("run"))).contains("verdict_judge failed", "no credit left");
        assertThat(folder.resolve("run/verdict.json")).content().contains("\"task\"", "rose from");
        assertThat(folder.resolve("run/report.html")).exists();
    }

    private Cli grpo(String resume) throws IOException {
        return Cli.model("grpo", "--data", rows(4), "--reward", judge(""), "--max_steps", "2", "--num_generations", "2",
                "--per_device_train_batch_size", "4", "--gradient_accumulation_steps", "1", "--max_completion_length",
                "4", "--verdict", "false", "--save_steps", "1", "--out", at("grpo"), "--resume", resume);
    }

    @Test
    void aTrainingEndsWithItsJudgeAndPaysNoReplyAgain() throws IOException {
        credit.set(8);
        assertThat(grpo("false").refusal()).contains("will get about 8 requests", "no credit left");
        credit.set(Integer.MAX_VALUE);
        assertThat(output(grpo("true"))).contains("300 tokens in 3 requests").doesNotContain(KEY);
        assertNoFileHasTheKey();
    }

    @Test
    void oneTrialRequestComesBeforeLongWork() throws IOException {
        credit.set(0);
        assertThat(List.of(sft("run"), grpo("false"), evaluate(Cli.MODEL.toString(), "--judge", judge("")),
                Cli.run("label", "--data", at("rows.jsonl"), "--out", at("out.jsonl"), "--judge", url()),
                Cli.model("sft", "--data", at("rows.jsonl"), "--eval_questions", at("rows.jsonl"), "--eval_judge",
                        judge(""), "--out", at("run")),
                Cli.model("generate", "--prompt", "Flake?", "--num_return_sequences", "2", "--temperature", "1",
                        "--reward", judge(""), "--out", at("best.jsonl"))))
                .allSatisfy(run -> assertThat(run.refusal()).contains("no credit left").doesNotContain(KEY));
        assertThat(unanswered).hasValue(6);
        assertThat(folder.resolve("run/model")).doesNotExist();
    }

    @Test
    void aPipelineTriesALaterJudgeBeforeItsFirstStage() throws IOException {
        credit.set(0);
        Path file = Files.writeString(folder.resolve("stages.yaml"), """
                out: %s
                model: %s
                data: %s
                stages:
                  - command: sft
                  - command: grpo
                    reward: %s
                """.formatted(at("run"), Cli.MODEL, rows(4), judge("")));
        assertThat(Cli.run("pipeline", file.toString()).refusal()).contains("no credit left").doesNotContain(KEY);
        assertThat(folder.resolve("run/sft")).doesNotExist();
    }

    @Test
    void aJudgeIsTestedOnLabelledPairsFirst() throws IOException {
        rows(1);
        Path pairs = Files.writeString(folder.resolve("pairs.jsonl"),
                "{\"prompt\": \"Coal?\", \"chosen\": \"Deep black\", \"rejected\": \"White\"}");
        assertThat(output(evaluate(Cli.MODEL.toString(), "--judge", judge(", test_data=" + pairs))))
                .contains("0.0 % of 1 pairs", "longer answer agrees in 100.0 %", "not ahead", "changed the verdict");
    }

    @Test
    void mistakesInAJudgeAreReportedTogetherAndWithoutItsKey() {
        assertThat(evaluate(Cli.MODEL.toString(), "--judge", judge(", mod=pairs"), "--judge_name", "other").refusal())
                .contains("Did you mean mode", "model in judge(…) and as a flag").doesNotContain(KEY);
    }
}
