// The properties of the device in the CUDA runtime: the limits of an H100, whatever the compute capability.
#include <dlfcn.h>
#include <stdlib.h>

#include <driver_types.h>

#include "null.h"

int null_setting(const char *variable, int fallback) {
    const char *value = getenv(variable);
    return value && *value ? atoi(value) : fallback;
}

static __thread int current_device;

int cudaGetDeviceCount(int *count) {
    null_install_ops(); // libtorch counts the devices before its first op
    *count = null_devices();
    return cudaSuccess;
}

int cudaGetDevice(int *device) {
    *device = current_device;
    return cudaSuccess;
}

int cudaSetDevice(int device) {
    current_device = device;
    return cudaSuccess;
}

int cudaDriverGetVersion(int *version) {
    *version = null_cuda_version();
    return cudaSuccess;
}

int cudaRuntimeGetVersion(int *version) { return cudaDriverGetVersion(version); }

int cudaGetDeviceProperties(struct cudaDeviceProp *properties) {
    *properties = (struct cudaDeviceProp){
        .name = "null",
        .major = null_capability() / 10,
        .minor = null_capability() % 10,
        .totalGlobalMem = null_total_bytes(),
        .multiProcessorCount = 132,
        .warpSize = 32,
        .maxThreadsPerBlock = 1024,
        .maxThreadsPerMultiProcessor = 2048,
        .maxBlocksPerMultiProcessor = 32,
        .maxThreadsDim = {1024, 1024, 64},
        .maxGridSize = {2147483647, 65535, 65535},
        .regsPerBlock = 65536,
        .regsPerMultiprocessor = 65536,
        .sharedMemPerBlock = 49152,
        .sharedMemPerBlockOptin = 232448,
        .sharedMemPerMultiprocessor = 233472,
        .l2CacheSize = 50 << 20,
        .unifiedAddressing = 1,
    };
    return cudaSuccess;
}

int cudaDeviceGetAttribute(int *value, enum cudaDeviceAttr attribute) {
    struct cudaDeviceProp device;
    cudaGetDeviceProperties(&device);
    switch (attribute) {
    case cudaDevAttrComputeCapabilityMajor: *value = device.major; break;
    case cudaDevAttrComputeCapabilityMinor: *value = device.minor; break;
    case cudaDevAttrMultiProcessorCount: *value = device.multiProcessorCount; break;
    case cudaDevAttrWarpSize: *value = device.warpSize; break;
    case cudaDevAttrMaxThreadsPerBlock: *value = device.maxThreadsPerBlock; break;
    case cudaDevAttrMaxThreadsPerMultiProcessor: *value = device.maxThreadsPerMultiProcessor; break;
    case cudaDevAttrMaxGridDimX: *value = device.maxGridSize[0]; break;
    case cudaDevAttrMaxGridDimY: *value = device.maxGridSize[1]; break;
    case cudaDevAttrMaxGridDimZ: *value = device.maxGridSize[2]; break;
    case cudaDevAttrMaxSharedMemoryPerBlock: *value = device.sharedMemPerBlock; break;
    case cudaDevAttrMaxSharedMemoryPerBlockOptin: *value = device.sharedMemPerBlockOptin; break;
    case cudaDevAttrMaxSharedMemoryPerMultiprocessor: *value = device.sharedMemPerMultiprocessor; break;
    default: *value = 1;
    }
    return cudaSuccess;
}

const char *cudaGetErrorName(void) { return "nullError"; }

const char *cudaGetErrorString(int error) {
    switch (error) {
    case cudaErrorMemoryAllocation: return "out of memory";
    case cudaErrorStreamCaptureUnsupported: return "operation not permitted when stream is capturing";
    default: return "error of the null device";
    }
}

static int succeed(void) { return cudaSuccess; }

// Returns the function of driver.c, or one that only reports success.
int cudaGetDriverEntryPointByVersion(const char *name, void **function, unsigned version, unsigned long long flags,
                                     int *status) {
    void *found = dlsym(dlopen("libcuda.so.1", RTLD_NOW), name);
    *function = found ? found : (void *)succeed;
    if (status) {
        *status = cudaDriverEntryPointSuccess;
    }
    return cudaSuccess;
}
