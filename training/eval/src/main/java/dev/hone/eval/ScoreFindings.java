package dev.hone.eval;

import dev.hone.reward.Score;
import dev.hone.reward.metric.AnswerWords;
import dev.hone.train.verdict.AnswerMatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds scores that hide how good a model is. */
final class ScoreFindings {
    private ScoreFindings() {}

    static List<Finding> of(List<Question> questions, List<Answer> answers, List<Optional<Answer>> others,
            boolean exactMetric) {
        Map<String, List<String>> places = new LinkedHashMap<>();
        Map<String, String> firstReasons = new HashMap<>();
        List<String> wordy = new ArrayList<>();
        for (int i = 0; i < questions.size(); i++) {
            Question question = questions.get(i);
            if (Stream.concat(Stream.of(answers.get(i)), others.get(i).stream())
                    .anyMatch(each -> isWordy(each, question, exactMetric))) {
                wordy.add(question.place());
            }
            for (Map.Entry<String, Score> other : others.get(i).map(Answer::scores).orElse(Map.of()).entrySet()) {
                if (other.getValue() instanceof Score.Unusable(String reason)
                        && !other.getValue().equals(answers.get(i).score(other.getKey()))) {
                    firstReasons.putIfAbsent(other.getKey(), reason);
                    places.computeIfAbsent(other.getKey(), _ -> new ArrayList<>()).add(question.place());
                }
            }
        }
        List<Finding> findings = new ArrayList<>(
                Finding.of("answers that contain the expected one but score 0 in exact_match;"
                        + " the reward words(fact=answer) counts them", wordy));
        places.forEach((name, where) -> findings.addAll(Finding.of("answers of the other model that " + name
                + " could not score (the first: " + firstReasons.get(name) + ")", where)));
        return findings;
    }

    private static boolean isWordy(Answer answer, Question question, boolean exactMetric) {
        return AnswerMatch.contains(answer.finalAnswer(), question.expected())
                && (answer.score("exact_match").equals(Score.of(0))
                        || exactMetric && AnswerWords.exact(answer.finalAnswer(), question.expected()) == 0);
    }
}
