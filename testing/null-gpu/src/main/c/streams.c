// Streams, events and graphs of the CUDA runtime. As on a GPU, a thread that waits during its capture invalidates it.
#include <stddef.h>

#include <driver_types.h>

#include "null.h"

static __thread enum cudaStreamCaptureStatus capture;
static __thread void *captured_stream;
static __thread unsigned long long capture_id;

static long next_number(void) {
    static _Atomic long last = 0x1000;
    return last += 16; // libtorch tells its own streams from others by the lowest bit
}

static int new_handle(void **handle) {
    *handle = (void *)next_number();
    return cudaSuccess;
}

int cudaStreamCreateWithPriority(void **stream) { return new_handle(stream); }
int cudaEventCreate(void **event) { return new_handle(event); }
int cudaEventCreateWithFlags(void **event) { return new_handle(event); }

int cudaDeviceGetStreamPriorityRange(int *least, int *greatest) {
    *least = 0;
    *greatest = -5;
    return cudaSuccess;
}

int cudaDeviceSynchronize(void) {
    null_counters[NULL_WAITS]++;
    if (capture == cudaStreamCaptureStatusNone) {
        return cudaSuccess;
    }
    capture = cudaStreamCaptureStatusInvalidated;
    return cudaErrorStreamCaptureUnsupported;
}

int cudaStreamSynchronize(void) { return cudaDeviceSynchronize(); }

int cudaStreamBeginCapture(void *stream) {
    capture = cudaStreamCaptureStatusActive;
    captured_stream = stream;
    capture_id = next_number();
    return cudaSuccess;
}

int cudaStreamEndCapture(void *stream, void **graph) {
    int valid = capture == cudaStreamCaptureStatusActive;
    capture = cudaStreamCaptureStatusNone;
    return valid ? new_handle(graph) : cudaErrorStreamCaptureInvalidated;
}

int cudaStreamIsCapturing(void *stream, int *status) {
    *status = stream == captured_stream ? capture : cudaStreamCaptureStatusNone;
    return cudaSuccess;
}

int cudaStreamGetCaptureInfo(void *stream, int *status, unsigned long long *id) {
    if (id) {
        *id = capture_id;
    }
    return cudaStreamIsCapturing(stream, status);
}

int cudaGraphGetNodes(void *graph, void *nodes, size_t *count) {
    *count = 1; // libtorch warns about an empty graph
    return cudaSuccess;
}

// With NULL_NO_GRAPHS=1, a graph fails at the end of its capture, where libtorch throws a C++ exception.
int cudaGraphInstantiateWithFlags(void **executable) {
    return null_setting("NULL_NO_GRAPHS", 0) ? cudaErrorNotSupported : new_handle(executable);
}

int cudaGraphLaunch(void) {
    null_counters[NULL_REPLAYS]++;
    return cudaSuccess;
}
