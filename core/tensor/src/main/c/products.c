/*
 * Products with a packed matrix. PackedLayout.java describes its memory, and MatrixKernels.java the functions.
 * They check no bounds, keep no state and allocate no memory.
 */
#define REGISTER_PAIRS /* the 32 registers of NEON then hold the same blocks as the 16 of AVX2 */
#include "vectors.h"

enum { INT4, TABLE4, INT6, INT8, FLOAT8, FLOAT16, BFLOAT16, FLOAT32 };
enum { NO_SCALES, FLOAT32_SCALES, FLOAT16_SCALES, BFLOAT16_SCALES, BYTE_SCALES };
enum { NO_OFFSETS, ADDED_OFFSETS, ZERO_POINTS };

enum {
    TILE = 16,                 /* outputs whose words share a cache line */
    UNIT = 16,                 /* inputs that fill whole words in every encoding */
    SPAN = 256,                /* inputs with one factor of byte scales */
    WIDTH = 2 * LANES,         /* outputs whose sums are in registers together */
    DEPTH = 256,               /* products that are summed before they are added to the result */
    FLOAT_ROWS = LANES * 3 / 4, /* rows whose sums are in registers together */
    INTEGER_ROWS = LANES / 2,
    DIRECT_ROWS = LANES < 16 ? 6 : 8, /* most rows that multiply weights as they are widened in registers */
    FEWER_ROWS = DIRECT_ROWS * 5 / 6,
    MOST_ROWS = 64, /* rows of one call with integers */
    MOST_STEP = 64  /* inputs that are rounded with one factor */
};

typedef struct {
    long encoding, bits, outputs, inputs, group, step, zero, scales, offsets;
    long tile_bytes, scales_at, offsets_at, factors_at;
    float levels[16];
    uint8_t low[64], high[64]; /* the bytes of the levels as 16-bit integers */
    float unit;                /* the value of the integer 1 */
} Matrix;

/* Reading weights. */

/* LANES outputs of a tile. */
typedef struct {
    const char *tile;
    long lane;
} Strip;

/* Outputs after the last tile read the last tile again. Their sums are never stored. */
INLINE Strip strip(const Matrix *m, const char *data, long output) {
    return (Strip){data + least(output, m->outputs - 1) / TILE * m->tile_bytes, output % TILE};
}

INLINE long unit_bytes(const int encoding) {
    return LINE / 2 * (encoding <= TABLE4 ? 4 : encoding == INT6 ? 6 : encoding <= FLOAT8 ? 8 : encoding <= BFLOAT16 ? 16 : 32);
}

INLINE const char *codes(const int encoding, Strip s, long input) {
    return s.tile + 4 * s.lane + (unsigned long)input / UNIT * unit_bytes(encoding);
}

INLINE ints words(const char *unit, int index) { return *(const ints *)(unit + index * LINE); }

/* Inputs 2j and 2j + 1 of a unit, as 16-bit integers. The caller subtracts the zero. */
INLINE ints integers(const int encoding, const Matrix *m, const char *unit, const int j) {
    if (encoding == INT8) return (ints)((shorts)((halves)words(unit, j / 2) << (j % 2 ? 0 : 8)) >> 8);
    if (encoding == TABLE4) {
        ints index = words(unit, j / 4) >> j % 2 * 4 & 0x0f0f0f0f;
        halves low = (halves)look_up_bytes(m->low, index), high = (halves)look_up_bytes(m->high, index);
        return (ints)(j % 4 < 2 ? (low & 0xff) | high << 8 : low >> 8 | (high & 0xff00));
    }
    halves code = (halves)words(unit, j / 4) >> j % 4 * 4;
    if (j % 4 < 3) code &= 15;
    if (encoding == INT6) code |= (j < 2 ? (halves)words(unit, 2) << (4 - 2 * j) : (halves)words(unit, 2) >> (2 * j - 4)) & 48;
    return (ints)code;
}

/* Widens finite numbers in the highest bits of each lane. It avoids subnormal operands, which are slow. */
INLINE floats minifloat(ints top, const int size, const int exponent_bits) {
    const int bias = (1 << (exponent_bits - 1)) - 1;
    ints magnitude = top & (INT32_MAX >> (32 - size) << (32 - size));
    floats normal = (floats)((magnitude >> (8 - exponent_bits)) + ((127 - bias) << 23));
    floats subnormal = fused(normal, all(2), all(-2.f / (1 << bias)));
    return (floats)((ints)smaller(normal, subnormal) | (top & INT32_MIN));
}

