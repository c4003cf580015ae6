package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class RowListTest {
    private record Row(String text, long number, int[] ids, float[] weights, Optional<Row> inner, Map<String, ?> extras,
            Path file, DayOfWeek day) {}

    private static Row row(int index) {
        Map<String, Object> extras = new LinkedHashMap<>();
        extras.put("z", Arrays.asList(1, null, 2.5, true, new BigDecimal("1.50")));
        extras.put("a", Map.of());
        return new Row(List.of("", "Größe", "日本語 \uD83D", "long ".repeat(3000)).get(index % 4), index,
                IntStream.range(0, index % 7).toArray(), new float[]{index, -0f},
                index % 5 == 1 ? Optional.of(row(index - 1)) : Optional.empty(), extras, Path.of("rows"),
                DayOfWeek.of(1 + index % 7));
    }

    @Test
    void rowsInAFileComeBackInAnyOrderWhileTheListGrows() {
        RowList<Row> rows = new RowList<>(0);
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            rows.add(row(i));
            int earlier = random.nextInt(i + 1);
            assertThat(rows.get(earlier)).usingRecursiveComparison().withEqualsForType(Path::equals, Path.class)
                    .isEqualTo(row(earlier));
        }
        assertThat(rows.get(5)).isNotSameAs(rows.get(5));
        assertThat(rows.get(5).extras().keySet()).containsExactly("z", "a");
        assertThat(rows.parallelStream().map(Row::number)).isEqualTo(LongStream.range(0, 300).boxed().toList());
    }

    @Test
    void derivedListsAreTheSameInTheHeapAndInAFile() {
        for (RowList<Integer> rows : List.of(new RowList<Integer>(0), new RowList<Integer>())) {
            IntStream.range(0, 20_000).forEach(rows::add);
            List<Integer> copy = RowList.copyOf(rows);
            rows.add(-1);
            assertThat(copy).isEqualTo(IntStream.range(0, 20_000).boxed().toList());
            assertThat(RowList.part(RowList.map(copy, row -> -row), new int[]{19_999, 3})).containsExactly(-19_999, -3);
        }
    }
}
