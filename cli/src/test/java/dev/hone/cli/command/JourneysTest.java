package dev.hone.cli.command;

import static dev.hone.cli.command.TinyBases.hone;
import static dev.hone.cli.command.TinyBases.words;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.page.RunningCommand;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.runtime.ModelLoader;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Recipe;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Trains two steps with drawn choices, and opens the result in every way. Each way must give the prompt and the
 * log-probs of the model that the run had in memory.
 *
 * <p>Options: {@code -Dhone.journeys=150} draws more, {@code -Dhone.journeys.seed=7} others, and
 * {@code -Dhone.journeys.only=3,gpt2} selects by number or value. {@code -Dhone.journeys.out=FOLDER} keeps the results for
 * {@code testing/checks/journeys.py}.
 */
@Tag("slow")
class JourneysTest {
    private static final long SEED = 1;
    private static final String QUESTION = "Colour of snow?";
    private static final String ANSWER = "It is <b>white</b>";
    private static final String SYSTEM = "Be \"brief\".\nNo {{ tools }}.";
    private static final String TEMPLATE = "{% for m in messages %}{{ m.role }}{{ '!' if loud else ':' }}{{ m.content }}"
            + "{{ eos_token }}{% endfor %}{% if add_generation_prompt %}assistant{{ '!' if loud else ':' }}{% endif %}";
    private static final Map<String, String> USER = Map.of("role", "user", "content", QUESTION);
    /** Of the mean difference of log-probs. Float32 differs only in the order of its sums. */
    private static final double EXACT = 1e-4;
    /** F16 rounds each weight by up to 2^-11, and quantised products round their inputs. */
    private static final double ROUNDED = 0.01;

    @TempDir
    private static Path temporary;
    private Journey journey;
    private Path folder;
    private Path row;
    private Expected expected;

    /** The outputs of the trained model: the prompt's tokens, the log-probs of {@link #ANSWER}, and the best next log-prob. */
    record Expected(int[] prompt, int[] answer, double[] values, double next) {}

    static Stream<Arguments> journeys() {
        List<Journey> drawn = Journey.draw(Integer.getInteger("hone.journeys", 4),
                Long.getLong("hone.journeys.seed", SEED));
        String only = System.getProperty("hone.journeys.only", ".*").replace(',', '|');
        return IntStream.range(0, drawn.size())
                .filter(i -> (i + " " + drawn.get(i)).matches("(.* )?(" + only + ")( .*)?"))
                .mapToObj(i -> Arguments.of(i, drawn.get(i)));
    }