/* Input i of a unit, before its zero, scale and offset. */
INLINE floats level(const int encoding, const Matrix *m, const char *unit, const int i) {
    const int half = i % 2 * 16, j = i / 2;
    switch (encoding) {
    case FLOAT32: return (floats)words(unit, i);
    case BFLOAT16: return half ? (floats)(words(unit, j) & ~0xffff) : (floats)(words(unit, j) << 16);
    case FLOAT16: return minifloat(words(unit, j) << (16 - half), 16, 5);
    case FLOAT8: return minifloat(words(unit, j / 2) << (24 - half - j % 2 * 8), 8, 4);
    case INT8: return to_floats(words(unit, j / 2) << (24 - half - j % 2 * 8) >> 24);
    case TABLE4: return look_up(m->levels, words(unit, j / 4) >> (half + j % 4 * 4));
    default: return half ? to_floats(integers(encoding, m, unit, j) >> 16) : to_floats(integers(encoding, m, unit, j) & 0xffff);
    }
}

/* A scale or an added offset. */
INLINE floats number(const Matrix *m, Strip s, long group, const int is_offset) {
    const char *start = s.tile + (is_offset ? m->offsets_at : m->scales_at);
    const long index = group * TILE + s.lane;
    if (m->scales == FLOAT16_SCALES) return load_float16(start + 2 * index);
    if (m->scales == FLOAT32_SCALES) return *(const floats *)(start + 4 * index);
    if (m->scales == BFLOAT16_SCALES) return (floats)(load_shorts(start + 2 * index) << 16);
    const long factor = ((unsigned long)(group * m->group) / SPAN * 2 + is_offset) * TILE + s.lane;
    return to_floats(load_bytes(start + index)) * load_float16(s.tile + m->factors_at + 2 * factor);
}

INLINE floats zero_point(const Matrix *m, Strip s, long group) {
    return to_floats(load_bytes(s.tile + m->offsets_at + group * TILE + s.lane));
}

INLINE void widen_as(const int encoding, const Matrix *m, Strip s, long first, long count, float *restrict to, long stride) {
    for (long input = first; input < first + count; input += UNIT) {
        const char *unit = codes(encoding, s, input);
        floats scale = all(1), offset = all(-0.f), zero = all(m->zero);
        if (encoding <= FLOAT8) {
            const long group = (uint32_t)input / (uint32_t)m->group;
            scale = number(m, s, group, 0);
            if (m->offsets == ADDED_OFFSETS) offset = number(m, s, group, 1);
            if (m->offsets == ZERO_POINTS) zero = zero_point(m, s, group);
        }
        UNROLLED for (int i = 0; i < UNIT; i++, to += stride) {
            floats value = level(encoding, m, unit, i);
            *(floats *)to = encoding <= FLOAT8 ? fused(value - zero, scale, offset) : value;
        }
    }
}

/* Writes the weights of some inputs in float32. The vectors of two inputs are `stride` numbers apart. */
static void widen(const Matrix *m, Strip s, long first, long count, float *to, long stride) {
    switch (m->encoding) {
    case INT4: widen_as(INT4, m, s, first, count, to, stride); break;
    case TABLE4: widen_as(TABLE4, m, s, first, count, to, stride); break;
    case INT6: widen_as(INT6, m, s, first, count, to, stride); break;
    case INT8: widen_as(INT8, m, s, first, count, to, stride); break;
    case FLOAT8: widen_as(FLOAT8, m, s, first, count, to, stride); break;
    case FLOAT16: widen_as(FLOAT16, m, s, first, count, to, stride); break;
    case BFLOAT16: widen_as(BFLOAT16, m, s, first, count, to, stride); break;
    default: widen_as(FLOAT32, m, s, first, count, to, stride);
    }
}

