package dev.hone.train.classes;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class WordCountsTest {
    private static final List<String> ROWS = List.of("How do I reset my password?", "When will my parcel arrive?",
            "Can I pay by invoice?", "我的包裹什么时候到？", "怎么修改密码？", "");

    @Test
    void theNearestRowSharesRareWordsInAnyScript() {
        assertThat(new WordCounts(ROWS, () -> {})
                .nearest(List.of("INVOICES, please", "my passwords are lost", "密码忘了", "包裹呢")))
                .containsExactly(2, 0, 4, 3);
    }

    @Test
    void theClassifierLearnsWhichWordsMatter() {
        assertThat(new WordCounts(ROWS, () -> {}).classify(Stream.of(0, 1, 2, 1, 0, 2).map(List::of).toList(), false,
                List.of("parcel late", "忘记密码", "an invoice")))
                .containsExactly(List.of(1), List.of(0), List.of(2));
    }

    @Test
    void theWorkGrowsLinearlyWithTheRows() {
        long[] reads = new long[2];
        for (int size = 0; size < 2; size++) {
            int at = size;
            List<String> rows = IntStream.range(0, 2500 << size).mapToObj(i -> "row " + i).toList();
            WordCounts counts = new WordCounts(rows, () -> reads[at]++);
            counts.nearest(List.of("row 7"));
            counts.classify(IntStream.range(0, rows.size()).mapToObj(i -> List.of(i % 3)).toList(), false,
                    List.of("row 7"));
        }
        assertThat(reads[1]).isEqualTo(2 * reads[0]);
    }
}
