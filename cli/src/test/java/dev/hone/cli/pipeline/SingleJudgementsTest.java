package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Trains a tiny model on one rated answer to each prompt. People like colours, but most answers are animals. */
@Tag("slow")
class SingleJudgementsTest {
    private static final List<String> COLOURS = List.of("red", "blue", "pink");
    private static final List<String> ANIMALS = List.of("cat", "bird", "fish");

    @TempDir
    Path folder;

    private Path ratings(String good, String bad) throws IOException {
        Stream<String> rows = IntStream.range(0, 300).mapToObj(i -> "Say %d:,\" %s.\",%s".formatted(i,
                (i % 3 == 0 ? COLOURS : ANIMALS).get(new SplittableRandom(i).nextInt(3)), i % 3 == 0 ? good : bad));
        return Files.write(folder.resolve("ratings.csv"),
                Stream.concat(Stream.of("prompt,response,rating"), rows).toList());
    }

    private Cli run(String out, String words) {
        Cli cli = Cli.run((words + " --model " + Cli.MODEL + " --out " + folder.resolve(out)
                + " --chat_template none --dtype fp32 --threads 1 --tensorboard false").split(" "));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    private String answer(String run) {
        return Cli.run("generate", "--model", folder.resolve(run + "/model").toString(), "--prompt", "Say 500:",
                "--temperature", "0", "--max_new_tokens", "8", "--dtype", "fp32").out();
    }

    @Test
    void aRewardModelFromThumbsPassesTheTestsOfOneFromPairs() throws IOException {
        Cli cli = run("rlhf", "rlhf --preferences " + ratings("like", "dislike") + " --sft.learning_rate 1e-2"
                + " --sft.max_steps 40 --sft.verdict false --reward.learning_rate 3e-3 --reward.max_steps 30"
                + " --grpo.max_steps 2 --grpo.verdict false --verbose true");

        assertThat(cli.err()).contains("300 judgements read", "wins of spoiled answers",
                "passed: the required accuracy");
        assertThat(RunVerdict.read(folder.resolve("rlhf/reward")).orElseThrow().lines()).anyMatch(
                line -> line.contains("better")).anyMatch(line -> line.contains("spoiled"));
        assertThat(folder.resolve("rlhf/grpo/model")).exists();
        assertThat(answer("rlhf")).containsAnyOf(COLOURS.toArray(String[]::new));
    }

    @Test
    void aChosenAnswerWithTooFewStarsIsNotImitated() throws IOException {
        Path lists = Files.write(folder.resolve("lists.jsonl"), IntStream.range(0, 120).mapToObj(i -> """
                {"prompt": "Say %d:", "responses": [" %s.", " no."], "scores": [%d, 1]}"""
                .formatted(i, i % 3 == 0 ? "red" : "cat", i % 3 == 0 ? 5 : 2)).toList());
        run("dpo", "dpo --data " + lists + " --imitation_share 0.5 --beta 1e-6 --learning_rate 4e-3 --max_steps 60"
                + " --verdict false --samples 0");

        assertThat(answer("dpo")).contains("red");
    }

    @ParameterizedTest
    @CsvSource({"kto,like,dislike", "bco,like,dislike", "ilql,5,2"})
    void theFirstStepsImitateTheGoodAnswers(String method, String good, String bad) throws IOException {
        String words = method + " --data " + ratings(good, bad) + " --imitation_share auto --learning_rate 4e-3"
                + " --per_device_train_batch_size 4 --max_steps 60 --verdict false --samples 0 --resume true";

        assertThat(run("whole", words).err()).contains("the first 45 steps only imitate the good answers");
        assertThat(answer("whole")).containsAnyOf(COLOURS.toArray(String[]::new));
        run("twice", words + " --stop_at 50");
        run("twice", words);
        assertThat(folder.resolve("twice/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("whole/model/model.safetensors"));
    }
}
