package dev.hone.reward.guideline;

import dev.hone.reward.Score;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The rulings on one answer, in the order of the guidelines. */
public record Assessment(List<Ruling> rulings) {
    public List<Ruling> broken() { return rulings.stream().filter(Ruling::isBroken).toList(); }

    private Optional<Score> failure() {
        return rulings.stream().filter(each -> each.state() == Ruling.State.UNKNOWN).findFirst()
                .map(each -> Score.unusable(each.reason()));
    }

    /** 1 if no guideline is broken, and otherwise 0. */
    public Score keepsAll() { return failure().orElseGet(() -> Score.of(broken().isEmpty())); }

    /** 1 if no guideline is broken. Otherwise half of the kept share, minus 1 for each hard one that is broken. */
    public Score reward() {
        List<Ruling> broken = broken();
        long kept = rulings.stream().filter(each -> each.state() == Ruling.State.KEPT).count();
        long hard = broken.stream().filter(each -> each.guideline().isHard()).count();
        return failure().orElseGet(() -> Score.of(broken.isEmpty() ? 1 : 0.5 * kept / (kept + broken.size()) - hard));
    }

    /** One line for each broken guideline, with its reason. */
    public String faults() {
        return broken().stream().map(each -> "- " + each.guideline().text() + " (" + each.reason() + ")")
                .collect(Collectors.joining("\n"));
    }

    /** For each broken guideline, the number of answers that break it. */
    public static Map<Guideline, Long> countBroken(List<Assessment> answers) {
        return answers.stream().flatMap(each -> each.broken().stream())
                .collect(Collectors.groupingBy(Ruling::guideline, LinkedHashMap::new, Collectors.counting()));
    }
}
