/*
 * The vectors of an instruction set. With EMULATED, they have 16 lanes but need only AVX2, so that any machine can test
 * the code for AVX-512. With NEON, they have 4 lanes, or 8 in two registers if a file defines REGISTER_PAIRS.
 */
#ifdef __aarch64__
#include <arm_neon.h>
#else
#include <immintrin.h>
#endif
#include <stdint.h>

#ifdef EMULATED
#define INLINE static __attribute__((unused))
#define UNROLLED
#else
#define INLINE static inline __attribute__((always_inline, unused))
#define UNROLLED _Pragma("GCC unroll 32")
#endif

#if defined __AVX512BW__ || defined EMULATED
#define LANES 16
#elif defined __aarch64__ && !defined REGISTER_PAIRS
#define LANES 4
#else
#define LANES 8
#endif

#define VECTOR __attribute__((vector_size(4 * LANES), aligned(1), may_alias))
typedef float floats VECTOR;
typedef int32_t ints VECTOR;
typedef int16_t shorts VECTOR;
typedef uint16_t halves VECTOR;
typedef int32_t word __attribute__((may_alias));
typedef uint16_t any_half __attribute__((aligned(1), may_alias));
typedef uint16_t bfloats __attribute__((vector_size(2 * LANES), aligned(1), may_alias));

enum { LINE = 64 /* bytes of a cache line */ };

INLINE void prefetch(const void *start, long bytes) { __builtin_prefetch((void *)((intptr_t)start + bytes), 0, 2); }

INLINE long least(long a, long b) { return a < b ? a : b; }

INLINE floats choose(ints condition, floats yes, floats no) {
    return (floats)(((ints)yes & condition) | ((ints)no & ~condition));
}

#ifdef EMULATED
#define EACH_LANE(type, value) \
    type result; \
    for (int i = 0; i < LANES; i++) result[i] = value; \
    return result

INLINE floats all(float x) { EACH_LANE(floats, x); }
INLINE ints all_words(word x) { EACH_LANE(ints, x); }
INLINE floats fused(floats a, floats b, floats c) {
    EACH_LANE(floats, _mm_fmadd_ss(_mm_set_ss(a[i]), _mm_set_ss(b[i]), _mm_set_ss(c[i]))[0]);
}
INLINE floats smaller(floats a, floats b) { return choose(a < b, a, b); }
INLINE ints dot(ints sum, ints a, ints b) { return sum + (a >> 16) * (b >> 16) + (a << 16 >> 16) * (b << 16 >> 16); }
INLINE ints load_bytes(const void *at) { EACH_LANE(ints, ((const int8_t *)at)[i]); }
INLINE ints load_shorts(const void *at) { EACH_LANE(ints, ((const uint16_t *)at)[i]); }
INLINE floats load_float16(const void *at) { EACH_LANE(floats, _cvtsh_ss(((const uint16_t *)at)[i])); }
INLINE floats look_up(const float *table, ints index) { EACH_LANE(floats, table[index[i] & 15]); }
INLINE ints look_up_bytes(const uint8_t *table, ints index) {
    for (int i = 0; i < 4 * LANES; i++) ((uint8_t *)&index)[i] = table[i / 16 * 16 + ((uint8_t *)&index)[i]];
    return index;
}
#elif defined __aarch64__ && LANES == 4
INLINE floats all(float x) { return vdupq_n_f32(x); }
INLINE floats fused(floats a, floats b, floats c) { return vfmaq_f32(c, a, b); }
INLINE floats smaller(floats a, floats b) { return vminq_f32(a, b); }
#elif defined __aarch64__
#define LOW(x) __builtin_shufflevector(x, x, 0, 1, 2, 3)
#define HIGH(x) __builtin_shufflevector(x, x, 4, 5, 6, 7)
#define JOIN(low, high) __builtin_shufflevector(low, high, 0, 1, 2, 3, 4, 5, 6, 7)

