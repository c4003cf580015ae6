// Hone's CUDA kernels. CudaModule compiles them with NVRTC, and FusedOps passes their arguments.
// They compute in float32 and round once. The tests compile this file for the CPU (src/test/c/host.cpp).

typedef long long Index;
enum { THREADS = 256, PACK = 8 };
enum Type { FLOAT32, BFLOAT16, FLOAT16, OTHER };

// A contiguous tensor. An absent one has no elements.
struct Array {
    char *data;
    Index count;
    int type, element_bytes;
};

// The only parameter of every kernel.
struct Arguments {
    Array arrays[16];
    Index integers[8];
    float reals[16];
};

#ifdef __CUDACC__
#define KERNEL(name) extern "C" __global__ void __launch_bounds__(THREADS, 3) name(const __grid_constant__ Arguments a)
#define INLINE __device__ __forceinline__
#define REQUIRE(condition)
#define UNROLL _Pragma("unroll")

INLINE Index block() { return blockIdx.x; }

// Runs one phase of a block. All threads run the code between phases alike, and that code writes no memory.
template <class Body> INLINE void each_thread(Body body) {
    __syncthreads();
    body((int)threadIdx.x);
    __syncthreads();
}

INLINE float from_half(unsigned short bits) {
    float value;
    asm("cvt.f32.f16 %0, %1;" : "=f"(value) : "h"(bits));
    return value;
}

INLINE unsigned short to_half(float value) {
    unsigned short bits;
    asm("cvt.rn.f16.f32 %0, %1;" : "=h"(bits) : "f"(value));
    return bits;
}
#endif

// ---- Memory

#define EACH(i) UNROLL for (int i = 0; i < PACK; i++)

struct alignas(16) Pack {
    float at[PACK];
};

struct alignas(16) Words {
    unsigned at[PACK / 2];
};

template <class T> INLINE T &element(const Array &array, Index at) {
    REQUIRE(at >= 0 && at * array.element_bytes + (Index)sizeof(T) <= array.count * array.element_bytes);
    return *(T *)(array.data + at * array.element_bytes);
}

INLINE float widen(unsigned short bits, int type) {
    return type == BFLOAT16 ? __uint_as_float((unsigned)bits << 16) : from_half(bits);
}

INLINE unsigned narrow(float value, int type) {
    if (type == FLOAT16) return to_half(value);
    unsigned bits = __float_as_uint(value);
    return value != value ? 0x7fc0 : (bits + 0x7fff + (bits >> 16 & 1)) >> 16;
}

INLINE float get(const Array &array, Index at) {
    return array.type == FLOAT32 ? element<float>(array, at) : widen(element<unsigned short>(array, at), array.type);
}

INLINE void set(const Array &array, Index at, float value) {
    if (array.type == FLOAT32) element<float>(array, at) = value;
    else element<unsigned short>(array, at) = narrow(value, array.type);
}

INLINE bool is_aligned(const Array &array, Index at) { return ((Index)array.data + at * array.element_bytes) % 16 == 0; }

// Reads up to eight of the `left` remaining values, with 128-bit accesses where the address allows.
INLINE Pack load(const Array &array, Index at, Index left = PACK) {
    Pack pack;
    if (left < PACK || !is_aligned(array, at)) {
        EACH(i) pack.at[i] = i < left ? get(array, at + i) : 0;
    } else if (array.type == FLOAT32) {
        pack = element<Pack>(array, at);
    } else {
        Words words = element<Words>(array, at);
        EACH(i) pack.at[i] = widen(words.at[i / 2] >> i % 2 * 16, array.type);
    }
    return pack;
}

INLINE void store(const Array &array, Index at, const Pack &pack, Index left = PACK) {
    if (left < PACK || !is_aligned(array, at)) {
        EACH(i) if (i < left) set(array, at + i, pack.at[i]);
    } else if (array.type == FLOAT32) {
        element<Pack>(array, at) = pack;
    } else {
        Words words = {};
        EACH(i) words.at[i / 2] |= narrow(pack.at[i], array.type) << i % 2 * 16;
        element<Words>(array, at) = words;
    }
}