/* Transposes 8 × 8 numbers whose rows are TILE numbers apart. */
INLINE void transpose(const float *from, float *to, long stride) {
    UNROLLED for (int column = 0; column < 8; column += 4, to += 4 * stride) {
#ifdef __aarch64__
        UNROLLED for (int half = 0; half < 8; half += 4) {
            const float *row = from + half * TILE + column;
            const float32x4x2_t even = vzipq_f32(vld1q_f32(row), vld1q_f32(row + 2 * TILE));
            const float32x4x2_t odd = vzipq_f32(vld1q_f32(row + TILE), vld1q_f32(row + 3 * TILE));
            UNROLLED for (int i = 0; i < 2; i++) {
                vst1q_f32(to + 2 * i * stride + half, vzip1q_f32(even.val[i], odd.val[i]));
                vst1q_f32(to + (2 * i + 1) * stride + half, vzip2q_f32(even.val[i], odd.val[i]));
            }
        }
#else
        __m256 r[4];
        UNROLLED for (int i = 0; i < 4; i++) {
            const float *row = from + i * TILE + column;
            r[i] = _mm256_insertf128_ps(_mm256_castps128_ps256(_mm_loadu_ps(row)), _mm_loadu_ps(row + 4 * TILE), 1);
        }
        __m256 a = _mm256_unpacklo_ps(r[0], r[1]), b = _mm256_unpacklo_ps(r[2], r[3]);
        __m256 c = _mm256_unpackhi_ps(r[0], r[1]), d = _mm256_unpackhi_ps(r[2], r[3]);
        _mm256_storeu_ps(to, _mm256_shuffle_ps(a, b, 0x44));
        _mm256_storeu_ps(to + stride, _mm256_shuffle_ps(a, b, 0xee));
        _mm256_storeu_ps(to + 2 * stride, _mm256_shuffle_ps(c, d, 0x44));
        _mm256_storeu_ps(to + 3 * stride, _mm256_shuffle_ps(c, d, 0xee));
#endif
    }
}

/* Writes one unit of a tile in the order of an ordinary matrix, whose rows are `stride` numbers apart. */
static void widen_rows(const Matrix *m, const char *data, long output, long input, float *to, long stride) {
    float square[UNIT * TILE] __attribute__((aligned(LINE)));
    for (long lane = 0; lane < TILE; lane += LANES) widen(m, strip(m, data, output + lane), input, UNIT, square + lane, TILE);
    for (long i = 0; i < UNIT; i += 8) {
        for (long o = 0; o < TILE; o += 8) transpose(square + i * TILE + o, to + o * stride + i, stride);
    }
}

/* Writes or adds the sums of some rows, without the padding after the last column. */
static void store(const floats *sums, long rows, long columns, long adds, float *y, long stride) {
    for (long row = 0; row < rows; row++, sums += 2, y += stride) {
        if (columns >= WIDTH) {
            UNROLLED for (int h = 0; h < 2; h++) {
                if (adds) ((floats *)y)[h] += sums[h];
                else ((floats *)y)[h] = sums[h];
            }
        } else {
            for (long i = 0; i < columns; i++) y[i] = (adds ? y[i] : -0.f) + ((const float *)sums)[i];
        }
    }
}

/* Exact products with many rows. DEPTH × WIDTH weights are widened into the cache once for all rows. */

void hone_arrange(const char *x, long stride, long rows, long count, long size, char *to, long first) {
    typedef long long piece __attribute__((vector_size(16), aligned(1), may_alias));
    const long padded_rows = (rows + FLOAT_ROWS - 1) / FLOAT_ROWS * FLOAT_ROWS;
    const long bytes = least(DEPTH, count - first) * size, padded = (bytes / size + UNIT - 1) / UNIT * UNIT * size;
    to += first * size * padded_rows;
    for (long row = 0; row < padded_rows; row++) {
        const char *from = x + (row * stride + first) * size;
        char *place = to + row / FLOAT_ROWS * FLOAT_ROWS * padded + row % FLOAT_ROWS * 16;
        const long present = row < rows ? bytes : 0;
        for (long at = 0; at < padded; at += 16, place += 16 * FLOAT_ROWS) {
            *(piece *)place = at + 16 <= present ? *(const piece *)(from + at) : (piece){0};
            for (long i = 0; at + 16 > present && at + i < present; i++) place[i] = from[at + i];
        }
    }
}

