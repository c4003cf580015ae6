package dev.hone.architecture;

import module java.base;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.verdict.Damage;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** The page of thresholds equals the constants of the verdict. {@code -Dhone.docs=write} writes it again. */
class ThresholdsPageTest {
    /** {@code {Class.FIELD.field*FACTOR}} stands for a constant of the verdict. */
    private static final Pattern CONSTANT = Pattern.compile("\\{([\\w$]+)\\.([\\w.]+)\\*([\\d.]+)}");
    private static final String PAGE = """
            # Thresholds of a verdict

            [The checks of a verdict](verdict-checks.md) use these limits.

            This page is generated from the code.

            ## Changes

            | measure | a change matters from | margin |
            |---|---|---|
            | a share | {Difference$Sizes.SHARE.least*50} points | {Difference$Sizes.SHARE.margin*50} points |
            | a loss or an error | {Difference$Sizes.LOSS.least*100} % | {Difference$Sizes.LOSS.margin*100} % |
            | a reward | {Difference$Sizes.SCORE.least*1} standard deviations | {Difference$Sizes.SCORE.margin*1} |
            | a win rate in `compare` or a blind rating | {Difference$Sizes.SHARE.least*50} points \
            | {Difference$Sizes.SHARE.margin*50} points |
            | a text metric | {Difference$Sizes.SCORE.least*25} % | {Difference$Sizes.SCORE.margin*25} % |

            For a share above 50 %, both limits shrink with the errors that remain. From 90 % right answers,
            {Difference$Sizes.SHARE.least*10} points matter.

            ## Damage

            | damage | it counts if |
            |---|---|
            | forgetting | Over {VerdictRules.FORGOTTEN*100} % of the general answers are lost, and at least two. |
            | collapse | One of these shares has risen significantly, by {Collapse.RISE*100} points, and reaches its limit: |
            | | answers that repeat themselves, {Collapse$Sign.REPETITION.limit*100} % |
            | | answers that never end, {Collapse$Sign.TRUNCATED.limit*100} % |
            | | empty answers, {Collapse$Sign.EMPTY.limit*100} % |
            | | text that recurs across answers, {Collapse$Sign.UNIFORM.limit*100} % |
            | | equal answers, {Collapse$Sign.SAME.limit*100} % |
            | length, in `compare` | {Damage.UNUSUAL_LENGTHS*100} % of the answers are far longer or shorter than the \
            preferred ones, unless raters favour that. |
            | everyday | Refusals of the everyday requests rose by over {GeneralQuestions$Everyday.MORE*100} points, and by \
            at least two requests. |
            | drift | The word overlap with the held-out preferred answers falls by half, and by \
            {Closeness.OVERLAP_FALL*100} points. The fall must be significant. |
            | | The [fit](verdict-checks.md#damage) falls significantly, and by {Closeness.FIT_FALL*100} points. |
            | shortcut | Its share is significantly above that of the preferred answers, by \
            {AnswerRange.LARGE_EXCESS*100} points. It has also risen by {Damage.RISE*100} points, or \
            reaches {Damage.NEARLY_ALWAYS*100} %. |
            """;

    @Test
    void thePageIsNotStale() throws IOException {
        SettingsPageTest.compare("docs/thresholds.md", CONSTANT.matcher(PAGE).replaceAll(ThresholdsPageTest::figure));
    }

    private static String figure(MatchResult constant) {
        Class<?> type = Stream.of(Damage.class, AnswerRange.class)
                .flatMap(near -> ReflectionSupport.tryToLoadClass(near.getPackageName() + "." + constant.group(1))
                        .toOptional().stream())
                .findFirst().orElseThrow();
        Object value = null;
        for (String name : Pattern.compile("\\.").splitAsStream(constant.group(2)).toList()) {
            value = ReflectionSupport.tryToReadFieldValue(
                    ReflectionSupport.findFields(type, field -> field.getName().equals(name),
                            HierarchyTraversalMode.TOP_DOWN).getFirst(),
                    value)
                    .getOrThrow(IllegalStateException::new);
            type = value.getClass();
        }
        return new BigDecimal(String.valueOf(value)).multiply(new BigDecimal(constant.group(3))).stripTrailingZeros()
                .toPlainString();
    }
}
