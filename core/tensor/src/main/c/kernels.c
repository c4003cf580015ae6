/*
 * Kernels of generation that need what the Vector API lacks: products of integer pairs, prefetching, a fast start.
 * build.sh compiles this file once for each instruction set. NativeKernels.java describes the functions.
 * They check no bounds, keep no state and allocate no memory.
 */
#include <immintrin.h>
#include <stdint.h>

#define INLINE static inline __attribute__((always_inline))
#define UNROLLED _Pragma("GCC unroll 16")

#ifdef __AVX512BW__
#define LANES 16
#define INTRINSIC(name) _mm512_##name
typedef __m512i bits;
#else
#define LANES 8
#define INTRINSIC(name) _mm256_##name
typedef __m256i bits;
#endif

#define VECTOR __attribute__((vector_size(4 * LANES), aligned(1), may_alias))
typedef float floats VECTOR;
typedef int32_t ints VECTOR;
typedef int16_t shorts VECTOR;
typedef uint16_t halves VECTOR;
typedef int32_t pair __attribute__((may_alias));

enum {
    ROWS = 4,        /* rows whose sums are in registers together */
    MOST_ROWS = 64,  /* rows of one call with codes */
    MOST_GROUP = 64, /* inputs with one scale */
    QUERIES = 3,     /* queries whose sums are in registers together */
    TOKENS = 64,     /* tokens in a tile of the cache */
    LINE = 64        /* bytes of a cache line */
};

INLINE floats all(float x) { return INTRINSIC(set1_ps)(x); }

INLINE floats fused(floats a, floats b, floats c) { return INTRINSIC(fmadd_ps)(a, b, c); }

INLINE void prefetch(const void *start, long bytes) { __builtin_prefetch((void *)((intptr_t)start + bytes), 0, 2); }

/* Adds the products of two 16-bit numbers to each lane. */
INLINE ints dot(ints sum, ints a, ints b) {
#ifdef __AVX512VNNI__
    return (ints)_mm512_dpwssd_epi32((bits)sum, (bits)a, (bits)b);
#else
    sum += (ints)INTRINSIC(madd_epi16)((bits)a, (bits)b);
    __asm__("" : "+v"(sum)); /* otherwise the compiler reorders the sums and runs out of registers */
    return sum;
#endif
}

/* Stores the two halves of a tile, without the padding after the last output. */
INLINE void store(floats left, floats right, float *y, long count) {
    if (count >= 2 * LANES) {
        *(floats *)y = left;
        *(floats *)(y + LANES) = right;
        return;
    }
    const floats both[2] = {left, right};
    for (long i = 0; i < count; i++) y[i] = ((const float *)both)[i];
}

/* Products with 8-bit and 4-bit weights. */

void hone_round(const float *x, long rows, long inputs, long group, float most, int16_t *rounded, float *factors) {
    const __m128i order = _mm_setr_epi8(0, 1, 4, 5, 2, 3, 6, 7, 8, 9, 12, 13, 10, 11, 14, 15); /* 0 2 1 3 */
    for (long first = 0; first < inputs; first += group) {
        for (long row = 0; row < rows; row++, factors += 2) {
            const float *own = x + row * inputs + first;
            __m256i large = _mm256_setzero_si256(); /* as integers, NaN is the largest magnitude */
            __m256 sums = _mm256_setzero_ps();
            for (long i = 0; i < group; i += 8) {
                __m256 eight = _mm256_loadu_ps(own + i);
                large = _mm256_max_epi32(large, _mm256_and_si256((__m256i)eight, _mm256_set1_epi32(INT32_MAX)));
                sums += eight;
            }
            __m128i four = _mm_max_epi32(_mm256_castsi256_si128(large), _mm256_extracti128_si256(large, 1));
            four = _mm_max_epi32(four, _mm_shuffle_epi32(four, 0x4e));
            float largest = ((__m128)_mm_max_epi32(four, _mm_shuffle_epi32(four, 0xb1)))[0];
            __m128 sum = _mm256_castps256_ps128(sums) + _mm256_extractf128_ps(sums, 1);
            factors[0] = largest / most;
            factors[1] = (sum[0] + sum[2]) + (sum[1] + sum[3]);
            __m256 factor = _mm256_set1_ps(largest > 1e-30f ? most / largest : 0);
            for (long i = 0; i < group; i += 8, rounded += 8) {
                __m256i eight = _mm256_cvtps_epi32(_mm256_loadu_ps(own + i) * factor);
                __m128i packed = _mm_packs_epi32(_mm256_castsi256_si128(eight), _mm256_extracti128_si256(eight, 1));
                _mm_storeu_si128((__m128i *)rounded, _mm_shuffle_epi8(packed, order));
            }
        }
    }
}

