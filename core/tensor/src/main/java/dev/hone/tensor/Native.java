package dev.hone.tensor;

import static dev.hone.tensor.Tensors.as;

import module java.base;
import org.bytedeco.pytorch.Dispatcher;
import org.bytedeco.pytorch.DoubleOptional;
import org.bytedeco.pytorch.GenericList;
import org.bytedeco.pytorch.IValue;
import org.bytedeco.pytorch.IValueVector;
import org.bytedeco.pytorch.OperatorHandle;
import org.bytedeco.pytorch.TensorOptional;
import org.bytedeco.pytorch.TensorType;
import org.bytedeco.pytorch.Type;
import org.bytedeco.pytorch.global.torch;

/** Ops that the binding does not map, called through libtorch's dispatcher. All such calls are in this file. */
public final class Native {
    private static final OperatorHandle FUSED_ADAM = op("aten::_fused_adam_", "");
    private static final OperatorHandle FUSED_ADAMW = op("aten::_fused_adamw_", "");
    private static final OperatorHandle COPY_ALL = op("aten::_foreach_copy_", "");
    private static final Type.TypePtr TENSOR = new Type.TypePtr(TensorType.get());

    private Native() {}

    /** Reorders a matrix [O, I] into oneDNN's layout for products with about {@code rows} rows. */
    public static Tensor reorderForLinear(Tensor weight, long rows) {
        return call(Linear.REORDER, new IValue(weight.raw()), new IValue(rows));
    }

    /** Multiplies rows [T, I] by the transpose of a matrix from {@link #reorderForLinear}. */
    public static Tensor reorderedLinear(Tensor x, Tensor reordered, Optional<Tensor> bias) {
        return call(Linear.PRODUCT, new IValue(x.raw()), new IValue(reordered.raw()),
                bias.map(shift -> new IValue(shift.raw())).orElseGet(IValue::new),
                new IValue("none"), // fused activation
                new IValue(Linear.NO_SCALARS), new IValue()); // algorithm
    }

    /** A separate class, because a build without oneDNN lacks these ops. */
    private static final class Linear {
        static final OperatorHandle REORDER = op("mkldnn::_reorder_linear_weight", "");
        static final OperatorHandle PRODUCT = op("mkldnn::_linear_pointwise", "");
        private static final int SCALARS = 4;
        static final IValue NO_SCALARS = noScalars();

        private Linear() {}

        /** An empty list. The binding cannot name its element type, so the type is read from the op's schema. */
        private static IValue noScalars() {
            Type.TypePtr list = PRODUCT.schema().arguments().getPointer(SCALARS).type();
            try (GenericList empty = new GenericList(list.get().containedType(0))) {
                return new IValue(empty);
            }
        }
    }

    /**
     * Boundaries of packed sequences.
     *
     * @param starts [N+1] int32, cumulative
     * @param longest length of the longest sequence
     */
    public record Lengths(Tensor starts, int longest) {}

    /**
     * Causal attention for packed sequences on a CUDA device, differentiable by libtorch. The causal mask is aligned to
     * the end of each sequence: its last query attends to its last key.
     *
     * @param query [T, H, K], bfloat16 or float16
     * @param key [T', Hkv, K]
     * @param value [T', Hkv, K]
     * @param window number of keys that a query attends to, including its own position; 0 = all
     * @param scale factor for the products of queries and keys
     * @return [T, H, K]
     */
    public static Tensor flashAttention(Tensor query, Tensor key, Tensor value, Lengths queries, Lengths keys,
            int window, double scale) {
        return flash(List.of(query, key, value), queries, keys, window, scale, Optional.empty());
    }

    /**
     * Flash attention of one query per sequence to the first keys of its own range in a cache. Long ranges are split
     * among the processors of the GPU.
     *
     * @param query [S, H, K]
     * @param key [S·M, 1, K]
     * @param value [S·M, 1, K]
     * @param used [S] int32, number of keys of each sequence
     * @return [S, H, K]
     */
    public static Tensor flashDecoding(Tensor query, Tensor key, Tensor value, Lengths queries, Lengths keys,
            Tensor used, int window, double scale) {
        return flash(List.of(query, key, value), queries, keys, window, scale, Optional.of(used));
    }

