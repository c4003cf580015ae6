package dev.hone.reward.answer;

import module java.base;
import dev.hone.reward.answer.Answer.Parts;
import dev.hone.reward.answer.Answer.Unknown;
import dev.hone.reward.answer.Answer.Words;
import dev.hone.reward.answer.Comparison.Equality;
import dev.hone.reward.answer.FinalAnswer.Marked;
import dev.hone.reward.answer.Scanner.Commas;

/**
 * Compares the final answer of a text with a reference by value: numbers, fractions, expressions, sets, tuples,
 * intervals, matrices, equations, letters of multiple-choice questions and words.
 *
 * @param tolerance maximum difference of numbers
 * @param relativeTolerance maximum difference relative to the reference
 */
public record AnswerGrader(double tolerance, double relativeTolerance) {
    /** Why an answer has no score. Training leaves it out, and an evaluation counts it as wrong. */
    public static final String UNREADABLE = "the answer has an unknown form";
    /** Number of characters at the end of a line that are searched for an unmarked answer. */
    private static final int LONGEST = 2000;
    /** References with more words are solutions, not answers. */
    private static final int SHORT = 8;
    private static final Pattern VALUE = Pattern.compile("[\\p{Nd}+*/=^\\\\$½¼¾√π-]|\\bpi\\b");
    /** A number with a unit, not a product. */
    private static final Pattern MEASURED = Pattern.compile("[-\\d.,/]+ \\p{L}");
    /** The end of an answer in words: "Yes, because …". */
    private static final Pattern REASON = Pattern.compile("[,;(].*|(?<!\\p{L})(?:because|since|as)(?!\\p{L}).*",
            Pattern.DOTALL);
    /** Introduces a further candidate: "12, or maybe 13". */
    private static final Pattern HEDGE = Pattern
            .compile("(?iu)(?:(?<![a-zа-я])(?:or|maybe|perhaps|possibly|probably|alternatively|oder"
                    + "|или|或者?|(?:could|might|may)(?: also)? be)(?![a-zа-я])[\\s,]*+(?:(?:even|else|it is|it's) )?)++");
    private static final Pattern EXPLANATION = Pattern
            .compile("(?i)\\b(?:because|since|as|not|if|when|which|for|with)\\b|\\.\\s++(?!or\\b)");
    /** A number with the word after it. */
    private static final Pattern COUNTED = Pattern.compile("[-$]*+\\d(?:[.,/]?\\d)*+\\s*+(\\p{L}*+)");
    private static final Pattern SAME_NOUN = Pattern.compile("(\\d++) (\\p{L}++), (?!\\1 )\\d++ \\2(?:,|\\.?$)");
    /** A number that the text rules out at the end of a clause: "It is 13, not 12." */
    private static final Pattern DENIED = Pattern.compile("(?im)(?:\\b(?:not|cannot|never|nicht)|n['’]t|不是|不等于)"
            + "(?: be| equal(?: to)?)?[ *$]*+-?\\d(?:[.,/]?\\d)*+(?=[ *$%]*+(?:[.,;!)。，]|$))");
    private static final Pattern COMMA = Pattern.compile("\\d,\\d");
    private static final Pattern PLAIN_WORDS = Pattern
            .compile("[\\p{L}\\p{M}\\d\\s'’.,:;()/&-]*\\p{L}{2,}[\\p{L}\\p{M}\\d\\s'’.,:;()/&%-]*");

    /** Results of a comparison. */
    public enum Grade {
        RIGHT,
        WRONG,
        /** The answer has an unknown form. */
        UNKNOWN_ANSWER,
        /** The reference is empty or has an unknown form. */
        UNKNOWN_REFERENCE
    }

    /** @param reference an answer, or a complete solution */
    public Grade grade(String text, String reference) { return grade(text, reference, Optional.empty()); }

    /** Grades only the last number in digits of a text. */
    public Grade gradeLastNumber(String text, String reference) {
        return LastNumber.in(text).map(number -> grade("\\boxed{" + number + "}", reference, Optional.of(text)))
                .orElse(Grade.WRONG);
    }

