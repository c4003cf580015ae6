package dev.hone.train.spoiled;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;

/**
 * Finds preferred answers that suit many prompts, such as refusals. Such an answer begins like the preferred answers to
 * other prompts, and its beginning takes no word from its own prompt. People may prefer it for any prompt, so a made-up
 * pair must not reject it.
 */
final class GeneralAnswers implements Predicate<Answer> {
    private static final int OPENING_WORDS = 4;
    /** A beginning recurs if the answers to this many prompts have it. */
    private static final int PROMPTS = 3;
    /** Words with at most this many bytes occur in any text. */
    private static final int SHORT_WORD = 3;
    /** The number of answers that are counted. */
    private static final int SAMPLE = 20_000;

    private final Map<List<String>, Set<Integer>> promptsByOpening = new HashMap<>();

    GeneralAnswers(List<Answer> preferred) {
        for (Answer answer : RowList.spaced(preferred, SAMPLE)) {
            promptsByOpening.computeIfAbsent(opening(answer), _ -> new HashSet<>()).add(answer.prompt().hashCode());
        }
    }

    @Override public boolean test(Answer answer) {
        List<String> opening = opening(answer);
        if (promptsByOpening.getOrDefault(opening, Set.of()).size() < PROMPTS) { return false; }
        String prompt = answer.prompt().toLowerCase(Locale.ROOT);
        return opening.stream()
                .noneMatch(word -> word.getBytes(StandardCharsets.UTF_8).length > SHORT_WORD && prompt.contains(word));
    }

    private static List<String> opening(Answer answer) {
        return SpoiledAnswers.WORD.matcher(answer.text()).results().limit(OPENING_WORDS)
                .map(word -> word.group().replaceAll("\\p{P}", "").toLowerCase(Locale.ROOT)).toList();
    }
}
