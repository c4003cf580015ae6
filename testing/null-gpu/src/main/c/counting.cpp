// Counts the launches and bytes of every op on the null device, and estimates their time on an H100 (see count.sh).
// An op takes the longest of three times: for its arithmetic, for its bytes, and for its launches.
#include <ATen/core/ivalue.h>
#include <ATen/record_function.h>
#include <dlfcn.h>

constexpr double PRODUCT_FLOPS = 700e12, ATTENTION_FLOPS = 310e12, BYTES_PER_SECOND = 2.8e12, LAUNCH_SECONDS = 2e-6;

enum Part { PRODUCTS, ATTENTION, HONE_KERNELS, OTHER_OPS, PARTS };
enum Figure { LAUNCHES, BYTES, SECONDS, FIGURES };
using Counts = std::array<double, PARTS * FIGURES>;

// Traffic.java reads this array. It runs one op at a time.
Counts counting_totals;
static Counts captured;
static bool capturing;
static long counted_launches;
static const volatile long *device_launches;

static void *original(const char *library, const char *name) { return dlsym(dlopen(library, RTLD_LAZY | RTLD_NOLOAD), name); }
#define RUNTIME(name) reinterpret_cast<decltype(&name)>(original("libcudart.so.13", #name))

static void count(Part part, long launches, double bytes, double seconds) {
    double *figures = (capturing ? captured : counting_totals).data() + part * FIGURES;
    figures[LAUNCHES] += launches;
    figures[BYTES] += bytes;
    figures[SECONDS] += std::max({seconds, bytes / BYTES_PER_SECOND, launches * LAUNCH_SECONDS});
}

extern "C" int cudaStreamBeginCapture(void *stream) {
    captured = {}, capturing = true;
    return RUNTIME(cudaStreamBeginCapture)(stream);
}

extern "C" int cudaGraphInstantiateWithFlags(Counts **graph) { return capturing = false, *graph = new Counts(captured), 0; }
extern "C" int cudaGraphExecDestroy(Counts *graph) { return delete graph, 0; }

extern "C" int cudaGraphLaunch(Counts *graph) {
    for (size_t i = 0; i < graph->size(); i++) counting_totals[i] += (*graph)[i];
    return 0;
}

// The first member of Arguments in kernels.cu.
struct Array {
    char *data;
    long count;
    int type, element_bytes;
    double bytes() const { return (double)count * element_bytes; }
};

extern "C" void counting_kernel(const char *name, const Array *arrays) {
    double bytes = 0;
    for (int i = 0; i < 16; i++) bytes += arrays[i].bytes();
    if (!strcmp(name, "hone_rotation")) bytes = 2 * arrays[0].bytes() + 2 * arrays[4].bytes(); // not the whole cache
    if (!strcmp(name, "hone_sampler")) bytes += arrays[0].bytes() * 16 / 15;                    // the rounds of the draw
    count(HONE_KERNELS, 1, bytes, 0);
}

// The GPU tensors among the arguments or results of an op.
struct Operands {
    double bytes = 0, last_bytes = 0;
    bool strided = false;

    template <class Values> explicit Operands(const Values &values) {
        for (const c10::IValue &value : values) add(value);
    }

    void add(const c10::IValue &value) {
        if (value.isList()) for (const c10::IValue &part : value.toListRef()) add(part);
        if (!value.isTensor() || !value.toTensor().defined() || !value.toTensor().is_cuda()) return;
        const at::Tensor &tensor = value.toTensor();
        double size = tensor.element_size();
        for (int axis = 0; axis < tensor.dim(); axis++) size *= tensor.stride(axis) ? tensor.size(axis) : 1;
        bytes += last_bytes = size;
        strided |= !tensor.is_contiguous();
    }
};

struct Op : at::ObserverContext {
    long uncounted = *device_launches - counted_launches;
    Part part = OTHER_OPS;
    double read = 0, seconds = 0;
    int passes_over_results = 1;
    bool strided = false;
};

static bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
    return std::find(names.begin(), names.end(), name) != names.end();
}

static std::unique_ptr<at::ObserverContext> before(const at::RecordFunction &call) {
    auto op = std::make_unique<Op>();
    std::string_view name = call.name();
    name.remove_prefix(name.find("::") + 2);
    auto in = call.inputs();
    Operands operands(in);
    op->read = operands.bytes, op->strided = operands.strided;
    if (is_among(name, {"mm", "bmm", "addmm", "addmm_"})) {
        int left = name[0] == 'a';
        op->part = PRODUCTS;
        op->seconds = 2.0 * in[left].toTensor().numel() * in[left + 1].toTensor().size(-1) / PRODUCT_FLOPS;
    } else if (is_among(name, {"_flash_attention_forward", "_flash_attention_backward"})) {
        bool backward = name == "_flash_attention_backward";
        const at::Tensor &query = in[backward].toTensor();
        double queries = in[backward ? 8 : 5].toInt(), keys = in[backward ? 9 : 6].toInt(); // of the longest sequence
        op->part = ATTENTION;
        op->seconds = (backward ? 10 : 4) * query.numel() * (keys - queries / 2) / ATTENTION_FLOPS;
        if (queries == 1) op->read = op->seconds = 0; // the lengths are on the device, so Traffic.java adds the cache
    } else if (is_among(name, {"index_select", "gather"})) {
        op->read = 0, op->passes_over_results = 2;
    } else if (is_among(name, {"index_copy_", "index_add_", "scatter_add_"})) {
        op->read = 2 * operands.last_bytes, op->passes_over_results = 0;
    } else if (is_among(name, {"copy_", "fill_", "zero_", "bernoulli_"})) {
        op->passes_over_results = 0;
    } else if (is_among(name, {"add", "add_", "sub", "mul", "mul_", "div", "addcmul_"})) {
        for (const c10::IValue &value : in) {
            op->strided |= value.isTensor() && value.toTensor().dim() && value.toTensor().sizes() != in[0].toTensor().sizes();
        }
    }
    return op;
}

// A launch belongs to the innermost op. Strided and broadcast ops get half the bandwidth.
static void after(const at::RecordFunction &call, at::ObserverContext *context) {
    Op *op = static_cast<Op *>(context);
    long launches = *device_launches - counted_launches - op->uncounted;
    if (!launches) return;
    counted_launches += launches;
    double bytes = op->read + op->passes_over_results * Operands(call.outputs()).bytes;
    count(op->part, launches, bytes, op->part == OTHER_OPS && op->strided ? 2 * bytes / BYTES_PER_SECOND : op->seconds);
}

extern "C" void counting_start() {
    device_launches = static_cast<long *>(original("libcudart.so.13", "null_counters"));
    at::addGlobalCallback(at::RecordFunctionCallback(before, after).needsInputs(true).needsOutputs(true).scopes({at::RecordScope::FUNCTION}));
}
