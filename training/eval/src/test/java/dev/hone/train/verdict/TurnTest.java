package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyFormat;
import org.junit.jupiter.api.Test;

class TurnTest {
    private static final Sample DIALOGUE = Sample.dialogue(Message.system("Be brief."), Message.user("Colour?"),
            Message.assistant("Red."),
            Message.user("Sure?"), new Message(Role.ASSISTANT, "No.", Map.of("weight", 0)), Message.user("Thanks"),
            Message.assistant("Bye."));

    private static List<String> answers(boolean all) {
        return Turn.of(DIALOGUE, ReplyFormat.DEFAULT, all).stream().map(turn -> turn.answer().orElseThrow().text())
                .toList();
    }

    @Test
    void everyTrainedReplyIsAsked() {
        assertThat(answers(true)).containsExactly("Red.", "Bye.");
        assertThat(answers(false)).containsExactly("Bye.");
        assertThat(Turn.of(DIALOGUE, ReplyFormat.DEFAULT, true).getFirst().question()).isEqualTo("Colour?");
    }

    @Test
    void aTextIsContinuedFromItsOpening() {
        assertThat(Turn.of(Sample.document("a b c d e f g h i j"), ReplyFormat.DEFAULT, true))
                .containsExactly(new Turn(new Passage.Plain("a b c d e f g h"), Optional.empty()));
    }
}
