// NCCL. Ranks connect at once and exchange nothing.
#include "null.h"

int ncclGetVersion(int *version) {
    *version = 22902; // 2.29.2
    return 0;
}

int ncclCommInitRank(void **communicator) { return null_handle(communicator); }

int ncclCommInitRankConfig(void **communicator) { return ncclCommInitRank(communicator); }

int ncclCommGetAsyncError(void *communicator, int *error) {
    *error = 0;
    return 0;
}

const char *ncclGetErrorString(void) { return "error of the null device"; }
