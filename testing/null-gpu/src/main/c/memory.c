// Memory in the CUDA runtime. Device memory is mapped without access rights: it costs nothing, and a read by the host
// crashes. Copies to the host give zeros, unless the device computes.
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include <driver_types.h>

#include "null.h"

#define MAX_ALLOCATIONS 200000
#define MAX_SAMPLED_ROWS 512
#define NAN_BYTES (16L << 20)

static struct allocation {
    char *start; // NULL in a free entry
    size_t bytes;
    enum cudaMemoryType type;
} allocations[MAX_ALLOCATIONS];
static int allocation_count;
static pthread_mutex_t allocation_lock = PTHREAD_MUTEX_INITIALIZER;

static _Atomic long used_bytes;

// NULL_TAKEN_GIB is the memory that other processes hold.
long null_free_bytes(void) {
    return MAX(0, null_total_bytes() - ((long)null_setting("NULL_TAKEN_GIB", 0) << 30) - used_bytes);
}

// Each process keeps its peak in a file of the folder NULL_PEAKS, so that a test can read it during a run.
static void note_peak(void) {
    if (used_bytes <= null_counters[NULL_PEAK_BYTES]) {
        return;
    }
    null_counters[NULL_PEAK_BYTES] = used_bytes;
    const char *folder = getenv("NULL_PEAKS");
    char path[PATH_MAX];
    FILE *file = folder && snprintf(path, sizeof path, "%s/%d", folder, getpid()) > 0 ? fopen(path, "w") : NULL;
    if (file) {
        fprintf(file, "%ld", (long)used_bytes);
        fclose(file);
    }
}

// The bytes of the computing device start as NaN. They are private copies of one file, so unused pages cost nothing.
static void map_shadow(char *start, size_t bytes) {
    static int file = -1;
    if (file < 0) {
        file = memfd_create("nan", MFD_CLOEXEC);
        void *ones = memset(malloc(NAN_BYTES), 0xff, NAN_BYTES);
        if (write(file, ones, NAN_BYTES) != NAN_BYTES) {
            null_fail("cannot write a file in memory", strerror(errno));
        }
        free(ones);
    }
    for (size_t done = 0; done < bytes; done += NAN_BYTES) {
        if (mmap(null_shadow(start + done), MIN(NAN_BYTES, bytes - done), PROT_READ | PROT_WRITE,
                 MAP_PRIVATE | MAP_FIXED_NOREPLACE | MAP_NORESERVE, file, 0) == MAP_FAILED) {
            null_fail("cannot map the bytes of the device", strerror(errno));
        }
    }
}

// NULL_PINNED_MIB limits the size of a page-locked allocation.
// With NULL_SPILL=1, no allocation on the device fails, as under WSL 2.
static size_t room(int on_device) {
    if (on_device) {
        return null_setting("NULL_SPILL", 0) ? LONG_MAX : null_free_bytes();
    }
    return (long)null_setting("NULL_PINNED_MIB", 1 << 18) << 20;
}

