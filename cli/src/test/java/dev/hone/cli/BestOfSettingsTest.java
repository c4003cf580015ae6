package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;

import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigReader;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.ModelReward;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.runtime.ModelLoader;
import dev.hone.tensor.ComputeDType;
import dev.hone.testkit.Golden;
import dev.hone.testkit.TinyReward;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** {@code --reward_model} and {@code --best_of} of {@code hone chat} and {@code hone serve}. */
class BestOfSettingsTest {
    private static final List<String> QUESTIONS = List.of("Why?", "Where is Lima?", "Say 7.");
    private static final ReplyOptions OPTIONS = ReplyOptions.DEFAULT.withMaxTokens(6).withSeed(7);

    @TempDir
    Path folder;
    private Path model;
    private Path reward;

    @BeforeEach
    void models() throws IOException {
        reward = TinyReward.write(folder.resolve("reward"));
        model = Files.createDirectory(folder.resolve("model"));
        try (Stream<Path> files = Files.list(Cli.MODEL)) {
            for (Path file : files.toList()) { Files.copy(file, model.resolve(file.getFileName().toString())); }
        }
        Files.writeString(model.resolve("chat_template.jinja"), ChatTemplate.named("chatml").source());
    }

    private Cli chat(String input, int candidates) {
        Cli chat = Cli.withInput(input, "chat", "--model=" + model, "--reward_model=" + reward,
                "--best_of=" + candidates, "--dtype=fp32", "--max_new_tokens=6", "--seed=7");
        assertThat(chat.code()).as(chat.err()).isZero();
        return chat;
    }

    private static List<String> answers(LocalModel opened) {
        try (opened) {
            return QUESTIONS.stream().map(each -> opened.answer(ChatRequest.of(each).with(OPTIONS)).text()).toList();
        }
    }

    private List<String> served(String picker) throws IOException, InterruptedException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream terminal = new PrintStream(log, true, StandardCharsets.UTF_8);
        Thread server = Thread.ofPlatform().start(() -> Main.run(
                List.of("serve", "--model=" + model, picker, "--dtype=fp32", "--port=0"),
                InputStream.nullInputStream(), terminal, terminal));
        try (HttpClient client = HttpClient.newHttpClient()) {
            await().until(() -> !server.isAlive() || log.toString(StandardCharsets.UTF_8).contains("6 candidates"));
            Matcher address = Pattern.compile("http://\\S+/v1").matcher(log.toString(StandardCharsets.UTF_8));
            assertThat(address.find()).as(log.toString(StandardCharsets.UTF_8)).isTrue();
            List<String> answers = new ArrayList<>();
            for (String question : QUESTIONS) {
                String body = JsonMapper.shared().writeValueAsString(
                        Map.of("max_tokens", 6, "seed", 7, "messages", List.of(Message.user(question).toMap())));
                String answer = client.send(HttpRequest.newBuilder(URI.create(address.group() + "/chat/completions"))
                        .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(), HttpResponse.BodyHandlers.ofString()).body();
                answers.add(JsonMapper.shared().readTree(answer).at("/choices/0/message/content").asString());
            }
            return answers;
        } finally {
            server.interrupt();
            server.join();
        }
    }

    @Test
    void serverChatAndJavaPickTheAnswerWithTheHighestRewardOfTraining() throws IOException, InterruptedException {
        ModelLoader loader = ModelLoader.of(model).dtype(ComputeDType.FP32);
        List<String> best;
        try (ModelReward scorer = ConfigReader
                .record(ModelReward.Settings.class, Map.of("path", reward.toString(), "dtype", "fp32")).open()) {
            best = answers(loader.languageModel().withBestOf(6, (messages, answer) -> scorer
                    .scoreAll(List.of(RewardInput.text(messages.getFirst().content(), answer.content(), Map.of())))
                    .getFirst().total()));
        }
        assertThat(answers(loader.languageModel())).isNotEqualTo(best);
        assertThat(answers(loader.bestOf(6, reward.toString()).languageModel())).isEqualTo(best);
        assertThat(served("--reward_model=" + reward)).isEqualTo(best);
        assertThat(chat(String.join("\n/reset\n", QUESTIONS), 6).out()).containsSubsequence(best);
    }

    @Test
    void theServerPicksByGuidelinesOrARule() throws IOException, InterruptedException {
        ModelLoader loader = ModelLoader.of(model).dtype(ComputeDType.FP32);
        List<String> shortest = answers(
                loader.languageModel().withBestOf(6, (_, answer) -> -answer.content().length()));
        assertThat(shortest).isNotEqualTo(answers(loader.languageModel()));
        assertThat(served("--reward=length(target=1000, unit=characters):-1")).isEqualTo(shortest);
        Path rules = Files.writeString(folder.resolve("rules.md"),
                "- Never begin like that. `regex(pattern='^orninornin'):-1`");
        assertThat(answers(loader.languageModel())).anyMatch(answer -> answer.startsWith("orninornin"));
        assertThat(served("--guidelines=" + rules)).noneMatch(answer -> answer.startsWith("orninornin"));
    }

    @Test
    void aRetryHasOtherSamples() {
        assertThat(chat("Why?\n/retry\n/retry", 6).out()).isNotEqualTo(chat("Why?", 6).out().repeat(3));
    }

    @Test
    void aDialogueThatIsTooLongGetsTheUsualAnswer() throws IOException {
        Path config = reward.resolve("config.json");
        Files.writeString(config, Files.readString(config).replaceAll("(\"max_position_embeddings\": )\\d+", "$1 4"));
        Cli chat = chat("Where is the capital of Peru?", 6);
        assertThat(chat.err()).contains("sends the usual answer", "too long for the reward model");
        assertThat(chat.out()).isEqualTo(chat("Where is the capital of Peru?", 1).out());
    }

    @Test
    void mistakesAreRefusedAtTheStart() {
        for (String command : List.of("chat", "serve")) {
            assertThat(Cli.model(command, "--reward_model=" + model).refusal()).contains("no score head");
            assertThat(Cli.model(command, "--reward_model=" + Golden.path("models", "bert_seqcls")).refusal())
                    .contains("several labels");
            assertThat(Cli.model(command, "--reward_model=" + folder.resolve("none")).refusal()).contains("none");
            assertThat(Cli.model(command, "--best_of=4").refusal()).contains("Add --reward_model");
        }
        assertThat(Cli.model("serve", "--reward_model=" + reward, "--max_queue=5").refusal())
                .contains("best_of", "at most max_queue");
    }
}