// Gives each thread of the grid the first index of one pack.
template <class Body> INLINE void each_pack(Index count, Body body) {
    each_thread([&](int thread) {
        Index at = (block() * THREADS + thread) * PACK;
        if (at < count) body(at);
    });
}

// Combines one value of each thread, in a fixed order.
template <class T, class Combine> INLINE T reduce(T *parts, Combine combine) {
    for (int half = THREADS / 2; half > 0; half /= 2) {
        each_thread([&](int thread) {
            if (thread < half) parts[thread] = combine(parts[thread], parts[thread + half]);
        });
    }
    return parts[0];
}

// ---- SwiGLU, dropout and NF4

KERNEL(hone_swiglu) {
    const Array &gate_up = a.arrays[0], &out = a.arrays[1];
    Index width = a.integers[0];
    each_pack(out.count, [&](Index at) {
        Index from = at + at / width * width;
        Pack gate = load(gate_up, from), up = load(gate_up, from + width);
        EACH(i) up.at[i] *= gate.at[i] / (1 + expf(-gate.at[i]));
        store(out, at, up);
    });
}

KERNEL(hone_swiglu_gradient) {
    const Array &gate_up = a.arrays[0], &gradient = a.arrays[1], &out = a.arrays[2];
    Index width = a.integers[0];
    each_pack(gradient.count, [&](Index at) {
        Index from = at + at / width * width;
        Pack gate = load(gate_up, from), up = load(gate_up, from + width), by = load(gradient, at), by_gate, by_up;
        EACH(i) {
            float sigmoid = 1 / (1 + expf(-gate.at[i]));
            by_gate.at[i] = by.at[i] * up.at[i] * sigmoid * (1 + gate.at[i] * (1 - sigmoid));
            by_up.at[i] = by.at[i] * gate.at[i] * sigmoid;
        }
        store(out, from, by_gate);
        store(out, from + width, by_up);
    });
}

// Number `index` of the SplitMix64 sequence.
INLINE unsigned long long random_bits(unsigned long long seed, Index index) {
    unsigned long long z = seed + 0x9E3779B97F4A7C15ull * (index + 1);
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9ull;
    z = (z ^ z >> 27) * 0x94D049BB133111EBull;
    return z ^ z >> 31;
}

// out = dropout(x) + addend. The mask depends only on the seed and the index, so it is never stored.
KERNEL(hone_dropout) {
    const Array &x = a.arrays[0], &addend = a.arrays[1], &out = a.arrays[2];
    Index seed = a.integers[0], threshold = a.integers[1];
    float scale = a.reals[0];
    each_pack(x.count, [&](Index at) {
        Pack values = load(x, at, x.count - at), sum = load(addend, at, addend.count - at);
        EACH(i) {
            unsigned bits = random_bits(seed, at / 2 + i / 2) >> i % 2 * 32;
            sum.at[i] += values.at[i] * (bits < threshold ? 0 : scale);
        }
        store(out, at, sum, x.count - at);
    });
}

// Dequantises from the weight `first` on, which begins a block. With `largest`, the scales are quantised too.
KERNEL(hone_nf4) {
    const Array &codes = a.arrays[0], &scales = a.arrays[1], &largest = a.arrays[2], &levels = a.arrays[3],
                &scale_levels = a.arrays[4], &out = a.arrays[5];
    Index first = a.integers[0], block_bits = a.integers[1];
    float mean = a.reals[0];
    each_pack(out.count, [&](Index at) {
        Index group = (first + at) >> block_bits;
        float scale = largest.count ? get(scale_levels, element<unsigned char>(scales, group)) * get(largest, group / 256) + mean
                                    : get(scales, group);
        Pack values = {};
        EACH(i) if (at + i < out.count) {
            int two = element<unsigned char>(codes, (first + at) / 2 + i / 2);
            values.at[i] = element<float>(levels, i % 2 ? two & 15 : two >> 4) * scale;
        }
        store(out, at, values, out.count - at);
    });
}

// ---- Attention heads. A row of qkv has all queries, all keys and all values.

enum { LANES = 16 }; // threads for each head

struct Head {
    Index row, start; // start: the index of its first value in qkv
    int part, number; // part: 0 for a query, 1 for a key, 2 for a value
};

