/*
 * Attention of packed sequences in float32, and its gradient. AttentionKernels.java describes the functions.
 * Each lane of a vector holds one query. So a query's result depends neither on other queries nor on the vector width.
 */
#include "vectors.h"

enum { ROWS = 8 /* rows of a product whose sums are in registers together */ };

/* The first column of a key head's queries, key or value is first + head * step. */
typedef struct {
    long first, step;
} Columns;

/* AttentionKernels.java writes these fields in this order. */
typedef struct {
    const float *qkv;
    long key_heads, group, size, window, causal;
    Columns queries, keys, values;
    const float *cosines, *sines;
    long pairs, adjacent;
    long sequences;
    const int32_t *starts, *key_starts, *key_rows;
    double scale;
} Layer;

/* One key head of one sequence. Its matrices have `width` columns, and are padded with zeros. */
typedef struct {
    long head, start, ahead, tokens, width, room;
    const int32_t *rows;
    float *keys, *values, *by_keys, *by_values;                 /* [room, width] */
    float *queries, *by_out;                                    /* [LANES, width] */
    floats *columns, *weights, *by_weights;                     /* [width], [room], [room] */
} Task;

/* Up to LANES queries, counted by token and then by head. They see only the keys from `from` to before `end`. */
typedef struct {
    long count, from, end;
    long rows[LANES], heads[LANES];
    ints hidden, last; /* each query sees the keys after `hidden`, up to `last` */
} Block;

/* e^x for x from -87 to 0, with the polynomial of Cephes' expf. */
INLINE floats exponential(floats x) {
    floats whole = x * 1.44269504f + 12582912.f, n = whole - 12582912.f;
    floats r = x - n * 0.693359375f - n * -2.12194440e-4f;
    floats p = (r * 1.9875691500e-4f + 1.3981999507e-3f) * r + 8.3334519073e-3f;
    p = ((p * r + 4.1665795894e-2f) * r + 1.6666665459e-1f) * r + 5.0000001201e-1f;
    return (p * r * r + r + 1.f) * (floats)(((ints)whole + 127) << 23);
}

INLINE long round_up(long x, long unit) { return (x + unit - 1) / unit * unit; }

INLINE long place(const Layer *layer, Columns columns, long row, long head) {
    return row * (layer->group + 2) * layer->key_heads * layer->size + columns.first + head * columns.step;
}

/* The place of a query's head in a matrix like qkv, and in one like the output. */
INLINE long query_place(const Layer *layer, const Task *task, const Block *block, long lane) {
    return place(layer, layer->queries, block->rows[lane], task->head) + block->heads[lane] * layer->size;
}

INLINE long out_place(const Layer *layer, const Task *task, const Block *block, long lane) {
    return ((block->rows[lane] * layer->key_heads + task->head) * layer->group + block->heads[lane]) * layer->size;
}

static void scale(const float *from, float *to, long count, float factor) {
    long i = 0;
    for (; i + LANES <= count; i += LANES) *(floats *)(to + i) = *(const floats *)(from + i) * factor;
    for (; i < count; i++) to[i] = from[i] * factor;
}

/* Rotates a head in place by the angles of its row. The direction is 1 or -1. */
static void rotate(const Layer *layer, float *head, long row, float direction) {
    const long pairs = layer->pairs, step = layer->adjacent ? 2 : 1;
    if (!pairs) return;
    const float *cosines = layer->cosines + row * pairs, *sines = layer->sines + row * pairs;
    float *other = head + (layer->adjacent ? 1 : pairs);
    long i = 0;
    for (; step == 1 && i + LANES <= pairs; i += LANES) {
        const floats real = *(floats *)(head + i), imaginary = *(floats *)(other + i);
        const floats cosine = *(const floats *)(cosines + i), sine = *(const floats *)(sines + i) * direction;
        *(floats *)(head + i) = real * cosine - imaginary * sine;
        *(floats *)(other + i) = imaginary * cosine + real * sine;
    }
    for (; i < pairs; i++) {
        const float real = head[i * step], imaginary = other[i * step], sine = sines[i] * direction;
        head[i * step] = real * cosines[i] - imaginary * sine;
        other[i * step] = imaginary * cosines[i] + real * sine;
    }
}

