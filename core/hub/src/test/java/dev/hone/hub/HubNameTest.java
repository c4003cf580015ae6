package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HubNameTest {
    @ParameterizedTest
    @CsvSource({"gpt2, gpt2, main, ''", "org/name, org/name, main, ''", "org/name@v1.0, org/name, v1.0, ''",
            "org/name@refs/pr/3, org/name, refs/pr/3, ''", "org/name:test, org/name, main, test",
            "org/name@a1b2:main/test, org/name, a1b2, main/test"})
    void names(String text, String repository, String revision, String part) {
        assertThat(HubName.of(text)).contains(new HubName(repository, revision, part));
        assertThat(HubName.of(text).orElseThrow()).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "/org/name", "./name", "a/b/c", "org/..", "org/a..b", "org/a--b", "~/name",
            "runs/first/model", "data/train.jsonl", "rows.jsonl.gz", "data/*.parquet", "org/name@", "org/name@../x",
            "a b",
            "C:\\models", "org/name@-x"})
    void otherTexts(String text) { assertThat(HubName.of(text)).isEmpty(); }
}
