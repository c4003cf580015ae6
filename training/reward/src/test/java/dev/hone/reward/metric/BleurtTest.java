package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Rule;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code testing/checks/bleurt.py} compares the ratings of a published model with transformers. */
class BleurtTest {
    @TempDir
    Path folder;

    /** Opens a classifier of the tests with its first labels. */
    private Bleurt open(int labels) throws IOException {
        Path classifier = Golden.path("models", "bert_seqcls");
        String config = Files.readString(classifier.resolve("config.json"));
        Files.writeString(folder.resolve("config.json"), config.replaceAll(
                ",\\s*(\"[%d-9]\": \"LABEL_.\"|\"LABEL_[%<d-9]\": .)".formatted(labels), ""));
        try (SafetensorsFile file = SafetensorsFile.ofModel(classifier)) {
            SafetensorsWriter.write(folder.resolve("model.safetensors"), file.names().stream().map(name -> {
                long[] shape = file.info(name).shape();
                long rowBytes = file.info(name).bytes() / shape[0];
                if (name.startsWith("classifier.")) { shape[0] = labels; }
                return SafetensorsEntry.of(name, file.info(name).dtype(), shape,
                        file.data(name).asSlice(0, shape[0] * rowBytes));
            }).toList());
        }
        Files.write(folder.resolve("vocab.txt"),
                List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "a", "boat", "no", "harbour", "here", "."));
        return (Bleurt) Rule.of("bleurt(path=\"" + folder + "\", device=cpu)");
    }

    private static RewardInput row(String answer, String references) {
        return RewardInput.text("", answer, references.isEmpty() ? Map.of() : Map.of("answer", references));
    }

    @Test
    void theBestReferenceCounts() throws IOException {
        try (Bleurt metric = open(1)) {
            List<Score> scores = metric.scoreAll(List.of(row("A boat.", "No harbour."), row("A boat.", ""),
                    row("A boat.", "Here."), row("A boat.", "[\"No harbour.\", \"Here.\"]"),
                    row("boat ".repeat(2000), "harbour ".repeat(2000))));
            assertThat(scores).extracting(Score::usable).containsExactly(true, false, true, true, true);
            assertThat(scores.get(0)).isNotEqualTo(scores.get(2));
            assertThat(scores.get(3).total()).isCloseTo(Math.max(scores.get(0).total(), scores.get(2).total()),
                    within(1e-6));
        }
    }

    @Test
    void aClassifierIsRefused() {
        assertThatThrownBy(() -> open(3)).isInstanceOf(ConfigException.class).hasMessageContaining("one output");
    }

    @Test
    void theLongerTextIsTruncatedFirst() {
        int[] brief = {1, 10, 2};
        int[] wordy = {1, 20, 21, 22, 23, 24, 2};
        assertThat(TextPairs.joined(brief, wordy, false, 99).ids()).containsExactly(1, 10, 2, 20, 21, 22, 23, 24, 2);
        assertThat(TextPairs.joined(brief, wordy, false, 7).ids()).containsExactly(1, 10, 2, 20, 21, 22, 2);
        assertThat(TextPairs.joined(wordy, brief, true, 7).ids()).containsExactly(1, 20, 21, 2, 2, 10, 2);
        assertThat(TextPairs.joined(wordy, wordy, false, 8).ids()).containsExactly(1, 20, 21, 22, 2, 20, 21, 2);
        assertThat(TextPairs.joined(wordy, wordy, false, 8).second()).isEqualTo(5);
    }
}