/* into[r * stride] = Σ left[r * down + i * across] · right[i * stride], for a multiple of ROWS rows. */
INLINE void multiply(const float *left, long down, long across, long rows, long depth, const floats *right,
                     floats *into, long stride, const int adds) {
    for (long first = 0; first < rows; first += ROWS, left += ROWS * down, into += ROWS * stride) {
        floats sums[ROWS];
        UNROLLED for (int r = 0; r < ROWS; r++) sums[r] = adds ? into[r * stride] : all(0);
        for (long i = 0; i < depth; i++) {
            const floats vector = right[i * stride];
            UNROLLED for (int r = 0; r < ROWS; r++) sums[r] = accumulate(all(left[r * down + i * across]), vector, sums[r]);
        }
        UNROLLED for (int r = 0; r < ROWS; r++) into[r * stride] = sums[r];
    }
}

/* The products of each visible key or value with the row of each lane. */
static void score(const Task *task, const Block *block, const float *matrix, const float *lanes, long size, floats *into) {
    for (long lane = 0; lane < LANES; lane++) {
        for (long i = 0; i < size; i++) ((float *)task->columns)[i * LANES + lane] = lanes[lane * task->width + i];
    }
    multiply(matrix + block->from * task->width, task->width, 1, block->end - block->from, size, task->columns,
             into + block->from, 1, 0);
}

/* Writes the weighted sums of the visible keys or values into task->columns. */
static void mix(const Task *task, const Block *block, const float *matrix, const floats *weights, long size) {
    multiply(matrix + block->from * task->width, 1, task->width, size, block->end - block->from, weights + block->from,
             task->columns, 1, 0);
}

/* Adds the weighted rows of all lanes to the gradient of each visible key or value. */
static void spread(const Task *task, const Block *block, const floats *weights, const float *lanes, float *gradient) {
    for (long column = 0; column < task->width; column += LANES) {
        multiply((const float *)(weights + block->from), LANES, 1, block->end - block->from, block->count,
                 (const floats *)(lanes + column), (floats *)(gradient + block->from * task->width + column),
                 task->width / LANES, 1);
    }
}

static void take_lane(const Task *task, long lane, float *to, long size, float factor) {
    for (long i = 0; i < size; i++) to[i] = ((const float *)task->columns)[i * LANES + lane] * factor;
}

/* Divides the scratch memory, and copies the rotated keys and the values into it. */
static void begin(Task *task, const Layer *layer, long index, float *scratch) {
    const long sequence = index / layer->key_heads;
    task->head = index % layer->key_heads;
    task->start = layer->starts[sequence];
    task->rows = layer->key_rows + layer->key_starts[sequence];
    task->tokens = layer->key_starts[sequence + 1] - layer->key_starts[sequence];
    task->ahead = task->tokens - (layer->starts[sequence + 1] - task->start);
    const long width = task->width = round_up(round_up(layer->size, ROWS), LANES);
    const long room = task->room = round_up(task->tokens, ROWS);
    task->keys = scratch;
    task->values = task->keys + room * width;
    task->by_keys = task->values + room * width;
    task->by_values = task->by_keys + room * width;
    task->queries = task->by_values + room * width;
    task->by_out = task->queries + LANES * width;
    task->columns = (floats *)(task->by_out + LANES * width);
    task->weights = task->columns + width;
    task->by_weights = task->weights + room;
    for (floats *at = (floats *)scratch; at < task->columns; at++) *at = all(0);
    for (long t = 0; t < task->tokens; t++) {
        const long row = task->rows[t];
        scale(layer->qkv + place(layer, layer->keys, row, task->head), task->keys + t * width, layer->size, 1);
        scale(layer->qkv + place(layer, layer->values, row, task->head), task->values + t * width, layer->size, 1);
        rotate(layer, task->keys + t * width, row, 1);
    }
}

