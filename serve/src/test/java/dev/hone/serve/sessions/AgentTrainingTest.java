package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.models.chat.completions.ChatCompletion;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import dev.hone.environment.EpisodeLimits;
import dev.hone.reward.Score;
import dev.hone.serve.openai.SmallServer;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A policy learns from an agent that uses it with OpenAI's client. */
@Tag("slow")
class AgentTrainingTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void prepare() throws IOException {
        SmallServer.folder(Files.createDirectories(folder.resolve("model")));
        Files.write(folder.resolve("tasks.jsonl"), IntStream.range(0, 4)
                .mapToObj(i -> "{\"prompt\": \"Task " + i + "\", \"answer\": \"e\"}").toList());
    }

    /** Asks two questions. The reward is the share of vowels in the replies. */
    private static Optional<Score> work(AgentTask task) {
        OpenAIClient client = SmallPolicy.client(task);
        try {
            ChatCompletionCreateParams first = SmallPolicy.question(task.prompt()).maxCompletionTokens(6).build();
            ChatCompletion answer = client.chat().completions().create(first);
            ChatCompletion next = client.chat().completions()
                    .create(first.toBuilder().addMessage(answer.choices().getFirst().message()).addUserMessage("And?")
                            .build());
            String text = Stream.of(answer, next).map(each -> each.choices().getFirst().message().content().orElse(""))
                    .collect(Collectors.joining());
            return Optional.of(Score.of(text.chars().filter(letter -> "aeiou".indexOf(letter) >= 0).count()
                    / Math.max(1.0, text.length())));
        } finally {
            client.close();
        }
    }

    private void run(String out, Optional<Agent> agent, String... more) {
        List<String> words = new ArrayList<>(List.of("--model", folder.resolve("model").toString(), "--data",
                folder.resolve("tasks.jsonl").toString(), "--out", folder.resolve(out).toString()));
        words.addAll(List.of(("--chat_template chatml --dtype fp32 --tensorboard false --samples 0 --num_generations 4"
                + " --per_device_train_batch_size 8 --max_completion_length 40 --learning_rate 1e-2 --save_steps 1"
                + " --resume true").split(" ")));
        words.addAll(List.of(more));
        TrainingJob.RunContext context = new TrainingJob.RunContext(words,
                new PrintStream(OutputStream.nullOutputStream()), () -> false);
        Recipes.job(Methods.settings("grpo", words),
                agent.map(each -> context.with(RecordedAgents.start(each, EpisodeLimits.DEFAULT))).orElse(context))
                .run();
    }

    private double[] curve(String out, String metric) {
        return RunHistory.read(folder.resolve(out).resolve("metrics.jsonl")).curve(metric).ys();
    }

    /** The first step has the same tokens, rewards and gradient as without the agent. */
    @Test
    void anAgentThatOnlyPassesTheTaskOnTrainsLikeThePlainMethod() {
        String[] more = {"--max_steps", "1", "--reward", "length(target=60,unit=characters)"};
        run("plain", Optional.empty(), more);
        run("agent", Optional.of(SmallPolicy.agent((client, task) -> client.chat().completions()
                .create(SmallPolicy.question(task.prompt()).maxCompletionTokens(40).build()), Optional.empty())), more);
        for (String metric : List.of("reward", "completions/mean_length", "grad_norm")) {
            assertThat(curve("agent", metric)).as(metric).containsExactly(curve("plain", metric), within(1e-4));
        }
    }

    /** The last checkpoint is lost, as if the run had been killed before it. */
    @Test
    void aResumedRunReadsTheEpisodesThatWerePlayed() throws IOException {
        run("run", Optional.of(AgentTrainingTest::work), "--max_steps", "2");
        double[] rewards = curve("run", "reward");
        try (Stream<Path> last = Files.walk(folder.resolve("run/checkpoint-2"))) {
            for (Path file : last.sorted(Comparator.reverseOrder()).toList()) { Files.delete(file); }
        }
        AtomicInteger played = new AtomicInteger();
        run("run", Optional.of(task -> {
            played.incrementAndGet();
            return work(task);
        }), "--max_steps", "2");
        assertThat(played).hasValue(0);
        assertThat(curve("run", "reward")).isEqualTo(rewards);
        assertThat(Files.readAllLines(folder.resolve("run/rollouts.jsonl")).getFirst()).contains("And?");
    }
}