/* One group of inputs of a tile. */
typedef struct {
    const ints *codes[2];
    floats scales[2], leasts[2];
    int shifted;
    ints low, high; /* the bytes of the 16 levels, repeated */
} Group;

/* Widens the first or second four of eight inputs to 16 bits: inputs 0 and 2 of both halves, then 1 and 3. */
INLINE void widen(const int indexed, const Group *weights, long eight, const int second, ints *wide) {
    UNROLLED for (int half = 0; half < 2; half++) {
        if (indexed) {
            bits index = (bits)((weights->codes[half][eight] >> 4 * second) & 0x0f0f0f0f);
            halves low = (halves)INTRINSIC(shuffle_epi8)((bits)weights->low, index);
            halves high = (halves)INTRINSIC(shuffle_epi8)((bits)weights->high, index);
            wide[half] = (ints)((low & 0xff) | high << 8);
            wide[half + 2] = (ints)(low >> 8 | (high & 0xff00));
        } else {
            shorts bytes = (shorts)weights->codes[half][2 * eight + second];
            wide[half] = (ints)((shorts)((halves)bytes << 8) >> 8);
            wide[half + 2] = (ints)(bytes >> 8);
        }
    }
}

/* Adds the products of a group with some rows. Without widened weights, it widens them in registers. */
INLINE void add_group(const int indexed, long group, const int rows, const Group *weights, const ints *wide,
                      const pair *x, const float *factors, floats *sums) {
    ints exact[ROWS][2];
    UNROLLED for (int i = 0; i < 2 * rows; i++) exact[i / 2][i % 2] = (ints){0};
    for (long eight = 0; eight < group / 8; eight++) {
        ints own[8];
        UNROLLED for (int k = 0; k < 4; k++) {
            if (!wide && k % 2 == 0) widen(indexed, weights, eight, k / 2, own + 2 * k);
            ints left = wide ? wide[8 * eight + 2 * k] : own[2 * k];
            ints right = wide ? wide[8 * eight + 2 * k + 1] : own[2 * k + 1];
            UNROLLED for (int row = 0; row < rows; row++) {
                ints two = (ints)INTRINSIC(set1_epi32)((x + row * (group / 2))[4 * eight + k]);
                exact[row][0] = dot(exact[row][0], two, left);
                exact[row][1] = dot(exact[row][1], two, right);
            }
        }
    }
    UNROLLED for (int i = 0; i < 2 * rows; i++) {
        floats scale = weights->scales[i % 2] * all(factors[i / 2 * 2]);
        floats sum = fused(__builtin_convertvector(exact[i / 2][i % 2], floats), scale, sums[i]);
        sums[i] = weights->shifted ? fused(weights->leasts[i % 2], all(factors[i / 2 * 2 + 1]), sum) : sum;
    }
}

/* Adds the products of a group with all rows. Several blocks of rows share the widened weights. */
INLINE void add_rows(const int indexed, long group, long rows, const Group *weights, const pair *x,
                     const float *factors, floats *sums) {
    const int shares = rows >= 2 * ROWS;
    ints wide[MOST_GROUP];
    for (long eight = 0; shares && eight < group / 8; eight++) {
        widen(indexed, weights, eight, 0, wide + 8 * eight);
        widen(indexed, weights, eight, 1, wide + 8 * eight + 4);
    }
    for (; rows >= ROWS; rows -= ROWS, x += ROWS * group / 2, factors += 2 * ROWS, sums += 2 * ROWS) {
        if (shares) add_group(indexed, group, ROWS, weights, wide, x, factors, sums);
        else add_group(indexed, group, ROWS, weights, 0, x, factors, sums);
    }
    if (rows == 1) add_group(indexed, group, 1, weights, 0, x, factors, sums);
    if (rows == 2) add_group(indexed, group, 2, weights, 0, x, factors, sums);
    if (rows == 3) add_group(indexed, group, 3, weights, 0, x, factors, sums);
}

