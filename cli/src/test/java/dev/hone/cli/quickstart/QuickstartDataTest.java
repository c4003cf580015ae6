package dev.hone.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.pipeline.io.Results;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class QuickstartDataTest {
    @TempDir
    Path folder;

    private List<JsonNode> questions(String name, boolean heldOut) {
        Path file = folder.resolve(name);
        new QuickstartData(3).questions(file, 500, heldOut);
        return Results.rows(file, 500);
    }

    @Test
    void sameSeedSameRows() throws IOException {
        new QuickstartData(5).preferences(folder.resolve("a"), 40, false);
        new QuickstartData(5).preferences(folder.resolve("b"), 40, false);
        new QuickstartData(6).preferences(folder.resolve("c"), 40, false);
        assertThat(folder.resolve("b")).hasSameTextualContentAs(folder.resolve("a"));
        assertThat(Files.readString(folder.resolve("c"))).isNotEqualTo(Files.readString(folder.resolve("a")));
    }

    @Test
    void heldOutQuestionsAreAskedNowhereElse() {
        Set<String> learned = new HashSet<>();
        questions("learned", false).forEach(row -> learned.add(text(row)));
        assertThat(questions("held-out", true)).hasSize(500).noneMatch(row -> learned.contains(text(row)));
    }

    private static String text(JsonNode row) {
        return row.path("prompt").path(0).path("content").asString("").toLowerCase(java.util.Locale.ROOT)
                .replaceAll("\\W+$", "");
    }

    @Test
    void answersAreRightAndMistakesAreNot() {
        assertThat(new QuickstartTask("order", List.of(7, 3, 9)).answer()).isEqualTo("3 7 9");
        assertThat(new QuickstartTask("down", List.of(7, 3, 9, 3)).answer()).isEqualTo("9 7 3 3");
        assertThat(new QuickstartTask("largest", List.of(7, 3, 9)).answer()).isEqualTo("9");
        assertThat(new QuickstartTask("smallest", List.of(7, 3, 9)).answer()).isEqualTo("3");
        assertThat(new QuickstartTask("middle", List.of(7, 3, 9)).answer()).isEqualTo("7");

        Random random = new Random(1);
        assertThat(Stream.generate(() -> QuickstartTask.draw(random)).limit(500))
                .allMatch(task -> !task.mistake(random).equals(task.answer()));
    }
}
