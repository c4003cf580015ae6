package dev.hone.rollout.constraint;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Matches a JSON number between two bounds, written without an exponent. It stores the text so far and checks whether
 * more digits can lead into the range.
 */
final class NumberInRange extends Grammar.Terminal {
    private static final int WHOLE_DIGITS = 19;
    static final int DECIMALS = 12;
    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9]\\d*)?");
    private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d*)\\.\\d*");

    private final String written;
    private final boolean integer;
    /** Both bounds are inclusive, in units of the last decimal place. */
    private final BigInteger least;
    private final BigInteger most;
    /** The number is a multiple of it, in the same units. */
    private final BigInteger step;
    private final Map<Integer, Grammar> next = new HashMap<>();

    private NumberInRange(String written, boolean integer, BigInteger least, BigInteger most, BigInteger step) {
        this.written = written;
        this.integer = integer;
        this.least = least;
        this.most = most;
        this.step = step;
    }

    /**
     * @param least minimum, if there is one
     * @param above whether the minimum is excluded
     * @param most maximum, if there is one
     * @param below whether the maximum is excluded
     * @param factor of which the number is a multiple, if there is one; above 0
     */
    static Grammar of(boolean integer, Optional<BigDecimal> least, boolean above, Optional<BigDecimal> most,
            boolean below, Optional<BigDecimal> factor) {
        BigDecimal steps = BigDecimal.TEN.pow(integer ? 0 : DECIMALS);
        BigInteger begin = BigInteger.valueOf(Long.MIN_VALUE).multiply(steps.toBigInteger());
        BigInteger end = BigInteger.valueOf(Long.MAX_VALUE).multiply(steps.toBigInteger());
        BigInteger from = least.map(number -> {
            BigDecimal scaled = number.multiply(steps);
            BigInteger up = scaled.setScale(0, RoundingMode.CEILING).toBigInteger();
            return above && new BigDecimal(up).compareTo(scaled) == 0 ? up.add(BigInteger.ONE) : up;
        }).orElse(begin);
        BigInteger to = most.map(number -> {
            BigDecimal scaled = number.multiply(steps);
            BigInteger down = scaled.setScale(0, RoundingMode.FLOOR).toBigInteger();
            return below && new BigDecimal(down).compareTo(scaled) == 0 ? down.subtract(BigInteger.ONE) : down;
        }).orElse(end);
        NumberInRange number = new NumberInRange("", integer, from.max(begin), to.min(end),
                factor.map(each -> smallestWholeMultiple(each.multiply(steps))).orElse(BigInteger.ONE));
        return number.leads("") ? number : choice();
    }

    private static BigInteger smallestWholeMultiple(BigDecimal number) {
        BigDecimal plain = number.setScale(Math.max(0, number.scale()), RoundingMode.UNNECESSARY);
        return plain.unscaledValue().divide(plain.unscaledValue().gcd(BigInteger.TEN.pow(plain.scale())));
    }

    @Override
    @Nullable
    Grammar after(int digit) {
        if (digit < '-' || digit > '9') { return null; }
        return next.computeIfAbsent(digit, any -> {
            String more = written + (char) digit;
            boolean number = INTEGER.matcher(more).matches() || !integer && DECIMAL.matcher(more).matches();
            return number && leads(more)
                    ? new NumberInRange(more, integer, least, most, step)
                    : choice(); // matches no text, so the number ends here
        }) instanceof NumberInRange number ? number : null;
    }

    @Override boolean mayEnd() {
        return !written.isEmpty() && Character.isDigit(written.charAt(written.length() - 1))
                && meets(value(written), value(written));
    }

    private BigInteger value(String text) {
        return new BigDecimal(text).movePointRight(integer ? 0 : DECIMALS).toBigIntegerExact();
    }

    /** Whether a number in the range can start with this text. */
    private boolean leads(String text) {
        boolean negative = text.startsWith("-");
        String digits = negative ? text.substring(1) : text;
        if (digits.isEmpty()) { return negative ? meets(least, BigInteger.ONE.negate()) : meets(least, most); }
        int point = digits.indexOf('.');
        if (point >= 0) {
            int left = DECIMALS - (digits.length() - point - 1);
            return left >= 0 && (!digits.endsWith(".") || left > 0)
                    && reaches(value(digits.endsWith(".") ? digits + "0" : digits), BigInteger.TEN.pow(left), negative);
        }
        BigInteger one = BigInteger.TEN.pow(integer ? 0 : DECIMALS);
        BigInteger first = new BigInteger(digits);
        int more = digits.equals("0") ? 0 : WHOLE_DIGITS - digits.length();
        return IntStream.rangeClosed(0, more).anyMatch(count -> {
            BigInteger scale = one.multiply(BigInteger.TEN.pow(count));
            return reaches(first.multiply(scale), scale, negative);
        });
    }

    /** Whether the range contains one of {@code count} numbers starting at {@code first}, or one of their negatives. */
    private boolean reaches(BigInteger first, BigInteger count, boolean negative) {
        BigInteger last = first.add(count).subtract(BigInteger.ONE);
        return negative ? meets(last.negate(), first.negate()) : meets(first, last);
    }

    private boolean meets(BigInteger from, BigInteger to) {
        BigInteger last = to.min(most);
        return from.max(least).compareTo(last.subtract(last.mod(step))) <= 0;
    }
}
