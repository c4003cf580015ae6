package dev.hone.serve.annotate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;

import dev.hone.text.annotation.Judgement;
import org.junit.jupiter.api.Test;

class AgreementTest {
    private static Judgement labels(String annotator, List<List<Integer>> groups, Double... scores) {
        return new Judgement(annotator, "r", annotator, Instant.EPOCH, Judgement.State.DONE, groups, false, "",
                List.of(scores), 0);
    }

    /** Two people label 10 records with 0 or 1, as in Krippendorff's "Computing Krippendorff's Alpha-Reliability", B. */
    @Test
    void alphaOfTwoAnnotatorsWithTwoLabels() {
        int[] one = {0, 1, 0, 0, 0, 0, 0, 0, 1, 0};
        int[] other = {1, 1, 1, 0, 0, 1, 0, 0, 0, 0};
        Agreement agreement = agreement(Task.YES_NO, IntStream.range(0, 10).mapToObj(i -> List.of(
                labels("a", List.of(), (double) one[i]), labels("b", List.of(), (double) other[i]))).toList(),
                Map.of());
        assertThat(agreement.compared()).isEqualTo(10);
        assertThat(agreement.share()).isEqualTo(0.6);
        assertThat(agreement.alpha()).isCloseTo(0.095, within(5e-4));
    }

    @Test
    void ranksAreComparedByPairsOfAnswers() {
        Judgement order = labels("a", List.of(List.of(0), List.of(1), List.of(2)));
        Judgement swapped = labels("b", List.of(List.of(1), List.of(0), List.of(2)));
        Agreement agreement = agreement(Task.RANK, List.of(List.of(order, swapped)), Map.of("r", 3));
        assertThat(agreement.share()).isCloseTo(2 / 3.0, within(1e-12));
        assertThat(agreement(Task.RANK, List.of(List.of(order, order)), Map.of("r", 3)).alpha()).isEqualTo(1);
    }

    @Test
    void nearValuesOfAScaleCountMoreThanFarOnes() {
        List<List<Judgement>> near = List.of(List.of(labels("a", List.of(), 1.0), labels("b", List.of(), 2.0)),
                List.of(labels("a", List.of(), 5.0), labels("b", List.of(), 5.0)));
        List<List<Judgement>> far = List.of(List.of(labels("a", List.of(), 1.0), labels("b", List.of(), 5.0)),
                List.of(labels("a", List.of(), 5.0), labels("b", List.of(), 5.0)));
        assertThat(agreement(Task.SCALE, near, Map.of()).alpha())
                .isGreaterThan(agreement(Task.SCALE, far, Map.of()).alpha() + 0.5);
    }

    private static Agreement agreement(Task task, List<List<Judgement>> records, Map<String, Integer> answers) {
        Agreement.Counts counts = new Agreement.Counts(task);
        records.forEach(done -> counts.add(done, answers.getOrDefault(done.getFirst().item(), 0), 1));
        return counts.result();
    }
}