static int allocate(void **pointer, size_t bytes, enum cudaMemoryType type) {
    int on_device = type == cudaMemoryTypeDevice;
    bytes = bytes ? bytes : 1;
    pthread_mutex_lock(&allocation_lock);
    int entry = 0;
    while (entry < allocation_count && allocations[entry].start) {
        entry++;
    }
    void *start = MAP_FAILED;
    if (entry < MAX_ALLOCATIONS && bytes <= room(on_device)) {
        int rights = on_device ? PROT_NONE : PROT_READ | PROT_WRITE;
        start = mmap(NULL, bytes, rights, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    }
    if (start != MAP_FAILED) {
        *pointer = start;
        allocations[entry] = (struct allocation){start, bytes, type};
        allocation_count += entry == allocation_count;
        used_bytes += on_device ? bytes : 0;
        note_peak();
        if (on_device && null_computes()) {
            map_shadow(start, bytes);
        }
    }
    pthread_mutex_unlock(&allocation_lock);
    return start == MAP_FAILED ? cudaErrorMemoryAllocation : cudaSuccess;
}

// The allocation that holds an address, or NULL. The caller has the lock.
static struct allocation *allocation_at(const char *address) {
    for (struct allocation *each = allocations; each < allocations + allocation_count; each++) {
        if (each->start && address >= each->start && address < each->start + each->bytes) {
            return each;
        }
    }
    return NULL;
}

int cudaMalloc(void **pointer, size_t bytes) { return allocate(pointer, bytes, cudaMemoryTypeDevice); }
int cudaHostAlloc(void **pointer, size_t bytes) { return allocate(pointer, bytes, cudaMemoryTypeHost); }

// As on a GPU, freeing waits for all streams.
int cudaFree(void *pointer) {
    null_await_device();
    pthread_mutex_lock(&allocation_lock);
    struct allocation *found = allocation_at(pointer);
    if (found) {
        if (found->type == cudaMemoryTypeDevice && null_computes()) {
            munmap(null_shadow(found->start), found->bytes);
        }
        munmap(found->start, found->bytes);
        used_bytes -= found->type == cudaMemoryTypeDevice ? found->bytes : 0;
        found->start = NULL;
    }
    pthread_mutex_unlock(&allocation_lock);
    return cudaSuccess;
}

int cudaFreeHost(void *pointer) { return cudaFree(pointer); }

int cudaPointerGetAttributes(struct cudaPointerAttributes *attributes, const void *pointer) {
    pthread_mutex_lock(&allocation_lock);
    struct allocation *found = allocation_at(pointer);
    *attributes = (struct cudaPointerAttributes){.type = found ? found->type : cudaMemoryTypeUnregistered};
    pthread_mutex_unlock(&allocation_lock);
    return cudaSuccess;
}

int cudaMemGetInfo(size_t *free_bytes, size_t *total_bytes) {
    *free_bytes = null_free_bytes();
    *total_bytes = null_total_bytes();
    return cudaSuccess;
}

// With NULL_TOKENS=N, the sampler draws among the first N tokens. Otherwise all completions are equal, and a training
// computes them only once. The sampler uploads a random share for each row, and then reads three numbers for each.
static _Thread_local double shares[MAX_SAMPLED_ROWS];
static _Thread_local size_t share_bytes;

static void note_shares(const void *from, size_t bytes) {
    share_bytes = bytes <= sizeof shares ? bytes : 0;
    memcpy(shares, from, share_bytes);
}

static void draw_tokens(double *to, size_t bytes) {
    int tokens = bytes == 3 * share_bytes ? null_setting("NULL_TOKENS", 0) : 0;
    for (size_t row = 0; tokens && row < share_bytes / sizeof *shares; row++) {
        to[3 * row] = shares[row] > 0 && shares[row] < 1 ? (int)(shares[row] * tokens) : 0;
    }
    share_bytes = 0;
}

int cudaMemcpyAsync(void *to, const void *from, size_t bytes, enum cudaMemcpyKind kind, void *stream) {
    if (null_computes() && !null_inside_op) {
        null_await_stream(stream);
        memmove(kind == cudaMemcpyDeviceToHost ? to : null_shadow(to),
                kind == cudaMemcpyHostToDevice ? from : null_shadow(from), bytes);
    } else if (kind == cudaMemcpyDeviceToHost) {
        null_counters[NULL_DOWNLOADED_BYTES] += bytes;
        memset(to, 0, bytes);
        draw_tokens(to, bytes);
    } else if (kind == cudaMemcpyHostToDevice) {
        null_counters[NULL_UPLOADS]++;
        note_shares(from, bytes);
    } else {
        null_counters[NULL_LAUNCHES]++;
    }
    return cudaSuccess;
}

int cudaMemcpy(void *to, const void *from, size_t bytes, enum cudaMemcpyKind kind) {
    return cudaMemcpyAsync(to, from, bytes, kind, NULL);
}

int cudaMemsetAsync(void) { return null_launch(); }
