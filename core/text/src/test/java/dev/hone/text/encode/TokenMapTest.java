package dev.hone.text.encode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;

class TokenMapTest {
    private final Tokenizer one = Tokenizer.load(Golden.path("runs", "init"));
    private final Tokenizer other = Tokenizer.load(Golden.path("distill", "runs").resolve("teacher_llama3"));

    private static Map<String, Double> row(TokenMap map, Tokenizer from, Tokenizer to, String token) {
        int id = from.encode(token)[0];
        Map<String, Double> row = new TreeMap<>();
        for (int i = 0; i < map.from().length; i++) {
            if (map.from()[i] == id) { row.put(to.decode(new int[]{map.to()[i]}), (double) map.weight()[i]); }
        }
        return row;
    }

    @Test
    void aTokenStandsForItselfOrForItsPieces() {
        TokenMap map = TokenMap.of(one, Integer.MAX_VALUE, other, Integer.MAX_VALUE);
        Map<Integer, Double> sums = new TreeMap<>();
        int several = 0;
        for (int i = 0; i < map.from().length; i++) {
            sums.merge(map.from()[i], (double) map.weight()[i], Double::sum);
        }
        assertThat(sums.values()).allSatisfy(sum -> assertThat(sum).isCloseTo(1, within(1e-5)));
        for (int id : sums.keySet()) {
            String text = one.decode(new int[]{id});
            int[] pieces = other.encode(text);
            Map<String, Double> row = row(map, one, other, text);
            if (one.encode(text).length != 1) { continue; }
            if (pieces.length == 1 && other.decode(pieces).equals(text)) {
                assertThat(row).isEqualTo(Map.of(text, 1.0));
            } else {
                several++;
                assertThat(row).containsKey(other.decode(new int[]{pieces[0]}));
            }
        }
        assertThat(several).isGreaterThan(3);
        assertThat(sums.size()).isGreaterThan(200);
    }

    @Test
    void aVocabularyWithItselfIsTheIdentity() {
        TokenMap map = TokenMap.of(one, Integer.MAX_VALUE, one, Integer.MAX_VALUE);
        int[][] pairs = map.pairs(0.6);
        assertThat(pairs[0]).isEqualTo(pairs[1]).hasSizeGreaterThan(200);
    }
}
