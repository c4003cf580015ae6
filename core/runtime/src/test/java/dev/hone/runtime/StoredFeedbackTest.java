package dev.hone.runtime;

import static dev.hone.runtime.RecorderTest.rows;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;
import dev.hone.text.data.file.FeedbackForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredFeedbackTest {
    @Test
    void theFolderOfAReleasedRecorderGivesItsRowsAndTakesMoreFeedback(@TempDir Path folder) throws IOException {
        Path stored = Clone.releases().resolve("0714b485/feedback");
        for (String file : List.of("recorder.json", "records.jsonl", "annotations.jsonl")) {
            Files.write(folder.resolve(file), Files.readAllBytes(stored.resolve(file)));
        }
        String replies = folder + "#replies";
        assertThat(rows(replies, FeedbackForm.RECORDS)).hasSize(4);
        assertThat(rows(replies, FeedbackForm.REPLY_JUDGEMENTS)).map(row -> row.substring(row.indexOf('|') + 1))
                .containsExactly("Paris|true", "Madrid|false", "Madrid|true", "Rome|false");
        assertThat(rows(folder + "#classes", FeedbackForm.DEMONSTRATIONS)).containsExactly("I paid twice!|billing",
                "My parcel is late.|shipping");

        try (Recorder recorder = Recorder.open(folder)) {
            assertThat(recorder.rate("77797337-f109-4d96-9007-5e85cc697bf6", true)).isTrue();
        }
        assertThat(rows(replies, FeedbackForm.DEMONSTRATIONS)).hasSize(3).last().asString().endsWith("Tokyo");
    }
}
