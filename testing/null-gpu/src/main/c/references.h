// The CUDA ops that libtorch cannot compute on the CPU, written in plain ops. Only ops.cpp includes this file.
#include <ATen/TensorOperators.h>
#include <ATen/core/Tensor.h>
#include <ATen/core/function_schema.h>
#include <ATen/ops/arange.h>

using at::Tensor;
using c10::IValue;
using Values = std::vector<IValue>;

// The arguments of an op, by their names in its schema.
struct Call {
    const c10::FunctionSchema &schema;
    const Values &arguments;

    IValue operator[](const char *name) const {
        auto index = schema.argumentIndexWithName(name);
        return index ? arguments[*index] : IValue();
    }

    Tensor tensor(const char *name) const { return (*this)[name].isNone() ? Tensor() : (*this)[name].toTensor(); }
};

// Returns the result. With the result's gradient, it returns those of queries, keys, values and bias instead.
static std::vector<Tensor> attend(const Call &call, Tensor q, Tensor k, Tensor v, Tensor bias, Tensor gradient) {
    double scale = call["scale"].isNone() ? 1 / std::sqrt(q.size(-1)) : call["scale"].toDouble();
    TORCH_CHECK(call["dropout_p"].toDouble() == 0, "the computing device has no dropout in attention");
    Tensor weights = (q.matmul(k.mT()) * scale + bias).softmax(-1);
    if (!gradient.defined()) {
        return {weights.matmul(v)};
    }
    Tensor by_weights = gradient.matmul(v.mT());
    Tensor by_scores = weights * (by_weights - (by_weights * weights).sum(-1, true));
    return {by_scores.matmul(k) * scale, by_scores.mT().matmul(q) * scale, weights.mT().matmul(gradient), by_scores};
}

static Values efficient_attention(const Call &call) {
    Tensor q = call.tensor("query"), k = call.tensor("key");
    Tensor bias = q.new_full({q.size(-2), k.size(-2)}, call["is_causal"].toBool() ? -INFINITY : 0).triu(1);
    if (call.tensor("attn_bias").defined()) {
        bias = bias + call.tensor("attn_bias");
    }
    auto results = attend(call, q, k, call.tensor("value"), bias, call.tensor("grad_out_"));
    return Values(results.begin(), results.end());
}

// Flash attention aligns the last query with the last key.
static Tensor flash_bias(const Call &call, long queries, long keys) {
    TORCH_CHECK(queries <= call["max_q"].toInt() && keys <= call["max_k"].toInt(), "a sequence exceeds its maximum");
    long left = call["window_size_left"].toOptional<int64_t>().value_or(-1);
    long right = call["is_causal"].toBool() ? 0 : call["window_size_right"].toOptional<int64_t>().value_or(-1);
    Tensor distance = at::arange(keys - queries, keys).unsqueeze(1) - at::arange(keys);
    Tensor bias = call.tensor("query").new_zeros({queries, keys});
    if (left >= 0) {
        bias.masked_fill_(distance > left, -INFINITY);
    }
    if (right >= 0) {
        bias.masked_fill_(distance < -right, -INFINITY);
    }
    return bias;
}

// Packed sequences, [tokens, heads, size]. Rows outside all sequences become NaN, because the kernel leaves them out.
static Values flash_attention(const Call &call) {
    Tensor q = call.tensor("query"), k = call.tensor("key"), v = call.tensor("value"), by = call.tensor("grad_out");
    Tensor query_starts = call.tensor("cum_seq_q"), key_starts = call.tensor("cum_seq_k");
    Tensor used_keys = call.tensor("seqused_k");
    Values results = {q.new_full(q.sizes(), NAN)};
    if (by.defined()) {
        results.insert(results.end(), {k.new_full(k.sizes(), NAN), v.new_full(v.sizes(), NAN)});
    }
    long group = q.size(1) / k.size(1);
    for (long s = 0; s + 1 < query_starts.numel(); s++) {
        long first_query = query_starts[s].item<int>(), first_key = key_starts[s].item<int>();
        long queries = query_starts[s + 1].item<int>() - first_query;
        long keys = used_keys.defined() ? used_keys[s].item<int>() : key_starts[s + 1].item<int>() - first_key;
        auto query_rows = [&](const Tensor &all) { return all.narrow(0, first_query, queries).transpose(0, 1); };
        auto key_rows = [&](const Tensor &all) { return all.narrow(0, first_key, keys).transpose(0, 1); };
        auto parts = attend(call, query_rows(q), key_rows(k).repeat_interleave(group, 0),
                            key_rows(v).repeat_interleave(group, 0), flash_bias(call, queries, keys),
                            by.defined() ? query_rows(by) : by);
        query_rows(results[0].toTensor()).copy_(parts[0]);
        for (size_t i = 1; i < results.size(); i++) {
            key_rows(results[i].toTensor()).copy_(parts[i].unflatten(0, {k.size(1), group}).sum(1));
        }
    }
    return results;
}

static Values rms_norm_backward(const Call &call) {
    Tensor gradient = call.tensor("grad_out"), inverse = call.tensor("rstd"), weight = call.tensor("weight");
    Tensor normed = call.tensor("input") * inverse, by_normed = weight.defined() ? gradient * weight : gradient;
    return {(by_normed - normed * (by_normed * normed).mean(-1, true)) * inverse,
            (gradient * normed).reshape({-1, normed.size(-1)}).sum(0)};
}

// The CPU's op reads a buffer that CUDA's forward op does not fill.
static Values log_sigmoid_backward(const Call &call) {
    return {call.tensor("grad_output") * call.tensor("self").neg().sigmoid()};
}

static const std::map<std::string, Values (*)(const Call &)> REFERENCES = {
    {"aten::_flash_attention_forward", flash_attention},
    {"aten::_flash_attention_backward", flash_attention},
    {"aten::_scaled_dot_product_efficient_attention", efficient_attention},
    {"aten::_scaled_dot_product_efficient_attention_backward", efficient_attention},
    {"aten::_fused_rms_norm_backward", rms_norm_backward},
    {"aten::log_sigmoid_backward", log_sigmoid_backward},
};
