// The order of streams and events. Only NCCL works in the background. A kernel runs on the thread that launches it,
// after all work that its stream waits for.
#include <pthread.h>
#include <stdlib.h>

#include <driver_types.h>

#include "null.h"

// Never freed, because any number of events can refer to it.
struct null_work {
    int running;
    struct null_work *after[2];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t finished = PTHREAD_COND_INITIALIZER;
static struct null_work *default_stream, *whole_device;

// The handle of a stream or event points to its last work.
static struct null_work **last(void *handle) { return handle > (void *)cudaStreamPerThread ? handle : &default_stream; }

static int new_handle(void **handle) {
    *handle = calloc(1, sizeof(struct null_work *));
    return cudaSuccess;
}

int cudaStreamCreateWithPriority(void **stream) { return new_handle(stream); }
int cudaEventCreate(void **event) { return new_handle(event); }
int cudaEventCreateWithFlags(void **event) { return new_handle(event); }

// Callers of is_done and both hold the lock.
static int is_done(struct null_work *work) {
    if (!work) {
        return 1;
    }
    if (work->running || !is_done(work->after[0]) || !is_done(work->after[1])) {
        return 0;
    }
    work->after[0] = work->after[1] = NULL;
    return 1;
}

static struct null_work *both(struct null_work *first, struct null_work *second) {
    if (is_done(first) || is_done(second)) {
        return is_done(first) ? second : first;
    }
    struct null_work *work = malloc(sizeof *work);
    *work = (struct null_work){.after = {first, second}};
    return work;
}

static void await(struct null_work **place) {
    pthread_mutex_lock(&lock);
    for (struct null_work *work = *place; !is_done(work);) {
        pthread_cond_wait(&finished, &lock);
    }
    pthread_mutex_unlock(&lock);
}

void null_await_turn(struct null_work *work) { await(&work->after[0]); }
void null_await_stream(void *stream) { await(last(stream)); }
void null_await_device(void) { await(&whole_device); }

struct null_work *null_enqueue(void *stream, struct null_work *after) {
    struct null_work *work = malloc(sizeof *work);
    pthread_mutex_lock(&lock);
    *work = (struct null_work){.running = 1, .after = {both(*last(stream), after)}};
    *last(stream) = work;
    whole_device = both(whole_device, work);
    pthread_mutex_unlock(&lock);
    return work;
}

void null_finish(struct null_work *work) {
    pthread_mutex_lock(&lock);
    work->running = 0;
    pthread_cond_broadcast(&finished);
    pthread_mutex_unlock(&lock);
}

int cudaEventRecord(void *event, void *stream) {
    pthread_mutex_lock(&lock);
    *last(event) = *last(stream);
    pthread_mutex_unlock(&lock);
    return cudaSuccess;
}

int cudaEventRecordWithFlags(void *event, void *stream) { return cudaEventRecord(event, stream); }

int cudaStreamWaitEvent(void *stream, void *event) {
    pthread_mutex_lock(&lock);
    *last(stream) = both(*last(stream), *last(event));
    pthread_mutex_unlock(&lock);
    return cudaSuccess;
}

int cudaEventQuery(void *event) {
    pthread_mutex_lock(&lock);
    int done = is_done(*last(event));
    pthread_mutex_unlock(&lock);
    return done ? cudaSuccess : cudaErrorNotReady;
}

int cudaStreamQuery(void *stream) { return cudaEventQuery(stream); }

int cudaEventSynchronize(void *event) {
    await(last(event));
    return cudaSuccess;
}
