package dev.hone.reward.judge.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.testkit.ChatMock;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class RewordingTest {
    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    Path folder;

    private List<JsonNode> reword(String row, String reply) throws IOException {
        Path file = Files.writeString(folder.resolve("in.jsonl"), row.replace('\'', '"'));
        try (ChatMock mock = new ChatMock(question -> question.endsWith("{\"request\":\"Add them.\"}") ? reply : "?");
                JudgeReward model = new JudgeReward(
                        ConfigReader.record(JudgeReward.Settings.class, Map.of("url", mock.url(), "model", "m")),
                        Optional.empty())) {
            List<JsonNode> rows = new ArrayList<>();
            new Rewording(model, 2, 1).write(
                    DatasetReader.read(List.of(file.toString()), ReadOptions.defaults(), ReadMode.ANY_KIND).samples(),
                    each -> rows.add(JSON.valueToTree(each)));
            return rows;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'prompt': '%s', 'answer': 5, 'code': '5'}",
            "{'prompt': '%s', 'completion': 'You said: Add them.', 'label': false}",
            "{'instruction': '%s', 'input': '2 and 3', 'output': '5'}",
            "{'messages': [{'role': 'system', 'content': 'Be short.'}, {'role': 'user', 'content': '%s'},"
                    + " {'role': 'assistant', 'content': '5'}]}",
            "{'chosen': '\\n\\nHuman: %1$s\\n\\nAssistant: 5', 'rejected': '\\n\\nHuman: %1$s\\n\\nAssistant: 6'}",
            "{'message_tree_id': 't', 'prompt': {'text': '%s', 'role': 'prompter', 'replies': [{'text': '5', 'role':"
                    + " 'assistant', 'rank': 0, 'replies': []}, {'text': '6', 'role': 'assistant', 'rank': 1,"
                    + " 'replies': []}]}}"})
    void onlyTheRequestChanges(String row) throws IOException {
        assertThat(reword(row.formatted("Add them."),
                "{\"requests\": [\"add them.\", \"Sum $1.\", \"Total?\", \"More\"]}"))
                .isEqualTo(Stream.of("Sum $1.", "Total?").map(wording -> JSON.readTree(row.formatted(wording)
                        .replace('\'', '"')).asObject().put("reworded_by", "m")).toList());
    }

    @Test
    void aModelThatRewordsNothingAndARowWithoutAPromptFail() {
        assertThatThrownBy(() -> reword("{'prompt': 'Add them.'}", "5")).hasMessageContainingAll("reworded none",
                "too few new wordings");
        assertThatThrownBy(() -> reword("{'text': 'Add them.'}", "5")).hasMessageContainingAll("line 1", "no prompt");
    }
}