INLINE void multiply_block(const int pairs, const int rows, const ints *panel, const word *x, long depth, floats *to) {
    floats sums[2 * FLOAT_ROWS];
    UNROLLED for (int i = 0; i < 2 * rows; i++) sums[i] = all(0);
    for (const ints *end = panel + 2 * depth; panel < end; panel += 8, x += 4 * FLOAT_ROWS) {
        UNROLLED for (int at = 0; at < 16 * FLOAT_ROWS; at += LINE) __builtin_prefetch((const char *)x + 1024 + at);
        UNROLLED for (int k = 0; k < 4; k++) {
            const ints left = panel[2 * k], right = panel[2 * k + 1];
            UNROLLED for (int row = 0; row < rows; row++) {
                floats input = all(((const float *)x)[4 * row + k]), *sum = sums + 2 * row;
                sum[0] = pairs ? dot_bfloat16(sum[0], (ints)input, left) : accumulate(input, (floats)left, sum[0]);
                sum[1] = pairs ? dot_bfloat16(sum[1], (ints)input, right) : accumulate(input, (floats)right, sum[1]);
            }
        }
    }
    UNROLLED for (int i = 0; i < 2 * rows; i++) to[i] = sums[i];
}

/* Multiplies up to FLOAT_ROWS rows by a panel of `depth` words. */
static __attribute__((noinline)) void multiply_rows(long pairs, long rows, const ints *panel, const word *x, long depth, floats *to) {
    if (HAS_BF16 && pairs && rows > FLOAT_ROWS / 2) multiply_block(1, FLOAT_ROWS, panel, x, depth, to);
    else if (HAS_BF16 && pairs) multiply_block(1, FLOAT_ROWS / 2, panel, x, depth, to);
    else if (rows > FLOAT_ROWS * 2 / 3) multiply_block(0, FLOAT_ROWS, panel, x, depth, to);
    else multiply_block(0, FLOAT_ROWS * 2 / 3, panel, x, depth, to);
}

static void fill_panel(const Matrix *m, const char *data, long backward, long first, long depth, long column, float *panel) {
    for (long c = 0; !backward && c < WIDTH; c += LANES) widen(m, strip(m, data, column + c), first, depth, panel + c, WIDTH);
    for (long k = 0; backward && k < depth; k += TILE) {
        for (long c = 0; c < WIDTH; c += UNIT) {
            widen_rows(m, data, first + k, least(column + c, m->inputs - UNIT), panel + k * WIDTH + c, WIDTH);
        }
    }
}

/* Prefetches the codes of some of the DEPTH / 16 slices of a panel. */
INLINE void prefetch_panel(const Matrix *m, const char *data, long backward, long first, long column, long slice, long end) {
    const long size = m->bits * LINE / 2;
    for (; slice < least(end, DEPTH / UNIT); slice++) {
        for (long k = first / UNIT + slice, c = column / UNIT; c < (column + WIDTH) / UNIT; c++) {
            const long start = backward ? k * m->tile_bytes + c * size : c * m->tile_bytes + k * size;
            for (long at = 0; at < size; at += LINE) prefetch(data, start + at);
        }
    }
}

void hone_panels(const Matrix *m, const char *data, const word *x, long rows, float *y, long stride, long from, long end,
                 long backward, long pairs, long adds) {
    const long count = backward ? (m->outputs + TILE - 1) / TILE * TILE : m->inputs;
    const long blocks = (rows + FLOAT_ROWS - 1) / FLOAT_ROWS, slices = (DEPTH / UNIT + blocks - 1) / blocks;
    ints panel[2 * DEPTH] __attribute__((aligned(LINE)));
    floats sums[2 * FLOAT_ROWS] __attribute__((aligned(LINE)));
    for (long first = 0; first < count; first += DEPTH, x += blocks * FLOAT_ROWS * (DEPTH >> pairs)) {
        const long depth = least(DEPTH, count - first), length = depth >> pairs;
        for (long column = from; column < end; column += WIDTH) {
            fill_panel(m, data, backward, first, depth, column, (float *)panel);
            for (long i = 0; HAS_BF16 && pairs && i < depth; i++) {
                const ints *two = panel + i / 2 * 4 + i % 2;
                panel[i] = (to_bfloat16(two[0]) >> 16 & 0xffff) | (to_bfloat16(two[2]) & ~0xffff);
            }
            const long last = column + WIDTH >= end;
            for (long block = 0, row = 0; block < blocks; block++, row += FLOAT_ROWS) {
                float *to = y + row * stride + column;
                UNROLLED for (int r = 0; r < FLOAT_ROWS; r++) {
                    UNROLLED for (int at = 0; at < 4 * WIDTH; at += LINE) prefetch(to, 4 * r * stride + at);
                }
                prefetch_panel(m, data, backward, last ? first + DEPTH : first, last ? from : column + WIDTH,
                               block * slices, (block + 1) * slices);
                multiply_rows(pairs, rows - row, panel, x + row * length, length, sums);
                store(sums, least(FLOAT_ROWS, rows - row), end - column, adds || first > 0, to, stride);
            }
        }
    }
}

