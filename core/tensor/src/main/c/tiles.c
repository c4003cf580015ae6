/*
 * Attention, norms and activations. NativeKernels.java and LayerKernels.java describe the functions.
 * They check no bounds, keep no state and allocate no memory.
 */
#include "vectors.h"
#include "exponential.h"

enum {
    QUERIES = 3, /* queries whose sums are in registers together */
    TOKENS = 64, /* tokens in a tile of the cache */
    BLOCK = 8    /* queries of an encoder that are computed together */
};

/* Attention to a tile of a cache in float32 or bfloat16. It adds in the order of StepTiles.java and gives the same bits. */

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
              long room, long into, const char *next, long narrow) {
    if (narrow) mix_group(1, values, size, tokens, scores + from, group, results + into, room, next);
    else mix_group(0, values, size, tokens, scores + from, group, results + into, room, next);
}

void hone_exp(const float *scores, long from, float *into, long to, long count, float shift, float factor) {
    for (long i = 0; i < count; i += LANES) {
        *(floats *)(into + to + i) = exponential((*(const floats *)(scores + from + i) - shift) * factor);
    }
}

/* Functions of rows in float32, whose width is a multiple of LANES. A row's result does not depend on other rows. */

INLINE float total(floats x) {
    float sum = 0;
    UNROLLED for (int i = 0; i < LANES; i++) sum += x[i];
    return sum;
}

#ifdef __aarch64__
INLINE float inverse_root(float x) { return 1 / vsqrt_f64(vdup_n_f64(x))[0]; }
#else
INLINE float inverse_root(float x) { return 1 / _mm_sqrt_sd(_mm_setzero_pd(), _mm_set_sd(x))[0]; }
#endif

void hone_swiglu(const floats *x, floats *y, long rows, long width) {
    const long count = width / LANES;
    for (long row = 0; row < rows; row++, x += 2 * count, y += count) {
        for (long i = 0; i < count; i++) y[i] = x[i] / (1.f + exponential(-x[i])) * x[count + i];
    }
}

void hone_narrow_swiglu(const bfloats *x, bfloats *y, long rows, long width) {
    const long count = width / LANES;
    for (long row = 0; row < rows; row++, x += 2 * count, y += count) {
        for (long i = 0; i < count; i++) {
            const floats gate = widened(x[i]);
            y[i] = narrowed(gate / (1.f + exponential(-gate)) * widened(x[count + i]));
        }
    }
}

void hone_narrow_swiglu_gradient(const bfloats *x, bfloats *by_x, long rows, long width, const bfloats *by_y) {
    const long count = width / LANES;
    for (long row = 0; row < rows; row++, x += 2 * count, by_x += 2 * count, by_y += count) {
        for (long i = 0; i < count; i++) {
            const floats gate = widened(x[i]), sigmoid = 1.f / (1.f + exponential(-gate)), by = widened(by_y[i]) * sigmoid;
            by_x[i] = narrowed(by * widened(x[count + i]) * (1.f + gate * (1.f - sigmoid)));
            by_x[count + i] = narrowed(by * gate);
        }
    }
}

/* y may be x. The rows of `other` are `stride` numbers apart. */
void hone_add(const floats *x, floats *y, long rows, long width, const floats *other, long stride) {
    const long count = width / LANES;
    for (long row = 0; row < rows; row++, x += count, y += count, other += stride / LANES) {
        for (long i = 0; i < count; i++) y[i] = x[i] + other[i];
    }
}

/* The error function follows Abramowitz and Stegun, 7.1.26, whose error is below 1.5e-7. */
void hone_gelu(const floats *x, floats *y, long rows, long width) {
    for (long i = 0; i < rows * width / LANES; i++) {
        const floats t = 1.f / fused((floats)((ints)x[i] & INT32_MAX), all(0.3275911f * 0.70710678f), all(1));
        floats p = fused(fused(all(1.061405429f), t, all(-1.453152027f)), t, all(1.421413741f));
        p = fused(fused(p, t, all(-0.284496736f)), t, all(0.254829592f));
        const floats tail = p * t * 0.5f * exponential(x[i] * x[i] * -0.5f);
        y[i] = x[i] * choose(x[i] < 0, tail, 1.f - tail);
    }
}

