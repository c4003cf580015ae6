// Switches the computing device on, plants its faults and runs the host build of Hone's kernels.
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "null.h"

enum { ARGUMENT_BYTES = 512 }; // each of Hone's kernels has one parameter of this size

__thread int null_inside_op;

static int computes;
static struct {
    char op[128];
    double factor;
    _Atomic long calls;
} fault;

int null_computes(void) { return computes; }

void null_fail(const char *problem, const char *detail) {
    fprintf(stderr, "null device: %s: %s\n", problem, detail);
    abort();
}

// "aten::mm 1.5 2" multiplies the next two results of this op by 1.5. Without a count, it changes all of them.
// An empty text removes the fault.
void null_plant(const char *description) {
    long calls = 1L << 62;
    fault.calls = sscanf(description, "%127s %lf %ld", fault.op, &fault.factor, &calls) >= 2 ? calls : 0;
}

double null_fault(const char *op) {
    return fault.calls > 0 && !strcmp(op, fault.op) && fault.calls-- > 0 ? fault.factor : 1;
}

__attribute__((constructor)) static void read_settings(void) {
    computes = null_setting("NULL_COMPUTE", 0);
    null_plant(getenv("NULL_FAULT") ? getenv("NULL_FAULT") : "");
}

static void *library(const char *name, int flags) {
    void *handle = dlopen(name, flags);
    if (!handle) {
        null_fail("cannot load a library", dlerror());
    }
    return handle;
}

// ops.cpp is not linked to libtorch. It uses the symbols of the copy that the JVM has loaded.
static void load_ops(void) {
    library("libtorch_cuda.so", RTLD_LAZY | RTLD_GLOBAL);
    library("libnull-ops.so", RTLD_NOW);
}

void null_install_ops(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (computes) {
        pthread_once(&once, load_ops);
    }
}

int null_launch(void) {
    if (computes && !null_inside_op) {
        null_fail("a kernel was launched outside an op that ops.cpp replaces", "its results would be missing");
    }
    null_counters[NULL_LAUNCHES]++;
    return 0;
}

struct host_launch {
    _Alignas(16) char argument[ARGUMENT_BYTES];
    const char *name;
    unsigned blocks;
};

static void run_on_host(void *state) {
    static int (*_Atomic entry)(const char *name, unsigned blocks, const void *argument, long shift);
    if (!entry) {
        entry = dlsym(library("libhone-host.so", RTLD_NOW), "hone_host_launch");
    }
    struct host_launch *launch = state;
    if (entry(launch->name, launch->blocks, launch->argument, NULL_SHADOW)) {
        null_fail("the host build of a kernel failed", launch->name);
    }
}

int null_launch_named(const char *name, unsigned blocks, void *stream, void **parameters) {
    if (!computes || strncmp(name, "hone_", strlen("hone_"))) {
        return null_launch();
    }
    struct host_launch *launch = malloc(sizeof *launch);
    *launch = (struct host_launch){.name = name, .blocks = blocks};
    memcpy(launch->argument, parameters[0], ARGUMENT_BYTES);
    null_submit(stream, (struct null_task){run_on_host, free, launch});
    null_counters[NULL_LAUNCHES]++;
    return 0;
}
