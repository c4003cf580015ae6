package dev.hone.reward.answer;

import module java.base;

/** Finds the last number in digits as a whole: with its sign, separators, denominator, exponent and word of size. */
final class LastNumber {
    /** A minus is a sign only if no operand stands before it. */
    private static final Pattern NUMBER = Pattern.compile("(?<power>\\^\\{?)?(?:(?<![\\w)}]|[\\d)}] )-)?"
            + "(?:(?:\\d{1,9} )?(?<above>\\d{1,18})/(?<below>\\d{1,18})(?![.,]?\\d)"
            + "|(?:\\d{1,3}(?:[ '’]\\d{3}(?!\\d))++|\\d++|(?<![\\p{L}.)])\\.\\d++)(?:[.,]\\d++)*+)"
            + "(?:[eE][-+]?\\d++| ?(?:\\*|\\\\times|\\\\cdot) ?10\\^(?:\\{-?\\d++}|-?\\d++))*+(?: ?\\\\?%)?");

    private LastNumber() {}

    /** Empty if the text ends with a calculation that has no result, such as {@code 12/4} or {@code 2^3}. */
    static Optional<String> in(String text) {
        String spelled = Spelling
                .of(Spelling.withoutDashes(text).replaceAll("\\\\?\\$|\\p{Sc}", "").replace("\n", " ; "))
                .replaceAll("(?<=\\d)(?=\\\\frac)", " ").replaceAll("\\\\frac\\{(-?\\d++)}\\{(\\d++)}", "$1/$2")
                .replaceAll("(?<=\\p{L})}?\\^\\{?[23]", " "); // the power of a unit
        return NUMBER.matcher(spelled).results().reduce((earlier, later) -> later)
                .filter(number -> number.group("power") == null && isReduced(number)).map(MatchResult::group);
    }

    private static boolean isReduced(MatchResult number) {
        return number.group("above") == null || !number.group("below").equals("1")
                && new BigInteger(number.group("above")).gcd(new BigInteger(number.group("below")))
                        .equals(BigInteger.ONE);
    }
}
