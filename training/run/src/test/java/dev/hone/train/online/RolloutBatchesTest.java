package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.train.run.OnlineRuns;
import dev.hone.train.run.RunSummary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A run that is interrupted keeps its steps and its place in the prompts. */
@Tag("slow")
class RolloutBatchesTest {
    @TempDir
    Path folder;

    private RunSummary run(String settings, RewardFunction reward) {
        OnlineRuns runs = OnlineRuns.in(folder);
        return runs.run("grpo", () -> false, reward,
                runs.words("run", runs.prompts(), (settings + " --num_generations 4").split(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--per_device_train_batch_size 12", "--per_device_train_batch_size 4 --num_mini_batches 2"})
    void generationsOfAnotherSizeContinueWithTheNextPrompt(String size) throws IOException {
        String epoch = "--num_train_epochs 1 --lr_scheduler_type constant ";
        run(epoch + "--per_device_train_batch_size 4 --stop_at 2", OnlineRuns.EVEN);
        run(epoch + size + " --resume true --resume_anyway true --stop_at 3", OnlineRuns.EVEN);
        run(epoch + size + " --resume true", OnlineRuns.EVEN);
        List<String> lines = Files.readAllLines(folder.resolve("run/rollouts.jsonl"));
        assertThat(lines).hasSizeBetween(32, 32 + 12); // the last generation can reach into the next epoch
        Map<String, Long> completions = lines.stream().limit(32)
                .collect(Collectors.groupingBy(line -> JsonMapper.shared().readTree(line).get("prompt").stringValue(),
                        Collectors.counting()));
        assertThat(completions.values()).hasSize(8).containsOnly(4L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theStepsBeforeAnOutageOfTheRewardAreSaved(int staleness) {
        AtomicInteger calls = new AtomicInteger();
        String settings = "--max_steps 4 --save_steps " + staleness + " --max_staleness " + staleness;
        assertThatThrownBy(() -> run(settings,
                input -> calls.incrementAndGet() > 16 ? Score.unusable("status 503") : OnlineRuns.EVEN.score(input)))
                .hasMessageContainingAll("own: status 503", "--resume");
        run(settings + " --resume true", OnlineRuns.EVEN);
        assertThat(OnlineRuns.in(folder).history("run").curve("reward").ys()).hasSize(4);
    }
}
