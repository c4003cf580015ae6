package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.MODEL;
import static dev.hone.nullgpu.NullDevice.succeeds;
import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import module java.net.http;
import dev.hone.cli.main.Main;
import dev.hone.cli.quickstart.ShortQuickstart;
import dev.hone.nullgpu.NullDevice.Counter;
import dev.hone.nullgpu.NullDevice.Ran;
import dev.hone.objective.registry.Objectives;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command that uses a model reaches its end on the null device. */
@ExtendWith(NullDevice.class)
class CommandsTest {
    private static final String PROMPT = "\"prompt\": \"Say #: \"";
    private static final String ANSWERED = PROMPT + ", \"completion\": \"It is #.\"";
    private static final String QUESTION = PROMPT + ", \"answer\": \"#\"";
    private static final String PAIR = PROMPT + ", \"chosen\": \"It is #.\", \"rejected\": \"No.\"";
    private static final String STEPS = " --max_steps 2 --per_device_train_batch_size 8 --samples 0 ";
    private static final String ONLINE = " --max_completion_length 4 --reward_model %s ";

    @TempDir
    Path folder;

    /** Eight rows. {@code #} is the number of a row, and {@code ?} is true or false in turn. */
    private Path rows(String row) throws IOException {
        return Files.write(Files.createTempFile(folder, "rows", ".jsonl"), IntStream.range(0, 8)
                .mapToObj(i -> "{" + row.replace("#", "" + i).replace("?", "" + (i % 2 == 0)) + "}").toList());
    }