    /** @param context the text that ends with this number, for its unit */
    private Grade grade(String text, String reference, Optional<String> context) {
        String solution = FinalAnswer.afterReasoning(reference).strip();
        Optional<Marked> marked = FinalAnswer.find(solution);
        String wanted = marked.map(Marked::text).orElse(solution);
        String answer = FinalAnswer.afterReasoning(text);
        Optional<String> letter = FinalAnswer.letter(wanted);
        if (letter.isPresent()) { return OptionLetter.of(answer).equals(letter) ? Grade.RIGHT : Grade.WRONG; }
        Optional<String> stated = FinalAnswer.find(answer).filter(_ -> context.isEmpty()).map(Marked::text);
        String source = stated.or(() -> context).orElse(answer);
        if (DigitGroups.isReference(wanted)) {
            return DigitGroups.of(source, stated.isPresent()).equals(DigitGroups.of(wanted, true))
                    && !(stated.isPresent() && offersOtherGroups(source, wanted))
                    && !hasOtherUnit(source, stated.isPresent(), wanted, true) ? Grade.RIGHT : Grade.WRONG;
        }
        boolean worked = marked.isEmpty() && wanted.split("\\s+").length > SHORT;
        List<Answer> expected = worked
                ? last(solution)
                : read(wanted, marked.map(Marked::isMaths).orElse(!MEASURED.matcher(wanted).lookingAt()), false);
        if (expected.isEmpty()) { return Grade.UNKNOWN_REFERENCE; }
        Comparison comparison = new Comparison(BigDecimal.valueOf(tolerance), BigDecimal.valueOf(relativeTolerance));
        if (answer.strip().equals(wanted)) { return Grade.RIGHT; }
        boolean known = expected.stream().anyMatch(each -> !(each instanceof Unknown));
        List<Answer> found = found(answer, expected);
        Equality best = found.stream().flatMap(one -> expected.stream().map(other -> comparison.of(one, other)))
                .min(Comparator.naturalOrder()).orElse(Equality.DIFFERENT);
        if (best == Equality.SAME && expected.stream().anyMatch(each -> !(each instanceof Parts))) {
            boolean doubtful = stated.isPresent() && (offersAnother(source, expected, comparison)
                    || DigitGroups.beginsWithDate(source)
                            && !DigitGroups.of(source, true).equals(DigitGroups.of(wanted, true)));
            // In 2m + 3n the letters are variables.
            boolean constant = expected.stream().flatMap(AnswerGrader::number).findAny().isPresent()
                    || COUNTED.matcher(wanted).matches();
            if (doubtful || constant && hasOtherUnit(source, stated.isPresent(), wanted, !worked)) {
                return Grade.WRONG;
            }
        }
        return switch (best) {
            case SAME -> Grade.RIGHT;
            case DIFFERENT -> known ? Grade.WRONG : Grade.UNKNOWN_REFERENCE;
            case UNKNOWN -> known ? Grade.UNKNOWN_ANSWER : Grade.UNKNOWN_REFERENCE;
        };
    }

    private static boolean offersOtherGroups(String answer, String reference) {
        return HEDGE.splitAsStream(EXPLANATION.split(answer, 2)[0]).map(candidate -> DigitGroups.of(candidate, true))
                .anyMatch(groups -> groups.size() > 1 && !groups.equals(DigitGroups.of(reference, true)));
    }

    private static boolean hasOtherUnit(String answer, boolean firstOfAnswer, String reference,
            boolean firstOfReference) {
        return Unit.of(reference, firstOfReference)
                .flatMap(unit -> Unit.of(answer, firstOfAnswer).filter(unit::contradicts)).isPresent();
    }

    /** Whether a marked answer also offers another value. "120 minutes, or 2 hours" only restates its value. */
    private static boolean offersAnother(String answer, List<Answer> expected, Comparison comparison) {
        String spelled = Spelling.of(answer).replaceAll("\\\\text\\s*+\\{([^{}]*+)}", " $1 ");
        String[] candidates = HEDGE.split(EXPLANATION.split(spelled, 2)[0], SHORT);
        Matcher first = COUNTED.matcher(candidates[0]);
        String noun = first.find() ? first.group(1) : "";
        boolean words = expected.stream().allMatch(Words.class::isInstance);
        for (int i = 1; i < candidates.length; i++) {
            Matcher next = COUNTED.matcher(candidates[i]);
            boolean comparable = words
                    ? candidates[i - 1].matches(".*[,;(]\\s*")
                    : next.lookingAt()
                            && (next.group(1).isEmpty() || next.group(1).equals(noun));
            if (comparable && read(candidates[i].replaceAll("[\\s,()]+$", ""), false, true).stream()
                    .noneMatch(
                            one -> expected.stream().anyMatch(other -> comparison.of(one, other) == Equality.SAME))) {
                return true;
            }
        }
        return SAME_NOUN.matcher(spelled).lookingAt();
    }

    /** The first number of the marked answer, otherwise the last number of a text. */
    public static Optional<BigDecimal> number(String text) {
        String answer = FinalAnswer.afterReasoning(text);
        List<Answer> found = FinalAnswer.find(answer)
                .map(marked -> read(marked.text(), marked.isMaths(), !marked.isMaths()))
                .orElseGet(() -> last(answer));
        return found.stream().flatMap(AnswerGrader::number).findFirst();
    }

