package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredManifestTest {
    @TempDir
    Path run;

    private StoredManifest read(String json) throws IOException {
        Files.writeString(run.resolve(StoredManifest.FILE), json);
        return StoredManifest.read(run);
    }

    @Test
    void aManifestDescribesItsRun() throws IOException {
        StoredManifest manifest = read("""
                {"command": ["grpo", "--beta", "0.1"], "started": "2026-01-02T03:04:05Z", "versions": {"hone": "0"},
                 "configuration": {"num_mini_batches": 2, "beta": 0.1, "data": ["a.jsonl"], "adapter": null},
                 "data": [{"path": "a.jsonl", "sha256": "ab"}]}""");
        assertThat(manifest.isOfRun()).isTrue();
        assertThat(manifest.method()).contains("grpo");
        assertThat(manifest.settings())
                .isEqualTo(Map.of("num_mini_batches", 2, "beta", 0.1, "data", List.of("a.jsonl")));
        assertThat(manifest.text("num_mini_batches")).isEqualTo("2");
        assertThat(manifest.origins()).isEmpty();
        assertThat(manifest.hasEnded()).isFalse();
        assertThat(manifest.started()).contains(Instant.parse("2026-01-02T03:04:05Z"));
        assertThat(manifest.digests()).isEqualTo(Map.of("a.jsonl", "ab"));
    }

    @Test
    void onlyTheSingleValueOfAFlagHasASetting() throws IOException {
        assertThat(read("""
                {"command": ["sft", "--data", "org/a", "org/b", "--eval-data", "org/c", "--resume"],
                 "configuration": {"data": ["a", "b"], "eval_data": ["c"]}}""").settingsByWord())
                .isEqualTo(Map.of("org/c", List.of("c")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"command\": [", "[1]", "{\"name\": \"an app\", \"started\": \"today\"}"})
    void aDamagedOrForeignFileDescribesNoRun(String json) throws IOException {
        StoredManifest manifest = read(json);
        assertThat(manifest.isOfRun()).isFalse();
        assertThat(manifest.settings()).isEmpty();
        assertThat(manifest.method()).isEmpty();
        assertThat(manifest.started()).isEmpty();
    }
}