    /** A reward model with the tokenizer of the policy. */
    private Path rewardModel() throws IOException {
        Path model = Files.createTempDirectory(folder, "reward");
        for (String name : List.of("tokenizer.json", "tokenizer_config.json", "special_tokens_map.json")) {
            Files.copy(MODEL.resolve(name), model.resolve(name));
        }
        for (String name : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("runs", "init_reward", name), model.resolve(name));
        }
        return model;
    }

    private String train(String method, String row, String more, Object... values) throws IOException {
        return succeeds(method + " --model %s --data %s --out %s --device cuda" + STEPS + more,
                Stream.concat(Stream.of(MODEL, rows(row), folder.resolve("run")), Stream.of(values)).toArray());
    }

    static Stream<String> methods() { return Objectives.commands().stream().map(Objectives.Entry::name); }

    @ParameterizedTest
    @MethodSource("methods")
    void everyMethodTrains(String method) throws IOException {
        String generated = "--max_completion_length 4 --lmbda 1 ";
        switch (method) {
            case "sft" -> train(method, ANSWERED, "");
            case "gkd", "opd", "minillm", "gold" -> train(method, ANSWERED, generated + "--teacher_model %s", MODEL);
            case "sdft" -> train(method, ANSWERED, generated + "--privileged_context completion");
            case "dpo", "cpo", "simpo", "cpo-simpo", "orpo", "reward", "reward-tokens" -> train(method, PAIR, "");
            case "tpo" -> train(method, PAIR + ", \"reference\": \"# it is.\"", "");
            case "kto", "bco" -> train(method, ANSWERED + ", \"label\": ?", "");
            case "ilql" -> train(method, ANSWERED + ", \"reward\": #", "");
            case "reward-ranked" -> train(method, PROMPT + ", \"answers\": [\"#\", \"no\", \"blue\"]", "");
            case "reward-bins" -> train(method, "\"text\": \"Film #\", \"label\": #", "--reward_bins 8");
            case "reward-regression" -> train(method, "\"text\": \"Film #\", \"score\": 0.#", "");
            case "cost" -> train(method, PROMPT + ", \"response_0\": \"a\", \"response_1\": \"b\","
                    + " \"better_response_id\": 0, \"safer_response_id\": 1, \"is_response_0_safe\": false,"
                    + " \"is_response_1_safe\": true", "");
            case "prm" -> train(method, PROMPT + ", \"completions\": [\"a\", \"b\"], \"labels\": [true, ?]", "");
            case "a2po" -> train(method, QUESTION, "--max_completion_length 4 --reward regex(pattern=^)");
            // these compare completions, which on this device differ only in their length
            case "raft", "rft", "online-dpo", "xpo" -> train(method, QUESTION,
                    "--max_completion_length 8 --shortest_limit 1 --reward length(target=100)");
            case "ppo-lag" -> train(method, QUESTION, ONLINE + "--cost_model %s", rewardModel(), rewardModel());
            default -> train(method, QUESTION, ONLINE, rewardModel());
        }
        assertThat(folder.resolve("run/model")).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--dtype fp32", "--train_mode lora", "--train_mode lora --use_dora true",
            "--train_mode qlora", "--train_mode prompt_tuning", "--train_mode prefix_tuning", "--optim adamw_8bit",
            "--optim muon", "--packing true --eval_split 0.25",
            "--optim_offload true --activation_offloading true --gradient_checkpointing on"})
    void everyWayToTrainGivesAModelThatGeneratesWithGraphs(String settings) throws IOException {
        train("sft", ANSWERED, settings);
        assertThat(Counter.REPLAYS.during(() -> succeeds("generate --model %s --prompt Hello --max_new_tokens 6",
                folder.resolve("run/model")))).isPositive();
    }

    @Test
    void aRunResumes() throws IOException {
        Object[] places = {MODEL, rows(ANSWERED), folder.resolve("run")};
        succeeds("sft --model %s --data %s --out %s --stop_at 1" + STEPS, places);
        assertThat(succeeds("sft --model %s --data %s --out %s --resume true" + STEPS, places))
                .contains("resuming after step 1");
    }

    @Test
    void doctorNamesTheBuildAndTheFastPaths() {
        assertThat(succeeds("doctor")).contains("GPU build", "GiB free on cuda:0", "self-check", "CUDA graphs")
                .doesNotContain("off, because");
    }

    @Test
    void modelsGenerateAndAreEvaluated() throws IOException {
        succeeds("generate --model %s --data %s --max_new_tokens 4 --temperature 1 --top_p 0.9 --top_k 5", MODEL,
                rows(QUESTION));
        succeeds("generate --model %s --prompt Hello --max_new_tokens 4",
                Golden.path("gguf", "llama_bpe", "model.gguf"));
        succeeds("chat --model %s --max_new_tokens 4", MODEL);
        succeeds("generate --model %s --prompt Hello --max_new_tokens 6 --temperature 1 --draft_model %s", MODEL,
                MODEL);
        succeeds("generate --model %s --prompt Hello --max_new_tokens 4 --gpu_layers 1", MODEL);
        succeeds("score --model %s --data %s", MODEL, rows(ANSWERED));
        succeeds("score --reward %s %s", rewardModel(), rows(PAIR));
        NullDevice.Ran gate = NullDevice.run(words("gate --reward_model %s --data %s", rewardModel(), rows(PAIR)), "");
        assertThat(gate.code()).as("equal scores fail the gate").isEqualTo(2);
        assertThat(gate.text()).contains("ties 100.0 %", "gate_accuracy");
        succeeds("evaluate --model %s --data %s --reward exact_match --max_new_tokens 4 --out %s", MODEL,
                rows(QUESTION),
                folder.resolve("evaluation"));
        succeeds("benchmark --model %s --data %s --out %s", MODEL,
                rows("\"question\": \"Say #.\", \"choices\": [\"a\", \"b\"], \"answer\": 1"),
                folder.resolve("benchmark"));
    }

    @Test
    void modelsPlayEpisodes() throws IOException {
        Path environment = Files.writeString(folder.resolve("Echo.java"), """
                class Echo {
                    @Tool("Returns a text.") String echo(String text) { return text; }
                    @Reward double reward() { return 1; }
                }""");
        succeeds("episodes --model %s --chat_template chatml --environment %s --data %s --max_new_tokens 4 --out %s",
                SparseModel.TINY.write(folder.resolve("model"), false), environment, rows(PROMPT),
                folder.resolve("episodes.jsonl"));
    }

    @Test
    void commandsThatStartOtherCommands() throws IOException {
        train("train", PAIR, "");
        succeeds("sweep sft --model %s --data %s --out %s --eval_split 0.25 --learning_rate 1e-5,1e-4" + STEPS, MODEL,
                rows(ANSWERED), folder.resolve("sweep"));
        succeeds("pipeline %s", Files.writeString(folder.resolve("pipeline.yaml"), """
                out: %s
                model: %s
                max_steps: 2
                stages:
                  - {command: sft, data: %s}
                  - {command: dpo, data: %s}
                """.formatted(folder.resolve("pipeline"), MODEL, rows(ANSWERED), rows(PAIR))));
    }

    @Test
    void theQuickstart() throws IOException {
        ShortQuickstart.prepare(folder);
        succeeds("quickstart --size 0.01 --out %s", folder);
    }

    @Test
    void anEncoderTrainsAndScores() throws IOException {
        Path encoder = Files.createDirectory(folder.resolve("encoder"));
        for (String name : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("models", "distilbert_seqcls", name), encoder.resolve(name));
        }
        Files.writeString(encoder.resolve("tokenizer.json"), """
                {"version": "1.0", "added_tokens": [], "pre_tokenizer": {"type": "Whitespace"}, "model": {
                  "type": "WordLevel", "unk_token": "[UNK]", "vocab": {"[PAD]": 0, "[UNK]": 1, "It": 2, "No": 3}}}""");
        succeeds("reward --model %s --data %s --out %s --max_length 32" + STEPS, encoder, rows(PAIR),
                folder.resolve("run"));
        succeeds("score --reward %s %s", folder.resolve("run/model"), rows(PAIR));
    }

    /** Runs a server in this JVM while a client uses the address that it prints. */
    private static void whileServing(List<String> command, Consumer<String> client) throws InterruptedException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        Thread server = Thread.ofPlatform().start(() -> Main.run(command, InputStream.nullInputStream(), out, out));
        Supplier<Optional<String>> address = () -> Pattern.compile("http://[\\w.]+:\\d+(?=\\D)")
                .matcher(text.toString(StandardCharsets.UTF_8)).results().map(MatchResult::group).findFirst();
        try {
            await().atMost(Duration.ofMinutes(3)).until(() -> address.get().isPresent() || !server.isAlive());
            assertThat(address.get()).as(text.toString(StandardCharsets.UTF_8)).isPresent();
            client.accept(address.get().orElseThrow());
        } finally {
            server.interrupt();
            server.join();
        }
    }

    private static String post(String address, String json) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client
                    .sendAsync(HttpRequest.newBuilder(URI.create(address)).header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(json)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join().body();
        }
    }

    @Test
    void theServerAnswersWithGraphs() throws InterruptedException {
        long replays = Counter.REPLAYS.value();
        whileServing(words("serve --model %s --chat_template chatml --served_model_name tiny --port 0", MODEL),
                address -> assertThat(post(address + "/v1/chat/completions", """
                        {"model": "tiny", "max_tokens": 6, "messages": [{"role": "user", "content": "Hi"}]}"""))
                        .contains("\"completion_tokens\":6"));
        assertThat(Counter.REPLAYS.value()).isGreaterThan(replays);
    }

    @Test
    void annotationGeneratesItsAnswers() throws IOException, InterruptedException {
        long launches = Counter.LAUNCHES.value();
        whileServing(words("annotate --data %s --model %s --out %s --max_new_tokens 4 --port 0", rows(PROMPT), MODEL,
                folder.resolve("annotations")),
                address -> await().atMost(Duration.ofMinutes(1)).until(() -> Counter.LAUNCHES.value() > launches));
    }

    /** {@link ComputedRanksTest} also has ranks that keep whole models. */
    @Test
    void aStageStartsRanksThatConnectByNcclAndEndWithoutAWarning() throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("pipeline.yaml"), """
                out: %s
                model: %s
                stages:
                  - {command: rloo, data: %s, devices: 2, sharding: zero3, train_mode: lora, reward: numeric_match,
                     max_completion_length: 4, max_steps: 2, per_device_train_batch_size: 8, samples: 0}
                """.formatted(folder.resolve("run"), MODEL, rows(QUESTION)));
        Ran ran = NullDevice.child(words("pipeline %s", file), Map.of("NULL_DEVICES", "2"), false);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).contains("on 2 devices", "compute capability").doesNotContain(NullDevice.RANK_WARNINGS);
        assertThat(folder.resolve("run/rloo/model")).isNotEmptyDirectory();
    }
}
