// Memory in the CUDA runtime. Device memory is mapped without access rights: it costs nothing, and a read by the host
// crashes. Copies to the host give zeros.
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <driver_types.h>

#include "null.h"

#define MAX_ALLOCATIONS 200000

static struct allocation {
    char *start; // NULL in a free entry
    size_t bytes;
    enum cudaMemoryType type;
} allocations[MAX_ALLOCATIONS];
static int allocation_count;
static pthread_mutex_t allocation_lock = PTHREAD_MUTEX_INITIALIZER;

static _Atomic long used_bytes;

// NULL_TAKEN_GIB is the memory that other processes hold.
long null_free_bytes(void) { return null_total_bytes() - ((long)null_setting("NULL_TAKEN_GIB", 0) << 30) - used_bytes; }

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

static int allocate(void **pointer, size_t bytes, enum cudaMemoryType type) {
    int on_device = type == cudaMemoryTypeDevice;
    bytes = bytes ? bytes : 1;
    pthread_mutex_lock(&allocation_lock);
    int entry = 0;
    while (entry < allocation_count && allocations[entry].start) {
        entry++;
    }
    void *start = MAP_FAILED;
    if (entry < MAX_ALLOCATIONS && (!on_device || bytes <= (size_t)null_free_bytes())) {
        int rights = on_device ? PROT_NONE : PROT_READ | PROT_WRITE;
        start = mmap(NULL, bytes, rights, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    }
    if (start != MAP_FAILED) {
        *pointer = start;
        allocations[entry] = (struct allocation){start, bytes, type};
        allocation_count += entry == allocation_count;
        used_bytes += on_device ? bytes : 0;
        note_peak();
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

int cudaFree(void *pointer) {
    pthread_mutex_lock(&allocation_lock);
    struct allocation *found = allocation_at(pointer);
    if (found) {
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

int cudaMemcpy(void *to, const void *from, size_t bytes, enum cudaMemcpyKind kind) {
    if (kind == cudaMemcpyDeviceToHost) {
        memset(to, 0, bytes);
    } else {
        null_counters[kind == cudaMemcpyHostToDevice ? NULL_UPLOADS : NULL_LAUNCHES]++;
    }
    return cudaSuccess;
}

int cudaMemcpyAsync(void *to, const void *from, size_t bytes, enum cudaMemcpyKind kind) {
    return cudaMemcpy(to, from, bytes, kind);
}

int cudaMemsetAsync(void) { return null_launch(); }
