/*
 * The attention of a decode step, and exponentials. NativeKernels.java describes the functions.
 * They check no bounds, keep no state and allocate no memory.
 */
#include "vectors.h"

enum {
    QUERIES = 3, /* queries whose sums are in registers together */
    TOKENS = 64  /* tokens in a tile of the cache */
};

/* Attention to a tile of a float32 cache. It adds in the order of StepTiles.java and gives the same bits. */

/* Prefetches four vectors, unless there is no next tile. */
INLINE void prefetch_four(const float *next, long first) {
    UNROLLED for (long bytes = 0; next && bytes < 16 * LANES; bytes += LINE) prefetch(next, 4 * first + bytes);
}

INLINE void score(const int count, const float *keys, long size, const float *queries, float *scores, long room,
                  const float *next, long tokens) {
    for (long column = 0; column < tokens; column += 4 * LANES) {
        floats sums[QUERIES][4];
        UNROLLED for (int n = 0; n < 4 * count; n++) sums[n / 4][n % 4] = all(0);
        for (long i = 0; i < size; i++) {
            const floats *four = (const floats *)(keys + i * TOKENS + column);
            prefetch_four(next, column * size + i * 4 * LANES);
            UNROLLED for (int n = 0; n < 4 * count; n++) {
                sums[n / 4][n % 4] = fused(all(queries[n / 4 * size + i]), four[n % 4], sums[n / 4][n % 4]);
            }
        }
        UNROLLED for (int n = 0; n < 4 * count; n++) {
            ((floats *)(scores + n / 4 * room + column))[n % 4] = sums[n / 4][n % 4];
        }
    }
}

void hone_score(const float *keys, long size, long tokens, const float *queries, long group, float *scores, long at,
                long room, const float *next) {
    for (long q = 0; q < group; q += QUERIES, next = 0) {
        const float *own = queries + q * size;
        float *into = scores + q * room + at;
        if (group - q >= 3) score(3, keys, size, own, into, room, next, tokens);
        else if (group - q == 2) score(2, keys, size, own, into, room, next, tokens);
        else score(1, keys, size, own, into, room, next, tokens);
    }
}

INLINE void mix(const int count, const float *values, long size, const float *scores, long room, float *results,
                const float *next, long tokens) {
    for (long column = 0; column < size; column += LANES) {
        floats sums[QUERIES][4];
        UNROLLED for (int n = 0; n < 4 * count; n++) sums[n / 4][n % 4] = all(0);
        UNROLLED for (int q = 0; q < count; q++) sums[q][0] = *(floats *)(results + q * size + column);
        long t = 0;
        for (; t + 3 < tokens; t += 4) {
            prefetch_four(next, column * TOKENS + t * LANES);
            UNROLLED for (int n = 0; n < 4 * count; n++) {
                const int q = n % count, k = n / count;
                floats value = *(const floats *)(values + (t + k) * size + column);
                sums[q][k] = fused(all(scores[q * room + t + k]), value, sums[q][k]);
            }
        }
        for (; t < tokens; t++) {
            floats value = *(const floats *)(values + t * size + column);
            UNROLLED for (int q = 0; q < count; q++) sums[q][0] = fused(all(scores[q * room + t]), value, sums[q][0]);
        }
        UNROLLED for (int q = 0; q < count; q++) {
            *(floats *)(results + q * size + column) = (sums[q][0] + sums[q][1]) + (sums[q][2] + sums[q][3]);
        }
    }
}

void hone_mix(const float *values, long size, long tokens, const float *scores, long group, float *results, long from,
              long room, long into, const float *next) {
    for (long q = 0; q < group; q += QUERIES, next = 0) {
        const float *own = scores + q * room + from;
        float *sums = results + into + q * size;
        if (group - q >= 3) mix(3, values, size, own, room, sums, next, tokens);
        else if (group - q == 2) mix(2, values, size, own, room, sums, next, tokens);
        else mix(1, values, size, own, room, sums, next, tokens);
    }
}

/* The exponentials of VectorLines.java, with the same bits. The JVM takes seconds to compile those. */

void hone_exp(const float *scores, long from, float *into, long to, long count, float shift, float factor) {
    for (long i = 0; i < count; i += LANES) {
        floats x = (*(const floats *)(scores + from + i) - shift) * factor;
        floats bounded = choose(x < -87.3f, all(-87.3f), choose(x > 88.3f, all(88.3f), x));
        floats whole = bounded * 1.44269504f + 12582912.f, n = whole - 12582912.f;
        floats r = bounded - n * 0.693359375f - n * -2.12194440e-4f;
        floats p = (r * 1.9875691500e-4f + 1.3981999507e-3f) * r + 8.3334519073e-3f;
        p = ((p * r + 4.1665795894e-2f) * r + 1.6666665459e-1f) * r + 5.0000001201e-1f;
        p = (p * r * r + r + 1.f) * (floats)(((ints)whole + 127) << 23);
        *(floats *)(into + to + i) = choose(x < -87.3f, all(0), p);
    }
}
