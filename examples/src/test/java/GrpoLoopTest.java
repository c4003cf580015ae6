import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.hone.testkit.TinyReward;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GrpoLoopTest {
    private static final Path MODEL = Golden.path("runs", "init");

    @Test
    void hasTheLossesOfHoneGrpo(@TempDir Path folder) throws IOException {
        Path reward = TinyReward.write(folder.resolve("reward"));
        List<String> questions = List.of("Why?", "What is the capital of Peru?");
        Path data = Files.write(folder.resolve("prompts.jsonl"),
                questions.stream().map("{\"prompt\": \"%s\"}"::formatted).toList());
        List<String> words = new ArrayList<>(List.of("""
                grpo --chat_template chatml --device cpu --dtype fp32 --max_steps 6 --num_generations 8
                --per_device_train_batch_size 16 --max_completion_length 8 --num_iterations 2 --beta 0.05
                --learning_rate 3e-3 --lr_scheduler_type constant --adam_beta1 0.9 --logging_steps 1 --eval_split 0
                --samples 0 --verdict false""".split("\\s")));
        words.addAll(List.of("--model=" + MODEL, "--data=" + data, "--out=" + folder.resolve("run"),
                "--reward=model(path=" + reward + ",dtype=fp32)"));
        assertThat(Main.run(words, InputStream.nullInputStream(), System.out, System.err)).isZero();
        double[] expected = Pattern.compile("\"loss\": ?([^,}]+)")
                .matcher(Files.readString(folder.resolve("run/metrics.jsonl"))).results()
                .mapToDouble(match -> Double.parseDouble(match.group(1))).toArray();

        assertThat(expected[1]).isLessThan(-0.01);
        assertThat(GrpoLoop.train(MODEL, reward, questions, 3, 3e-3).stream().mapToDouble(loss -> loss).toArray())
                .hasSize(6).containsExactly(expected, within(1e-5));
    }

    @Test
    void canBeReadInOneSitting() throws IOException {
        assertThat(Files.readAllLines(Clone.path("examples/GrpoLoop.java"))).hasSizeLessThan(150);
    }
}