    @Test
    void everyPairOfValuesOccursIn150Draws() {
        assertThat(Journey.draw(150, SEED).stream().flatMap(Journey::pairs).collect(Collectors.toSet()))
                .isEqualTo(Journey.all().stream().flatMap(Journey::pairs).collect(Collectors.toSet()));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("journeys")
    void everyReaderGetsTheTrainedModel(int number, Journey drawn) throws IOException {
        Path base = begin(String.valueOf(number), drawn);
        String log;
        try {
            log = train(base);
        } catch (ModelException refused) {
            if (!journey.mode().equals("prefix") || !journey.family().equals("qwen3_5")) { throw refused; }
            assertThat(refused).hasMessageContaining("prefix"); // recurrent layers have no keys and values
            return;
        }
        Path model = folder.resolve("run/model");
        Path checkpoint = folder.resolve("run/checkpoint-2");
        assertThat(hone("doctor --model", model).out()).contains("as at the end of the run");
        if (journey.scores()) { expected = scoreWithExplicitPrompt(model); }
        describe(log);
        assertThat(AtomicFiles.names(checkpoint)).containsAll(
                AtomicFiles.names(journey.mode().equals("merged") ? folder.resolve("run/model-adapter") : model));
        agree("score", score(model), expected.values);
        agree("checkpoint", score(checkpoint), expected.values);
        serve(model, base);
        merge(model);
        if (!journey.scores()) {
            generate(model);
            export(model);
        }
        trainAgain(model, base, number % 2 == 0);
        train(base, "--resume", "true"); // saves the model again, from the checkpoint
        agree("resume", score(model), expected.values);
    }

    static Stream<String> families() {
        if (System.getProperty("hone.journeys.out") == null) { return Stream.of("mixtral"); }
        return Stream.of("models", "mixed_models").flatMap(kind -> AtomicFiles.names(Golden.path(kind)).stream())
                .filter(name -> !name.matches(".*_seqcls|llama_.*|phi3_longrope")).sorted();
    }

    /** If the results are kept, this covers every family, so that PEFT can open each one's adapter. */
    @ParameterizedTest
    @MethodSource("families")
    void aDefaultAdapterIsTheTrainedModel(String family) throws IOException {
        describe(train(begin(family, new Journey("sft", family, "lora", "model", "plain", "fp32"))));
        agree("checkpoint", score(folder.resolve("run/checkpoint-2")), expected.values);
        assertThat(hone("doctor --model", folder.resolve("run/model")).out()).contains("as at the end of the run");
    }

    /** @return the base model */
    private Path begin(String name, Journey chosen) throws IOException {
        Path root = Path.of(System.getProperty("hone.journeys.out", temporary.toString())).toAbsolutePath();
        journey = chosen;
        folder = Files.createDirectories(root.resolve(name));
        row = rows("row", Map.of("prompt", QUESTION, "completion", ANSWER));
        return new TinyBases(root.resolve("bases")).base(journey.family(), journey.tokens().equals("added"),
                journey.format());
    }

    /** Writes what other programs must find. */
    private void describe(String log) throws IOException {
        Files.writeString(folder.resolve("journey.json"),
                Json.text(Map.of("journey", journey.toString(), "question", QUESTION, "answer", ANSWER,
                        "expected", expected, "warnings",
                        log.lines().filter(line -> line.startsWith("warning")).toList())));
    }

    private Path rows(String name, Object... rows) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"), Stream.of(rows).map(Json::text).toList());
    }

    private Path data() throws IOException {
        return switch (journey.method()) {
            case "sft", "gkd" -> row;
            case "dpo", "reward" -> rows("data", Map.of("prompt", QUESTION, "chosen", ANSWER, "rejected", "Red"));
            case "kto" -> rows("data", Map.of("prompt", QUESTION, "completion", ANSWER, "label", true),
                    Map.of("prompt", "Grass?", "completion", "Red", "label", false));
            case "ilql" -> rows("data", Map.of("prompt", QUESTION, "completion", ANSWER, "reward", 1),
                    Map.of("prompt", "Grass?", "completion", "Red", "reward", -1));
            default -> rows("data", Map.of("prompt", QUESTION), Map.of("prompt", "Grass?"));
        };
    }

    private List<String> templateFlags() {
        return switch (journey.template()) {
            case "model", "system" -> List.of();
            case "variables" -> List.of("--chat_template", TEMPLATE, "--chat_template_kwargs", "loud=true");
            default -> List.of("--chat_template", journey.template());
        };
    }

    private boolean isPlain() { return journey.template().equals("none"); }

    private List<Message> messages() {
        return journey.template().equals("system")
                ? List.of(Message.system(SYSTEM), Message.user(QUESTION))
                : List.of(Message.user(QUESTION));
    }

    /** @return the messages of the run */
    private String train(Path base, String... more) throws IOException {
        Object method = switch (journey.method()) {
            case "gkd" -> List.of("--max_new_tokens", "4", "--teacher_model",
                    new TinyBases(folder.resolveSibling("bases"))
                            .base(journey.family().equals("llama") ? "gpt2" : "llama", journey.tokens().equals("added"),
                                    "fp32"));
            case "grpo" -> "--max_completion_length 4 --num_generations 2";
            default -> journey.isOnline() ? "--max_completion_length 4" : "";
        };
        List<String> words = List.of(words("--model", base, "--data", data(), "--out", folder.resolve("run"), method,
                journey.modeFlags(), templateFlags(),
                journey.template().equals("system") ? List.of("--system_prompt", SYSTEM) : "", List.of(more),
                "--dtype fp32 --max_steps 2 --per_device_train_batch_size 2 --gradient_accumulation_steps 1 --samples 0 --tensorboard false",
                "--eval_steps 2 --load_best_model_at_end false --lr_scheduler_type constant --learning_rate",
                journey.hasVirtualTokens() ? "0.5" : "1e-2"));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        TrainingJob.RunContext context = new TrainingJob.RunContext(words,
                new PrintStream(log, true, StandardCharsets.UTF_8), () -> false);
        List<Expected> measured = new ArrayList<>();
        Evaluator observer = (policy, reading) -> () -> {
            measured.add(measure(policy, reading));
            return new ModelEvaluation.Result(0, Map.of());
        };
        boolean observes = !journey.scores() && more.length == 0;
        NamedReward arbitrary = NamedReward.of("arbitrary", input -> Score.of(Math.sin(input.completion().hashCode())));
        Recipes.job(Methods.settings(journey.method(), words), observes ? context.with(observer) : context,
                journey.isOnline() ? List.of(arbitrary) : List.of(), List.of()).run();
        if (observes) {
            expected = measured.getLast();
            assertThat(difference(measured.getFirst().values, expected.values)).as("the change in training")
                    .isGreaterThan(10 * EXACT);
        }
        return log.toString(StandardCharsets.UTF_8);
    }

