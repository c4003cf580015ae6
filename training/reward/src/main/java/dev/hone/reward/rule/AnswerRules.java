package dev.hone.reward.rule;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.Answers;
import dev.hone.reward.BestScore;
import dev.hone.reward.InterruptibleText;
import dev.hone.reward.Keywords;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.reward.answer.AnswerGrader.Grade;
import dev.hone.reward.answer.FinalAnswer;
import dev.hone.reward.metric.NGrams;
import dev.hone.reward.metric.Scripts;
import dev.hone.text.template.ReplyFormat;

/** Rewards that search a completion for a reference, an expression or words. */
public final class AnswerRules {
    private AnswerRules() {}

    /** The answer, or its part between tags. The prompt can have opened the tag. */
    private static Optional<String> tagged(RewardInput input, String tag) {
        if (input.parts().isMalformed()) { return Optional.empty(); }
        return tag.isEmpty() ? Optional.of(input.answer()) : Answers.tagged(withOpening(input), tag);
    }

    /** The answer with the tags that the prompt has opened for it. */
    private static String withOpening(RewardInput input) {
        return input.answer().equals(input.completion())
                ? ReplyFormat.DEFAULT.read(input.reply()).text()
                : input.answer();
    }

    /**
     * 1 if the completion equals the reference, otherwise 0. Blanks at both ends are ignored, and several blanks count
     * as one.
     */
    @SettingGroup("exact_match")
    public record ExactMatch(
            @Setting(value = "answer", doc = "Column with the reference. If it is a JSON list, one match is"
                    + " sufficient.")
            String fact,
            @Setting(value = "true", doc = "Ignore upper and lower case.")
            boolean ignoreCase,
            @Setting(value = "false", doc = "Compare only the marked answers of both texts: \\boxed{…}, #### …,"
                    + " or \"the answer is …\". A text without a mark is compared as a whole.")
            boolean marked,
            @Setting(doc = "Read only the text between <TAG> and </TAG>; empty = the whole answer.")
            String tag) implements RewardFunction {
        @Override public Score score(RewardInput input) {
            List<String> references = References.of(input, fact);
            if (references.isEmpty()) { return References.missing(fact); }
            Optional<String> found = tagged(input, tag).map(this::plain);
            return Score.of(found.isPresent()
                    && references.stream().anyMatch(reference -> plain(reference).equals(found.get())));
        }

        private String plain(String given) {
            String text = marked ? FinalAnswer.marked(given).map(ExactMatch::withoutPeriod).orElse(given) : given;
            String words = String.join(" ", NGrams.words(text));
            return ignoreCase ? words.toLowerCase(Locale.ROOT) : words;
        }

        private static String withoutPeriod(String text) {
            return text.endsWith(".") || text.endsWith("。") ? text.substring(0, text.length() - 1) : text;
        }
    }

    /**
     * 1 if the final answer has the value of the reference, otherwise 0. The answer follows {@code \boxed{42}}, {@code
     * #### 42} or "the answer is 42" in many languages; otherwise it is the last number or formula. Both can be numbers
     * in all common forms, expressions, sets, tuples, intervals, matrices, equations, words or the letter of an option.
     * A completion is unusable if the form of the answer or of the reference is unknown.
     */
    @SettingGroup("numeric_match")
    public record NumericMatch(
            @Setting(value = "answer", doc = "Column with the reference.")
            String fact,
            @Setting(value = "1e-6", min = 0, doc = "Maximum absolute difference from the reference.")
            double tolerance,
            @Setting(value = "0", min = 0, doc = "Maximum difference relative to the reference.")
            double relativeTolerance,
            @Setting(doc = "Read only the text between <TAG> and </TAG>; empty = the whole answer.")
            String tag,
            @Setting(value = "false", doc = "Read only the last number in digits, and no marked answer or formula.")
            boolean lastNumber) implements RewardFunction {
        public NumericMatch(String fact, double tolerance, double relativeTolerance, String tag) {
            this(fact, tolerance, relativeTolerance, tag, false);
        }

        @Override public Score score(RewardInput input) {
            List<String> references = References.of(input, fact);
            if (references.isEmpty()) { return References.missing(fact); }
            Optional<String> text = tagged(input, tag);
            if (text.isEmpty()) { return Score.of(0); }
            AnswerGrader grader = new AnswerGrader(tolerance, relativeTolerance);
            // [1, 2] is a list of two references, or one interval
            Set<Grade> grades = Stream.concat(references.stream(), input.fact(fact).stream()).distinct()
                    .map(reference -> lastNumber
                            ? grader.gradeLastNumber(text.get(), reference)
                            : grader.grade(text.get(), reference))
                    .collect(Collectors.toSet());
            if (grades.contains(Grade.RIGHT)) { return Score.of(1); }
            if (grades.contains(Grade.UNKNOWN_ANSWER)) { return Score.unusable(AnswerGrader.UNREADABLE); }
            return grades.contains(Grade.WRONG)
                    ? Score.of(0)
                    : Score.unusable("the reference in " + fact + " is empty or has an unknown form");
        }
    }