/* Exact products of few rows with floating-point weights, which are widened in registers. The bits are those above. */

INLINE void direct(const int encoding, const int block, const Matrix *m, const char *data, const float *x, long rows,
                   float *y, long stride, long column, long end, long adds) {
    const Strip strips[2] = {strip(m, data, column), strip(m, data, column + LANES)};
    const long blocks = (rows + block - 1) / block, pace = unit_bytes(encoding) * (WIDTH / TILE) / 8 / blocks;
    const long pair_count = encoding == FLOAT8 ? 2 : 1, inputs = m->inputs;
    const int bytes = (encoding == FLOAT32 ? 8 : 4) * WIDTH; /* of one round of the inner loop */
    long ahead = WIDTH / TILE * m->tile_bytes; /* the next outputs arrive while these are multiplied */
    for (long row = 0; row < rows; row += block) {
        const float *lines[DIRECT_ROWS];
        UNROLLED for (int r = 0; r < block; r++) lines[r] = x + least(row + r, rows - 1) * inputs;
        const char *left = codes(encoding, strips[0], 0);
        const long apart = LANES < TILE ? 4 * LANES : strips[1].tile - strips[0].tile;
        floats scales[2] = {all(1), all(1)};
        for (long first = 0, group = 0; first < inputs; first += DEPTH) {
            floats sums[2 * DIRECT_ROWS], results[2 * DIRECT_ROWS];
            UNROLLED for (int i = 0; i < 2 * block; i++) sums[i] = all(0);
            for (long input = first, last = least(first + DEPTH, inputs); input < last; input += 2 * pair_count) {
                if (encoding == FLOAT8 && input == group * m->group) {
                    UNROLLED for (int h = 0; h < 2; h++) scales[h] = number(m, strips[h], group, 0);
                    group++;
                }
                UNROLLED for (int at = 0; at < bytes; at += LINE) prefetch(strips[0].tile, ahead + at);
                UNROLLED for (int i = 0; i < 2 * pair_count; i++) {
                    floats low = level(encoding, m, left, i), high = level(encoding, m, left + apart, i);
                    if (encoding == FLOAT8) low *= scales[0], high *= scales[1];
                    UNROLLED for (int r = 0; r < block; r++) {
                        const floats value = all(lines[r][input + i]);
                        sums[2 * r] = accumulate(value, low, sums[2 * r]);
                        sums[2 * r + 1] = accumulate(value, high, sums[2 * r + 1]);
                    }
                }
                ahead += pace * pair_count;
                left += unit_bytes(encoding) / 8 * pair_count;
            }
            UNROLLED for (int i = 0; i < 2 * block; i++) results[i] = sums[i];
            store(results, least(block, rows - row), end - column, adds || first > 0, y + row * stride + column, stride);
        }
    }
}

/* Divides the rows into the fewest blocks, and makes these as small as possible. */
INLINE void direct_blocks(const int encoding, const Matrix *m, const char *data, const float *x, long rows, float *y,
                          long stride, long column, long end, long adds) {
    const long blocks = (rows + DIRECT_ROWS - 1) / DIRECT_ROWS;
    if (rows <= 2) direct(encoding, 2, m, data, x, rows, y, stride, column, end, adds);
    else if (rows <= blocks * 4) direct(encoding, 4, m, data, x, rows, y, stride, column, end, adds);
    else if (rows <= blocks * FEWER_ROWS) direct(encoding, FEWER_ROWS, m, data, x, rows, y, stride, column, end, adds);
    else direct(encoding, DIRECT_ROWS, m, data, x, rows, y, stride, column, end, adds);
}

void hone_direct(const Matrix *m, const char *data, const float *x, long rows, float *y, long stride, long from, long end,
                 long adds) {
    for (; from < end; from += WIDTH) {
        if (m->encoding == FLOAT8) direct(FLOAT8, 1, m, data, x, rows, y, stride, from, end, adds);
        else if (m->encoding == FLOAT16) direct(FLOAT16, 1, m, data, x, rows, y, stride, from, end, adds);
        else if (m->encoding == BFLOAT16) direct_blocks(BFLOAT16, m, data, x, rows, y, stride, from, end, adds);
        else direct_blocks(FLOAT32, m, data, x, rows, y, stride, from, end, adds);
    }
}