void hone_codes(const ints *codes, const floats *scales, const floats *leasts, const uint8_t *levels, float unit,
                long inputs, long outputs, long group, const pair *x, const float *factors, long rows, float *y,
                long tile, long end) {
    const long groups = inputs / group, vectors = group / (levels ? 8 : 4), half = groups * vectors;
    Group weights = {.shifted = leasts != 0};
    for (int i = 0; levels && i < 4 * LANES; i++) {
        ((uint8_t *)&weights.low)[i] = levels[i % 16 * 2];
        ((uint8_t *)&weights.high)[i] = levels[i % 16 * 2 + 1];
    }
    for (; tile < end; tile++) {
        floats sums[2 * MOST_ROWS];
        for (long i = 0; i < 2 * rows; i++) sums[i] = all(0);
        for (long g = 0; g < groups; g++) {
            UNROLLED for (int h = 0; h < 2; h++) {
                long place = (2 * tile + h) * groups + g;
                weights.codes[h] = codes + place * vectors;
                weights.scales[h] = scales[place] * unit;
                if (leasts) weights.leasts[h] = leasts[place];
                /* the next tile arrives while this one is multiplied */
                prefetch(scales + place, 2 * groups * sizeof(floats));
                for (long i = 0; i < vectors * 4 * LANES; i += LINE) prefetch(weights.codes[h], 8 * LANES * half + i);
            }
            const pair *own = x + g * rows * group / 2;
            const float *by = factors + 2 * g * rows;
            if (levels) add_rows(1, group, rows, &weights, own, by, sums);
            else add_rows(0, group, rows, &weights, own, by, sums);
        }
        for (long row = 0, first = tile * 2 * LANES; row < rows; row++) {
            store(sums[2 * row], sums[2 * row + 1], y + row * outputs + first, outputs - first);
        }
    }
}

/* Products with float32 and bfloat16 weights. They add in the order of VectorMatrix.java and give the same bits. */

INLINE void dense(const int narrow, const int block, const ints *weights, long inputs, long outputs, const float *x,
                  long rows, float *y, long tile, long end) {
    const long size = narrow ? inputs : 2 * inputs, blocks = (rows + block - 1) / block;
    const long step = (narrow ? 1 : 2) * sizeof(ints) * 2 / blocks; /* bytes to prefetch for two inputs */
    for (; tile < end; tile++) {
        const ints *own = weights + tile * size;
        long ahead = size * sizeof(ints);
        for (long row = 0; row < rows; row += block) {
            floats sums[ROWS][2];
            UNROLLED for (int i = 0; i < 2 * block; i++) sums[i / 2][i % 2] = all(0);
            const float *given[ROWS];
            UNROLLED for (int r = 0; r < block; r++) given[r] = x + (row + r < rows ? row + r : row) * inputs;
            _Pragma("GCC unroll 2") for (long i = 0; i < inputs; i++) {
                prefetch(own, ahead + i * step / 2);
                floats left = (floats)(own[i] << (narrow ? 16 : 0));
                floats right = (floats)(own[narrow ? i : inputs + i] & (narrow ? ~0xffff : ~0));
                UNROLLED for (int r = 0; r < block; r++) {
                    sums[r][0] = fused(all(given[r][i]), left, sums[r][0]);
                    sums[r][1] = fused(all(given[r][i]), right, sums[r][1]);
                }
            }
            ahead += inputs * step / 2;
            UNROLLED for (int r = 0; r < block; r++) {
                long first = tile * 2 * LANES;
                if (row + r < rows) store(sums[r][0], sums[r][1], y + (row + r) * outputs + first, outputs - first);
            }
        }
    }
}

void hone_dense(const ints *weights, long narrow, long inputs, long outputs, const float *x, long rows, float *y,
                long tile, long end) {
    if (narrow && rows <= 2) dense(1, 2, weights, inputs, outputs, x, rows, y, tile, end);
    else if (narrow) dense(1, ROWS, weights, inputs, outputs, x, rows, y, tile, end);
    else if (rows <= 2) dense(0, 2, weights, inputs, outputs, x, rows, y, tile, end);
    else dense(0, ROWS, weights, inputs, outputs, x, rows, y, tile, end);
}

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

INLINE floats choose(ints condition, floats yes, floats no) {
    return (floats)(((ints)yes & condition) | ((ints)no & ~condition));
}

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
