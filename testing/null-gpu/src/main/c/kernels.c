// Kernel launches of the CUDA runtime. A launch is counted, and it ends the process if a GPU would refuse its size.
#include <stdio.h>
#include <stdlib.h>

#include <driver_types.h>
#include <vector_types.h>

#include "null.h"

_Atomic long null_counters[NULL_COUNTERS];

static int launch(dim3 grid, dim3 block) {
    unsigned threads = block.x * block.y * block.z;
    if (!grid.x || !grid.y || !grid.z || grid.y > 65535 || grid.z > 65535 || !threads || threads > 1024) {
        fprintf(stderr, "null device: bad launch: grid %u %u %u, %u threads\n", grid.x, grid.y, grid.z, threads);
        abort();
    }
    return null_launch();
}

void **__cudaRegisterFatBinary(void) {
    static void *handle;
    return &handle;
}

// nvcc turns kernel<<<...>>>() into a push, a pop and a launch.
static __thread cudaLaunchConfig_t pushed;

unsigned __cudaPushCallConfiguration(dim3 grid, dim3 block, size_t shared_bytes, cudaStream_t stream) {
    pushed = (cudaLaunchConfig_t){
        .gridDim = grid, .blockDim = block, .dynamicSmemBytes = shared_bytes, .stream = stream};
    return cudaSuccess;
}

int __cudaPopCallConfiguration(dim3 *grid, dim3 *block, size_t *shared_bytes, cudaStream_t *stream) {
    *grid = pushed.gridDim;
    *block = pushed.blockDim;
    *shared_bytes = pushed.dynamicSmemBytes;
    *stream = pushed.stream;
    return cudaSuccess;
}

int __cudaGetKernel(const void **kernel, const void *address) {
    *kernel = address;
    return cudaSuccess;
}

int __cudaLaunchKernel(const void *kernel, dim3 grid, dim3 block) { return launch(grid, block); }

int cudaLaunchKernelExC(const cudaLaunchConfig_t *config, const void *kernel) {
    return launch(config->gridDim, config->blockDim);
}

// A GPU runs the newest of libtorch's builds that is not newer than itself: a card of 8.9 runs the code for 8.0.
static int code_version(void) {
    static const int builds[] = {120, 100, 90, 80, 75};
    for (size_t i = 0; i < sizeof builds / sizeof *builds; i++) {
        if (builds[i] <= null_capability()) {
            return builds[i];
        }
    }
    return null_capability();
}

int cudaFuncGetAttributes(struct cudaFuncAttributes *attributes) {
    *attributes = (struct cudaFuncAttributes){
        .maxThreadsPerBlock = 1024, .numRegs = 32, .ptxVersion = code_version(), .binaryVersion = code_version()};
    return cudaSuccess;
}

int cudaOccupancyMaxActiveBlocksPerMultiprocessorWithFlags(int *blocks) {
    *blocks = 2;
    return cudaSuccess;
}
