// With NULL_COMPUTE=1, the null device computes on the CPU. These declarations connect its C and C++ parts.
#ifndef COMPUTING_H
#define COMPUTING_H

#ifdef __cplusplus
extern "C" {
#endif

int null_computes(void);

// Device addresses stay unreadable for the host. Their bytes lie at this distance.
#define NULL_SHADOW (-(1L << 46))
static inline char *null_shadow(const void *address) { return (char *)address + NULL_SHADOW; }

// Set while libtorch's host code runs for an op that the CPU computes afterwards.
extern __thread int null_inside_op;

// The factor for the results of an op. It is 1 unless a test has planted a fault in the op.
double null_fault(const char *op);

// A computation that stands for a kernel.
struct null_task {
    void (*run)(void *state);
    void (*release)(void *state);
    void *state;
};

// Runs a task after the earlier work of a stream, or stores it in the graph that the stream captures.
void null_submit(void *stream, struct null_task task);
int null_captures(void *stream);

// Work that ends in the background, such as a collective operation. Later work of its stream waits for it.
struct null_work;
struct null_work *null_enqueue(void *stream, struct null_work *after);
void null_await_turn(struct null_work *work);
void null_finish(struct null_work *work);
void null_await_stream(void *stream);

#ifdef __cplusplus
}
#endif
#endif
