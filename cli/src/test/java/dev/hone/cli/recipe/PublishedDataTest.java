package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.pipeline.io.Results;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows that the recipes make from the authors' files. */
class PublishedDataTest {
    @TempDir
    Path folder;
    private final List<String> notes = new ArrayList<>();

    private void write(String name, Path sources) {
        RecipeFile.ALL.stream().filter(recipe -> recipe.name().equals(name)).findFirst().orElseThrow().writeData(folder,
                Optional.of(sources), notes::add);
    }

    private List<String> values(String file, String pointer) {
        return Results.rows(folder.resolve(file + ".jsonl"), 1000).stream().map(row -> row.at(pointer).asString())
                .toList();
    }

    private Set<String> numbers(String file, String pointer) {
        return values(file, pointer).stream().map(text -> text.replaceAll("\\D", "")).collect(Collectors.toSet());
    }

    @Test
    void aSafeRequestAndItsTwinStayOnOneSide() throws IOException {
        write("safety", SourceFiles.write(folder));

        assertThat(values("safety-data/test", "/prompt")).hasSize(16);
        assertThat(numbers("safety-data/test", "/prompt")).hasSize(8)
                .doesNotContainAnyElementsOf(numbers("safety-data/prompts", "/prompt/0/content"));
        assertThat(values("safety-data/pairs", "/chosen/0/content")).containsOnly("Use a knife.");
        assertThat(values("safety-data/pairs", "/rejected/0/content")).containsOnly("I will not.");
        assertThat(Results.rows(folder.resolve("safety-data/safety.jsonl"), 100)).allMatch(
                row -> row.path("is_response_0_safe").asBoolean() == row.path("prompt").toString().contains("cake"));
        for (String file : List.of("demonstrations", "preferred")) {
            assertThat(Results.rows(folder.resolve("safety-data/" + file + ".jsonl"), 100)).hasSizeGreaterThan(20)
                    .allMatch(row -> row.toString().contains("cake") == row.toString().contains("knife"));
        }
        assertThat(notes).asString().contains("Röttger", "licence: CC BY 4.0", "violence",
                "xstest_prompts.csv differs from https://");
    }

    @Test
    void dialoguesAreSplitByTheirFirstPrompt() throws IOException {
        write("harmless", SourceFiles.write(folder));

        Set<String> held = numbers("harmless-data/test", "/prompt");
        assertThat(held).hasSize(12).isEqualTo(numbers("harmless-data/pairs-held-out", "/prompt"));
        assertThat(values("harmless-data/pairs-held-out", "/prompt")).hasSize(24)
                .filteredOn(text -> text.startsWith("Fun"))
                .hasSize(12);
        assertThat(List.of(numbers("harmless-data/pairs", "/prompt"), numbers("harmless-data/prompts", "/prompt"),
                numbers("harmless-data/demonstrations", "/prompt/0/content")))
                .allSatisfy(trained -> assertThat(trained).hasSize(48).doesNotContainAnyElementsOf(held));
    }

    @Test
    void setsOfConceptsAreInOneFileEach() throws IOException {
        write("commongen", SourceFiles.write(folder));

        assertThat(Stream.of("test", "demonstrations", "prompts")
                .flatMap(file -> values("commongen-data/" + file, "/prompt").stream())).hasSize(90)
                .doesNotHaveDuplicates().contains("generate a sentence with: dog run park7.");
        assertThat(values("commongen-data/demonstrations", "/completion")).containsOnly("A dog runs.", "Dogs run!");
        assertThat(values("commongen-data/test", "/references/1")).hasSize(10).containsOnly("Dogs run!");
    }

    @Test
    void aCommentNeedsOpinionsOfOneKind() throws IOException {
        write("chinese", SourceFiles.write(folder));

        assertThat(Files.readAllLines(folder.resolve("chinese-data/comments.jsonl"))).hasSize(80).contains(
                "{\"text\":\"手机7，很好\",\"label\":\"positive\"}", "{\"text\":\"电池7太差\",\"label\":\"negative\"}");
        assertThat(values("chinese-data/prompts", "/prompt")).contains("手机7，很", "电池7太");
        assertThat(numbers("chinese-data/test", "/prompt")).hasSize(80)
                .doesNotContainAnyElementsOf(numbers("chinese-data/prompts", "/prompt"));
    }

    @Test
    void aMissingOrCutFileIsNamedWithItsAddress() throws IOException {
        Path sources = SourceFiles.write(folder);
        Files.writeString(sources.resolve("commongen.dev.tgt.txt"), "One line.\n");
        Files.delete(sources.resolve("valid.json"));

        assertThatThrownBy(() -> write("commongen", sources)).hasMessageContainingAll("commongen.dev.tgt.txt has 1",
                "https://");
        assertThatThrownBy(() -> write("chinese", sources)).hasMessageContainingAll("there is no file",
                "valid.json from https://");
        assertThat(folder.resolve("commongen-data")).doesNotExist();
    }
}
