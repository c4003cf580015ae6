package bot;

import dev.hone.junit.ModelGate;
import org.junit.jupiter.api.Test;

class SupportBotTest {
    /** The build fails if fewer than 70 % of the 50 held-out questions are answered right. */
    @Test
    @ModelGate(model = "support-bot", questions = "src/test/model/questions.jsonl", reward = "exact_match",
            minScore = "exact_match=0.7", settings = "max_completion_length=8")
    void namesTheRightTeam() {}
}