// Visits the packs of the heads of a block. The first array is qkv, and the first integers are H, Hkv and K.
template <class Body> INLINE void each_head_pack(const Arguments &a, Body body) {
    int heads = a.integers[0], key_heads = a.integers[1], size = a.integers[2];
    each_thread([&](int thread) {
        Index index = (block() * THREADS + thread) / LANES, row = index / (heads + 2 * key_heads);
        if (index * size >= a.arrays[0].count) return;
        int at = index - row * (heads + 2 * key_heads), part = (at >= heads) + (at >= heads + key_heads);
        Head head = {row, index * size, part, part ? at - heads - (part - 1) * key_heads : at};
        for (int column = thread % LANES * PACK; column < size; column += LANES * PACK) body(thread, head, column);
    });
}

INLINE float sum_of_lanes(const float *parts, int thread) {
    float sum = 0;
    for (int lane = 0; lane < LANES; lane++) sum += parts[thread / LANES * LANES + lane];
    return sum;
}

// RMS norms of queries and keys; arrays 1 and 2 are their weights. With a gradient, the result is the gradient of qkv.
// The `terms` then add up to the gradients of the weights.
KERNEL(hone_head_norms) {
    const Array &qkv = a.arrays[0], &gradient = a.arrays[3], &out = a.arrays[4], &terms = a.arrays[5];
    float size = a.integers[2], constant = a.reals[0], epsilon = a.reals[1];
    __shared__ float squares[THREADS], products[THREADS];
    each_thread([&](int thread) { squares[thread] = products[thread] = 0; });
    each_head_pack(a, [&](int thread, Head head, int column) {
        if (head.part == 2) return;
        Pack x = load(qkv, head.start + column);
        EACH(i) squares[thread] += x.at[i] * x.at[i];
        if (!gradient.count) return;
        Pack weight = load(a.arrays[1 + head.part], column), by = load(gradient, head.start + column);
        EACH(i) products[thread] += by.at[i] * (weight.at[i] + constant) * x.at[i];
    });
    each_head_pack(a, [&](int thread, Head head, int column) {
        Index at = head.start + column;
        Pack result = load(gradient.count ? gradient : qkv, at), term = {};
        if (head.part < 2) {
            Pack x = gradient.count ? load(qkv, at) : Pack{}, weight = load(a.arrays[1 + head.part], column);
            float inverse = 1 / sqrtf(sum_of_lanes(squares, thread) / size + epsilon);
            float along = sum_of_lanes(products, thread) / size * inverse * inverse;
            EACH(i) {
                term.at[i] = result.at[i] * x.at[i] * inverse;
                result.at[i] = (result.at[i] * (weight.at[i] + constant) - x.at[i] * along) * inverse;
            }
        }
        store(out, at, result);
        if (terms.count) store(terms, at, term);
    });
}

// Rotates qkv into the arrays 1 to 3: queries, keys and values. Keys and values go to their `places` in a cache, if
// there are any. Backward reads the three gradients and writes that of qkv.
KERNEL(hone_rotation) {
    const Array &qkv = a.arrays[0], &cosines = a.arrays[4], &sines = a.arrays[5], &places = a.arrays[6];
    int size = a.integers[2], pairs = a.integers[3];
    bool backward = a.integers[4];
    each_head_pack(a, [&](int, Head head, int column) {
        Index place = head.row * a.integers[head.part > 0] + head.number;
        if (head.part && places.count) place = element<Index>(places, place);
        const Array &part = a.arrays[1 + head.part], &source = backward ? part : qkv;
        Index from = (backward ? place * size : head.start) + column;
        Pack x = load(source, from);
        if (head.part < 2 && column < 2 * pairs) {
            bool real = column < pairs;
            Index angle = head.row * pairs + (real ? column : column - pairs);
            Pack other = load(source, from + (real ? pairs : -pairs)), cosine = load(cosines, angle), sine = load(sines, angle);
            EACH(i) x.at[i] = x.at[i] * cosine.at[i] + other.at[i] * (real == backward ? sine.at[i] : -sine.at[i]);
        }
        store(backward ? qkv : part, (backward ? head.start : place * size) + column, x);
    });
}