    private static Tensor flash(List<Tensor> heads, Lengths queries, Lengths keys, int window, double scale,
            Optional<Tensor> used) {
        return call(Flash.FORWARD, new IValue(heads.get(0).raw()), new IValue(heads.get(1).raw()),
                new IValue(heads.get(2).raw()), new IValue(queries.starts.raw()), new IValue(keys.starts.raw()),
                new IValue((long) queries.longest), new IValue((long) keys.longest), new IValue(0.0), // dropout_p
                new IValue(used.isEmpty()), // is_causal; the newest token sees all keys
                new IValue(false), // return_debug_mask
                new IValue(scale),
                window == 0 ? new IValue() : new IValue(window - 1L), // window_size_left
                window == 0 ? new IValue() : new IValue(0L), // window_size_right
                used.map(counts -> new IValue(counts.raw())).orElseGet(IValue::new), // seqused_k
                new IValue()); // alibi_slopes
    }

    /** A separate class, because some builds lack this op. */
    private static final class Flash {
        static final OperatorHandle FORWARD = op("aten::_flash_attention_forward", "");

        private Flash() {}
    }

    /**
     * softmax(scale·q kᵀ + mask) v with libtorch's fastest implementation for the device. Most implementations never
     * store all attention weights at once.
     *
     * @param query [S, H, L, K]
     * @param key [S, H, M, K]
     * @param value [S, H, M, K]
     * @param mask [S, 1, L, M]
     * @return [S, H, L, K]
     */
    public static Tensor maskedAttention(Tensor query, Tensor key, Tensor value, Tensor mask, double scale) {
        if (MetaOps.serve(query)) { return MetaOps.attention(query, key, value, mask); }
        DType wide = query.dtype().wide();
        // libtorch's kernel for a CPU has no fast products of narrow types. It would take over ten times as long.
        if (query.device().isCpu() && query.dtype() != wide) {
            return Scope.tidy(() -> maskedAttention(query.to(wide), key.to(wide), value.to(wide), mask.to(wide), scale)
                    .to(query.dtype()));
        }
        try (TensorOptional seen = new TensorOptional(mask.raw()); DoubleOptional factor = new DoubleOptional(scale)) {
            return Tensor.wrap(torch.scaled_dot_product_attention(query.raw(), key.raw(), value.raw(), seen, 0, false,
                    factor, false));
        }
    }

    /**
     * x / √(mean x² + ε) · weight over the last axis. A single kernel on CUDA devices; differentiable by libtorch.
     *
     * @param x [R, D]
     * @param weight [D]
     */
    public static Tensor rmsNorm(Tensor x, Tensor weight, double epsilon) {
        MetaOps.requireTogether("rmsNorm", x, weight);
        if (MetaOps.serve(x)) { return Tensors.empty(x.dtype(), x.device(), x.shape()); }
        DType type = wider(x, weight);
        try (TensorOptional factors = new TensorOptional(as(type, weight).raw());
                DoubleOptional least = new DoubleOptional(epsilon)) {
            return as(x.dtype(),
                    Tensor.wrap(torch.rms_norm(as(type, x).raw(), new long[]{x.size(-1)}, factors, least)));
        }
    }

    /** Layer norm over the last axis, like {@link #rmsNorm} in all other respects. */
    public static Tensor layerNorm(Tensor x, Tensor weight, Optional<Tensor> bias, double epsilon) {
        MetaOps.requireTogether("layerNorm", x, weight);
        if (MetaOps.serve(x)) { return Tensors.empty(x.dtype(), x.device(), x.shape()); }
        DType type = wider(x, weight);
        try (TensorOptional factors = new TensorOptional(as(type, weight).raw());
                TensorOptional shift = bias.map(given -> new TensorOptional(as(type, given).raw()))
                        .orElseGet(TensorOptional::new)) {
            return as(x.dtype(),
                    Tensor.wrap(torch.layer_norm(as(type, x).raw(), new long[]{x.size(-1)}, factors, shift, epsilon,
                            false)));
        }
    }

    /** libtorch fuses a norm only if input and weight have one type. */
    private static DType wider(Tensor x, Tensor weight) {
        return weight.dtype().bytes() > x.dtype().bytes() ? weight.dtype() : x.dtype();
    }

