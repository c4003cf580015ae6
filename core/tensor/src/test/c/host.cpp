// Runs Hone's CUDA kernels on the CPU, for tests. Every access is checked against the bounds of its tensor.
// g++ -std=c++17 -O1 -shared -fPIC host.cpp
#pragma GCC optimize("no-strict-aliasing")
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum Error { ILLEGAL_ADDRESS = 700, NOT_FOUND = 500 }; // the numbers of the CUDA driver

struct Arguments;

// A list of all kernels.
static struct Kernel *kernels;
struct Kernel {
    const char *name;
    void (*run)(const Arguments &);
    Kernel *next = kernels;
    Kernel(const char *name, void (*run)(const Arguments &)) : name(name), run(run) { kernels = this; }
};

#define KERNEL(name)                         \
    static void name(const Arguments &);     \
    static Kernel name##_entry(#name, name); \
    static void name(const Arguments &a)
#define INLINE inline
#define REQUIRE(condition) if (!(condition)) throw ILLEGAL_ADDRESS
#define UNROLL
#define __shared__
#define __uint_as_float(bits) __builtin_bit_cast(float, (unsigned)(bits))
#define __float_as_uint(value) __builtin_bit_cast(unsigned, value)

static thread_local long long current_block;
static long long block() { return current_block; }

// Every other block runs its threads in reverse, so that a dependence on their order changes results.
template <class Body> void each_thread(Body body) {
    int reverse = block() % 2 * 255;
    for (int thread = 0; thread < 256; thread++) body(thread ^ reverse);
}

static float from_half(unsigned short bits) { return __builtin_bit_cast(_Float16, bits); }
static unsigned short to_half(float value) { return __builtin_bit_cast(unsigned short, (_Float16)value); }

#include "../../main/resources/dev/hone/tensor/kernels.cu"

static_assert(sizeof(Arguments) == 512 && THREADS == 256);

// Adds `shift` to every address. The kernel that HONE_HOST_FAULT names omits the first half of its blocks.
extern "C" int hone_host_launch(const char *name, unsigned blocks, const void *argument, long shift) {
    Kernel *kernel = kernels;
    while (kernel && strcmp(kernel->name, name)) kernel = kernel->next;
    if (!kernel) return NOT_FOUND;
    Arguments arguments;
    memcpy(&arguments, argument, sizeof arguments);
    for (Array &array : arguments.arrays) array.data += shift;
    const char *fault = getenv("HONE_HOST_FAULT");
    try {
        current_block = fault && !strcmp(fault, name) ? (blocks + 1) / 2 : 0;
        for (; current_block < blocks; current_block++) kernel->run(arguments);
    } catch (Error error) {
        return error;
    }
    return 0;
}