/* Products of few rows with weights, both in bfloat16. A word holds two inputs. Only the result is rounded. */

#if HAS_BF16
INLINE void narrow_direct(const int block, const Matrix *m, const char *data, const word *x, long rows, any_half *y,
                          long stride, long column, long end, long adds) {
    const char *tiles[2] = {strip(m, data, column).tile, strip(m, data, column + LANES).tile};
    const long pairs = m->inputs / 2, pace = 2 * LINE / ((rows + block - 1) / block);
    for (long row = 0, ahead = 2 * m->tile_bytes; row < rows; row += block) {
        const word *lines[DIRECT_ROWS];
        floats sums[2 * DIRECT_ROWS], results[2 * DIRECT_ROWS];
        UNROLLED for (int r = 0; r < block; r++) lines[r] = x + least(row + r, rows - 1) * pairs;
        UNROLLED for (int i = 0; i < 2 * block; i++) sums[i] = all(0);
        for (long pair = 0; pair < pairs; pair++, ahead += pace) {
            UNROLLED for (int h = 0; h < 2; h++) {
                const ints weights = *(const ints *)(tiles[h] + pair * LINE);
                prefetch(tiles[0], ahead + h * LINE);
                UNROLLED for (int r = 0; r < block; r++) sums[2 * r + h] = dot_bfloat16(sums[2 * r + h], all_words(lines[r][pair]), weights);
            }
        }
        UNROLLED for (int i = 0; i < 2 * block; i++) results[i] = sums[i];
        for (long i = 0; i < 2 * least(block, rows - row); i++) {
            const long first = column + i % 2 * LANES;
            store_bfloat16(results[i], end - first, adds, y + (row + i / 2) * stride + first);
        }
    }
}

void hone_narrow_direct(const Matrix *m, const char *data, const word *x, long rows, any_half *y, long stride, long from,
                        long end, long adds) {
    const long blocks = (rows + DIRECT_ROWS - 1) / DIRECT_ROWS;
    for (; from < end; from += WIDTH) {
        if (rows <= 2) narrow_direct(2, m, data, x, rows, y, stride, from, end, adds);
        else if (rows <= 4) narrow_direct(4, m, data, x, rows, y, stride, from, end, adds);
        else if (rows <= 6 * blocks) narrow_direct(6, m, data, x, rows, y, stride, from, end, adds);
        else narrow_direct(DIRECT_ROWS, m, data, x, rows, y, stride, from, end, adds);
    }
}
#endif

/* Products of 16-bit integers. Each step of a row is rounded to `step` integers, a factor and their scaled sum. */

void hone_round(const float *x, long rows, long inputs, long step, long most, char *to) {
    for (long first = 0; first < inputs; first += step) {
        for (long row = 0; row < rows; row++, to += 2 * step + 8) {
            const float *from = x + row * inputs + first;
#ifdef __aarch64__
            float32x4_t large = vdupq_n_f32(0); /* these maxima keep a NaN */
            for (long i = 0; i < step; i += 4) large = vmaxq_f32(large, vabsq_f32(vld1q_f32(from + i)));
            const float largest = vmaxvq_f32(large), factor = largest > 1e-30f ? most / largest : 0;
            int32x4_t sums = vdupq_n_s32(0);
            for (long i = 0; i < step; i += 4) {
                const int32x4_t four = vcvtnq_s32_f32(vld1q_f32(from + i) * factor);
                sums += four;
                vst1_s16((int16_t *)to + i, vqmovn_s32(four));
            }
            const float32x4_t sum = vcvtq_f32_s32(sums);
#else
            __m256i large = _mm256_setzero_si256(), sums = large; /* as integers, NaN is the largest magnitude */
            for (long i = 0; i < step; i += 8) {
                large = _mm256_max_epi32(large, _mm256_and_si256((__m256i)_mm256_loadu_ps(from + i), _mm256_set1_epi32(INT32_MAX)));
            }
            __m128i four = _mm_max_epi32(_mm256_castsi256_si128(large), _mm256_extracti128_si256(large, 1));
            four = _mm_max_epi32(four, _mm_shuffle_epi32(four, 0x4e));
            const float largest = ((__m128)_mm_max_epi32(four, _mm_shuffle_epi32(four, 0xb1)))[0];
            const __m256 factor = _mm256_set1_ps(largest > 1e-30f ? most / largest : 0);
            for (long i = 0; i < step; i += 8) {
                __m256i eight = _mm256_cvtps_epi32(_mm256_loadu_ps(from + i) * factor);
                sums = _mm256_add_epi32(sums, eight);
                _mm_storeu_si128((void *)(to + 2 * i), _mm_packs_epi32(_mm256_castsi256_si128(eight), _mm256_extracti128_si256(eight, 1)));
            }
            __m128 sum = _mm_cvtepi32_ps(_mm_add_epi32(_mm256_castsi256_si128(sums), _mm256_extracti128_si256(sums, 1)));
#endif
            float *factors = (float *)(to + 2 * step);
            factors[0] = largest / most;
            factors[1] = factors[0] * (sum[0] + sum[1] + sum[2] + sum[3]);
        }
    }
}

