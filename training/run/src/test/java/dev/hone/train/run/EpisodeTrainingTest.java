package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.environment.Environment;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.Observation;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.DataException;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies that learn from episodes of several turns. */
@Tag("slow")
class EpisodeTrainingTest {
    @TempDir
    Path folder;

    /** Answers every second reply, and counts the letters of all replies. */
    public static final class Echo implements Environment {
        private int replies;
        private int letters;

        @Override public Observation call(ToolCall call) { throw new IllegalStateException("there are no tools"); }

        @Override public Observation reply(String text) {
            letters += text.length();
            return ++replies == 3 ? Observation.end() : Observation.of("And " + replies + "?");
        }

        @Override public Optional<Score> reward() { return Optional.of(Score.of(letters % 7)); }
    }

    private RunSummary run(String line, String out, BooleanSupplier stop, EnvironmentFactory environment,
            String... more) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words(out, runs.prompts(), more);
        words.set(words.indexOf("--chat_template") + 1, "chatml");
        words.set(words.indexOf("--max_completion_length") + 1, "70");
        // the end of a reply, which a random model rarely finds
        words.addAll(List.of("--stop_strings", "e", "--learning_rate", "1e-3"));
        words.addAll(List.of(line.split(" ")).subList(1, line.split(" ").length));
        return Recipes.job(RecipeRuns.settings(line.split(" ")[0], words),
                new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), stop)
                        .with(new EpisodePlayer(environment, EpisodeLimits.DEFAULT)),
                List.of(NamedReward.of("even", OnlineRuns.EVEN)), List.of()).run();
    }

    private RunHistory history(String out) { return RunHistory.read(folder.resolve(out).resolve("metrics.jsonl")); }

    /** The check of the first step compares the log-probs of sampler and trainer. */
    @ParameterizedTest
    @ValueSource(strings = {"grpo --num_generations 4", "rloo --kl_coef 0.1", "reinforce++ --kl_coef 0.1", "ppo",
            "raft", "online-dpo"})
    void everyMethodLearnsFromSampledTokensAlone(String line) throws IOException {
        RunSummary summary = run(line, "run", () -> false, EnvironmentFactory.of(Echo.class), "--max_steps", "2");
        assertThat(summary.steps()).isEqualTo(2);
        assertThat(history("run").last("episodes/turns").orElseThrow()).isGreaterThan(1);
        String row = Files.readAllLines(folder.resolve("run/rollouts.jsonl")).getFirst();
        assertThat(row).contains("\"turns\":[{\"role\":\"assistant\"").contains("\"content\":\"And 1?\"")
                .contains("\"environment\":").containsPattern("\"text\":\"[^\"]*e");
    }

    /** rft stops in the middle of a cycle, so its checkpoint holds a pool of episodes. */
    @ParameterizedTest
    @ValueSource(strings = {"grpo --num_generations 4", "rft"})
    void resumedRunsPlayTheSameEpisodes(String line) {
        EnvironmentFactory environment = EnvironmentFactory.of(Echo.class);
        run(line, "whole", () -> false, environment, "--max_steps", "3");
        AtomicInteger steps = new AtomicInteger();
        run(line, "broken", () -> steps.incrementAndGet() == 2, environment, "--max_steps", "3");
        run(line, "broken", () -> false, environment, "--max_steps", "3", "--resume", "true");
        assertThat(history("broken").curve("reward").ys()).isEqualTo(history("whole").curve("reward").ys());
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("whole")));
    }

    @Test
    void failedEpisodesAreLeftOutAndCounted() {
        AtomicInteger started = new AtomicInteger();
        EnvironmentFactory weak = (task, seed) -> {
            if (started.incrementAndGet() % 3 == 0) { throw new IOException("no room"); }
            return new Echo();
        };
        run("grpo --num_generations 4", "run", () -> false, weak, "--max_steps", "1");
        assertThat(history("run").last("rewards/unusable")).hasValue(3);
        EnvironmentFactory never = (task, seed) -> { throw new IOException("no room"); };
        assertThatThrownBy(() -> run("grpo --num_generations 4", "none", () -> false, never))
                .isInstanceOf(DataException.class).hasMessageContaining("no room");
    }

    @Test
    void unsuitableMethodsAreRefused() {
        assertThatThrownBy(() -> run("xpo", "run", () -> false, EnvironmentFactory.of(Echo.class)))
                .isInstanceOf(ConfigException.class).hasMessageContaining("environment");
    }
}
