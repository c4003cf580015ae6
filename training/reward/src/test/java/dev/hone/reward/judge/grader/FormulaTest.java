package dev.hone.reward.judge.grader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormulaTest {
    private static final Map<String, Double> VALUES = Map.of("right", 1.0, "short_1", 0.25, "min", 7.0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.8 * right + 0.2 * short_1       | 0.85
            1 - 2 - 3                         | -4
            8 / 2 / 2                         | 2
            2 ^ 3 ^ 2                         | 512
            -2 ^ 2                            | -4
            2 ^ -1                            | 0.5
            --1                               | 1
            min(right, short_1, .5) * 4       | 1
            max(right, 3) + abs(-2)           | 5
            floor(1.9) + ceil(0.1)            | 2
            exp(0) + sqrt(9) + log(exp(2))    | 6
            (1 + 1) * 1e2                     | 200
            min + min(1, 2)                   | 8""")
    void computes(String text, double value) {
        assertThat(new Formula(text, VALUES.keySet()).of(VALUES)).isCloseTo(value, within(1e-12));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                          | found the end, expected a number or a name
            right +                     | found the end, expected a number or a name
            wrong                       | there is no grader called 'wrong', expected one of [min, right, short_1]
            right right                 | found 'r', expected an operator or the end
            (right                      | a bracket is not closed
            sqrt(1, 2)                  | sqrt has 2 arguments, expected one
            exec(1)                     | there is no function 'exec'
            right; 1                    | found ';'
            right.class                 | found '.'
            1.2.3                       | found '.'""")
    void refusesWhatIsNoFormula(String text, String words) {
        assertThatThrownBy(() -> new Formula(text, VALUES.keySet())).isInstanceOf(GraderException.class)
                .hasMessageStartingWith("calculate_output cannot be read at character").hasMessageContaining(words);
    }

    @Test
    void lengthAndDepthAreBounded() {
        for (String text : List.of("(".repeat(60) + "1", "2^".repeat(60) + "1", "1+".repeat(1500) + "1")) {
            assertThatThrownBy(() -> new Formula(text, Set.of())).isInstanceOf(GraderException.class)
                    .hasMessageContaining("than");
        }
    }
}