// ---- Logits: one block for each row

// Sums over logits x, with the weights w = exp((x - max) * scale).
struct Softmax {
    float max, weights, squares, weighted, logits; // weighted: the sum of w * x
    int best;                                      // the first token with the largest logit

    INLINE void raise(float higher, int token, float scale) {
        float factor = expf((max - higher) * scale);
        weights *= factor, weighted *= factor, squares *= factor * factor;
        max = higher, best = token;
    }
};

// Reads a row once (arXiv 1805.02867).
INLINE Softmax softmax(const Array &logits, int width, float scale) {
    __shared__ Softmax parts[THREADS];
    each_thread([&](int thread) {
        Softmax sums = {-3.4028234e38f, 0, 0, 0, 0, 0};
        for (int token = thread * PACK; token < width; token += THREADS * PACK) {
            Pack x = load(logits, block() * width + token, width - token);
            EACH(i) if (token + i < width) {
                if (x.at[i] > sums.max) sums.raise(x.at[i], token + i, scale);
                float weight = expf((x.at[i] - sums.max) * scale);
                sums.weights += weight, sums.squares += weight * weight, sums.logits += x.at[i];
                if (weight > 0) sums.weighted += weight * x.at[i];
            }
        }
        parts[thread] = sums;
    });
    return reduce(parts, [&](Softmax x, Softmax y) {
        if (y.max > x.max || (y.max == x.max && y.best < x.best)) x.raise(y.max, y.best, scale);
        else y.raise(x.max, x.best, scale);
        return Softmax{x.max, x.weights + y.weights, x.squares + y.squares, x.weighted + y.weighted, x.logits + y.logits, x.best};
    });
}

// Writes the components of FusedCrossEntropy.Statistics, [7, R]. A target outside the vocabulary gets NaN.
KERNEL(hone_cross_entropy) {
    const Array &logits = a.arrays[0], &targets = a.arrays[1], &out = a.arrays[2];
    int width = a.integers[0];
    Softmax sums = softmax(logits, width, 1);
    each_thread([&](int thread) {
        if (thread) return;
        Index target = element<Index>(targets, block());
        float logit = target >= 0 && target < width ? get(logits, block() * width + target) : __uint_as_float(0x7fc00000);
        float log_sum = logf(sums.weights), normaliser = sums.max + log_sum, mean = sums.logits / width;
        float all[] = {logit - sums.max - log_sum, mean - normaliser, normaliser - sums.weighted / sums.weights,
                       (float)(sums.best == target), logf(sums.squares) - 2 * log_sum, mean, normaliser};
        for (int i = 0; i < 7; i++) set(out, i * targets.count + block(), all[i]);
    });
}

// The formula of FusedCrossEntropy.gradient.
KERNEL(hone_cross_entropy_gradient) {
    const Array &logits = a.arrays[0], &out = a.arrays[1];
    int width = a.integers[0];
    Index row = block(), target = element<Index>(a.arrays[2], row);
    float normaliser = get(a.arrays[3], row), by_target = get(a.arrays[4], row), by_mean = get(a.arrays[5], row);
    bool has_entropy = a.arrays[6].count;
    float by_entropy = has_entropy ? get(a.arrays[6], row) : 0, entropy = has_entropy ? get(a.arrays[7], row) : 0;
    each_thread([&](int thread) {
        for (int token = thread * PACK; token < width; token += THREADS * PACK) {
            Pack x = load(logits, row * width + token, width - token);
            EACH(i) {
                float log_p = x.at[i] - normaliser, p = expf(log_p);
                float factor = by_target + by_mean + (p > 0 ? by_entropy * (log_p + entropy) : 0);
                x.at[i] = by_mean / width - p * factor + (token + i == target ? by_target : 0);
            }
            store(out, row * width + token, x, width - token);
        }
    });
}

