package bot;

import dev.hone.junit.ModelGate;
import org.junit.jupiter.api.Test;

class SupportBotTest {
    /** The bot must route most of the held-out messages itself, and must rarely choose the wrong team. */
    @Test
    @ModelGate(model = "support-bot", questions = "src/test/model/messages.csv",
            minScore = {"answered_share=0.7", "answered_accuracy=0.9"})
    void namesTheRightTeam() {}
}