    /**
     * One product per group of rows, in a single op. Either [R, I] × [G, I, O] → [R, O], where each group of rows has
     * its own matrix, or [I, R] × [R, O] → [G, I, O], the sum over the rows of each group.
     *
     * @param ends [G] int32, the index after the last row of each group
     */
    public static Tensor groupedProduct(Tensor left, Tensor right, Tensor ends) {
        MetaOps.requireTogether("groupedProduct", left, right, ends);
        if (MetaOps.serve(left)) {
            return right.rank() == 3
                    ? Tensors.empty(left.dtype(), left.device(), left.size(0), right.size(2))
                    : Tensors.empty(left.dtype(), left.device(), ends.count(), left.size(0), right.size(1));
        }
        return call(Grouped.PRODUCT, new IValue(left.raw()), new IValue(right.raw()), new IValue(ends.raw()),
                new IValue(), new IValue()); // bias, out_dtype
    }

    /** A separate class, because some builds lack this op. */
    private static final class Grouped {
        static final OperatorHandle PRODUCT = op("aten::_grouped_mm", "");

        private Grouped() {}
    }

    /** For each value, the number of boundaries below it, int32. Boundaries must be in ascending order. */
    public static Tensor bucketOf(Tensor values, Tensor boundaries) {
        if (MetaOps.serve(values)) { return values.to(DType.INT32); }
        return Tensor.wrap(torch.bucketize(values.raw(), boundaries.raw(), true, false));
    }

    /**
     * One Adam step, in place.
     *
     * @param tensors weight, gradient, first and second moment, of the same type
     * @param largest the largest second moment so far, for AMSGrad
     * @param step number of the step, from 1
     * @param numbers learning rate, beta1, beta2, weight decay, epsilon
     * @param decoupled whether to use AdamW
     */
    public static void fusedAdam(List<Tensor> tensors, Optional<Tensor> largest, long step, double[] numbers,
            boolean decoupled) {
        fusedAdamOfLists(Stream.concat(tensors.stream().map(List::of), Stream.of(largest.stream().toList())).toList(),
                step, numbers, decoupled);
    }

    /**
     * {@link #fusedAdam} for several parameters in one op.
     *
     * @param lists weights, gradients, first moments, second moments, and for AMSGrad the largest second moments
     */
    public static void fusedAdamOfLists(List<List<Tensor>> lists, long step, double[] numbers, boolean decoupled) {
        List<Tensor> weights = lists.getFirst();
        try (IValueVector stack = new IValueVector();
                Tensor count = Scope.release(Tensors.empty(DType.FLOAT32, weights.getFirst().device(), 1))) {
            count.fill(step); // the op expects a tensor on the same device
            lists.forEach(tensors -> push(stack, list(tensors)));
            push(stack, list(Collections.nCopies(weights.size(), count)));
            for (double value : numbers) { push(stack, new IValue(value)); }
            push(stack, new IValue(!lists.getLast().isEmpty()));
            push(stack, new IValue(false)); // maximize
            push(stack, new IValue()); // grad_scale
            push(stack, new IValue()); // found_inf
            (decoupled ? FUSED_ADAMW : FUSED_ADAM).callBoxed(stack);
        }
    }

    /** Copies each tensor to its counterpart in one op, which can convert the type. */
    public static void copyAll(List<Tensor> targets, List<Tensor> sources) {
        try (IValueVector stack = new IValueVector()) {
            push(stack, list(targets));
            push(stack, list(sources));
            push(stack, new IValue(false)); // non_blocking
            COPY_ALL.callBoxed(stack);
        }
    }

    private static IValue list(List<Tensor> tensors) {
        try (GenericList list = new GenericList(TENSOR)) {
            for (Tensor tensor : tensors) {
                try (IValue value = new IValue(tensor.raw())) {
                    list.push_back(value);
                }
            }
            return new IValue(list);
        }
    }

    private static OperatorHandle op(String name, String overload) {
        Engine.start();
        return Dispatcher.singleton().findSchemaOrThrow(name, overload);
    }

    private static void push(IValueVector stack, IValue value) {
        try (value) {
            stack.push_back(value);
        }
    }

    /** Calls an op and returns its first result. Frees the arguments. */
    private static Tensor call(OperatorHandle op, IValue... arguments) {
        try (IValueVector stack = new IValueVector()) {
            for (IValue argument : arguments) { push(stack, argument); }
            op.callBoxed(stack);
            try (IValue value = stack.get(0)) {
                // toTensor() refers to memory of the value, so the handle must be copied before the value is freed
                return Calls.handle(value.toTensor());
            }
        }
    }
}
