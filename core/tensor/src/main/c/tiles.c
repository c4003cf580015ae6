/*
 * Attention of a new token to a tile of a cache in float32 or bfloat16. NativeKernels.java describes the functions.
 * They check no bounds, keep no state and allocate no memory.
 */
#include "vectors.h"

enum {
    QUERIES = 3, /* queries whose sums are in registers together */
    TOKENS = 64  /* tokens in a tile of the cache */
};

/* Prefetches four vectors, unless there is no next tile. */
INLINE void prefetch_four(const int narrow, const char *next, long first) {
    if (!next) return;
    const long size = narrow ? 2 : 4, length = 4 * size * LANES;
    UNROLLED for (long bytes = 0; bytes < length; bytes += LINE) prefetch(next, size * first + bytes);
}

INLINE void score(const int narrow, const int count, const char *keys, long size, const float *queries, float *scores,
                  long room, const char *next, long tokens) {
    for (long column = 0; column < tokens; column += 4 * LANES) {
        floats sums[QUERIES][4];
        UNROLLED for (int n = 0; n < 4 * count; n++) sums[n / 4][n % 4] = all(0);
        for (long i = 0; i < size; i++) {
            prefetch_four(narrow, next, column * size + i * 4 * LANES);
            UNROLLED for (int n = 0; n < 4 * count; n++) {
                const floats key = load(narrow, keys, i * TOKENS + column + n % 4 * LANES);
                sums[n / 4][n % 4] = fused(all(queries[n / 4 * size + i]), key, sums[n / 4][n % 4]);
            }
        }
        UNROLLED for (int n = 0; n < 4 * count; n++) {
            ((floats *)(scores + n / 4 * room + column))[n % 4] = sums[n / 4][n % 4];
        }
    }
}

INLINE void score_group(const int narrow, const char *keys, long size, long tokens, const float *queries, long group,
                        float *scores, long room, const char *next) {
    for (long q = 0; q < group; q += QUERIES, next = 0) {
        const float *own = queries + q * size;
        if (group - q >= 3) score(narrow, 3, keys, size, own, scores + q * room, room, next, tokens);
        else if (group - q == 2) score(narrow, 2, keys, size, own, scores + q * room, room, next, tokens);
        else score(narrow, 1, keys, size, own, scores + q * room, room, next, tokens);
    }
}

void hone_score(const char *keys, long size, long tokens, const float *queries, long group, float *scores, long at,
                long room, const char *next, long narrow) {
    if (narrow) score_group(1, keys, size, tokens, queries, group, scores + at, room, next);
    else score_group(0, keys, size, tokens, queries, group, scores + at, room, next);
}

INLINE void mix(const int narrow, const int count, const char *values, long size, const float *scores, long room,
                float *results, const char *next, long tokens) {
    for (long column = 0; column < size; column += LANES) {
        floats sums[QUERIES][4];
        UNROLLED for (int n = 0; n < 4 * count; n++) sums[n / 4][n % 4] = all(0);
        UNROLLED for (int q = 0; q < count; q++) sums[q][0] = *(floats *)(results + q * size + column);
        long t = 0;
        for (; t + 3 < tokens; t += 4) {
            prefetch_four(narrow, next, column * TOKENS + t * LANES);
            UNROLLED for (int n = 0; n < 4 * count; n++) {
                const int q = n % count, k = n / count;
                floats value = load(narrow, values, (t + k) * size + column);
                sums[q][k] = fused(all(scores[q * room + t + k]), value, sums[q][k]);
            }
        }
        for (; t < tokens; t++) {
            floats value = load(narrow, values, t * size + column);
            UNROLLED for (int q = 0; q < count; q++) sums[q][0] = fused(all(scores[q * room + t]), value, sums[q][0]);
        }
        UNROLLED for (int q = 0; q < count; q++) {
            *(floats *)(results + q * size + column) = (sums[q][0] + sums[q][1]) + (sums[q][2] + sums[q][3]);
        }
    }
}

INLINE void mix_group(const int narrow, const char *values, long size, long tokens, const float *scores, long group,
                      float *results, long room, const char *next) {
    for (long q = 0; q < group; q += QUERIES, next = 0) {
        const float *own = scores + q * room;
        if (group - q >= 3) mix(narrow, 3, values, size, own, room, results + q * size, next, tokens);
        else if (group - q == 2) mix(narrow, 2, values, size, own, room, results + q * size, next, tokens);
        else mix(narrow, 1, values, size, own, room, results + q * size, next, tokens);
    }
}

void hone_mix(const char *values, long size, long tokens, const float *scores, long group, float *results, long from,
              long room, const char *next, long narrow, long into) {
    if (narrow) mix_group(1, values, size, tokens, scores + from, group, results + into, room, next);
    else mix_group(0, values, size, tokens, scores + from, group, results + into, room, next);
}