INLINE floats all(float x) { return (floats){x, x, x, x, x, x, x, x}; }
INLINE ints all_words(word x) { return (ints){x, x, x, x, x, x, x, x}; }
INLINE floats fused(floats a, floats b, floats c) {
    return JOIN(vfmaq_f32(LOW(c), LOW(a), LOW(b)), vfmaq_f32(HIGH(c), HIGH(a), HIGH(b)));
}
INLINE floats smaller(floats a, floats b) { return JOIN(vminq_f32(LOW(a), LOW(b)), vminq_f32(HIGH(a), HIGH(b))); }
INLINE ints load_bytes(const void *at) { return __builtin_convertvector(vmovl_s8(vld1_s8(at)), ints); }
INLINE ints load_shorts(const void *at) { return __builtin_convertvector(vld1q_u16(at), ints); }
INLINE floats load_float16(const void *at) {
    const float16x8_t x = vreinterpretq_f16_u16(vld1q_u16(at));
    return JOIN(vcvt_f32_f16(vget_low_f16(x)), vcvt_high_f32_f16(x));
}

/* All lanes of `a` are equal. */
INLINE ints dot(ints sum, ints a, ints b) {
    const int16x4_t two = (int16x4_t)vdup_n_s32(a[0]);
    const int16x8_t even = vuzp1q_s16((int16x8_t)LOW(b), (int16x8_t)HIGH(b));
    const int16x8_t odd = vuzp2q_s16((int16x8_t)LOW(b), (int16x8_t)HIGH(b));
    int32x4_t low = vmlal_lane_s16(vmlal_lane_s16(LOW(sum), vget_low_s16(even), two, 0), vget_low_s16(odd), two, 1);
    int32x4_t high = vmlal_high_lane_s16(vmlal_high_lane_s16(HIGH(sum), even, two, 0), odd, two, 1);
    __asm__("" : "+w"(low), "+w"(high)); /* keeps the order of the sums, as on x86 */
    return JOIN(low, high);
}

INLINE floats look_up(const float *table, ints index) {
    const uint8x16x4_t bytes = vld1q_u8_x4((const uint8_t *)table);
    const ints at = (index & 15) * 0x04040404 + 0x03020100;
    return JOIN((float32x4_t)vqtbl4q_u8(bytes, (uint8x16_t)LOW(at)), (float32x4_t)vqtbl4q_u8(bytes, (uint8x16_t)HIGH(at)));
}

INLINE ints look_up_bytes(const uint8_t *table, ints index) {
    const uint8x16_t bytes = vld1q_u8(table);
    return JOIN((int32x4_t)vqtbl1q_u8(bytes, (uint8x16_t)LOW(index)), (int32x4_t)vqtbl1q_u8(bytes, (uint8x16_t)HIGH(index)));
}
#else
#if LANES == 16
#define INTRINSIC(name) _mm512_##name
#define LOAD_HALF(at) _mm256_loadu_si256(at)
#define LOAD_QUARTER(at) _mm_loadu_si128(at)
typedef __m512i bits;
#else
#define INTRINSIC(name) _mm256_##name
#define LOAD_HALF(at) _mm_loadu_si128(at)
#define LOAD_QUARTER(at) _mm_loadl_epi64(at)
typedef __m256i bits;
#endif

INLINE floats all(float x) { return INTRINSIC(set1_ps)(x); }
INLINE ints all_words(word x) { return (ints)INTRINSIC(set1_epi32)(x); }
INLINE floats fused(floats a, floats b, floats c) { return INTRINSIC(fmadd_ps)(a, b, c); }
INLINE floats smaller(floats a, floats b) { return INTRINSIC(min_ps)(a, b); }
INLINE ints load_bytes(const void *at) { return (ints)INTRINSIC(cvtepi8_epi32)(LOAD_QUARTER(at)); }
INLINE ints load_shorts(const void *at) { return (ints)INTRINSIC(cvtepu16_epi32)(LOAD_HALF(at)); }
INLINE floats load_float16(const void *at) { return INTRINSIC(cvtph_ps)(LOAD_HALF(at)); }

