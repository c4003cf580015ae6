package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import module java.base;
import dev.hone.eval.VersionRatings.Comparison;
import dev.hone.eval.VersionRatings.Model;
import dev.hone.eval.VersionRatings.Outcome;
import dev.hone.eval.VersionRatings.Version;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.testkit.Clone;
import dev.hone.text.annotation.AnnotationFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionRatingsTest {
    @TempDir
    Path folder;

    private Model read() { return VersionRatings.read(List.of(folder)).models().getFirst(); }

    /** One start of a recorder: a rated reply each minute, of which the given tenths are good. */
    private void serve(String instance, int from, int to, String version, int tenths, String keys) throws IOException {
        AnnotationFolder files = new AnnotationFolder(folder.resolve(instance));
        files.markRecorded();
        StringBuilder records = new StringBuilder();
        StringBuilder ratings = new StringBuilder();
        for (int minute = from; minute < to; minute++) {
            String id = version + "-" + minute;
            records.append("{'id':'%s','answers':['a'],'model':'chat','version':'%s','time':'%s','first':%b%s}\n"
                    .formatted(id, version, Instant.ofEpochSecond(60L * minute), minute == from, keys));
            ratings.append("{'item':'%s','state':'done','scores':[%d]}\n".formatted(id, minute % 10 < tenths ? 1 : 0));
        }
        append(files.records(), records.toString());
        append(files.judgements(), ratings.toString());
    }

    private static void append(Path file, String rows) throws IOException {
        Files.writeString(file, rows.replace('\'', '"'), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Test
    void eachAnswerCountsOnceByItsLatestFeedback() {
        ModelVersion version = ModelVersion.of("router", "v1");
        try (Recorder recorder = Recorder.open(folder)) {
            List<String> ids = Stream.generate(() -> recorder.recordClass(version, "text", "Aa")).limit(6).toList();
            assertThat(read().notes().getFirst()).startsWith("No answer has a rating");
            recorder.rate(ids.get(0), true);
            assertThat(read().notes().getFirst()).startsWith("All ratings are good");
            recorder.rate(ids.get(0), 0.25);
            assertThat(read().notes().getFirst()).startsWith("All ratings are bad");
            recorder.rate(ids.get(1), 0.75);
            recorder.rate(ids.get(2), 0.5);
            recorder.correct(ids.get(3), "BB");
            recorder.rate(ids.get(3), true);
            recorder.correct(ids.get(4), "Aa");
            recorder.correct(recorder.recordDeclined(version, "text", "Aa"), "BB");
        }
        assertThat(read().versions())
                .extracting(Version::replies, Version::good, Version::bad, Version::corrected, Version::declined)
                .containsExactly(tuple(7L, 2L, 2L, 3L, 1L));
    }

    @Test
    void onlyTheTimeInWhichBothServedIsCompared() throws IOException {
        serve("one", 0, 2000, "v1", 3, "");
        serve("one", 2000, 2500, "v1", 9, "");
        serve("two", 2000, 2500, "v2", 6, "");
        Comparison comparison = read().comparisons().getFirst();
        assertThat(comparison.outcome()).isEqualTo(Outcome.WORSE);
        assertThat(comparison.headline()).startsWith(
                "Worse: v2 has 60.0 % good ratings of 500, and v1 has 90.0 % good ratings of 500, while both served.");
        assertThat(comparison.warnings()).isEmpty();
        assertThat(read().versions()).map(each -> each.cells().get("good")).containsExactly("42.0 %", "60.0 %");
    }

    @Test
    void versionsThatTakeTurnsGetAWarning() throws IOException {
        serve("one", 0, 300, "v1", 5, "");
        serve("one", 300, 600, "v2", 9, "");
        serve("two", 598, 900, "v1", 5, ""); // a restart in which both run for two minutes
        serve("one", 900, 1200, "v2", 9, "");
        assertThat(read().comparisons()).singleElement().satisfies(comparison -> {
            assertThat(comparison.outcome()).isEqualTo(Outcome.BETTER);
            assertThat(comparison.warnings()).singleElement().asString().contains("did not serve at the same time");
        });
    }

    @Test
    void aCandidateIsTheNewerVersionEvenIfItRepliesFirst() throws IOException {
        serve("one", 0, 100, "v0", 5, "");
        serve("one", 100, 400, "v2", 5, ",'candidate':true");
        serve("one", 101, 401, "v1", 5, "");
        serve("one", 500, 600, "v3", 5, "");
        assertThat(read().comparisons()).extracting(Comparison::older, Comparison::newer, Comparison::together)
                .containsExactly(tuple("v0", "v1", false), tuple("v1", "v2", true), tuple("v1", "v3", false));
    }

    @Test
    void twoCallersDecideNothing() throws IOException {
        serve("one", 0, 500, "v1", 2, ",'caller':'a'");
        serve("one", 0, 500, "v2", 9, ",'caller':'b'");
        assertThat(read().comparisons().getFirst().outcome()).isEqualTo(Outcome.UNDECIDED);
    }

    @Test
    void aVersionThatDeclinesMoreGetsAWarning() throws IOException {
        serve("one", 0, 200, "v1", 5, "");
        serve("one", 0, 200, "v2", 5, ",'declined':true");
        Comparison comparison = read().comparisons().getFirst();
        assertThat(comparison.headline()).startsWith("No difference found yet: v2 has no ratings");
        assertThat(comparison.warnings()).singleElement().asString().startsWith("v2 declines 100.0 % of the texts");
    }

    @Test
    void unreadableRowsAndWrongFoldersAreNamed() throws IOException {
        assertThatThrownBy(this::read).hasMessageContaining("has no recorder.json");
        serve("one", 0, 10, "v1", 5, "");
        append(folder.resolve("one/annotations.jsonl"), "{'item':'v1-9','state':'done','scores':['great']}\nno JSON\n");
        VersionRatings ratings = VersionRatings.read(List.of(folder, folder.resolve("one")));
        assertThat(ratings.warnings()).satisfiesExactly(
                warning -> assertThat(warning).contains("annotations.jsonl, line 11 has the rating [\"great\"]"),
                warning -> assertThat(warning).contains("annotations.jsonl, line 12 is damaged"));
        assertThat(ratings.models().getFirst().versions()).extracting(Version::good, Version::bad)
                .containsExactly(tuple(5L, 5L));
    }

    @Test
    void theFolderOfAReleasedRecorderHasTheVersionUnknown() {
        Path stored = Clone.releases().resolve("0714b485/feedback");
        VersionRatings ratings = VersionRatings.read(List.of(stored));
        assertThat(ratings.warnings()).isEmpty();
        assertThat(ratings.models()).map(Model::name).containsExactly("router", "support");
        assertThat(ratings.models()).flatMap(Model::versions)
                .extracting(Version::version, Version::replies, Version::good, Version::bad)
                .containsExactly(tuple("unknown", 2L, 1L, 1L), tuple("unknown", 4L, 1L, 2L));
    }
}
