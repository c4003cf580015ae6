package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.Guideline;
import dev.hone.reward.guideline.Ruling;
import dev.hone.text.Message;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.ReportPage;
import dev.hone.train.verdict.CheckResult.Effect;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuidelineTableTest {
    private static final Guideline SOFT = new Guideline("Be brief.", "");
    private static final Guideline HARD = new Guideline("Never offer a <b>refund</b>.", "");

    /** The first of 100 answers keep each guideline. */
    private static List<Assessment> answers(int soft, int hard) {
        return IntStream.range(0, 100)
                .mapToObj(i -> new Assessment(List.of(ruling(SOFT, i < soft), ruling(HARD, i < hard)))).toList();
    }

    private static Ruling ruling(Guideline guideline, boolean kept) {
        return new Ruling(guideline, kept ? Ruling.State.KEPT : Ruling.State.BROKEN, "<script>a reason</script>", true);
    }

    private static GuidelineTable table(List<Assessment> before, List<Assessment> after) {
        return new GuidelineTable(
                IntStream.range(0, 100)
                        .mapToObj(
                                i -> Measurement.Reply.of(i, dev.hone.text.data.Sample.dialogue(Message.user("Q" + i)),
                                        "Q" + i, RewardInput.text("Q" + i, "A" + i, Map.of())))
                        .toList(),
                before, after);
    }

    @Test
    void aHardGuidelineThatGetsClearlyWorseIsHarmAlthoughAllTogetherRise() {
        assertThat(table(answers(10, 100), answers(100, 80)).checks().filter(each -> each.effect() == Effect.HARM))
                .hasSize(1);
        assertThat(table(answers(10, 100), answers(100, 99)).checks()).noneMatch(each -> each.effect() == Effect.HARM);
        assertThat(table(answers(100, 10), answers(80, 100)).checks()).hasSize(2)
                .noneMatch(each -> each.effect() == Effect.HARM);
    }

    @Test
    void aRaterThatFindsNoFaultIsDoubted() {
        assertThat(table(answers(100, 100), answers(100, 100)).checks())
                .anyMatch(each -> each.toString().contains("hone audit"));
    }

    @Test
    void theReportHasEachGuidelineAndTheWorstAnswersAsText() {
        GuidelineReport report = table(answers(10, 100), answers(50, 98)).report();
        assertThat(report.lines()).hasSize(4).last().asString()
                .matches("10 % \\(6 to 17\\) +50 % \\(40 to 60\\) +All guidelines together");
        assertThat(report.worst().subList(0, 3)).extracting(ReportPage.Answers::prompt).containsExactly("Q98", "Q99",
                "Q50");
        assertThat(report.addTo(new ReportPage("Run", "")).html()).contains("&lt;script&gt;a reason", "&lt;b&gt;refund")
                .doesNotContain("<script>a");
    }
}
