package bot;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.hone.eval.Evaluation;
import dev.hone.junit.ModelGate;
import org.junit.jupiter.api.Test;

class SupportBotTest {
    /** The accuracy includes declined messages, so the test also checks that few of them need a person. */
    @Test
    @ModelGate(model = "support-bot", questions = "src/test/model/messages.csv", minScore = "accuracy=0.8")
    void namesTheRightTeam(Evaluation.Result result) {
        assertTrue(result.after().get("answered_share") >= 0.7, "the bot declines more than 30 % of the messages");
    }
}
