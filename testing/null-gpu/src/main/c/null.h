// The null device stands in for NVIDIA's driver, runtime, cuBLAS and NCCL. It reports a GPU and runs no kernel.
// Every function returns 0 for success and omits trailing parameters that it ignores, as x86-64 allows.
// setup.sh generates all other functions that libtorch links to; they only report success.
#ifndef NULL_H
#define NULL_H

#include "computing.h"

#define NULL_HANDLE ((void *)64) // a context, module or the like, which nobody reads

enum null_counter {
    NULL_LAUNCHES,
    NULL_WAITS,
    NULL_UPLOADS,
    NULL_REPLAYS,
    NULL_PEAK_BYTES,
    NULL_DOWNLOADED_BYTES,
    NULL_COUNTERS
};

// Tests read this array, in the order of NullDevice.Counter.
extern _Atomic long null_counters[NULL_COUNTERS];

// The number in an environment variable.
int null_setting(const char *variable, int fallback);

static inline int null_devices(void) { return null_setting("NULL_DEVICES", 1); }
static inline int null_capability(void) { return null_setting("NULL_CC", 90); }
static inline int null_cuda_version(void) { return null_setting("NULL_CUDA", 13010); }
static inline long null_total_bytes(void) { return (long)null_setting("NULL_GIB", 80) << 30; }
long null_free_bytes(void);

static inline int null_handle(void **handle) {
    *handle = NULL_HANDLE;
    return 0;
}

// Counts a launch. The computing device runs a named kernel if it is one of Hone's.
int null_launch(void);
int null_launch_named(const char *name, unsigned blocks, void *stream, void **parameters);

void null_install_ops(void);
void null_await_device(void);
_Noreturn void null_fail(const char *problem, const char *detail);

#endif
