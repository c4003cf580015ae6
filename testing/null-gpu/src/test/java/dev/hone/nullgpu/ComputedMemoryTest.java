package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.nullgpu.ComputingDevice.Run;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Another program takes the GPU's memory after the first step of a run. */
@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
class ComputedMemoryTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path folder;

    /** @param left the bytes that stay free; empty for an undisturbed run */
    private Run train(String name, OptionalLong left, String more) throws IOException {
        Path rows = Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, 24)
                .mapToObj(row -> "{\"text\": \"" + row + " the".repeat(200) + "\"}").toList());
        Objectives.Entry sft = Objectives.find("sft").orElseThrow();
        Config config = Methods.reader(sft).parse(words("--model %s --data %s --out %s --device cuda --dtype fp32"
                + " --max_steps 2 --per_device_train_batch_size 24 --logging_steps 1 --eval_split 0 --verdict false"
                + " --learning_rate 1e-3 " + more, NullDevice.MODEL, rows, folder.resolve(name)), List.of());
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Recipes.job(JobSettings.of(config, Methods.settings(sft)), new TrainingJob.RunContext(List.of(),
                new PrintStream(text, true, StandardCharsets.UTF_8), () -> false).with(new Neighbour(left))).run();
        return new Run(folder.resolve(name), text.toString(StandardCharsets.UTF_8));
    }

    private static final class Neighbour implements RunListener {
        private final OptionalLong left;
        private final List<Tensor> taken = new ArrayList<>();

        Neighbour(OptionalLong left) { this.left = left; }

        @Override public void step(long step, Map<String, Double> values) {
            if (step > 1 || left.isEmpty()) { return; }
            long bytes = (Machine.memoryAvailable(NullDevice.GPU) - left.getAsLong()) / (2 * MIB) * (2 * MIB);
            taken.add(Scope.owned(() -> Tensors.empty(DType.UINT8, NullDevice.GPU, bytes)));
            boolean fits = left.getAsLong() == 0;
            while (fits) { fits = takes(MIB + 1) || takes(MIB / 16); } // the gaps in libtorch's blocks
        }

        private boolean takes(long bytes) {
            try {
                return taken.add(Scope.owned(() -> Tensors.empty(DType.UINT8, NullDevice.GPU, bytes)));
            } catch (RuntimeException full) {
                return false;
            }
        }

        @Override public void close() { taken.forEach(Tensor::close); }
    }

    @Test
    void theRunHasTheUndisturbedLossesOrSavesItsProgress() throws IOException {
        Run undisturbed = train("undisturbed", OptionalLong.empty(), "");
        Run squeezed = train("squeezed", OptionalLong.of(24 * MIB), "");
        assertThat(squeezed.text()).contains("step 2 ran out of memory, and is repeated with all layers recomputed",
                "with micro-batches of at most");
        squeezed.assertAgrees(undisturbed, ComputingDevice.FP32);

        assertThatThrownBy(() -> train("ended", OptionalLong.of(0), "")).hasMessageMatching(
                "step 2 ran out of memory: row \\d+ \\(\\d+ tokens\\) did not fit alone.*max_length.*1 steps is saved.*");
        train("ended", OptionalLong.empty(), "--resume true").assertAgrees(undisturbed, ComputingDevice.FP32);
    }
}