INLINE void rms_norm(const int narrow, const char *x, char *y, long rows, long width, const char *weight, float *inverses,
                     float epsilon) {
    for (long row = 0, first = 0; row < rows; row++, first += width) {
        floats squares = all(0);
        for (long i = first; i < first + width; i += LANES) squares = fused(load(narrow, x, i), load(narrow, x, i), squares);
        inverses[row] = inverse_root(total(squares) / width + epsilon);
        for (long i = first; i < first + width; i += LANES) {
            const floats result = load(narrow, x, i) * inverses[row] * load(narrow, weight, i - first);
            if (narrow) *(bfloats *)(y + 2 * i) = narrowed(result);
            else *(floats *)(y + 4 * i) = result;
        }
    }
}

void hone_rms_norm(const char *x, char *y, long rows, long width, const char *weight, float *inverses, float epsilon) {
    rms_norm(0, x, y, rows, width, weight, inverses, epsilon);
}

void hone_narrow_rms_norm(const char *x, char *y, long rows, long width, const char *weight, float *inverses, float epsilon) {
    rms_norm(1, x, y, rows, width, weight, inverses, epsilon);
}

/* The bias may be null. */
void hone_layer_norm(const floats *x, floats *y, long rows, long width, const floats *weight, const floats *bias, float epsilon) {
    const long count = width / LANES;
    for (long row = 0; row < rows; row++, x += count, y += count) {
        floats sum = all(0), squares = all(0);
        for (long i = 0; i < count; i++) sum += x[i];
        const float mean = total(sum) / width;
        for (long i = 0; i < count; i++) squares = fused(x[i] - mean, x[i] - mean, squares);
        const float inverse = inverse_root(total(squares) / width + epsilon);
        for (long i = 0; i < count; i++) y[i] = fused((x[i] - mean) * inverse, weight[i], bias ? bias[i] : all(0));
    }
}

/* Attention of one head in which each token attends to its whole sequence. */

/* Multiplies BLOCK rows by `depth` vectors that are `stride` numbers apart. */
INLINE void combine(const float *const *rows, const float *vectors, long stride, long depth, floats *sums) {
    UNROLLED for (int r = 0; r < BLOCK; r++) sums[r] = all(0);
    for (long i = 0; i < depth; i++) {
        const floats vector = *(const floats *)(vectors + i * stride);
        UNROLLED for (int r = 0; r < BLOCK; r++) sums[r] = accumulate(all(rows[r][i]), vector, sums[r]);
    }
}

/* Replaces scores with the numerators of their softmax, and returns the denominator. */
static float weigh(float *scores, long tokens, long room) {
    floats *vectors = (floats *)scores, least_negated = all(__builtin_inff()), sum = all(0);
    for (long t = tokens; t < room; t++) scores[t] = -__builtin_inff();
    for (long i = 0; i < room / LANES; i++) least_negated = smaller(least_negated, -vectors[i]);
    float shift = least_negated[0];
    UNROLLED for (int i = 1; i < LANES; i++) shift = least_negated[i] < shift ? least_negated[i] : shift;
    for (long i = 0; i < room / LANES; i++) sum += vectors[i] = exponential(vectors[i] + shift);
    return total(sum);
}

void hone_attend(const float *queries, const float *keys, const float *values, long stride, long tokens, long size,
                 float *out, long out_stride, float *scratch, float scale) {
    const long room = (tokens + LANES - 1) / LANES * LANES;
    float *panels = scratch + BLOCK * room;
    for (long t = 0; t < room; t++) {
        const float *key = keys + least(t, tokens - 1) * stride;
        for (long i = 0; i < size; i++) panels[(t / LANES * size + i) * LANES + t % LANES] = key[i] * scale;
    }
    for (long first = 0; first < tokens; first += BLOCK) {
        const float *rows[BLOCK];
        float shares[BLOCK];
        floats sums[BLOCK];
        UNROLLED for (int r = 0; r < BLOCK; r++) rows[r] = queries + least(first + r, tokens - 1) * stride;
        for (long t = 0; t < room; t += LANES) {
            combine(rows, panels + t * size, LANES, size, sums);
            UNROLLED for (int r = 0; r < BLOCK; r++) *(floats *)(scratch + r * room + t) = sums[r];
        }
        for (int r = 0; r < BLOCK; r++) {
            shares[r] = 1 / weigh(scratch + r * room, tokens, room);
            rows[r] = scratch + r * room;
        }
        for (long column = 0; column < size; column += LANES) {
            combine(rows, values + column, stride, tokens, sums);
            UNROLLED for (int r = 0; r < BLOCK; r++) {
                if (first + r < tokens) *(floats *)(out + (first + r) * out_stride + column) = sums[r] * shares[r];
            }
        }
    }
}