/* Adds the products of two 16-bit integers to each lane. */
INLINE ints dot(ints sum, ints a, ints b) {
#ifdef __AVX512VNNI__
    return (ints)_mm512_dpwssd_epi32((bits)sum, (bits)a, (bits)b);
#else
    sum += (ints)INTRINSIC(madd_epi16)((bits)a, (bits)b);
    __asm__("" : "+v"(sum)); /* otherwise the compiler reorders the sums and runs out of registers */
    return sum;
#endif
}

/* Selects one of 16 numbers by the lowest four bits of each lane. */
INLINE floats look_up(const float *table, ints index) {
#if LANES == 16
    return _mm512_permutexvar_ps((bits)index, _mm512_loadu_ps(table));
#else
    return _mm256_blendv_ps(_mm256_permutevar8x32_ps(_mm256_loadu_ps(table), (bits)index),
                            _mm256_permutevar8x32_ps(_mm256_loadu_ps(table + 8), (bits)index), (__m256)(index << 28));
#endif
}

/* Selects one of 16 bytes by each byte. The table repeats them for the length of a vector. */
INLINE ints look_up_bytes(const uint8_t *table, ints index) {
    return (ints)INTRINSIC(shuffle_epi8)((bits)*(const ints *)table, (bits)index);
}
#endif

#if defined __AVX512BF16__ || defined EMULATED
#define HAS_BF16 1
#else
#define HAS_BF16 0
#endif

/* Adds the products of two bfloat16 numbers to each lane. */
INLINE floats dot_bfloat16(floats sum, ints a, ints b) {
#ifdef __AVX512BF16__
    return _mm512_dpbf16_ps(sum, (__m512bh)a, (__m512bh)b);
#else
    return fused((floats)(a << 16), (floats)(b << 16), fused((floats)(a & ~0xffff), (floats)(b & ~0xffff), sum));
#endif
}

/* As fused, and keeps the sum in its register. Otherwise the compiler moves sums around and runs out of registers. */
INLINE floats accumulate(floats a, floats b, floats sum) {
#if defined EMULATED || defined __aarch64__
    return fused(a, b, sum);
#else
    __asm__("vfmadd231ps %2, %1, %0" : "+v"(sum) : "v"(a), "v"(b));
    return sum;
#endif
}

INLINE floats to_floats(ints x) { return __builtin_convertvector(x, floats); }

/* Rounds finite numbers to bfloat16, ties to even. The result is the upper half of each lane. */
INLINE ints to_bfloat16(ints wide) { return wide + 0x7fff + (wide >> 16 & 1); }

INLINE floats widened(bfloats x) { return (floats)(__builtin_convertvector(x, ints) << 16); }
INLINE bfloats narrowed(floats x) { return __builtin_convertvector(to_bfloat16((ints)x) >> 16, bfloats); }

/* The vector that begins with a number of memory in float32 or, if `narrow`, in bfloat16. */
INLINE floats load(const int narrow, const char *memory, long index) {
    return narrow ? widened(*(const bfloats *)(memory + 2 * index)) : *(const floats *)(memory + 4 * index);
}

/* Writes or adds the first `count` lanes, or all. */
INLINE void store_bfloat16(floats x, long count, long adds, any_half *to) {
    bfloats numbers = {0};
    if (adds && count >= LANES) numbers = *(bfloats *)to;
    for (long i = 0; adds && count < LANES && i < count; i++) numbers[i] = to[i];
    numbers = narrowed(x + widened(numbers));
    if (count >= LANES) *(bfloats *)to = numbers;
    for (long i = 0; count < LANES && i < count; i++) to[i] = numbers[i];
}