    /**
     * 1 if a regular expression of Java matches the answer, with or without the tags that the chat template has opened;
     * otherwise 0. A pattern that names a tag of reasoning or of tool calls is matched against the whole completion.
     * The completion is unusable if the match takes too long.
     */
    @SettingGroup("regex")
    public record RegexMatch(
            @Setting(doc = "Java regular expression; . also matches line breaks.")
            String pattern,
            @Setting(value = "false", doc = "Match the whole answer instead of a part.")
            boolean whole,
            @Setting(value = "false", doc = "Ignore upper and lower case.")
            boolean ignoreCase,
            @Setting(doc = "Column with a regular expression for each row, instead of pattern.")
            String fact) implements RewardFunction, Keywords {
        /** A longer match describes a form, and is no keyword. */
        private static final int KEYWORD_WORDS = 3;
        private static final Pattern OTHER_PARTS = Pattern.compile("(?i)think\\\\?[>\\]]|tool_call|function=");

        public RegexMatch {
            String wrong = mistake(pattern);
            new Checks().require(wrong.isEmpty(), "pattern", pattern, "a regular expression", wrong)
                    .require(pattern.isEmpty() != fact.isEmpty(), "pattern", pattern.isEmpty() ? "nothing" : pattern,
                            "either a regular expression or a column in fact")
                    .done();
        }

        private static String mistake(String pattern) {
            try {
                Pattern.compile(pattern);
                return "";
            } catch (PatternSyntaxException e) {
                return e.getDescription() + " near place " + e.getIndex() + ".";
            }
        }

        @Override public Score score(RewardInput input) {
            if (fact.isEmpty()) { return score(input, pattern); }
            return References.text(input, fact).map(text -> score(input, text))
                    .orElseGet(() -> References.missing(fact));
        }

        @Override public List<String> keywords(RewardInput input) {
            return (fact.isEmpty() ? Optional.of(pattern) : References.text(input, fact)).filter(_ -> !whole).stream()
                    .flatMap(wanted -> compiled(wanted).matcher(input.answer()).results().limit(1))
                    .map(match -> match.group().strip())
                    .filter(found -> !found.equals(input.answer().strip())
                            && Scripts.words(found).size() <= KEYWORD_WORDS)
                    .toList();
        }

        private Pattern compiled(String wanted) {
            return Pattern.compile(wanted,
                    Pattern.DOTALL | (ignoreCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0));
        }

        private Score score(RewardInput input, String wanted) {
            Pattern expression = compiled(wanted);
            boolean all = OTHER_PARTS.matcher(wanted).find();
            if (!all && input.parts().isMalformed()) { return Score.of(0); }
            Stream<String> texts = all
                    ? Stream.of(input.completion(), input.reply())
                    : Stream.of(input.answer(), withOpening(input));
            return Score.of(texts.distinct()
                    .map(text -> expression.matcher(new InterruptibleText(text)))
                    .anyMatch(matcher -> whole ? matcher.matches() : matcher.find()));
        }
    }

    /**
     * The share of wanted words in the completion, minus the share of unwanted words. An entry can have several words.
     * It matches only between characters that are neither letters nor digits, except in scripts without spaces.
     */
    @SettingGroup("words")
    public record WordList(
            @Setting(doc = "Wanted words.")
            List<String> present,
            @Setting(doc = "Unwanted words.")
            List<String> forbidden,
            @Setting(doc = "Column with additional required words for each row: one word, or a JSON list; empty ="
                    + " none.")
            String fact,
            @Setting(value = "true", doc = "Ignore upper and lower case.")
            boolean ignoreCase) implements RewardFunction, BestScore, Keywords {
        @Override public double best() { return present.isEmpty() && fact.isEmpty() ? 0 : 1; }

        public WordList {
            new Checks().require(!present.isEmpty() || !forbidden.isEmpty() || !fact.isEmpty(), "present", present,
                    "some words in present or forbidden, or a column in fact")
                    .require(present.stream().noneMatch(String::isBlank), "present", present, "no empty word")
                    .require(forbidden.stream().noneMatch(String::isBlank), "forbidden", forbidden, "no empty word")
                    .done();
        }

        @Override public Score score(RewardInput input) {
            List<String> wanted = wanted(input);
            if (!fact.isEmpty() && wanted.size() == present.size()) { return References.missing(fact); }
            return Score.of(share(wanted, input.answer()) - share(forbidden, input.answer()));
        }

        @Override public List<String> keywords(RewardInput input) {
            return wanted(input).stream().filter(word -> has(input.answer(), word)).toList();
        }

        private List<String> wanted(RewardInput input) {
            return fact.isEmpty()
                    ? present
                    : Stream.concat(present.stream(), References.of(input, fact).stream()).toList();
        }

        private double share(List<String> words, String text) {
            return words.isEmpty() ? 0 : (double) words.stream().filter(word -> has(text, word)).count() / words.size();
        }

        private boolean has(String given, String word) {
            String text = ignoreCase ? given.toLowerCase(Locale.ROOT) : given;
            String sought = ignoreCase ? word.strip().toLowerCase(Locale.ROOT) : word.strip();
            for (int at = text.indexOf(sought); at >= 0; at = text.indexOf(sought, at + 1)) {
                int end = at + sought.length();
                if (sought.isEmpty()) { return false; }
                if ((at == 0 || separates(text.codePointBefore(at), text.codePointAt(at)))
                        && (end == text.length() || separates(text.codePointAt(end), text.codePointBefore(end)))) {
                    return true;
                }
            }
            return false;
        }

        private static boolean separates(int outside, int inside) {
            return !Character.isLetterOrDigit(outside)
                    || Scripts.occurIn(Character.toString(outside) + Character.toString(inside));
        }
    }
}