    private static Stream<BigDecimal> number(Answer answer) {
        return switch (answer) {
            case Answer.Value(Term term) when term.variables().findAny().isEmpty() ->
                term.at(name -> Quantity.NONE).decimal();
            case Answer.Relation(List<Term> sides, List<String> ignored) -> number(new Answer.Value(sides.getLast()));
            case Parts(String ignored, List<Answer> parts) -> parts.stream().limit(1).flatMap(AnswerGrader::number);
            default -> Stream.empty();
        };
    }

    private static Stream<Answer> words(String text) {
        return read(REASON.matcher(text).replaceFirst(""), false, true).stream().filter(Words.class::isInstance);
    }

    /** Removes a remark after a value: 42 (forty-two). */
    private static List<Answer> found(Marked marked) {
        String text = marked.isMaths() ? marked.text() : marked.text().replaceFirst("!+$|(?<=\\S) ?—.*", "");
        List<Answer> whole = read(text, marked.isMaths(), !marked.isMaths());
        boolean remark = marked.isMaths()
                && whole.stream().allMatch(each -> each instanceof Unknown || each instanceof Words);
        List<Answer> first = remark
                ? read(marked.text(), true, true).stream().filter(each -> !(each instanceof Unknown)).toList()
                : List.of();
        return first.isEmpty()
                ? whole
                : Stream.concat(whole.stream().filter(Words.class::isInstance), first.stream()).toList();
    }

    private static List<Answer> found(String text, List<Answer> expected) {
        Optional<Marked> marked = FinalAnswer.find(text);
        boolean words = expected.stream().anyMatch(Words.class::isInstance);
        if (marked.isPresent()) {
            List<Answer> given = found(marked.get());
            return words ? Stream.concat(given.stream(), words(marked.get().text())).toList() : given;
        }
        List<Answer> all = new ArrayList<>();
        boolean scalar = expected.stream().noneMatch(Parts.class::isInstance);
        if (words) {
            text.lines().filter(line -> !line.isBlank()).reduce((a, b) -> b)
                    .ifPresent(line -> words(line).forEach(all::add));
        }
        if (!scalar || words) {
            text.lines().filter(line -> !line.isBlank()).reduce((a, b) -> b)
                    .ifPresent(line -> all.addAll(read(line, false, true)));
        }
        if (scalar) { all.addAll(last(DENIED.matcher(text).replaceAll(" "))); }
        return all;
    }

    /** The last value of a text for each interpretation of its commas; empty without a number or formula. */
    private static List<Answer> last(String text) {
        for (String line : Spelling.withoutDashes(text).lines().toList().reversed()) {
            if (!VALUE.matcher(line).find() || FinalAnswer.isNumberedHeading(line)) { continue; }
            String end = line.substring(Math.max(0, line.length() - LONGEST));
            String spelled = Spelling.of(end).replaceAll("(?<=\\d)-(?=\\d)|(?<=[\\p{L}\\d])[.!?](?=\\s|$)", " , ");
            boolean formula = end.contains("$") || end.contains("\\");
            List<Answer> found = new ArrayList<>();
            for (Commas commas : commaReadings(spelled)) {
                if (commas == Commas.SEPARATE) { continue; } // 1,007 does not end with 7
                try {
                    AnswerParser.all(Scanner.scan(spelled, commas, false)).stream()
                            .filter(answer -> formula || answer.toString().contains("Number")).reduce((a, b) -> b)
                            .filter(answer -> !found.contains(answer)).ifPresent(found::add);
                } catch (Unreadable skipped) {
                    // an unmarked answer can be in an earlier line
                }
            }
            if (!found.isEmpty()) { return found; }
        }
        return List.of();
    }

    private static List<Commas> commaReadings(String text) {
        return COMMA.matcher(text).find() ? List.of(Commas.values()) : List.of(Commas.GROUP);
    }

    /** An answer for each interpretation of its commas. */
    private static List<Answer> read(String text, boolean maths, boolean prose) {
        String spelled = Spelling.of(text);
        List<Answer> found = new ArrayList<>();
        for (Commas commas : commaReadings(spelled)) {
            Answer answer = read(text, spelled, commas, maths, prose);
            if (!found.contains(answer)) { found.add(answer); }
        }
        boolean known = found.stream().anyMatch(answer -> !(answer instanceof Unknown));
        return known ? found.stream().filter(answer -> !(answer instanceof Unknown)).toList() : found;
    }

    private static Answer read(String text, String spelled, Commas commas, boolean maths, boolean prose) {
        try {
            return AnswerParser.parse(Scanner.scan(spelled, commas, maths), prose);
        } catch (Unreadable form) {
            String plain = spelled.replaceAll("\\\\text\\w*|\\\\mathrm|[{}$]", " ").strip();
            String joined = String.join(" ", plain.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{M}\\d]+"));
            return PLAIN_WORDS.matcher(plain).matches() ? new Words(joined) : new Unknown(text.replaceAll("\\s+", ""));
        }
    }
}
