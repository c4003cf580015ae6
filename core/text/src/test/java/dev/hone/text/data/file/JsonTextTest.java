package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

class JsonTextTest {
    private static String problem(String json) {
        return JsonText.problem(catchThrowableOfType(JacksonException.class, () -> JsonText.MAPPER.readTree(json)));
    }

    @Test
    void limitsAreNamedInPlainWords() {
        assertThat(problem("[".repeat(600)))
                .isEqualTo("JSON with more than 500 levels of lists and objects: flatten them");
        assertThat(problem("1".repeat(2000))).isEqualTo("JSON with a number of more than 1000 characters: shorten it");
        assertThat(problem("{\"" + "a".repeat(60_000) + "\": 1}"))
                .isEqualTo("JSON with a key of more than 50000 characters: shorten it");
    }
}
