package dev.hone.serve.board;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunCurvesTest {
    @TempDir
    private Path folder;

    private RunCurves curves() { return new RunCurves(folder.resolve("metrics.jsonl")); }

    @Test
    void readsOnlyWholeLinesAndContinuesAfterThem() throws IOException {
        RunFixtures.append(folder, RunFixtures.row(1, 3) + RunFixtures.row(2, 2).substring(0, 9));
        RunCurves curves = curves();
        curves.update();
        assertThat(curves.curve("loss").ys()).containsExactly(3);
        RunFixtures.append(folder, RunFixtures.row(2, 2).substring(9) + "no row\n" + RunFixtures.row(3, 1));
        curves.update();
        assertThat(curves.curve("loss").xs()).containsExactly(1, 2, 3);
        assertThat(curves.curve("loss").ys()).containsExactly(3, 2, 1);
    }

    /** A resumed run writes the rows after its checkpoint again, in the same file or in a new one. */
    @Test
    void aResumedRunReplacesItsLaterRows() throws IOException {
        RunFixtures.append(folder, RunFixtures.row(1, 5) + RunFixtures.row(2, 4) + RunFixtures.row(3, 3));
        RunCurves curves = curves();
        curves.update();
        RunFixtures.append(folder, RunFixtures.row(2, 1));
        curves.update();
        assertThat(curves.curve("loss").ys()).containsExactly(5, 1);
        Path other = Files.writeString(folder.resolve("new"), RunFixtures.row(1, 7));
        Files.move(other, folder.resolve("metrics.jsonl"), StandardCopyOption.REPLACE_EXISTING);
        curves.update();
        assertThat(curves.curve("loss").ys()).containsExactly(7);
    }

    @Test
    void longCurvesAreThinnedAndKeepTheirSpikes() throws IOException {
        RunFixtures.append(folder, IntStream.rangeClosed(1, 20_000)
                .mapToObj(step -> RunFixtures.row(step, step == 7777 ? 99 : step % 2)).collect(Collectors.joining()));
        RunCurves curves = curves();
        curves.update();
        Map<?, ?> loss = (Map<?, ?>) ((Map<?, ?>) curves.json().get("curves")).get("loss");
        assertThat((List<?>) Objects.requireNonNull(loss).get("x")).hasSizeLessThan(1000);
        assertThat(String.valueOf(loss.get("y"))).contains("99");
        assertThat(((List<?>) Objects.requireNonNull(loss.get("my"))).stream().map(y -> ((Number) y).doubleValue()))
                .hasSize(250).allMatch(mean -> mean >= 0.4 && mean < 2);
        assertThat(curves.json().get("key")).isEqualTo(List.of("loss"));
    }

    @Test
    void aDeletedFileIsReported() {
        assertThatThrownBy(() -> curves().update()).isInstanceOf(NoSuchFileException.class);
    }
}
