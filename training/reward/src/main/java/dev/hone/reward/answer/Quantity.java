package dev.hone.reward.answer;

import module java.base;

/** The value of a term: an exact fraction while it is small, otherwise a complex number in double precision. */
sealed interface Quantity {
    /** Maximum number of bits in a numerator or denominator; larger fractions are rounded. */
    int MOST_BITS = 8192;
    Quantity NONE = new Rounded(Double.NaN, 0);

    /** A fraction in lowest terms with a positive denominator. */
    record Exact(BigInteger top, BigInteger bottom) implements Quantity {}

    /** A complex number; infinite on overflow, NaN if it is undefined. */
    record Rounded(double real, double imaginary) implements Quantity {}

    static Quantity of(long value) { return new Exact(BigInteger.valueOf(value), BigInteger.ONE); }

    static Quantity of(double value) { return new Rounded(value, 0); }

    static Quantity of(BigInteger top, BigInteger bottom) {
        if (bottom.signum() == 0) { return NONE; }
        BigInteger common = top.gcd(bottom).multiply(BigInteger.valueOf(bottom.signum()));
        BigInteger over = top.divide(common);
        BigInteger under = bottom.divide(common);
        return Math.max(over.bitLength(), under.bitLength()) > MOST_BITS
                ? new Rounded(quotient(over, under), 0)
                : new Exact(over, under);
    }

    /** @param digits a decimal number, with or without an exponent */
    static Quantity of(String digits) {
        int mark = digits.toLowerCase(Locale.ROOT).indexOf('e');
        boolean large = digits.length() > MOST_BITS / 4
                || mark >= 0 && digits.length() - mark > 5; // an exponent of more than four digits
        if (large) { return new Rounded(Double.parseDouble(digits), 0); }
        BigDecimal value = new BigDecimal(digits);
        return value.scale() > 0
                ? of(value.unscaledValue(), BigInteger.TEN.pow(value.scale()))
                : of(value.toBigIntegerExact(), BigInteger.ONE);
    }

    /** Scales both numbers to the range of doubles, so that the quotient of large numbers is correct. */
    private static double quotient(BigInteger top, BigInteger bottom) {
        int shift = top.bitLength() - bottom.bitLength();
        BigInteger over = shift > 0 ? top : top.shiftLeft(-shift);
        BigInteger under = shift > 0 ? bottom.shiftLeft(shift) : bottom;
        int excess = Math.max(0, under.bitLength() - 1000);
        return Math.scalb(over.shiftRight(excess).doubleValue() / under.shiftRight(excess).doubleValue(), shift);
    }

    default Rounded rounded() {
        return switch (this) {
            case Exact(BigInteger top, BigInteger bottom) -> new Rounded(quotient(top, bottom), 0);
            case Rounded number -> number;
        };
    }

    /** The real value; empty if it is infinite or complex. */
    default Stream<BigDecimal> decimal() {
        if (this instanceof Exact(BigInteger top, BigInteger bottom)) {
            return Stream.of(bottom.equals(BigInteger.ONE)
                    ? new BigDecimal(top)
                    : new BigDecimal(top).divide(new BigDecimal(bottom), MathContext.DECIMAL128));
        }
        return isFinite() && isReal() ? Stream.of(BigDecimal.valueOf(rounded().real)) : Stream.empty();
    }

    /** The value as an int; empty for all other numbers. */
    default OptionalInt whole() {
        return this instanceof Exact(BigInteger top, BigInteger bottom) && bottom.equals(BigInteger.ONE)
                && top.bitLength() < 31 ? OptionalInt.of(top.intValue()) : OptionalInt.empty();
    }

    default boolean isFinite() {
        return !(this instanceof Rounded(double real, double imaginary))
                || Double.isFinite(real) && Double.isFinite(imaginary);
    }

    default boolean isReal() { return !(this instanceof Rounded(double ignored, double imaginary)) || imaginary == 0; }

