package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReadFilesTest {
    @TempDir
    private Path folder;

    private String write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content).toString();
    }

    private List<String> refused(Object... settings) {
        Map<String, Object> all = new java.util.LinkedHashMap<>();
        for (int i = 0; i < settings.length; i += 2) { all.put((String) settings[i], settings[i + 1]); }
        return ReadFiles.writtenOver(all).stream().map(Problem::key).toList();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a symbolic link")
    void everyModelAndEveryFileOfDataThatARunWouldReplaceIsNamed() throws IOException {
        write("run/model/config.json", "{}");
        write("run/checkpoint-5/config.json", "{}");
        String rollouts = write("run/rollouts.jsonl", "{}");
        write("adapter/adapter_config.json", "{\"base_model_name_or_path\": \"../run/model\"}");
        write("other/config.json", "{}");
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("run"));
        String run = folder.resolve("run").toString();
        assertThat(refused("out", run, "model", run + "/model", "ref_model", link.resolve("model").toString(),
                "reward_model", run + "/checkpoint-5", "adapter", folder.resolve("adapter").toString(), "eval_data",
                List.of(run + "/roll*.jsonl"), "value_model", folder.resolve("other").toString(), "data",
                List.of(rollouts + "(share=0.5)"), "chat_template", "chatml", "max_steps", 3))
                .containsExactly("model", "ref_model", "reward_model", "adapter", "eval_data", "data");
        assertThat(refused("out", link.toString(), "model", run + "/model")).containsExactly("model");
        assertThat(refused("out", folder.resolve("new").toString(), "model", run + "/model")).isEmpty();
        assertThat(refused("model", run + "/model")).isEmpty();
    }

    @Test
    void aFileOfResultsIsNoneThatIsRead() throws IOException {
        String data = write("in.jsonl", "{}");
        String config = write("model/config.json", "{}");
        String model = folder.resolve("model").toString();
        assertThat(refused("out", data, "data", List.of(folder.toString()), "model", model)).containsExactly("data");
        assertThat(refused("out", config, "data", List.of(data), "model", model)).containsExactly("model");
        assertThat(refused("out", folder.resolve("out.jsonl").toString(), "data", List.of(data))).isEmpty();
        assertThatThrownBy(() -> ReadFiles.requireApart(Map.of("out", data, "data", List.of(data))))
                .isInstanceOf(ConfigException.class).hasMessageContaining("in.jsonl", "another --out");
    }

    /** A folder that is a model and gets a run: nothing of the model is replaced. */
    @Test
    void aModelMayHoldTheRunsThatItBegins() throws IOException {
        write("config.json", "{}");
        write("metrics.jsonl", "{}");
        write("model/config.json", "{}");
        assertThat(refused("out", folder.toString(), "model", folder.toString())).isEmpty();
    }
}
