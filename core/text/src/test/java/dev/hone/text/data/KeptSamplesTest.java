package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class KeptSamplesTest {
    private static KeptSamples of(int samples, long most) {
        KeptSamples kept = new KeptSamples(most);
        for (int i = 0; i < samples; i++) { kept.add(Sample.document(String.format(Locale.ROOT, "%09d ", i))); }
        return kept;
    }

    @Test
    void moreTextThanWantedIsThinnedEvenly() {
        assertThat(of(100, 1000).all()).hasSize(100);
        assertThat(of(100, 1000).warning()).isEmpty();
        KeptSamples few = of(1000, 1000);
        assertThat(few.all()).hasSize(63).first().isEqualTo(Sample.document("000000000 "));
        assertThat(few.all()).last().isEqualTo(Sample.document("000000992 "));
        assertThat(few.warning().orElseThrow()).contains("1,000 samples", "every 16th sample");
        assertThat(of(3, 5).all()).hasSize(1);
    }
}
