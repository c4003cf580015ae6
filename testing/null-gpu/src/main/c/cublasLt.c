// cuBLASLt. A matrix product counts as one launch.
#include "null.h"

long cublasLtGetVersion(void) { return 130200; }

int cublasLtMatmulDescCreate(void **description) { return null_handle(description); }
int cublasLtMatmulPreferenceCreate(void **preference) { return null_handle(preference); }
int cublasLtMatrixLayoutCreate(void **layout) { return null_handle(layout); }

// Claims to have found one algorithm for any product.
int cublasLtMatmulAlgoGetHeuristic(void *handle, void *description, void *a, void *b, void *c, void *d,
                                   void *preference, int wanted, void *results, int *found) {
    *found = 1;
    return 0;
}

int cublasLtMatmul(void) { return null_launch(); }
