package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import dev.hone.text.data.DataKind;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ScorerInput;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows that the reward model and the policy of RLHF get. */
class StageInputsTest {
    private static final Path MODEL = Golden.path("runs", "init");

    @TempDir
    Path folder;

    private DataSettings data(Map<String, Object> settings, String... rows) throws IOException {
        Map<String, Object> values = new HashMap<>(settings);
        Path file = Files.writeString(folder.resolve("rows.jsonl"), String.join("\n", rows).replace('\'', '"'));
        values.put("data", List.of(file.toString()));
        return ConfigReader.record(DataSettings.class, values);
    }

    private static TrainingData pairs(Path model, DataSettings data) {
        return TrainingData.forScores(DataKind.PREFERENCES, model, data, LabelledSettings.defaults(),
                SampleOrder.Reads.ALL, ScorerInput.PLAIN);
    }

    /** The tokenizer of an encoder that knows four words. */
    private Path encoder() throws IOException {
        Path model = Files.createDirectory(folder.resolve("encoder"));
        Files.write(model.resolve("vocab.txt"),
                List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "shop", "where", "here", "no"));
        Files.writeString(model.resolve("tokenizer_config.json"), """
                {"tokenizer_class": "BertTokenizer", "unk_token": "[UNK]"}""");
        return model;
    }

    @Test
    void anAnswerWithItsOwnPromptHasTheTokensOfAnOrdinaryPair() throws IOException {
        List<Example> rows = pairs(MODEL, data(Map.of("chat_template", "chatml", "system_prompt", "Be brief."),
                "{'prompt': 'One', 'chosen': [{'role': 'assistant', 'content': 'yes'}], 'rejected': [{'role': 'assistant',"
                        + " 'content': 'no', 'own_prompt': {'messages': [{'role': 'user', 'content': 'The other one'}]}}]}",
                "{'prompt': 'One', 'chosen': 'yes', 'rejected': 'x'}",
                "{'prompt': 'The other one', 'chosen': 'x', 'rejected': 'no'}")).training().examples();

        for (int side = 0; side < 2; side++) {
            assertThat(rows.getFirst().sequence(side).ids()).isEqualTo(rows.get(1 + side).sequence(side).ids());
            assertThat(rows.getFirst().answerLength(side)).isEqualTo(rows.get(1 + side).answerLength(side));
        }
    }

    @Test
    void anEncoderReadsTheTurnsAsOneTextAndWarnsOfUnknownTokens() throws IOException {
        Path encoder = encoder();
        TrainingData known = pairs(encoder,
                data(Map.of(), "{'system': 'shop', 'prompt': 'where ', 'chosen': 'here', 'rejected': 'no'}"));
        assertThat(known.training().examples().getFirst().sequence(0).ids()).containsExactly(2, 5, 6, 7, 3);
        assertThat(known.report().warnings()).noneMatch(warning -> warning.contains("unknown"));

        assertThat(pairs(encoder, data(Map.of(), "{'prompt': '怎么退 ', 'chosen': 'here', 'rejected': 'no'}")).report()
                .warnings())
                .anyMatch(warning -> warning.contains("75 % of the tokens are unknown")
                        && warning.contains("multilingual"));
    }

    @Test
    void aDemonstrationKeepsItsPromptIfTheTokenizerEndsTexts() throws IOException {
        TrainingData read = TrainingData.demonstrations(encoder(),
                data(Map.of(), "{'prompt': 'where ', 'completion': 'here'}"),
                SampleOrder.Reads.ALL);
        assertThat(read.training().examples().getFirst().sequence(0).ids()).containsExactly(2, 6, 7, 3);
    }

    @Test
    void aPromptBeyondThePositionsIsNamedOrSkipped() throws IOException {
        String[] rows = {"{'prompt': 'Short'}", "{'prompt': '" + "many shelves ".repeat(3000) + "'}"};
        assertThatThrownBy(() -> PromptText.load(MODEL, data(Map.of("max_length", 100_000), rows)))
                .hasMessageContainingAll("rows.jsonl, line 2", "skip_bad_rows");
        assertThat(PromptText.load(MODEL, data(Map.of("max_length", 100_000, "skip_bad_rows", true), rows)).warnings())
                .anyMatch(warning -> warning.contains("1 too long"));
    }
}
