package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;

/** Values that a program gives in their natural types. */
class JavaValuesTest {
    enum Colour {
        RED,
        DARK_BLUE
    }

    record Paint(
            @Setting(doc = "A folder.")
            Optional<Path> out,
            @Setting(names = Setting.Names.DATASET, doc = "Files.")
            List<String> data,
            @Setting(others = "other_colours", doc = "Colours.")
            List<Colour> colours,
            @Setting(doc = "Colours of plug-ins.")
            List<String> otherColours,
            @Setting(value = "1", doc = "Seconds.")
            double dryTimeout,
            @Setting(value = "1", doc = "Coats.")
            int coats) {}

    @Test
    void pathsConstantsAndDurations() {
        assertThat(ConfigReader.record(Paint.class, Map.of("out", Path.of("a b"), "data", Set.of(new File("rows")),
                "colours", Colour.DARK_BLUE, "dry_timeout", Duration.ofMillis(1500), "coats", Optional.of(2))))
                .isEqualTo(new Paint(Optional.of(Path.of("a b")), List.of("rows"), List.of(Colour.DARK_BLUE), List.of(),
                        1.5, 2));
    }

    @Test
    void aDurationIsNoCount() {
        assertThatThrownBy(() -> ConfigReader.record(Paint.class, Map.of("coats", Duration.ofSeconds(2))))
                .hasMessageContaining("coats: found the duration PT2S, expected a whole number");
    }

    @Test
    void otherEntriesGoToTheirOwnKey() {
        Paint paint = ConfigReader.of(Paint.class).parse(List.of("--colours", "teal,red", "--other_colours", "pink"))
                .get(Paint.class);
        assertThat(paint.colours()).containsExactly(Colour.RED);
        assertThat(paint.otherColours()).containsExactly("teal", "pink");
        assertThat(ConfigReader.record(Paint.class, ConfigWriter.toMap(paint))).isEqualTo(paint);
    }
}
