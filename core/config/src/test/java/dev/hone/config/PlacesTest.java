package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacesTest {
    private static final Map<String, List<String>> GIVEN = Map.of("", List.of("a, b"), "n", List.of("4"), "name",
            List.of("org/d"), "splits", List.of("train_x", "test_x"), "weight", List.of("1.0"));

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '"', value = {
            // text # what it makes, parted by ;
            "{name}:{splits} # org/d:train_x;org/d:test_x", "{name}:{splits~test} # org/d:test_x",
            "{name}<(share={weight!1})> # org/d", "{missing} # \"\"", "x<:{missing}> # x", "{missing|n} # 4",
            "{missing|'7'} # 7", "= {n} / {missing|'8'} # 0.5", "= {n} * 3 # 12", "= {name} * 2 # org/d * 2",
            "{?n}yes # yes", "{!n}no # \"\"", "{!missing}no # no", "{*} # a;b", "{1} # b", "{} # a, b"})
    void fills(String text, String made) {
        assertThat(String.join(";", Places.fill(text, name -> GIVEN.getOrDefault(name, List.of())))).isEqualTo(made);
    }
}
