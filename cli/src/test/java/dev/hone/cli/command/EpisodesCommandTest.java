package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class EpisodesCommandTest {
    private static final String WITH_CALLS = "{% for m in messages %}{{ m.content }}{% for c in m.tool_calls or [] %}"
            + "{{ c.function.name }}{% endfor %}<|im_end|>{% endfor %}";

    @TempDir
    Path folder;

    private Cli play(String reward, String... more) throws IOException {
        Path environment = Files.writeString(folder.resolve("Talk.java"), """
                class Talk {
                    @Tool("Adds") int add(int number) { return number; }
                    @Reward double length(String reply) { return %s; }
                }
                """.formatted(reward));
        Path data = Files.writeString(folder.resolve("tasks.jsonl"), "{\"prompt\": \"One\"}\n{\"prompt\": \"Two\"}\n");
        String template = List.of(more).contains("--chat_template") ? "" : "--chat_template=chatml";
        return Cli.model("episodes",
                Stream.concat(Stream.concat(Stream.of("--environment", environment.toString(), "--data",
                        data.toString(), "--stop", String.join(",", "abcdefghijklmnopqrstuvwxyz".split("")),
                        "--num_return_sequences", "3",
                        "--out", folder.resolve("good.jsonl").toString()), Stream.of(more)),
                        Stream.of(template)).filter(word -> !word.isEmpty()).toArray(String[]::new));
    }

    @Test
    void differentEpisodesBecomeRows() throws IOException {
        Cli played = play("1");
        assertThat(played.code()).as(played.err()).isZero();
        assertThat(played.out()).contains("of 6 episodes, mean reward 1.000, 0.0 tool calls per episode");
        List<JsonNode> rows = Files.readAllLines(folder.resolve("good.jsonl")).stream()
                .map(JsonMapper.shared()::readTree).toList();
        assertThat(rows).hasSizeBetween(3, 6).doesNotHaveDuplicates()
                .allMatch(row -> row.path("messages").size() == 2 && row.path("tools").isMissingNode());
        assertThat(play("1", "--chat_template", WITH_CALLS).code()).isZero();
        assertThat(Files.readString(folder.resolve("good.jsonl"))).contains("\"tools\":[{");
    }

    @Test
    void equalEpisodesAreKeptOnce() throws IOException {
        assertThat(play("1", "--temperature", "0").out()).contains("kept 1 of 6 episodes")
                .contains("2 duplicates left out");
    }

    @Test
    void cutEpisodesAreLeftOut() throws IOException {
        assertThat(play("1", "--max_new_tokens", "1").out()).contains("truncated by max_new_tokens left out");
    }

    @Test
    void adviceWithoutGoodEpisodes() throws IOException {
        assertThat(play("0").err()).contains("the model called no tool");
    }
}
