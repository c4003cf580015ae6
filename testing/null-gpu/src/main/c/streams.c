// Waits, captures and graphs of the CUDA runtime. As on a GPU, a thread that waits during its capture invalidates it.
#include <stdlib.h>

#include <driver_types.h>

#include "null.h"

static __thread enum cudaStreamCaptureStatus capture;
static __thread void *captured_stream;
static __thread unsigned long long capture_id;

// The tasks of the computing device, which each replay runs again.
static __thread struct graph {
    struct null_task *tasks;
    size_t count;
} *recorded;

int null_captures(void *stream) { return capture != cudaStreamCaptureStatusNone && stream == captured_stream; }

void null_submit(void *stream, struct null_task task) {
    if (null_captures(stream)) {
        recorded->tasks = realloc(recorded->tasks, (recorded->count + 1) * sizeof task);
        recorded->tasks[recorded->count++] = task;
    } else {
        null_await_stream(stream);
        task.run(task.state);
        task.release(task.state);
    }
}

int cudaDeviceGetStreamPriorityRange(int *least, int *greatest) {
    *least = 0;
    *greatest = -5;
    return cudaSuccess;
}

static int note_wait(void) {
    null_counters[NULL_WAITS]++;
    if (capture == cudaStreamCaptureStatusNone) {
        return cudaSuccess;
    }
    capture = cudaStreamCaptureStatusInvalidated;
    return cudaErrorStreamCaptureUnsupported;
}

int cudaDeviceSynchronize(void) {
    null_await_device();
    return note_wait();
}

int cudaStreamSynchronize(void *stream) {
    null_await_stream(stream);
    return note_wait();
}

int cudaStreamBeginCapture(void *stream) {
    static _Atomic long captures;
    capture = cudaStreamCaptureStatusActive;
    captured_stream = stream;
    capture_id = ++captures;
    recorded = calloc(1, sizeof *recorded);
    return cudaSuccess;
}

int cudaStreamEndCapture(void *stream, void **graph) {
    int valid = capture == cudaStreamCaptureStatusActive;
    capture = cudaStreamCaptureStatusNone;
    *graph = valid ? recorded : NULL;
    return valid ? cudaSuccess : cudaErrorStreamCaptureInvalidated;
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
int cudaGraphInstantiateWithFlags(struct graph **executable, struct graph *graph) {
    if (null_setting("NULL_NO_GRAPHS", 0)) {
        return cudaErrorNotSupported;
    }
    *executable = graph;
    return cudaSuccess;
}

int cudaGraphExecDestroy(struct graph *graph) {
    for (size_t i = 0; i < graph->count; i++) {
        graph->tasks[i].release(graph->tasks[i].state);
    }
    free(graph->tasks);
    free(graph);
    return cudaSuccess;
}

int cudaGraphLaunch(struct graph *graph, void *stream) {
    null_await_stream(stream);
    for (size_t i = 0; i < graph->count; i++) {
        graph->tasks[i].run(graph->tasks[i].state);
    }
    null_counters[NULL_REPLAYS]++;
    return cudaSuccess;
}
