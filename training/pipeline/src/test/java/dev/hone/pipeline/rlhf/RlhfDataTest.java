package dev.hone.pipeline.rlhf;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The size of the held-out part. */
class RlhfDataTest {
    @TempDir
    Path folder;

    private RlhfSettings pairs(int count, IntUnaryOperator prompt, Map<String, Object> more) throws IOException {
        Path file = Files.write(folder.resolve("given.jsonl"), IntStream.range(0, count).mapToObj(
                i -> "{'prompt': 'Say " + prompt.applyAsInt(i) + "', 'chosen': 'good " + i + "', 'rejected': 'bad'}")
                .map(row -> row.replace('\'', '"')).toList());
        Map<String, Object> values = new HashMap<>(more);
        values.putAll(Map.of("model", Golden.path("runs/init"), "preferences", List.of(file), "out", folder));
        return ConfigReader.record(RlhfSettings.class, values);
    }

    /** The numbers of held-out prompts and pairs. */
    private List<Integer> heldOut(RlhfSettings settings) {
        StageRows rows = RlhfData.write(settings, List.of(RlhfSettings.Method.GRPO), folder, _ -> {}).rows();
        return Stream.of(StageRows.PROMPTS, StageRows.PAIRS).map(StageRows::heldOut).map(rows::count).toList();
    }

    @Test
    void promptsCountUnlessThePipelineBeganWithPairsOrTheUserCountsThem() throws IOException {
        RlhfSettings settings = pairs(1180, i -> i / 10, Map.of());

        assertThat(heldOut(settings)).containsExactly(23, 230);
        assertThat(heldOut(pairs(1180, i -> i / 10, Map.of("eval_split", 50)))).containsExactly(5, 50);
    }

    @Test
    void aPromptWithMostPairsIsTrained() throws IOException {
        heldOut(pairs(60, i -> i, Map.of()));
        int drawn = Integer.parseInt(
                Files.readAllLines(folder.resolve("prompts-held-out.jsonl")).getFirst().replaceAll("\\D", ""));

        assertThat(heldOut(pairs(200, i -> i < 60 ? i : drawn, Map.of()))).containsExactly(12, 12);
    }

    @Tag("slow")
    @Test
    void largeDataGivesTheGateTwoPercent() throws IOException {
        assertThat(heldOut(pairs(26_000, i -> i, Map.of()))).containsExactly(500, 520);
    }
}
