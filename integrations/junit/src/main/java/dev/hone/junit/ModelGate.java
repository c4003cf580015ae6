package dev.hone.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that asks a model questions, and fails if a score is below its limit. If it passes, it prints the scores. The
 * test may take the {@link dev.hone.eval.Evaluation.Result} as a parameter, to look at single answers.
 *
 * <pre>{@code
 * @Test
 * @ModelGate(model = "assistant", questions = "src/test/model/questions.jsonl", reward = "exact_match",
 *         minScore = "exact_match=0.8")
 * void answersHeldOutQuestions(Evaluation.Result result) {}
 * }</pre>
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ModelGateExtension.class)
public @interface ModelGate {
    /** A folder, a name on the hub, or the name of a model that the Maven plugin has packed. */
    String model();

    /** A file with questions and expected answers; for a classifier, with texts and their labels. */
    String questions();

    /** Checks of each answer, by the names of {@code hone evaluate --reward}. */
    String[] reward() default {};

    /** A Markdown file with guidelines. The score {@code guidelines} is the share of answers that keep all. */
    String guidelines() default "";

    /** Further guidelines, which the rater checks. */
    String[] guideline() default {};

    /** The chat model that checks the guidelines: a URL, or {@code judge(url=…)}. */
    String rater() default "";

    /** Smallest scores, such as {@code exact_match=0.8}. */
    String[] minScore() default {};

    /** Folder of an earlier evaluation: the test fails if a score is worse by more than chance. */
    String earlier() default "";

    /** Other settings of {@code hone evaluate}, such as {@code max_completion_length=64}. */
    String[] settings() default {};

    /** Folder for the results; empty = {@code target/evaluation/CLASS.METHOD}. */
    String out() default "";

    /** Makes a static field of the type {@code Predicate<RewardInput>} a guideline of all gates in its class. */
    @Documented
    @Target(ElementType.FIELD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Guideline {
        /** The sentence. One that begins with "Never" or "Always" is hard. */
        String value();
    }
}
