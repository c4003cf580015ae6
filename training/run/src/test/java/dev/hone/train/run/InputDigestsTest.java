package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.RewardSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputDigestsTest {
    @TempDir
    Path folder;

    private static Map<String, String> digests(String key, Object value) {
        return InputDigests.of(List.of(key.equals("data")
                ? ConfigReader.record(DataSettings.class, Map.of(key, value))
                : ConfigReader.record(RewardSettings.class, Map.of(key, value))));
    }

    private Path model(String name, int lastByte) throws IOException {
        Path model = Files.createDirectory(folder.resolve(name));
        try (RandomAccessFile weights = new RandomAccessFile(model.resolve("model.safetensors").toFile(), "rw")) {
            weights.seek(65 << 20);
            weights.write(lastByte);
        }
        return model;
    }

    @Test
    void onlyTheContentOfALargeModelCounts() throws IOException {
        Path first = model("first", 1);
        Path again = model("again", 1);
        Files.setLastModifiedTime(again.resolve("model.safetensors"), FileTime.fromMillis(0));
        Files.writeString(again.resolve("README.md"), "A model card.");
        assertThat(digests("reward_model", again)).isEqualTo(digests("reward_model", first))
                .isNotEqualTo(digests("reward_model", model("other", 2)));
        assertThat(digests("reward", "model(path=" + again + ")"))
                .isEqualTo(digests("reward", "model(path=" + first + ")"))
                .isNotEqualTo(digests("reward", "model(path=" + first + "):2"));
        Files.writeString(again.resolve("chat_template.jinja"), "{{ messages }}");
        assertThat(digests("reward_model", again)).isNotEqualTo(digests("reward_model", first));
    }

    @Test
    void theOptionsOfADataSetCountButNotItsPath() throws IOException {
        Path first = Files.writeString(folder.resolve("first.jsonl"), "{}");
        Path again = Files.copy(first, folder.resolve("again.jsonl"));
        assertThat(digests("data", again)).isEqualTo(digests("data", first))
                .isNotEqualTo(digests("data", first + "(size=1)")).isNotEqualTo(digests("data", folder + "/*.jsonl"));
        Map<String, String> whole = digests("data", folder);
        Files.writeString(folder.resolve(".metadata"), "a date");
        assertThat(digests("data", folder)).isEqualTo(whole);
    }
}
