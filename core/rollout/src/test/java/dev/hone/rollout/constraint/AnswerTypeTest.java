package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;

class AnswerTypeTest {
    enum Size {
        SMALL, LARGE {
            @Override public String toString() { return "big"; }
        }
    }

    sealed interface Call {}

    record Trip(int seats, Optional<String> from, Optional<String> to) implements Call {}

    record Search(String type) implements Call {}

    record Stop() implements Call {}

    record Everything(String text, long count, double share, BigDecimal price, boolean open, Set<Size> sizes,
            Map<Size, Short> stock, List<Call> calls, LocalDate day, LocalTime time, LocalDateTime due, Instant seen,
            UUID id) {}

    private static boolean allows(Class<?> type, String text) {
        return new Automaton(JsonSchema.grammar(AnswerType.of(type).schema())).matches(text);
    }

    @Test
    void theTextFitsTheGrammarAndGivesTheValueBack() {
        Everything value = new Everything("\"é\"\n😀", -5, 1e-7, new BigDecimal("19.90"), true, Set.of(Size.values()),
                Map.of(Size.LARGE, (short) 3), List.of(new Stop(), new Search("Trip")), LocalDate.of(2024, 2, 29),
                LocalTime.NOON, LocalDateTime.of(2025, 1, 2, 3, 4, 5), Instant.EPOCH, new UUID(1, 2));
        String text = AnswerType.of(Everything.class).text("", value);
        assertThat(allows(Everything.class, text)).as(text).isTrue();
        assertThat(AnswerType.of(Everything.class).parse(text)).isEqualTo(value);
        assertThat(AnswerType.ofValue(Size.LARGE).text("", Size.LARGE)).isEqualTo("LARGE");
    }

    @Test
    void optionalStringsFollowThePromptAndAppearOnce() {
        Trip trip = new Trip(2, Optional.of("Ulm"), Optional.of("Rome"));
        String text = AnswerType.ofValue(trip).text("Ulmer goes to Rome from Ulm", trip);
        assertThat(text).isEqualTo("{\"type\":\"Trip\",\"seats\":2,\"to\":\"Rome\",\"from\":\"Ulm\"}");
        assertThat(AnswerType.ofValue(trip).type()).isEqualTo(Call.class);
        assertThat(allows(Call.class, text)).isTrue();
        assertThat(allows(Call.class, text.replace("from", "to"))).isFalse();
        for (String wrong : List.of(text.replace("\"seats\":2,", ""), text.replace("2", "2147483648"),
                text.replace("from", "via"), text.replace("Trip", "Walk"), text + "}", "")) {
            assertThat(allows(Call.class, wrong)).as(wrong).isFalse();
            assertThatThrownBy(() -> AnswerType.of(Call.class).parse(wrong)).isInstanceOf(DataException.class);
        }
    }

    @Test
    void namesEveryComponentThatCannotBeDescribed() {
        record Bad<T>(Object any, T generic, List<?> open, Map<Integer, String> keys, Runnable task, Object[] array) {}
        record Chain(Optional<Chain> next) {}
        assertThatThrownBy(() -> AnswerType.of(Bad.class)).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("Bad.any", "Bad.generic", "Bad.open", "Bad.keys", "Bad.task", "Bad.array");
        assertThatThrownBy(() -> AnswerType.of(Chain.class)).hasMessageContainingAll("Chain.next", "cycles");
        assertThatThrownBy(() -> AnswerType.of(Call.class).text("", new Search(null)))
                .hasMessageContaining("Search.type is null");
    }
}
