package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RlhfAdapterTest {
    @TempDir
    Path folder;

    @Test
    void qloraHandsOnAdaptersAndMergesOnlyTheResult() throws IOException {
        TinyRlhf job = TinyRlhf.in(folder);
        Path out = folder.resolve("run");
        String flags = "--resume --train_mode qlora --verdict false";
        job.finish(out, flags + " --write_only");
        Path file = out.resolve("pipeline.yaml"); // a comparison could deliver the input model
        Files.writeString(file, Files.readString(file).replaceFirst("(?s)- command: compare.*", ""));
        assertThat(job.finish(out, flags)).doesNotContain("rounds away", "differs from the trained");
        for (String stage : TinyRlhf.TRAININGS) {
            assertThat(Models.sharesBase(out.resolve(stage, "model"), job.base(), Quantisation.NF4)).as(stage).isTrue();
        }
        Path weights = out.resolve("model/model.safetensors");
        assertThat(TinyRlhf.files(out)).filteredOn(each -> each.endsWith("model.safetensors")).containsExactly(weights);
        Models.merge(out.resolve("model-adapter"), job.base(), folder.resolve("merged"),
                ModelFolder.Format.of(DType.FLOAT32), Quantisation.NF4);
        assertThat(weights).hasSameBinaryContentAs(folder.resolve("merged/model.safetensors"));

        FileTime old = FileTime.fromMillis(0);
        Files.setLastModifiedTime(weights, old);
        job.finish(out, flags);
        assertThat(Files.getLastModifiedTime(weights)).as("the same adapter is merged once").isEqualTo(old);

        Path notes = Files.writeString(out.resolve("model/notes.txt"), "mine");
        Files.delete(out.resolve("model-adapter", AdapterFolder.WEIGHTS));
        job.finish(out, flags);
        assertThat(Files.getLastModifiedTime(weights)).isNotEqualTo(old);
        assertThat(notes).hasContent("mine");
    }

    @ParameterizedTest
    @CsvSource({"--sft.train_mode qlora --lora_r 4, false", "--train_mode qlora --merge_adapter true, false",
            "--sft.train_mode qlora --reward.lora_r 4, true",
            "--sft.train_mode qlora --grpo.train_mode full, true"})
    void sftMergesOnlyIfALaterStageCannotContinueItsAdapter(String flags, boolean merges)
            throws IOException {
        Path out = folder.resolve("run");
        TinyRlhf.in(folder).finish(out, flags + " --write_only");
        List<String> stages = List.of(Files.readString(out.resolve("pipeline.yaml")).split("- command: "));
        assertThat(stages.get(1)).startsWith("sft").contains("merge_adapter: " + merges);
        assertThat(stages.get(2)).startsWith("reward").doesNotContain("merge_adapter");
        assertThat(stages.get(2).contains("train_mode: qlora")).isEqualTo(!merges);
    }
}
