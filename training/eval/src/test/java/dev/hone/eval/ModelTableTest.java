package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelTableTest {
    @TempDir
    Path folder;

    private Path evaluation(String name, double... rewards) throws IOException {
        Path run = Files.createDirectories(folder.resolve(name));
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < rewards.length; i++) {
            lines.append("{\"prompt\": \"").append(i).append("\", \"after\": {\"completion\": \"x\", \"reward\": ")
                    .append(rewards[i]).append(", \"rewards\": {\"right\": ").append(rewards[i]).append("}}}\n");
        }
        Files.writeString(run.resolve("answers.jsonl"), lines);
        return run;
    }

    @Test
    void ranksByQuestions() throws IOException {
        ModelTable found = ModelTable
                .read(List.of(evaluation("old", 0, 1, 0, 0, 0, 1), evaluation("new", 1, 1, 0, 1, 1, 0),
                        evaluation("middle", 0, 1, 1, 1, 0, 0, 1)));
        assertThat(found.questions()).isEqualTo(6);
        assertThat(found.ratings().ratings().keySet()).containsExactly("new", "middle", "old");
        assertThat(found.rows().getFirst()).containsEntry("evaluation", "new").containsEntry("rank", "1")
                .hasEntrySatisfying("right", value -> assertThat(value).startsWith("0.667 ("));
        assertThat(found.page().html()).contains("new is rated highest");
    }

    @Test
    void otherRewardsAreNotRanked() throws IOException {
        List<Path> runs = List.of(evaluation("one", 1, 0), evaluation("other", 0, 1));
        Path answers = runs.getLast().resolve("answers.jsonl");
        String same = Files.readString(answers);
        Files.writeString(answers, same.replace("right", "short"));
        assertThatThrownBy(() -> ModelTable.read(runs)).hasMessageContainingAll("one=[right]", "other=[short]");
        Files.writeString(answers, same.replace("\"reward\": 1.0", "\"reward\": 2.0"));
        assertThatThrownBy(() -> ModelTable.read(runs)).hasMessageContaining("different weights");
    }

    @Test
    void needsCommonQuestions() throws IOException {
        Path one = evaluation("one", 1);
        assertThatThrownBy(() -> ModelTable.read(List.of(one, one))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("two or more");
        Path other = evaluation("other");
        assertThatThrownBy(() -> ModelTable.read(List.of(one, other))).hasMessageContaining("the same questions");
    }
}
