/* The exponentials of VectorLines.java, with the same bits. The JVM takes seconds to compile those. */

INLINE floats exponential(floats x) {
    floats bounded = choose(x < -87.3f, all(-87.3f), choose(x > 88.3f, all(88.3f), x));
    floats whole = bounded * 1.44269504f + 12582912.f, n = whole - 12582912.f;
    floats r = bounded - n * 0.693359375f - n * -2.12194440e-4f;
    floats p = (r * 1.9875691500e-4f + 1.3981999507e-3f) * r + 8.3334519073e-3f;
    p = ((p * r + 4.1665795894e-2f) * r + 1.6666665459e-1f) * r + 5.0000001201e-1f;
    p = (p * r * r + r + 1.f) * (floats)(((ints)whole + 127) << 23);
    return choose(x < -87.3f, all(0), p);
}
