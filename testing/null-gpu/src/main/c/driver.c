// The driver. Hone and libtorch look its functions up by name, so setup.sh generates none: add new ones here.
#include <string.h>

#include "null.h"

enum { CAPABILITY_MAJOR = 75, CAPABILITY_MINOR = 76, UUID_BYTES = 16 };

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

int cuModuleLoadData(void **module) { return null_handle(module); }
int cuModuleGetFunction(void **function) { return null_handle(function); }
int cuTensorMapEncodeTiled(void) { return 0; }

int cuLaunchKernel(void) { return null_launch(); }
