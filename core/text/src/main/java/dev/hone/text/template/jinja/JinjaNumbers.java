package dev.hone.text.template.jinja;

import module java.base;

/** Python's numbers: integers of 64 bits, floats, and bools that count as 0 and 1. An overflow is an error. */
final class JinjaNumbers {
    private static final Pattern NUMERAL = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,4})?");
    private static final int MAX_DIGITS = 4300;

    private JinjaNumbers() {}

    static boolean isNumber(Object value) { return value instanceof Number || value instanceof Boolean; }

    static boolean isInteger(Object value) { return isNumber(value) && !(value instanceof Double); }

    static long integer(Object value) {
        return switch (value) {
            case Long integer -> integer;
            case Boolean truth -> truth ? 1 : 0;
            default -> throw new JinjaError(value instanceof BigInteger
                    ? "ints beyond 64 bits are not supported: " + value
                    : "'" + JinjaValue.type(value) + "' object cannot be interpreted as an integer");
        };
    }

    static double real(Object value) { return value instanceof Double real ? real : integer(value); }

    /** {@code left operator right} for {@code + - * / // % **}, both operands numbers. */
    static Object arithmetic(String operator, Object left, Object right) {
        if ("/ // %".contains(operator) && real(right) == 0) { throw new JinjaError("division or modulo by zero"); }
        if (left instanceof Double || right instanceof Double || operator.equals("/")
                || operator.equals("**") && integer(right) < 0) {
            return real(operator, real(left), real(right));
        }
        try {
            return whole(operator, integer(left), integer(right));
        } catch (ArithmeticException e) {
            throw new JinjaError(
                    "the result of " + operator + " does not fit into 64 bits: larger ints are not supported");
        }
    }

    private static long whole(String operator, long left, long right) {
        return switch (operator) {
            case "+" -> Math.addExact(left, right);
            case "-" -> Math.subtractExact(left, right);
            case "*" -> Math.multiplyExact(left, right);
            case "//" -> Math.floorDivExact(left, right);
            case "%" -> Math.floorMod(left, right);
            // beyond 64 only the powers of 0, 1 and -1 fit
            default -> BigInteger.valueOf(left).pow((int) (right > 64 ? 64 + right % 2 : right)).longValueExact();
        };
    }

    private static double real(String operator, double left, double right) {
        return switch (operator) {
            case "+" -> left + right;
            case "-" -> left - right;
            case "*" -> left * right;
            case "/" -> left / right;
            case "%" -> {
                double rest = left % right;
                yield rest == 0 ? Math.copySign(0.0, right) : (rest < 0) != (right < 0) ? rest + right : rest;
            }
            case "//" -> {
                double quotient = Math.rint((left - real("%", left, right)) / right);
                yield quotient == 0 ? Math.copySign(0.0, left / right) : quotient;
            }
            default -> {
                double power = Math.pow(left, right);
                if (!Double.isFinite(power) && Double.isFinite(left) && Double.isFinite(right)) {
                    throw new JinjaError("the result of ** cannot be represented as a float");
                }
                yield power;
            }
        };
    }

    /** Negative, zero or positive; neither is NaN. */
    static int compare(Object left, Object right) {
        if (left instanceof Long a && right instanceof Long b) { return Long.compare(a, b); }
        return isInfinite(left) || isInfinite(right)
                ? Double.compare(isInfinite(left) ? real(left) : 0, isInfinite(right) ? real(right) : 0)
                : exact(left).compareTo(exact(right));
    }

    private static boolean isInfinite(Object value) { return value instanceof Double real && Double.isInfinite(real); }

    private static BigDecimal exact(Object value) {
        return switch (value) {
            case Double real -> new BigDecimal(real);
            case BigInteger integer -> new BigDecimal(integer);
            default -> BigDecimal.valueOf(integer(value));
        };
    }

    /** {@code int(value)} of a number: towards zero. */
    static long truncate(Object value) {
        if (!(value instanceof Double real)) { return integer(value); }
        if (Math.abs(real) < 0x1p63) { return real.longValue(); }
        throw new JinjaError("cannot convert float " + repr(real) + " to int: those beyond 64 bits are not supported");
    }

    /** {@code round(value, precision)}: half to even on the exact decimal value; an int stays an int. */
    static Object round(Object value, long precision) {
        if (Math.abs(precision) > 400) {
            throw new JinjaError("round() precision must be between -400 and 400, found " + precision);
        }
        if (value instanceof Double real && !Double.isFinite(real)) { return real; }
        BigDecimal rounded = exact(value).setScale((int) precision, RoundingMode.HALF_EVEN);
        return value instanceof Double real
                ? (Object) Math.copySign(rounded.doubleValue(), real)
                : (Object) (precision >= 0 ? integer(value) : rounded.longValue());
    }

    /** Parses an integer in another base, like Python's {@code int(text, base)}. */
    static Optional<Long> parse(String given, long base) {
        if (base != 0 && (base < 2 || base > Character.MAX_RADIX)) {
            throw new JinjaError("int() base must be >= 2 and <= 36, or 0");
        }
        String text = JinjaText.lower(JinjaText.strip(given)).replaceAll("(?<=\\w)_(?=\\w)", "");
        String sign = text.startsWith("-") ? "-" : "";
        String digits = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        long marked = digits.startsWith("0x") ? 16 : digits.startsWith("0o") ? 8 : digits.startsWith("0b") ? 2 : 0;
        if (marked != 0 && (base == 0 || base == marked)) { digits = digits.substring(2); }
        try {
            return Optional.of(Long.parseLong(sign + digits, (int) (base != 0 ? base : marked != 0 ? marked : 10)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Parses a number like Python's {@code int} and {@code float}; returns the other value if the text is invalid. */
    static Object parse(String given, boolean whole, Object otherwise) {
        String text = JinjaText.strip(given);
        if (text.length() > MAX_DIGITS || !NUMERAL.matcher(text).matches()) { return otherwise; }
        if (!whole) { return Double.valueOf(text); }
        BigInteger value = new BigDecimal(text).toBigInteger();
        if (value.bitLength() >= Long.SIZE) { throw new JinjaError("ints beyond 64 bits are not supported: " + text); }
        return value.longValue();
    }

    /** {@code repr(float)}: the shortest digits that read back as the same value. */
    static String repr(double value) {
        if (!Double.isFinite(value)) { return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf"; }
        if (value == 0) { return 1 / value < 0 ? "-0.0" : "0.0"; }
        BigDecimal shortest = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        // Double.toString gives two digits at least, Python one
        BigDecimal shorter = shortest.round(new MathContext(1));
        shortest = shorter.doubleValue() == value ? shorter.stripTrailingZeros() : shortest;
        int exponent = shortest.precision() - shortest.scale() - 1;
        if (exponent >= -4 && exponent < 16) {
            return shortest.setScale(Math.max(1, shortest.scale())).toPlainString();
        }
        String digits = shortest.unscaledValue().toString().replaceFirst("(\\d)(\\d+)", "$1.$2");
        return digits + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }
}