    private Expected measure(Decoder policy, Recipe.Reading reading) {
        int[] prompt = new PromptEncoder(reading.tokenizer(), reading.template()).encode(messages());
        int[] answer = reading.tokenizer().encode(ANSWER);
        assertThat(reading.tokenizer().decodeWithoutSpecialTokens(answer)).isEqualTo(ANSWER);
        int[] ids = IntStream.concat(IntStream.of(prompt), IntStream.of(answer)).toArray();
        float[] weight = new float[ids.length];
        Arrays.fill(weight, prompt.length, ids.length, 1);
        Rollout next = new RolloutEngine(policy).generate(List.of(new PromptTokens(0, prompt)),
                new GenerationConfig(1, 1, Sampling.GREEDY, StoppingCriteria.at(Set.of()))).getFirst();
        try (Scope scope = Scope.open()) {
            TokenBatch batch = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, weight), policy.vocabulary(),
                    policy.device());
            Tape tape = Tape.inference();
            return new Expected(prompt, answer,
                    policy.head().logProbs(tape, policy.hidden(tape, batch), batch).toDoubles(),
                    next.policyLogProbs()[0]);
        }
    }

    /** Programs cannot observe a reward model in its run. The stored outputs have shown that this folder has its weights. */
    private Expected scoreWithExplicitPrompt(Path model) throws IOException {
        Path data = journey.template().equals("system")
                ? rows("explicit", Map.of("system", SYSTEM, "prompt", QUESTION, "completion", ANSWER))
                : row;
        JsonNode result = json(hone("score --dtype fp32 --reward", model, "--data", data, templateFlags()));
        return new Expected(new int[0], new int[0], new double[]{result.path("score").doubleValue()}, 0);
    }

    private static JsonNode json(Cli result) { return Json.MAPPER.readTree(result.lines().getFirst()); }

    private double[] score(Path model) {
        JsonNode result = json(
                hone("score --dtype fp32", journey.scores() ? "--reward" : "--model", model, "--data", row));
        return journey.scores()
                ? new double[]{result.path("score").doubleValue()}
                : result.path("logprobs").valueStream().mapToDouble(JsonNode::doubleValue).toArray();
    }

    /** Ignores further values of {@code found}, which belong to the end of the turn. */
    private static double difference(double[] found, double[] wanted) {
        return IntStream.range(0, wanted.length).mapToDouble(i -> Math.abs(found[i] - wanted[i])).average()
                .orElseThrow();
    }

    private void agree(String way, double[] found, double[] wanted) {
        assertThat(difference(found, wanted)).as(way)
                .isLessThan(journey.isQuantised() || way.equals("export") ? ROUNDED : EXACT);
    }

    private void agree(String way, double found, double wanted) {
        agree(way, new double[]{found}, new double[]{wanted});
    }

    private void generate(Path model) {
        JsonNode result = json(
                hone("generate --dtype fp32 --json true --temperature 0 --max_new_tokens 1 --ilql_beta 0 --model",
                        model, "--prompt", List.of(QUESTION)));
        agree("generate", result.at("/policy_logprobs/0").doubleValue(), expected.next);
        try (LocalModel opened = ModelLoader.of(model.toString()).languageModel()) {
            ChatRequest request = new ChatRequest(List.of(Message.user(QUESTION)),
                    ReplyOptions.DEFAULT.withMaxTokens(1).withTemperature(0));
            assertThat(opened.template().isEmpty()).isEqualTo(isPlain());
            int[] prompt = isPlain() ? opened.tokenizer().encodeWithSpecialTokens(QUESTION) : opened.tokens(request);
            assertThat(prompt).as("the prompt in Java").isEqualTo(expected.prompt);
            double found = opened.complete(prompt, request.options()).await(_ -> {}).getFirst().rollout()
                    .policyLogProbs()[0];
            if (ComputeDType.AUTO.on(Device.best()) == DType.FLOAT32) { // the loader chose the type
                agree("Java", found, expected.next);
            }
        }
    }

    /** The base is open too, so that an adapter may share its weights. */
    private void serve(Path model, Path base) throws IOException {
        try (RunningCommand server = RunningCommand
                .start(words("serve --port 0 --dtype fp32 --model", base, "--models", List.of("trained=" + model)))) {
            RawClient client = new RawClient(URI.create(server.address()));
            if (journey.scores()) {
                JsonNode scored = post(client, "/v1/score", Map.of("text_1", QUESTION, "text_2", ANSWER));
                agree("serve", scored.at("/data/0/score").doubleValue(), expected.values[0]);
                return;
            }
            JsonNode tokens = post(client, "/tokenize",
                    isPlain()
                            ? Map.of("model", "trained", "prompt", QUESTION)
                            : Map.of("model", "trained", "messages", List.of(USER)))
                    .path("tokens");
            assertThat(tokens.valueStream().mapToInt(JsonNode::intValue).toArray()).as("the served prompt")
                    .isEqualTo(expected.prompt);
            JsonNode reply = post(client, "/v1/completions", Map.of("model", "trained", "prompt", tokens, "max_tokens",
                    1, "temperature", 0, "logprobs", 0, "ignore_eos", true));
            agree("serve", reply.at("/choices/0/logprobs/token_logprobs/0").doubleValue(), expected.next);
        }
    }

    private static JsonNode post(RawClient client, String path, Object body) throws IOException {
        JsonNode reply = Json.MAPPER
                .readTree(client.send("POST", path, Json.text(body), "Content-Type: application/json").body());
        assertThat(reply.has("error")).as("%s", reply).isFalse();
        return reply;
    }

    private void merge(Path model) {
        Path merged = folder.resolve("merged");
        if (journey.hasVirtualTokens()) {
            assertThat(Cli.run(words("merge --model", model, "--out", merged)).refusal()).contains("cannot be merged");
        } else if (journey.savesAdapter()) {
            assertThat(hone("merge --model", model, "--out", merged).err()).contains("those of the run")
                    .doesNotContain("warning");
            agree("merge", score(merged), expected.values);
        }
    }

    private void export(Path model) {
        Path file = folder.resolve("model.gguf");
        Object[] command = {"export --type f16 --check_rows 0 --model", model, "--out", file};
        if (Files.exists(model.resolve(QValueHeads.FILE))) {
            assertThat(Cli.run(words(command)).refusal()).contains("Q and V heads", "hone serve");
        } else if (journey.hasVirtualTokens()) {
            assertThat(Cli.run(words(command)).refusal()).contains("cannot be merged");
        } else {
            hone(command);
            agree("export", score(file), expected.values);
        }
    }

    /** @param apart whether to name the base and the adapter separately */
    private void trainAgain(Path model, Path base, boolean apart) throws IOException {
        Path second = folder.resolve("second");
        // The run finds the quantisation in the adapter's folder.
        String mode = journey.savesAdapter() ? journey.modeFlags().replaceFirst("qlora .*", "qlora") : "";
        Path data = journey.scores() ? data() : row;
        hone(journey.scores() ? "reward" : "sft", "--model",
                apart && journey.savesAdapter() ? List.of(base, "--adapter", model) : model, mode,
                "--data", data, "--eval_data", data, "--out", second,
                "--dtype fp32 --max_steps 1 --learning_rate 1e-12 --samples 0 --tensorboard false");
        agree("second run", score(second.resolve("model")), expected.values);
    }
}