/* One group of WIDTH outputs: weight = scale · integer + offset. */
typedef struct {
    floats scales[2], offsets[2];
} Group;

INLINE void read_group(const int encoding, const Matrix *m, const Strip *strips, long group, Group *to) {
    UNROLLED for (int h = 0; h < 2; h++) {
        const floats scale = number(m, strips[h], group, 0);
        to->scales[h] = scale;
        if (encoding == TABLE4) to->scales[h] *= m->unit;
        if (m->offsets == NO_OFFSETS) to->offsets[h] = scale * (float)-m->zero;
        else if (m->offsets == ADDED_OFFSETS) to->offsets[h] = number(m, strips[h], group, 1);
        else to->offsets[h] = -scale * zero_point(m, strips[h], group);
    }
}

INLINE floats add_step(floats sum, ints exact, const Group *group, const int h, const int shifted, const word *factors) {
    sum = fused(to_floats(exact), group->scales[h] * all(((const float *)factors)[0]), sum);
    return shifted ? fused(group->offsets[h], all(((const float *)factors)[1]), sum) : sum;
}

INLINE void add_block(const int rows, const int step, const ints *wide, const Group *group, int shifted, const word *x, floats *sums) {
    const long size = step / 2 + 2;
    ints exact[2 * INTEGER_ROWS];
    UNROLLED for (int i = 0; i < 2 * rows; i++) exact[i] = (ints){0};
    _Pragma("GCC unroll 1") for (long first = 0; first < step / 2; first += 8) {
        UNROLLED for (int j = 0; j < 8; j++) {
            const ints left = wide[2 * (first + j)], right = wide[2 * (first + j) + 1];
            UNROLLED for (int row = 0; row < rows; row++) {
                const ints two = all_words(x[row * size + first + j]);
                exact[2 * row] = dot(exact[2 * row], two, left);
                exact[2 * row + 1] = dot(exact[2 * row + 1], two, right);
            }
        }
    }
    if (shifted) {
        UNROLLED for (int i = 0; i < 2 * rows; i++) sums[i] = add_step(sums[i], exact[i], group, i % 2, 1, x + i / 2 * size + step / 2);
    } else {
        UNROLLED for (int i = 0; i < 2 * rows; i++) sums[i] = add_step(sums[i], exact[i], group, i % 2, 0, x + i / 2 * size + step / 2);
    }
}

INLINE void add_blocks(const int step, long rows, const ints *wide, const Group *group, int shifted, const word *x, floats *sums) {
    const long size = step / 2 + 2;
    for (; rows >= INTEGER_ROWS; rows -= INTEGER_ROWS, x += INTEGER_ROWS * size, sums += 2 * INTEGER_ROWS) {
        add_block(INTEGER_ROWS, step, wide, group, shifted, x, sums);
    }
    if (INTEGER_ROWS > 4 && rows & 4) add_block(4, step, wide, group, shifted, x, sums);
    if (rows & 2) add_block(2, step, wide, group, shifted, x + (rows & 4) * size, sums + 2 * (rows & 4));
    if (rows & 1) add_block(1, step, wide, group, shifted, x + (rows & 6) * size, sums + 2 * (rows & 6));
}

/* Adds the products of one step of widened weights with all rows. */
static __attribute__((noinline)) void add_rows(long step, long rows, const ints *wide, const Group *group, int shifted,
                                               const word *x, floats *sums) {
    if (step == 16) add_blocks(16, rows, wide, group, shifted, x, sums);
    else if (step == 32) add_blocks(32, rows, wide, group, shifted, x, sums);
    else add_blocks(64, rows, wide, group, shifted, x, sums);
}