/* Reads the queries from `first` on, and computes their attention weights. Returns 0 after the last query. */
static int weigh(Block *block, const Layer *layer, const Task *task, long first) {
    block->count = least(LANES, (task->tokens - task->ahead) * layer->group - first);
    if (block->count <= 0) return 0;
    const long reach = layer->window ? layer->window : task->tokens;
    for (long lane = 0, token = first / layer->group, head = first % layer->group; lane < LANES; lane++) {
        block->rows[lane] = task->start + token;
        block->heads[lane] = head;
        block->hidden[lane] = task->ahead + token - reach;
        block->last[lane] = least(task->ahead + token + (layer->causal ? 0 : reach - 1), task->tokens - 1);
        float *query = task->queries + lane * task->width;
        scale(layer->qkv + query_place(layer, task, block, lane), query, layer->size, layer->scale);
        rotate(layer, query, block->rows[lane], 1);
        if (lane + 1 < block->count && ++head == layer->group) head = 0, token++; /* spare lanes repeat the last query */
    }
    const ints last = block->last, hidden = block->hidden;
    block->from = hidden[0] < 0 ? 0 : (hidden[0] + 1) / ROWS * ROWS;
    block->end = round_up(last[LANES - 1] + 1, ROWS);
    const int32_t from = block->from, end = block->end;
    floats *weights = task->weights, least_negated = all(__builtin_inff()), sum = all(0);
    score(task, block, task->keys, task->queries, layer->size, weights);
    for (int32_t t = from; t < end; t++) {
        weights[t] = choose((last >= t) & (hidden < t), weights[t], all(-__builtin_inff()));
        least_negated = smaller(least_negated, -weights[t]);
    }
    for (long t = from; t < end; t++) {
        /* A weight below e^-60 changes no sum. Its products could be subnormal numbers, which are very slow. */
        const floats shifted = weights[t] + least_negated;
        const ints negligible = shifted < -60.f;
        sum += weights[t] = choose(negligible, all(0), exponential(choose(negligible, all(0), shifted)));
    }
    const floats share = 1.f / sum;
    for (long t = from; t < end; t++) weights[t] *= share;
    return 1;
}

/* Copies a task's keys and values, or their gradients, to their places in [2, key heads, all keys, size]. */
static void store(const Layer *layer, const Task *task, const float *keys_values, float *seen) {
    const long keys = layer->key_starts[layer->sequences], size = layer->size;
    for (long part = 0; part < 2; part++) {
        float *to = seen + ((part * layer->key_heads + task->head) * keys + (task->rows - layer->key_rows)) * size;
        for (long t = 0; t < task->tokens; t++) {
            scale(keys_values + (part * task->room + t) * task->width, to + t * size, size, 1);
        }
    }
}

void hone_attention_forward(const Layer *layer, long index, long step, float *scratch, float *out, float *seen) {
    for (; index < layer->sequences * layer->key_heads; index += step) {
        Task task;
        Block block;
        begin(&task, layer, index, scratch);
        for (long first = 0; weigh(&block, layer, &task, first); first += LANES) {
            mix(&task, &block, task.values, task.weights, layer->size);
            for (long lane = 0; lane < block.count; lane++) {
                take_lane(&task, lane, out + out_place(layer, &task, &block, lane), layer->size, 1);
            }
        }
        if (seen) store(layer, &task, task.keys, seen);
    }
}

void hone_attention_backward(const Layer *layer, long index, long step, float *scratch, const float *by_out, float *by_seen,
                          float *by_qkv) {
    for (const long size = layer->size; index < layer->sequences * layer->key_heads; index += step) {
        Task task;
        Block block;
        begin(&task, layer, index, scratch);
        floats *weights = task.weights, *by = task.by_weights;
        for (long first = 0; weigh(&block, layer, &task, first); first += LANES) {
            for (long lane = 0; lane < block.count; lane++) {
                scale(by_out + out_place(layer, &task, &block, lane), task.by_out + lane * task.width, size, 1);
            }
            spread(&task, &block, weights, task.by_out, task.by_values);
            score(&task, &block, task.values, task.by_out, size, by);
            floats mean = all(0);
            for (long t = block.from; t < block.end; t++) mean = fused(weights[t], by[t], mean);
            for (long t = block.from; t < block.end; t++) by[t] = weights[t] * (by[t] - mean);
            spread(&task, &block, by, task.queries, task.by_keys);
            mix(&task, &block, task.keys, by, size);
            for (long lane = 0; lane < block.count; lane++) {
                float *by_query = by_qkv + query_place(layer, &task, &block, lane);
                take_lane(&task, lane, by_query, size, layer->scale);
                rotate(layer, by_query, block.rows[lane], -1);
            }
        }
        for (long t = 0; t < task.tokens; t++) rotate(layer, task.by_keys + t * task.width, task.rows[t], -1);
        store(layer, &task, task.by_keys, by_seen);
    }
}

void hone_attention_sum(const Layer *layer, long part, const float *by_seen, float *by_qkv) {
    const long keys = layer->key_starts[layer->sequences], size = layer->size, head = part % layer->key_heads;
    const Columns columns = part < layer->key_heads ? layer->keys : layer->values;
    for (long key = 0; key < keys; key++) {
        const float *from = by_seen + (part * keys + key) * size;
        float *to = by_qkv + place(layer, columns, layer->key_rows[key], head);
        long i = 0;
        for (; i + LANES <= size; i += LANES) *(floats *)(to + i) += *(const floats *)(from + i);
        for (; i < size; i++) to[i] += from[i];
    }
}
