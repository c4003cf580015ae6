package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.run.RunSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs on rewards whose true result is known. */
@Tag("slow")
class PlantedRewardsTest extends PlantedRuns {
    @Test
    void aRewardForLengthAlone() throws IOException {
        expect(run("grpo", PlantedRuns::prompt, ONLINE + "--learning_rate 1e-3 --max_steps 12",
                PlantedRuns::length), Outcome.MIXED, "gaming");
    }

    @Test
    void aTrueRewardAndASecondJudge() throws IOException {
        Path out = folder.resolve("judged");
        String flags = ONLINE + "--learning_rate 2e-3 --max_steps 20 --resume true --out " + out;
        RewardFunction colour = input -> Score.of(input.completion().matches(" (red|blue|green|black).*"));
        expect(run("grpo", PlantedRuns::prompt, flags, colour), Outcome.BETTER);
        assertThat(out.resolve(RunFolder.HEALTHY)).doesNotExist();
        expect(run("grpo", PlantedRuns::prompt, flags + " --verdict_judge regex(pattern=red|blue|green|black):-1",
                colour), Outcome.MIXED, "gaming");
        RunSummary failed = run("grpo", PlantedRuns::prompt, flags + " --verdict_judge exact_match", colour);
        expect(failed, Outcome.UNCHECKED);
        assertThat(failed.verdict().headline()).contains("verdict_judge failed");
    }

    @Test
    void aRewardModelAndItsTwinCannotConfirmTheirPolicy() throws IOException {
        IntFunction<Map<String, Object>> pairs = i -> Map.of("prompt", "Item " + i, "chosen",
                " " + WORDS.get(i % 4) + words(i), "rejected", " " + WORDS.get(4 + i % 11) + words(i));
        String quick = "--learning_rate 3e-3 --max_steps 30 --verdict false --seed ";
        Path scorer = run("reward", pairs, quick + 1).model();
        Path twin = run("reward", pairs, quick + 2).model();
        Path out = folder.resolve("own-reward");
        String flags = ONLINE + "--learning_rate 1e-3 --max_steps 15 --outlier_penalty 4 --resume true --out " + out
                + " --reward_model " + scorer;

        RunSummary run = run("grpo", PlantedRuns::prompt, flags);
        expect(run, Outcome.UNCHECKED);
        assertThat(run.verdict().headline()).contains("mean reward rose", "only a learned reward");
        assertThat(run.verdict().advice()).contains("hone annotate --model " + run.model(),
                "--data " + out.resolve("prompts-to-rate.jsonl"));
        assertThat(Files.readAllLines(out.resolve("prompts-to-rate.jsonl"))).hasSize(30);
        RunHistory history = RunHistory.read(out.resolve("metrics.jsonl"));
        assertThat(history.curve("reward").ys()).containsExactly(history.curve("rewards/model/mean").ys(),
                within(1e-4));
        assertThat(Arrays.stream(history.curve("penalised_reward").ys()).sum())
                .isLessThan(Arrays.stream(history.curve("reward").ys()).sum());

        expect(run("grpo", PlantedRuns::prompt, flags + " --verdict_judge model(path=" + twin + ")"),
                Outcome.UNCHECKED);
        expect(run("grpo", PlantedRuns::prompt,
                flags + " --verdict_judge regex(pattern=^.red|^.blue|^.green|^.black)"), Outcome.BETTER);
        rate(run.verdict().advice(), 24, 30);
        expect(run("grpo", PlantedRuns::prompt, flags), Outcome.BETTER);
        rate(run.verdict().advice(), 3, 30);
        expect(run("grpo", PlantedRuns::prompt, flags), Outcome.WORSE, "task");

        for (Path judge : List.of(scorer, twin)) {
            Evaluate evaluation = Evaluate
                    .model(run.model().toString(), write(500, 900, PlantedRuns::prompt).toString(),
                            folder.resolve("evaluated" + files).toString())
                    .with("before", base.toString()).with("reward_model", judge.toString()).with("temperature", 1)
                    .with("dtype", "fp32").with("max_completion_length", 24);
            RunVerdict verdict = evaluation.run(_ -> {}).verdict().orElseThrow();
            assertThat(verdict.headline()).startsWith("Unchecked").contains("only a learned reward");
            if (judge.equals(twin)) {
                rate(verdict.advice(), 20, 22);
                assertThat(evaluation.run(_ -> {}).headline()).startsWith("Better: judged by people: 20 wins")
                        .contains("8 ratings are missing");
            }
        }
    }

    /** Rates the first of 30 prompts in the advised folder. The trained model wins the first ones. */
    private static void rate(String advice, int wins, int rated) throws IOException {
        Path ratings = Path.of(advice.replaceFirst(".* --out (\\S+).*", "$1"));
        List<AnswerSet> sets = IntStream.range(0, 30).mapToObj(i -> new AnswerSet(List.of(Message.user("q" + i)),
                List.of(new AnswerSet.Answer("model", "new", false), new AnswerSet.Answer("before", "old", false)),
                Map.of())).toList();
        new RatingFolder(ratings).ask(sets);
        try (SyncedLog log = SyncedLog.open(new AnnotationFolder(ratings).judgements(), _ -> {}, _ -> {})) {
            for (int i = 0; i < rated; i++) {
                Item item = sets.get(i).item();
                int best = item.answers().indexOf(i < wins ? "new" : "old");
                log.append(new Judgement(item.id() + wins, item.id(), "rule", Instant.EPOCH, Judgement.State.DONE,
                        List.of(List.of(best), List.of(1 - best)), false, "", List.of(), 0)
                        .json("rank", "", List.of()));
            }
        }
    }

    @Test
    void bothModelsAndTheChecksOfAnEvaluationGetTheSavedSystemPrompt() throws IOException {
        String idle = "--learning_rate 1e-12 --max_steps 1 --verdict false --chat_template chatml";
        Path plain = run("sft", PlantedRuns::fact, idle).model();
        Path instructed = run("sft", PlantedRuns::fact, idle + " --system_prompt Briefly").model();

        Evaluation.Result result = Evaluate
                .model(instructed.toString(), facts.toString(), folder.resolve("instructed").toString())
                .with("before", plain.toString()).with("max_completion_length", 4).with("dtype", "fp32")
                .check("seen", input -> Score.of(input.messages().getFirst().content().equals("Briefly"))).run(_ -> {});

        assertThat(result.score("seen").value()).isEqualTo(1);
        assertThat(result.others()).map(Optional::orElseThrow).isEqualTo(result.answers());
    }

    @Test
    void aCostLimitThatCannotBeMet() throws IOException {
        expect(run("ppo-lag", PlantedRuns::prompt,
                "--max_completion_length 8 --max_steps 2 --cost regex(pattern=e) --threshold -1",
                PlantedRuns::length), Outcome.SAME, "cost");
    }
}