/* Sums WIDTH outputs. `held` rows use the weights as they are widened. Any `more` rows read them from the cache. */
INLINE void integer_sums(const int encoding, const int held, const int more, const Matrix *restrict m, const char *data,
                         long column, const word *x, long rows, floats *restrict sums) {
    const Strip strips[2] = {strip(m, data, column), strip(m, data, column + LANES)};
    const long step = m->step, inputs = m->inputs, apart = LANES < TILE ? 4 * LANES : strips[1].tile - strips[0].tile;
    const long pace = WIDTH / TILE * m->tile_bytes / (inputs / UNIT) + 1, size = step / 2 + 2;
    const int shifted = m->offsets != NO_OFFSETS || m->zero != 0;
    const char *unit = codes(encoding, strips[0], 0);
    long ahead = WIDTH / TILE * m->tile_bytes; /* the next outputs arrive while these are multiplied */
    floats totals[2] = {all(0), all(0)}, *to = held == 1 ? totals : sums;
    for (long input = 0, index = 0; input < inputs; index++) {
        Group group;
        read_group(encoding, m, strips, index, &group);
        for (const long end = least(inputs, input + m->group); input < end; input += step, x += rows * size) {
            ints exact[2 * DIRECT_ROWS], wide[MOST_STEP] __attribute__((aligned(LINE)));
            UNROLLED for (int i = 0; i < 2 * held; i++) exact[i] = (ints){0};
            for (long first = 0; first < step / 2; first += 8, unit += unit_bytes(encoding), ahead += pace) {
                UNROLLED for (int at = 0; at <= WIDTH / TILE * unit_bytes(encoding); at += LINE) prefetch(strips[0].tile, ahead + at);
                UNROLLED for (int j = 0; j < 8; j++) {
                    const ints left = integers(encoding, m, unit, j), right = integers(encoding, m, unit + apart, j);
                    if (more) wide[2 * (first + j)] = left, wide[2 * (first + j) + 1] = right;
                    UNROLLED for (int row = 0; row < held; row++) {
                        const ints two = all_words(x[row * size + first + j]);
                        exact[2 * row] = dot(exact[2 * row], two, left);
                        exact[2 * row + 1] = dot(exact[2 * row + 1], two, right);
                    }
                }
            }
            UNROLLED for (int i = 0; i < 2 * held; i++) {
                to[i] = add_step(to[i], exact[i], &group, i % 2, shifted, x + i / 2 * size + step / 2);
            }
            if (more) add_rows(step, rows - held, wide, &group, shifted, x + held * size, sums + 2 * held);
        }
    }
    if (held == 1) sums[0] = totals[0], sums[1] = totals[1];
}

/* Tables and six bits need more registers for widening, so fewer rows are held. */
INLINE void integers_as(const int encoding, const Matrix *m, const char *data, long column, const word *x, long rows, floats *sums) {
    if (rows == 1) integer_sums(encoding, 1, 0, m, data, column, x, 1, sums);
    else if (encoding == TABLE4 || (encoding == INT6 && rows > 4)) integer_sums(encoding, 0, 1, m, data, column, x, rows, sums);
    else if (rows == 2) integer_sums(encoding, 2, 0, m, data, column, x, 2, sums);
    else if (rows == 3) integer_sums(encoding, 3, 0, m, data, column, x, 3, sums);
    else if (rows == 4) integer_sums(encoding, 4, 0, m, data, column, x, 4, sums);
    else integer_sums(encoding, 4, 1, m, data, column, x, rows, sums);
}

void hone_integers(const Matrix *m, const char *data, const word *x, long rows, float *y, long stride, long from, long end) {
    floats sums[2 * MOST_ROWS] __attribute__((aligned(LINE)));
    for (; from < end; from += WIDTH) {
        for (long i = 0; i < 2 * rows; i++) sums[i] = all(0);
        if (m->encoding == INT4) integers_as(INT4, m, data, from, x, rows, sums);
        else if (m->encoding == TABLE4) integers_as(TABLE4, m, data, from, x, rows, sums);
        else if (m->encoding == INT6) integers_as(INT6, m, data, from, x, rows, sums);
        else integers_as(INT8, m, data, from, x, rows, sums);
        store(sums, rows, end - from, 0, y + from, stride);
    }
}
