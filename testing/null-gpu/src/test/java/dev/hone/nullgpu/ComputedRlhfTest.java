package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
class ComputedRlhfTest {
    /** With QLoRA, a tiny model takes the path of a large one: all stages pass adapters of one base. */
    @Test
    void allStagesRunOnOneQuantisedBase(@TempDir Path folder) throws IOException {
        Path pairs = Files.write(folder.resolve("pairs.jsonl"), IntStream.range(0, 60)
                .mapToObj("{\"prompt\": \"Say %d:\", \"chosen\": \" red.\", \"rejected\": \" cat.\"}"::formatted)
                .toList());
        Path out = folder.resolve("run");
        NullDevice.Ran ran = NullDevice.run(NullDevice.words("rlhf --model %s --preferences %s --out %s --device cuda"
                + " --verbose true"
                + " --train_mode qlora --max_steps 2 --logging_steps 1 --chat_template none --max_completion_length 4"
                + " --per_device_train_batch_size 8 --comparisons 12 --gate_accuracy 1e-9 --fail_if_length_suffices false",
                NullDevice.MODEL, pairs, out), "");
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).contains("of GPU memory", "passed: the required accuracy");
        for (String stage : List.of("sft", "reward", "grpo")) {
            assertThat(out.resolve(stage + "/model/adapter_config.json")).exists();
            assertThat(out.resolve(stage + "/verdict.json")).exists();
            assertThat(DoubleStream.of(new ComputingDevice.Run(out.resolve(stage), "").metric("grad_norm"))).as(stage)
                    .hasSize(2).allMatch(norm -> norm > 0 && Double.isFinite(norm));
        }
        assertThat(out.resolve("model/config.json")).exists();
    }

    @Test
    void theRewardModelStartsFromADeberta(@TempDir Path folder) throws IOException {
        Path pairs = Files.write(folder.resolve("pairs.jsonl"), IntStream.range(0, 60)
                .mapToObj(
                        "{\"prompt\": \"Say %d:\", \"chosen\": \" red.\", \"rejected\": \" it is a cat.\"}"::formatted)
                .toList());
        Path out = folder.resolve("run");
        NullDevice.Ran ran = NullDevice.run(NullDevice.words(
                "rlhf --model %s --preferences %s --reward_base %s --out %s"
                        + " --device cuda --verbose true --max_steps 2 --logging_steps 1 --chat_template none"
                        + " --max_completion_length 4 --per_device_train_batch_size 8 --comparisons 12 --gate_accuracy 1e-9"
                        + " --fail_if_length_suffices false --reward.max_steps 12 --reward.learning_rate 3e-3",
                NullDevice.MODEL, pairs, Golden.path("scorers", "deberta-v2_pair"), out), "");
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).contains("of GPU memory");
        assertThat(out.resolve("reward/model/config.json")).content().contains("deberta-v2");
        assertThat(DoubleStream.of(new ComputingDevice.Run(out.resolve("reward"), "").metric("grad_norm"))).hasSize(12)
                .allMatch(Double::isFinite);
        assertThat(out.resolve("model/config.json")).exists();
    }
}