    default Quantity plus(Quantity other) {
        if (this instanceof Exact(BigInteger a, BigInteger b) && other instanceof Exact(BigInteger c, BigInteger d)) {
            return of(a.multiply(d).add(c.multiply(b)), b.multiply(d));
        }
        Rounded one = rounded();
        Rounded two = other.rounded();
        return new Rounded(one.real + two.real, one.imaginary + two.imaginary);
    }

    default Quantity negated() { return of(-1).times(this); }

    default Quantity times(Quantity other) {
        if (this instanceof Exact(BigInteger a, BigInteger b) && other instanceof Exact(BigInteger c, BigInteger d)) {
            return of(a.multiply(c), b.multiply(d));
        }
        Rounded one = rounded();
        Rounded two = other.rounded();
        if (one.imaginary == 0 && two.imaginary == 0) { return new Rounded(one.real * two.real, 0); }
        return new Rounded(one.real * two.real - one.imaginary * two.imaginary,
                one.real * two.imaginary + one.imaginary * two.real);
    }

    default Quantity over(Quantity other) {
        if (other instanceof Exact(BigInteger top, BigInteger bottom)) {
            return top.signum() == 0 ? NONE : times(of(bottom, top));
        }
        Rounded under = other.rounded();
        if (under.imaginary == 0) { return times(new Rounded(1 / under.real, 0)); }
        double square = under.real * under.real + under.imaginary * under.imaginary;
        return times(new Rounded(under.real / square, -under.imaginary / square));
    }

    /** The principal value. */
    default Quantity power(Quantity exponent) {
        OptionalInt whole = exponent.whole();
        if (whole.isPresent() && this instanceof Exact(BigInteger top, BigInteger bottom)) {
            int times = Math.abs(whole.getAsInt());
            if ((long) times * Math.max(top.bitLength(), bottom.bitLength()) <= MOST_BITS) {
                Quantity raised = of(top.pow(times), bottom.pow(times));
                return whole.getAsInt() < 0 ? of(1).over(raised) : raised;
            }
        }
        Rounded base = rounded();
        Rounded power = exponent.rounded();
        if (power.imaginary == 0 && base.imaginary == 0 && (base.real >= 0 || power.real == Math.rint(power.real))) {
            return new Rounded(Math.pow(base.real, power.real), 0);
        }
        return base.equals(new Rounded(0, 0)) ? NONE : logarithm().times(exponent).exponential();
    }

    default Quantity exponential() {
        Rounded power = rounded();
        double size = Math.exp(power.real);
        return power.imaginary == 0
                ? new Rounded(size, 0)
                : new Rounded(size * Math.cos(power.imaginary), size * Math.sin(power.imaginary));
    }

    default Quantity logarithm() {
        Rounded number = rounded();
        return new Rounded(Math.log(Math.hypot(number.real, number.imaginary)),
                Math.atan2(number.imaginary, number.real));
    }

    default Quantity size() {
        if (this instanceof Exact(BigInteger top, BigInteger bottom)) { return new Exact(top.abs(), bottom); }
        Rounded number = rounded();
        return new Rounded(Math.hypot(number.real, number.imaginary), 0);
    }

    /** A function of real numbers. */
    default Quantity real(DoubleUnaryOperator function) {
        return isReal() ? new Rounded(function.applyAsDouble(rounded().real), 0) : NONE;
    }

    /**
     * Whether two finite numbers are close to each other.
     *
     * @param allowed maximum difference
     */
    default boolean isNear(Quantity other, Quantity allowed) {
        Quantity distance = plus(other.negated()).size();
        if (distance instanceof Exact(BigInteger a, BigInteger b)
                && allowed instanceof Exact(BigInteger c, BigInteger d)) {
            return a.multiply(d).compareTo(c.multiply(b)) <= 0;
        }
        return distance.rounded().real <= allowed.rounded().real;
    }
}
