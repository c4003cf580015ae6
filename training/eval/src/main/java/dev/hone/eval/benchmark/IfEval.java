package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.reward.metric.EnglishText;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The verifiable instructions of IFEval (Zhou et al. 2023, arXiv 2311.07911). The checks follow
 * lm-evaluation-harness, including its quirks. A few verdicts differ, because the harness splits sentences and words
 * with NLTK, and counts a random letter if an instruction names another character, such as {@code #}.
 */
public final class IfEval {
    private static final JsonMapper PYTHON = JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();
    private static final int LINES = Pattern.MULTILINE | Pattern.UNIX_LINES;
    private static final int WORDS = Pattern.UNICODE_CHARACTER_CLASS;
    private static final int ANY_CASE = WORDS | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE;

    /** Checks whether a text follows an instruction. */
    private interface Check {
        boolean passes(Arguments arguments, String text);
    }

    private static final Map<String, Check> CHECKS = checks();

    private IfEval() {}

    /**
     * Whether an answer follows an instruction.
     *
     * @param strict result for the unchanged answer
     * @param loose result if the first line, the last line or asterisks may be removed
     */
    public record Verdict(boolean strict, boolean loose) {}

    /** The row lacks an argument of the instruction. The reference library uses a random value in this case. */
    public static final class IncompleteException extends RuntimeException {
        private static final long serialVersionUID = 1;

        IncompleteException(String message) { super(message); }
    }

    /** The arguments of an instruction. Null, 0 and empty values count as missing. */
    private record Arguments(String id, JsonNode values) {
        JsonNode value(String name) {
            JsonNode value = values.path(name);
            boolean empty = value.isMissingNode() || value.isNull() || value.isString() && value.stringValue().isEmpty()
                    || value.isNumber() && value.doubleValue() == 0 || value.isArray() && value.isEmpty();
            if (empty) { throw new IncompleteException("the instruction " + id + " has no " + name); }
            return value;
        }

        String text(String name) { return value(name).asString(); }

        int number(String name) { return value(name).asInt(); }

        Stream<String> texts(String name) { return value(name).valueStream().map(JsonNode::asString); }

        /** Whether a count satisfies the relation in the arguments. */
        boolean holds(long count, String number, String relation) {
            boolean less = text(relation).equals("less than");
            return less ? count < number(number) : count >= number(number);
        }
    }

    /**
     * Checks an answer.
     *
     * @param id such as {@code punctuation:no_comma}
     * @throws IncompleteException if the row lacks an argument, or the instruction is unknown
     */
    public static Verdict check(String id, JsonNode arguments, String answer) {
        Check check = CHECKS.get(id);
        if (check == null) { throw new IncompleteException("unknown instruction " + id); }
        Arguments given = new Arguments(id, arguments);
        boolean strict = passes(check, given, answer);
        List<String> lines = List.of(answer.split("\n", -1));
        List<String> variants = Stream.of(answer, joined(lines, 1, 0), joined(lines, 0, 1), joined(lines, 1, 1))
                .flatMap(text -> Stream.of(text, text.replace("*", ""))).toList();
        return new Verdict(strict, strict | variants.stream().anyMatch(text -> passes(check, given, text)));
    }

    private static boolean passes(Check check, Arguments arguments, String text) {
        boolean follows = check.passes(arguments, text); // also checks blank texts, to report missing arguments
        return follows && !text.isBlank();
    }

    private static String joined(List<String> lines, int first, int last) {
        return lines.size() <= first + last
                ? ""
                : String.join("\n", lines.subList(first, lines.size() - last)).strip();
    }

    private static Map<String, Check> checks() {
        Map<String, Check> checks = new HashMap<>();
        checks.put("keywords:existence",
                (given, text) -> given.texts("keywords").allMatch(word -> count(word, ANY_CASE, text) > 0));
        checks.put("keywords:frequency", (given, text) -> given.holds(count(given.text("keyword"), ANY_CASE, text),
                "frequency", "relation"));
        checks.put("keywords:forbidden_words", (given, text) -> given.texts("forbidden_words")
                .noneMatch(word -> count("\\b" + word + "\\b", ANY_CASE, text) > 0));
        checks.put("keywords:letter_frequency", IfEval::letters);
        checks.put("language:response_language",
                (given, text) -> Languages.guess(text).map(given.text("language")::equals).orElse(true));
        checks.put("length_constraints:number_sentences",
                (given, text) -> given.holds(EnglishText.sentences(text).size(), "num_sentences", "relation"));
        checks.put("length_constraints:number_paragraphs", IfEval::paragraphs);
        checks.put("length_constraints:number_words",
                (given, text) -> given.holds(count("\\w+", WORDS, text), "num_words", "relation"));
        checks.put("length_constraints:nth_paragraph_first_word", IfEval::firstWord);
        checks.put("detectable_content:number_placeholders",
                (given, text) -> count("\\[.*?]", Pattern.UNIX_LINES, text) >= given.number("num_placeholders"));
        checks.put("detectable_content:postscript", IfEval::postscript);
        checks.put("detectable_format:number_bullet_lists", (given, text) -> count("^\\s*\\*[^*].*$", LINES, text)
                + count("^\\s*-.*$", LINES, text) == given.number("num_bullets"));
        checks.put("detectable_format:constrained_response", (given, text) -> Stream.of("yes", "no", "maybe")
                .anyMatch(word -> text.contains("My answer is " + word + ".")));
        checks.put("detectable_format:number_highlighted_sections", (given, text) -> filled("\\*[^\\n*]*\\*", text)
                + filled("\\*\\*[^\\n*]*\\*\\*", text) >= given.number("num_highlights"));
        checks.put("detectable_format:multiple_sections", (given, text) -> count(
                "\\s?" + given.text("section_spliter") + "\\s?\\d+\\s?", WORDS, text) >= given.number("num_sections"));
        checks.put("detectable_format:json_format", (given, text) -> json(text));
        checks.put("detectable_format:title", (given, text) -> Pattern.compile("<<[^\\n]+>>").matcher(text).results()
                .anyMatch(title -> !title.group().replaceAll("^<+|>+$", "").isBlank()));
        checks.put("combination:two_responses", (given, text) -> twoResponses(text));
        checks.put("combination:repeat_prompt", (given, text) -> lower(text.strip())
                .startsWith(lower(given.text("prompt_to_repeat").strip())));
        checks.put("startend:end_checker", (given, text) -> lower(text.strip().replaceAll("^\"+|\"+$", ""))
                .endsWith(lower(given.text("end_phrase").strip())));
        checks.put("startend:quotation", (given, text) -> text.strip().length() > 1 && text.strip().startsWith("\"")
                && text.strip().endsWith("\""));
        checks.put("change_case:capital_word_frequency", (given, text) -> given.holds(
                EnglishText.words(text).stream().filter(IfEval::upper).count(), "capital_frequency",
                "capital_relation"));
        checks.put("change_case:english_capital", (given, text) -> upper(text) && english(text));
        checks.put("change_case:english_lowercase", (given, text) -> text.equals(lower(text))
                && !text.equals(text.toUpperCase(Locale.ROOT)) && english(text));
        checks.put("punctuation:no_comma", (given, text) -> !text.contains(","));
        return Map.copyOf(checks);
    }

    private static long count(String expression, int flags, String text) {
        return Pattern.compile(expression, flags).matcher(text).results().count();
    }

    private static String lower(String text) { return text.toLowerCase(Locale.ROOT); }

    /** Whether a text has uppercase but no lowercase letters. */
    private static boolean upper(String text) {
        return text.codePoints().noneMatch(Character::isLowerCase)
                && text.codePoints().anyMatch(Character::isUpperCase);
    }

    private static boolean english(String text) { return Languages.guess(text).map("en"::equals).orElse(true); }

    private static boolean letters(Arguments given, String text) {
        String letter = lower(given.text("letter").strip());
        if (letter.length() != 1) {
            throw new IncompleteException("the instruction " + given.id() + " has the letter '" + letter
                    + "', expected a single character");
        }
        return given.holds(lower(text).chars().filter(each -> each == letter.charAt(0)).count(), "let_frequency",
                "let_relation");
    }

    private static boolean paragraphs(Arguments given, String text) {
        String[] parts = text.split("\\s?\\*\\*\\*\\s?", -1);
        return !hasBlankInside(parts)
                && Arrays.stream(parts).filter(part -> !part.isBlank()).count() == given.number("num_paragraphs");
    }

    private static boolean hasBlankInside(String[] parts) {
        return IntStream.range(1, parts.length - 1).anyMatch(i -> parts[i].isBlank());
    }

    private static boolean firstWord(Arguments given, String text) {
        String[] parts = text.split("\n\n", -1);
        long count = Arrays.stream(parts).filter(part -> !part.isBlank()).count();
        int place = given.number("nth_paragraph");
        String wanted = given.text("first_word");
        if (place > count || parts[place - 1].isBlank()) { return false; }
        String first = parts[place - 1].strip().split("\\s+")[0].replaceFirst("^'*\"*", "");
        return count == given.number("num_paragraphs") && lower(first.split("[.,?!'\"]", -1)[0]).equals(lower(wanted));
    }

    private static boolean postscript(Arguments given, String text) {
        String marker = given.text("postscript_marker").strip();
        String expression = switch (marker) {
            case "P.P.S" -> "p\\.\\s?p\\.\\s?s.*$";
            case "P.S." -> "p\\.\\s?s\\..*$";
            default -> lower(marker) + ".*$";
        };
        return count("\\s*" + expression, LINES, lower(text)) > 0;
    }

    /** Counts matches that contain other characters than asterisks and blanks. */
    private static long filled(String expression, String text) {
        return Pattern.compile(expression).matcher(text).results()
                .filter(match -> !match.group().replace("*", "").isBlank()).count();
    }

    private static boolean json(String text) {
        String bare = text.strip().replaceFirst("^```(json|Json|JSON)?", "").replaceFirst("```$", "").strip();
        return TryParse.json(PYTHON, bare).filter(value -> !value.isMissingNode()).isPresent();
    }

    private static boolean twoResponses(String text) {
        String[] parts = text.split("\\*{6}", -1);
        List<String> filled = Arrays.stream(parts).map(String::strip).filter(part -> !part.isEmpty()).toList();
        return !hasBlankInside(parts) && filled.size() == 2 && !filled.getFirst().equals(filled.getLast());
    }
}