// The first token whose cumulative weight exceeds `rest`. Each round keeps one of 16 ranges of tokens.
// It never keeps a range without weight, so rounding cannot select an impossible token.
INLINE int draw(const Array &logits, int width, float max, float scale, double rest) {
    enum { RANGES = THREADS / LANES };
    __shared__ float parts[THREADS];
    int first = 0, end = width;
    while (end - first > 1) {
        int length = end - first <= RANGES ? 1 : ((end - first - 1) / (RANGES * PACK) + 1) * PACK;
        each_thread([&](int thread) {
            int from = first + thread / LANES * length, to = from + length < end ? from + length : end;
            float sum = 0;
            for (int token = from + thread % LANES * PACK; token < to; token += LANES * PACK) {
                Pack x = load(logits, block() * width + token, to - token);
                EACH(i) if (token + i < to) sum += expf((x.at[i] - max) * scale);
            }
            parts[thread] = sum;
        });
        int chosen = 0;
        double before = 0, sum = 0;
        for (int range = 0; range < RANGES && sum <= rest; range++) {
            float weight = sum_of_lanes(parts, range * LANES);
            if (weight > 0) chosen = range, before = sum, sum += weight;
        }
        rest -= before;
        first += chosen * length;
        if (first + length < end) end = first + length;
    }
    return first;
}

// Writes the token, its log-prob among the `allowed` logits, and its log-prob among the `policy` logits, which are
// absent if they are the same. Without uniform numbers, the best token wins.
KERNEL(hone_sampler) {
    const Array &allowed = a.arrays[0], &policy = a.arrays[1], &uniform = a.arrays[2], &out = a.arrays[3];
    int width = a.integers[0];
    float scale = a.reals[0];
    Softmax some = softmax(allowed, width, scale), all = policy.count ? softmax(policy, width, scale) : some;
    int token = uniform.count ? draw(allowed, width, some.max, scale, element<double>(uniform, block()) * some.weights) : some.best;
    each_thread([&](int thread) {
        if (thread) return;
        float logit = get(allowed, block() * width + token), log_p = (logit - some.max) * scale - logf(some.weights);
        element<double>(out, 3 * block()) = token;
        element<double>(out, 3 * block() + 1) = log_p;
        element<double>(out, 3 * block() + 2) = log_p != log_p ? log_p : (logit - all.max) * scale - logf(all.weights);
    });
}

// ---- AdamW with 8-bit moments: one block for 256 weights. A moment is four arrays: codes, largest, levels, middles.

INLINE float decode(const Array *moment, Index at) {
    return get(moment[2], element<unsigned char>(moment[0], at)) * get(moment[1], block());
}

INLINE void encode(const Array *moment, const float *values, int least) {
    __shared__ float sizes[THREADS];
    each_thread([&](int thread) { sizes[thread] = fabsf(values[thread]); });
    float largest = reduce(sizes, [](float x, float y) { return fmaxf(x, y); });
    each_thread([&](int thread) {
        float value = largest == 0 ? 0 : values[thread] / largest;
        int code = 0;
        for (int step = 128; step > 0; step /= 2) code += value > element<float>(moment[3], code + step - 1) ? step : 0;
        element<unsigned char>(moment[0], block() * THREADS + thread) = values[thread] != 0 && code < least ? least : code;
        if (!thread) set(moment[1], block(), largest);
    });
}

KERNEL(hone_adam_8bit) {
    const Array &weight = a.arrays[0], &gradient = a.arrays[1], *first = a.arrays + 2, *second = a.arrays + 6;
    float scale = a.reals[0], beta1 = a.reals[1], rest1 = a.reals[2], beta2 = a.reals[3], rest2 = a.reals[4],
          keep = a.reals[5], step_size = a.reals[6], root_correction = a.reals[7], epsilon = a.reals[8];
    __shared__ float m[THREADS], v[THREADS];
    each_thread([&](int thread) {
        Index at = block() * THREADS + thread;
        float g = at < weight.count ? get(gradient, at) * scale : 0;
        m[thread] = decode(first, at) * beta1 + g * rest1;
        v[thread] = decode(second, at) * beta2 + g * g * rest2;
        float change = m[thread] / (sqrtf(v[thread]) / root_correction + epsilon);
        if (at < weight.count) set(weight, at, get(weight, at) * keep - change * step_size);
    });
    encode(first, m, a.integers[0]);
    encode(second, v, a.integers[1]);
}
