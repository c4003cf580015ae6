package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeReward;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A judge whose words mean nothing still gives scores and verdicts if its replies must match a schema. */
class StructuredJudgeTest {
    @TempDir
    private Path folder;

    @Test
    void everyReplyHasAScore() throws Exception {
        try (SmallServer server = SmallServer.start(folder, 64)) {
            for (String mode : List.of("score", "pairs")) {
                JudgeReward.Settings settings = ConfigReader.record(JudgeReward.Settings.class, Map.of("url",
                        server.server().url() + "/v1", "mode", mode, "structured", true));
                try (JudgeReward judge = new JudgeReward(settings, Optional.empty())) {
                    List<Score> scores = judge.scoreAll(Stream.of("Yes", "No", "Perhaps")
                            .map(answer -> RewardInput.text("Is it so?", answer, Map.of())).toList());
                    assertThat(scores).as(mode).allSatisfy(score -> assertThat(score.total()).isBetween(0.0, 1.0));
                }
            }
            server.rest();
        }
    }
}
