package dev.hone.pipeline.teach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DraftTest {
    private final Map<String, Set<String>> shared = new HashMap<>();

    /** A reply must apologise, name the product, ask for the number, and offer no refund. */
    private Draft draft(String product) {
        return new Draft("My " + product + " broke.",
                texts -> texts.stream().mapToDouble(text -> text.contains("refund")
                        ? -1
                        : Stream.of("Sorry", product, "number?").filter(text::contains).count() / 3.0).toArray(),
                shared);
    }

    @Test
    void aSampleLosesOnlyTheEndThatBreaksAGuideline() {
        String good = "Sorry about the lamp. What is your number? We will call you.";
        assertThat(draft("lamp").add(good)).isEqualTo(good);
        assertThat(draft("lamp").add(good + " You get a refund. Bye.")).isEqualTo(good);
        assertThat(Draft.finished(good + " And then we")).isEqualTo(good);
        assertThat(Draft.finished("And then we")).isEmpty();
    }

    @Test
    void wholeSentencesOfSeveralSamplesMakeOneReply() {
        Draft lamp = draft("lamp");
        lamp.add("Sorry about the lamp. Buy a new one.");
        assertThat(lamp.add("Hello. Could you please tell us your number? What is your number? No refund."))
                .isEqualTo("Sorry about the lamp. What is your number?");
    }

    @Test
    void anotherPromptGetsOnlySentencesThatAreNotAboutTheFirstOne() {
        for (String question : List.of("What is the lamp's number?", "What is your number?")) {
            shared.clear();
            Draft lamp = draft("lamp");
            lamp.add("Sorry about the lamp.");
            lamp.add("Hello. " + question);
            assertThat(draft("rug").add("Sorry about the rug."))
                    .isEqualTo("Sorry about the rug." + (question.contains("lamp") ? "" : " " + question));
        }
    }
}
