// cuBLAS. A matrix product counts as one launch.
#include "null.h"

int cublasCreate_v2(void **handle) { return null_handle(handle); }

static int default_mode(int *mode) {
    *mode = 0;
    return 0;
}

int cublasGetMathMode(void *handle, int *mode) { return default_mode(mode); }
int cublasGetPointerMode_v2(void *handle, int *mode) { return default_mode(mode); }

#define PRODUCT(name) \
    int name(void) { return null_launch(); }

PRODUCT(cublasGemmEx)
PRODUCT(cublasGemmStridedBatchedEx)
PRODUCT(cublasSgemmEx)
PRODUCT(cublasSgemm_v2)
PRODUCT(cublasDgemm_v2)
PRODUCT(cublasCgemm_v2)
PRODUCT(cublasZgemm_v2)
PRODUCT(cublasSgemmStridedBatched)
PRODUCT(cublasDgemmStridedBatched)
PRODUCT(cublasCgemmStridedBatched)
PRODUCT(cublasZgemmStridedBatched)
