// Replaces libtorch's CUDA ops on the computing device. Each op first runs its real host code, which checks the
// arguments and allocates the results. The CPU then computes in float32 and rounds each result once.
#include <ATen/CPUGeneratorImpl.h>
#include <ATen/core/LegacyTypeDispatch.h>
#include <ATen/core/dispatch/Dispatcher.h>
#include <ATen/ops/from_blob.h>
#include <c10/util/ScopeExit.h>

#include "computing.h"
#include "references.h"

extern "C" int aoti_torch_get_current_cuda_stream(int device, void **stream);

namespace {

// These ops do no arithmetic. Widening would only copy a whole cache or table.
const std::set<std::string> MOVES = {"aten::copy_", "aten::index_copy_", "aten::index_select", "aten::index",
                                     "aten::cat",   "aten::gather",      "aten::fill_",        "aten::zero_"};

IValue map_tensors(const IValue &value, const std::function<Tensor(const Tensor &)> &change) {
    if (value.isTensor() && value.toTensor().defined()) {
        return change(value.toTensor());
    }
    if (!value.isList()) {
        return value;
    }
    c10::impl::GenericList changed(value.toList().elementType());
    for (const IValue &element : value.toListRef()) {
        changed.push_back(map_tensors(element, change));
    }
    return changed;
}

bool is_narrow(at::ScalarType type) { return type == at::kBFloat16 || type == at::kHalf; }

Tensor widened(const Tensor &tensor) { return is_narrow(tensor.scalar_type()) ? tensor.to(at::kFloat) : tensor; }

// Like a kernel's argument, the result holds an address and does not keep the memory alive.
// A capture stores numbers of the host by value.
Tensor on_host(const Tensor &tensor, bool captured) {
    if (tensor.is_cuda()) {
        return at::from_blob(null_shadow(tensor.const_data_ptr()), tensor.sizes(), tensor.strides(),
                             tensor.options().device(at::kCPU));
    }
    return captured && !tensor.unsafeGetTensorImpl()->is_wrapped_number() ? tensor.clone() : tensor;
}

// Translates an argument that is not a tensor for the CPU's op.
IValue option_on_host(const c10::Argument &argument, const IValue &value) {
    if (value.isDevice()) {
        return at::Device(at::kCPU);
    }
    if (value.isGenerator()) {
        return at::detail::createCPUGenerator(value.toGenerator().current_seed());
    }
    if (value.isInt() && argument.name().find("dtype") != std::string::npos && is_narrow(value.toScalarType())) {
        return at::kFloat;
    }
    return argument.name() == "half_to_float" ? IValue(false) : value;
}

void store(const IValue &target, const IValue &source, double factor) {
    if (target.isList()) {
        for (size_t i = 0; i < target.toListRef().size(); i++) {
            store(target.toListRef()[i], source.toListRef()[i], factor);
        }
    } else if (target.isTensor() && target.toTensor().defined() && source.toTensor().defined()) {
        const Tensor &place = target.toTensor();
        Tensor numbers = factor == 1 ? source.toTensor() : source.toTensor() * factor;
        if (place.numel() && !place.is_same(numbers)) {
            place.copy_(numbers.reshape(place.sizes()));
        }
    }
}

// One call of an op, with views of the device's memory.
struct Computation {
    c10::OperatorHandle op;
    Values arguments, results;

