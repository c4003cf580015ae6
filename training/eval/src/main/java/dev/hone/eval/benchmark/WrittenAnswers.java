package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.reward.metric.AnswerWords;
import tools.jackson.databind.JsonNode;

/** Extracts answers from generated texts and compares them as in lm-evaluation-harness. */
final class WrittenAnswers {
    static final String INVALID = "[invalid]";
    private static final Pattern STRICT = Pattern.compile("#### (-?[0-9.,]+)");
    private static final Pattern FLEXIBLE = Pattern.compile("(-?[$0-9.,]{2,})|(-?[0-9]+)");
    private static final Pattern LETTER = Pattern.compile("answer is \\(?([ABCDEFGHIJ])\\)?");

    private WrittenAnswers() {}

    /** Returns the stop strings of a benchmark. */
    static List<String> stops(Suite suite) {
        return switch (suite) {
            case GSM8K -> List.of("Question:", "</s>", "<|im_end|>");
            case MMLU_PRO -> List.of("Question:");
            case SQUAD -> List.of("\n");
            case HUMANEVAL -> List.of("\nclass", "\ndef", "\n#", "\nif", "\nprint");
            case MBPP -> List.of("[DONE]");
            default -> List.of();
        };
    }

    static int longest(Suite suite) {
        return switch (suite) {
            case IFEVAL -> 1280;
            case MMLU_PRO -> 2048;
            case HUMANEVAL -> 1024;
            default -> 256;
        };
    }

    /** Returns the scores of an answer by name. */
    static Map<String, Score> scores(Suite suite, Written question, String answer) {
        Map<String, Score> scores = new LinkedHashMap<>();
        List<String> expected = question.expected();
        switch (suite) {
            case GSM8K -> {
                scores.put("strict_match", Score.of(equal(strict(answer), expected.getFirst())));
                scores.put("flexible_extract", Score.of(equal(flexible(answer), expected.getFirst())));
                scores.put("numeric", Score.of(AnswerGrader.number(answer).flatMap(found -> AnswerGrader
                        .number(expected.getFirst()).map(right -> right.compareTo(found) == 0)).orElse(false)));
            }
            case MMLU_PRO -> {
                Matcher letter = LETTER.matcher(answer);
                scores.put("exact_match",
                        Score.of(letter.find() && letter.group(1).equals(expected.getFirst().strip())));
            }
            default -> {
                scores.put("exact_match", Score.of(AnswerWords.exact(answer, expected)));
                scores.put("f1", Score.of(AnswerWords.f1(answer, expected)));
            }
        }
        return scores;
    }

    /** Returns the first number after {@code ####}. */
    static String strict(String answer) {
        Matcher found = STRICT.matcher(answer);
        return found.find() ? found.group(1) : INVALID;
    }

    /** Returns the last number. */
    static String flexible(String answer) {
        return FLEXIBLE.matcher(answer).results().reduce((first, last) -> last)
                .map(found -> Objects.requireNonNullElseGet(found.group(1), () -> found.group(2))).orElse(INVALID);
    }

    /** Compares numbers as texts: 12.0 does not equal 12. */
    static boolean equal(String extracted, String solution) { return bare(extracted).equals(bare(solution)); }

    private static String bare(String text) {
        return text.replace(",", "").replace("$", "").replaceFirst("(?s).*#### ", "").replaceFirst("\\.$", "")
                .toLowerCase(Locale.ROOT);
    }

    /**
     * Checks all instructions of a row of IFEval.
     *
     * @throws IfEval.IncompleteException if an instruction cannot be checked
     */
    static List<IfEval.Verdict> verdicts(JsonNode row, String answer) {
        JsonNode ids = row.get("instruction_id_list");
        return IntStream.range(0, ids.size())
                .mapToObj(i -> IfEval.check(ids.get(i).asString(""), row.get("kwargs").path(i), answer)).toList();
    }
}
