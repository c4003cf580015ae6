package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.DataSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MixtureTest {
    private static final int LARGE = 100;
    private static final int SMALL = 10;

    @TempDir
    Path folder;

    @BeforeEach
    void files() throws IOException {
        Files.write(folder.resolve("large.jsonl"), rows("large", LARGE));
        Files.write(folder.resolve("small.jsonl"), rows("small", SMALL));
    }

    private static List<String> rows(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> "{\"text\": \"%s %d\", \"worth\": %d, \"none\": 0}"
                .formatted(name, i, i % 4)).toList();
    }

    private DataSettings settings(String... entries) {
        return ConfigReader.record(DataSettings.class,
                Map.of("data", Arrays.stream(entries).map(entry -> folder + "/" + entry).toList()));
    }

    private Optional<Mixture> mixture(String... entries) {
        DataSettings data = settings(entries);
        return Mixture.of(data.parts(),
                DatasetReader.read(data.inputs(), ReadOptions.defaults().withFields(data.fields())).samples());
    }

    /** How often each row comes in an epoch: those of the large file first. */
    private static int[] times(Mixture mixture, long seed, long epoch) {
        int[] times = new int[LARGE + SMALL];
        for (int row : mixture.rows(true, seed, epoch)) { times[row]++; }
        return times;
    }

    private static int sum(int[] times, int from, int to) { return Arrays.stream(times, from, to).sum(); }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"(share=0.2) | | 20 | 10", "(size=30) | (share=3) | 30 | 30",
            "(share=0.5, size=7) | (size=1000) | 7 | 10", "(weight=3) | (weight=1) | 30 | 10",
            "(weight=1,size=4) | (weight=2) | 4 | 8", "(share=0.001) | | 1 | 10",
            "(weight=0.7) | (weight=0.3,share=2) | 46 | 20"})
    void anEpochHasExactlyWhatIsSaid(String large, String small, int ofLarge, int ofSmall) {
        Mixture mixture = mixture("large.jsonl" + large, "small.jsonl" + Objects.requireNonNullElse(small, ""))
                .orElseThrow();
        assertThat(mixture.size()).isEqualTo(ofLarge + ofSmall);
        for (long epoch = 0; epoch < 20; epoch++) {
            int[] times = times(mixture, 42, epoch);
            assertThat(sum(times, 0, LARGE)).isEqualTo(ofLarge);
            assertThat(sum(times, LARGE, times.length)).isEqualTo(ofSmall);
            int most = Math.ceilDiv(ofSmall, SMALL);
            assertThat(Arrays.stream(times)).allMatch(count -> count <= Math.max(1, most));
            assertThat(Arrays.stream(times, LARGE, times.length)).allMatch(count -> count >= ofSmall / SMALL);
        }
        assertThat(mixture.toString()).contains("large.jsonl " + ofLarge + " of 100 rows");
    }

    @Test
    void eachEpochIsDrawnAnewAndAlwaysTheSame() {
        Mixture mixture = mixture("large.jsonl(share=0.5)").orElseThrow();
        int[] third = mixture.rows(true, 1, 3);
        assertThat(mixture.rows(true, 1, 2)).isNotEqualTo(third);
        assertThat(mixture("large.jsonl(share=0.5)").orElseThrow().rows(true, 1, 3)).isEqualTo(third);
        assertThat(mixture.rows(true, 2, 3)).isNotEqualTo(third);
        assertThat(mixture.rows(false, 1, 3)).isSorted().isEqualTo(Arrays.stream(third).sorted().toArray());
        int[] seen = new int[LARGE + SMALL];
        for (long epoch = 0; epoch < 200; epoch++) {
            int[] times = times(mixture, 5, epoch);
            for (int i = 0; i < times.length; i++) { seen[i] += times[i]; }
        }
        assertThat(Arrays.stream(seen, 0, LARGE)).allMatch(count -> count > 65 && count < 135); // 5 standard deviations
    }

    @Test
    void aSetOfWhichOnlyRowsAreLeftThatNeverComeIsLeftOut() {
        Mixture mixture = mixture("large.jsonl(priority=worth)", "small.jsonl").orElseThrow()
                .only(row -> row >= LARGE || row % 4 == 0);
        assertThat(IntStream.of(mixture.rows(true, 42, 0)).boxed().toList()).hasSize(mixture.size()).hasSize(SMALL)
                .allMatch(row -> row >= LARGE);
    }

    @Test
    void rowsComeAsOftenAsTheirPriority() {
        Mixture mixture = mixture("large.jsonl(priority=worth)").orElseThrow(); // priorities 0, 1, 2, 3: 1.5 on average
        double[] seen = new double[4];
        for (long epoch = 0; epoch < 100; epoch++) {
            int[] times = times(mixture, 42, epoch);
            assertThat(sum(times, 0, LARGE)).isEqualTo(LARGE);
            for (int i = 0; i < LARGE; i++) {
                assertThat(times[i]).isBetween((int) Math.floor(i % 4 / 1.5), (int) Math.ceil(i % 4 / 1.5));
                seen[i % 4] += times[i] / (25.0 * 100);
            }
        }
        for (int worth = 0; worth < 4; worth++) { assertThat(seen[worth]).isCloseTo(worth / 1.5, within(0.05)); }
        assertThat(times(mixture("large.jsonl(priority=worth, priority_scale=0)").orElseThrow(), 1, 1))
                .isEqualTo(times(mixture("large.jsonl(share=1, size=100)").orElseThrow(), 1, 1));
    }

    @Test
    void packedRowsAreDrawnOnce() {
        DataSettings data = ConfigReader.record(DataSettings.class,
                Map.of("data", folder + "/large.jsonl(size=3)", "packing", true, "max_length", 256));
        TrainingData read = TrainingData.demonstrations(Golden.path("runs", "init"), data, SampleOrder.Reads.ALL);
        assertThat(read.training().size()).isEqualTo(LARGE);
        int longest = read.training().examples().stream().mapToInt(row -> row.packed().tokens()).max().orElseThrow();
        assertThat(read.units(data).stream().mapToInt(bin -> bin.packed().tokens()).sum()).isPositive()
                .isLessThanOrEqualTo(3 * longest);
    }

    @Test
    void nothingSaidIsNoMixture() {
        assertThat(mixture("large.jsonl", "small.jsonl(share=1)")).isEmpty();
        assertThat(settings("large (1).jsonl").inputs()).containsExactly(folder + "/large (1).jsonl");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"(share=0) | share = \"0\" for | a number above 0",
            "(weight=-1) | weight = \"-1\" for | a number above 0", "(shared=1) | shared = an unknown key | share?",
            "(size=many) | size = \"many\" | a whole number", "(weight=2) | a weight for 1 of 2 data sets | or none",
            "(priority_scale=2) | priority_scale = 2 | priority=COLUMN"})
    void mistakesNameTheSet(String said, String found, String advice) {
        assertThatThrownBy(() -> settings("large.jsonl" + said, "small.jsonl")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("data: found", found, advice);
    }

    @Test
    void dataThatCannotBeDrawnIsRefused() {
        assertThatThrownBy(() -> mixture("large.jsonl(priority=colour)")).isInstanceOf(DataException.class)
                .hasMessageContainingAll("large.jsonl, line 1: found nothing in the column colour", "at least 0");
        assertThatThrownBy(() -> mixture("large.jsonl(priority=none)")).hasMessageContaining("never sampled");
        assertThatThrownBy(() -> mixture("large.jsonl(size=2)", "large.jsonl")).hasMessageContaining("has no row");
    }
}
