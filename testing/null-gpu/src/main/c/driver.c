// The driver. Hone and libtorch look its functions up by name, so setup.sh generates none: add new ones here.
#include <string.h>

#include "null.h"

enum { CAPABILITY_MAJOR = 75, CAPABILITY_MINOR = 76, UUID_BYTES = 16 };
enum { INVALID_VALUE = 1, NO_BINARY_FOR_GPU = 209 };

// ---- Devices

int cuInit(void) { return 0; }

int cuDriverGetVersion(int *version) {
    *version = null_cuda_version();
    return 0;
}

int cuDeviceGetCount(int *count) {
    *count = null_devices();
    return 0;
}

// Ranks that see different devices must get different identifiers.
int cuDeviceGetUuid_v2(char *uuid, int device) {
    memset(uuid, 0, UUID_BYTES);
    uuid[0] = device;
    uuid[1] = null_setting("CUDA_VISIBLE_DEVICES", 0);
    uuid[2] = null_computes(); // Hone stores the result of the self-check by this identifier
    return 0;
}

int cuDeviceGetName(char *name, int bytes) {
    strncpy(name, "null device", bytes);
    return 0;
}

int cuDeviceGetAttribute(int *value, int attribute) {
    switch (attribute) {
    case CAPABILITY_MAJOR: *value = null_capability() / 10; break;
    case CAPABILITY_MINOR: *value = null_capability() % 10; break;
    default: *value = 1;
    }
    return 0;
}

int cuDeviceTotalMem_v2(long *bytes) {
    *bytes = null_total_bytes();
    return 0;
}

int cuMemGetInfo_v2(long *free_bytes, long *total_bytes) {
    *free_bytes = null_free_bytes();
    *total_bytes = null_total_bytes();
    return 0;
}

// ---- Contexts: there is one, and it is always active

int cuDevicePrimaryCtxRetain(void **context) { return null_handle(context); }
int cuCtxGetCurrent(void **context) { return null_handle(context); }
int cuDevicePrimaryCtxRelease_v2(void) { return 0; }
int cuCtxPushCurrent_v2(void) { return 0; }
int cuCtxPopCurrent_v2(void) { return 0; }
int cuCtxSetCurrent(void) { return 0; }

int cuDevicePrimaryCtxGetState(int device, unsigned *flags, int *active) {
    *flags = 0;
    *active = 1;
    return 0;
}

// ---- Kernels that are compiled at run time

// With NULL_NO_MODULES=1, the driver refuses compiled code, as it does if the code is for another GPU.
int cuModuleLoadData(void **module) {
    return null_setting("NULL_NO_MODULES", 0) ? NO_BINARY_FOR_GPU : null_handle(module);
}

int cuTensorMapEncodeTiled(void) { return 0; }

// The handle of a function is its name.
int cuModuleGetFunction(char **function, void *module, const char *name) {
    *function = strdup(name);
    return 0;
}

int cuLaunchKernel(const char *function, unsigned grid_x, unsigned grid_y, unsigned grid_z, unsigned block_x,
                   unsigned block_y, unsigned block_z, unsigned shared_bytes, void *stream, void **parameters) {
    return grid_x ? null_launch_named(function, grid_x, stream, parameters) : INVALID_VALUE;
}