    Values run() const {
        at::AutoDispatchBelowADInplaceOrView without_autograd;
        const c10::FunctionSchema &schema = op.schema();
        Values inputs = arguments;
        if (!MOVES.count(schema.name())) {
            for (IValue &input : inputs) {
                input = map_tensors(input, widened);
            }
        }
        Values outputs = inputs;
        if (auto reference = REFERENCES.find(schema.name()); reference != REFERENCES.end()) {
            outputs = reference->second({schema, inputs});
        } else {
            op.callBoxed(outputs);
        }
        double factor = null_fault(schema.name().c_str());
        for (size_t i = 0; i < inputs.size(); i++) {
            const c10::AliasInfo *alias = schema.arguments()[i].alias_info();
            if (alias && alias->isWrite()) {
                store(arguments[i], inputs[i], factor);
            }
        }
        for (size_t i = 0; i < outputs.size(); i++) {
            if (!schema.returns()[i].alias_info()) {
                TORCH_CHECK(!op.hasTag(at::Tag::dynamic_output_shape) ||
                                results[i].toTensor().numel() == outputs[i].toTensor().numel(),
                            "the computing device lacks ", schema.name(), ", whose shape depends on the numbers");
                store(results[i], outputs[i], factor);
            }
        }
        return outputs;
    }
};

struct ComputingKernel : c10::OperatorKernel {
    c10::SafeKernelFunction host_code;

    explicit ComputingKernel(c10::SafeKernelFunction original) : host_code(std::move(original)) {}

    void run_host_code(const c10::OperatorHandle &op, c10::DispatchKeySet keys, Values *stack) {
        null_inside_op++;
        auto leave = c10::make_scope_exit([] { null_inside_op--; });
        host_code.callBoxed(op, keys, stack);
    }

    void operator()(const c10::OperatorHandle &op, c10::DispatchKeySet keys, Values *stack) {
        size_t first = stack->size() - op.schema().arguments().size();
        Values arguments(stack->begin() + first, stack->end());
        run_host_code(op, keys, stack);
        if (null_inside_op) {
            return; // the outer op computes everything
        }
        void *stream;
        aoti_torch_get_current_cuda_stream(-1, &stream);
        bool captured = null_captures(stream);
        auto view = [=](const Tensor &tensor) { return on_host(tensor, captured); };
        Computation computation{op, {}, {}};
        for (size_t i = 0; i < arguments.size(); i++) {
            computation.arguments.push_back(option_on_host(op.schema().arguments()[i], map_tensors(arguments[i], view)));
        }
        for (size_t i = first; i < stack->size(); i++) {
            computation.results.push_back(map_tensors((*stack)[i], view));
        }
        if (captured) {
            null_submit(stream, {[](void *state) { ((Computation *)state)->run(); },
                                 [](void *state) { delete (Computation *)state; }, new Computation(computation)});
            return;
        }
        null_await_stream(stream);
        Values outputs = computation.run();
        for (size_t i = 0; i < outputs.size(); i++) {
            if (outputs[i].isScalar()) {
                (*stack)[first + i] = outputs[i];
            }
        }
    }
};

// Views, allocations and questions about a tensor compute nothing.
bool computes(const c10::OperatorHandle &op) {
    const std::string &name = op.schema().name();
    for (std::string prefix : {"empty", "resize", "set_", "is_", "record_stream", "_fused_sdp_choice"}) {
        if (name.find("aten::" + prefix) == 0) {
            return false;
        }
    }
    bool is_view = op.schema().hasAnyAliasInfo() && !op.schema().is_mutable();
    return name == "aten::copy_" ||
           (name.find("aten::") == 0 && !is_view && op.hasKernelForDispatchKey(c10::DispatchKey::CUDA));
}

// libtorch warns if a kernel is replaced.
struct Silence : c10::WarningHandler {
    void process(const c10::Warning &) override {}
};

bool install() {
    Silence silence;
    c10::WarningUtils::WarningHandlerGuard silent(&silence);
    c10::Dispatcher &dispatcher = c10::Dispatcher::singleton();
    for (const c10::OperatorName &name : dispatcher.getAllOpNames()) {
        auto op = dispatcher.findSchema(name);
        if (op && computes(*op)) {
            auto kernel = c10::KernelFunction::makeFromBoxedFunctor(
                std::make_unique<ComputingKernel>(op->getComputedKernelForDispatchKey(c10::DispatchKey::CUDA)));
            new c10::RegistrationHandleRAII( // lasts as long as the process
                dispatcher.registerImpl(name, c10::DispatchKey::CUDA, kernel, std::nullopt, nullptr, "null device"));
        }
    }
    return true;
}

const bool INSTALLED = install();

} // namespace
