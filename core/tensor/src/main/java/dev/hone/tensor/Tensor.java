package dev.hone.tensor;

import module java.base;
import dev.hone.config.Internal;
import org.bytedeco.pytorch.BoolOptional;
import org.bytedeco.pytorch.LongOptional;
import org.bytedeco.pytorch.TensorOptional;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;
import org.jspecify.annotations.Nullable;

/**
 * A libtorch tensor: a wrapper of one native handle. Results of ops belong to the innermost open {@link Scope}. Owners
 * of parameters and other long-lived tensors take them out of the scope with {@link Scope#release} and close them.
 * Shapes in comments use one letter per axis (ARCHITECTURE.md). Methods ending in {@code InPlace} change this
 * tensor and return void.
 */
public final class Tensor implements AutoCloseable {
    static {
        Engine.start();
    }

    private final org.bytedeco.pytorch.Tensor raw;
    private boolean closed;
    private volatile @Nullable Shard shard;
    private volatile @Nullable CompactStorage compact;
    /** Shared by the tensors that {@link Tensors#joined} has put next to each other. */
    private volatile @Nullable Object block;
    private int moves;
    /** Forgotten whenever libtorch gets the handle, because an op can change the tensor. */
    private volatile @Nullable PlainMemory plain;

    private Tensor(org.bytedeco.pytorch.Tensor raw) {
        this.raw = raw;
        Scope.born();
        MetaOps.made(raw);
    }

    Tensor(PlainMemory memory) {
        this(memory.raw);
        this.plain = memory;
    }

    public static Tensor wrap(org.bytedeco.pytorch.Tensor raw) { return Scope.adopt(new Tensor(raw)); }

    /** A tensor without a scope. */
    static Tensor owned(org.bytedeco.pytorch.Tensor raw) { return new Tensor(raw); }

    /** The native handle. Throws for a closed tensor, which would crash the process inside libtorch. */
    public org.bytedeco.pytorch.Tensor raw() {
        CompactStorage storage = compact;
        if (storage != null) {
            storage.close(values -> {
                try (Tensor dense = Scope.owned(() -> rows(values, 0, size(0)))) {
                    raw.set_data(dense.raw());
                }
            });
            compact = null;
        }
        if (plain != null) { plain = null; }
        return handle();
    }

    /** The native handle, for reading shape, type and device only. */
    private org.bytedeco.pytorch.Tensor handle() {
        if (closed) {
            throw new IllegalStateException("a tensor is used after it was closed: keep it in an outer Scope"
                    + " (Scope.keep) or copy it before its scope ends");
        }
        CudaGraph.note(this);
        return raw;
    }

    public boolean isClosed() { return closed; }

    /** Frees the native handle. Calling it again has no effect. */
    @Override public void close() {
        if (!closed) {
            closed = true;
            if (!(plain instanceof PlainMemory known && Scope.spares(known))) { raw.close(); }
            plain = null;
            if (shard != null) { shard.close(); }
            if (compact != null) { compact.close(_ -> {}); }
            Scope.died();
        }
    }

    // compact data

    /** The values of a matrix in a form that libtorch cannot read, such as packed 16-bit numbers. */
    public interface Compact extends AutoCloseable {
        /** Fills a contiguous tensor with the rows from {@code first} on. */
        void read(long first, Tensor target);

        /** The rows with these indices, in float32. */
        Tensor select(long[] indices);

        long bytes();

        @Override void close();
    }

    /**
     * Creates a matrix on the CPU that owns compact values. {@link #here}, {@link #part} and {@link #indexSelect} copy
     * rows out of them. Any other op first turns the matrix into an ordinary tensor, permanently.
     */
    @Internal
    public static Tensor compact(Compact values, DType dtype, long rows, long columns) {
        Tensor matrix = Scope.tidy(() -> Tensors.zeros(dtype, 1).expand(rows, columns));
        matrix.compact = new CompactStorage(values);
        return matrix;
    }

    /** Reads the {@linkplain #compact compact} values, if there are any. The reader must run no op on this tensor. */
    @Internal
    public <T> Optional<T> withCompact(Function<Compact, T> reader) {
        CompactStorage storage = compact;
        return storage == null ? Optional.empty() : storage.read(reader);
    }

    /** The bytes that the values take while they are in memory. */
    @Internal
    public long residentBytes() { return withCompact(Compact::bytes).orElseGet(() -> count() * dtype().bytes()); }

    private Tensor rows(Compact values, long first, long count) {
        Tensor rows = Tensors.empty(dtype(), Device.CPU, count, size(1));
        values.read(first, rows);
        return rows;
    }

    // sharded data

    /**
     * Frees the memory of this tensor. Shape, type and device remain. Until {@link #unshard}, floating-point values
     * read as NaN.
     *
     * @param source loads the data again; must be thread-safe
     */
    public void shard(Source source) { shard = new Shard(this, source); }

    /**
     * Moves the values to main memory, page-locked for a GPU. The tensor is then {@linkplain #shard sharded}: each
     * {@link #unshard} copies the values to its device.
     */
    public void offload() { shard = Shard.offloaded(this); }

    public boolean isOffloaded() { return shard != null && shard.isOffloaded(); }

    /** Loads the data of a sharded tensor. */
    @FunctionalInterface
    public interface Source {
        /** Fills a tensor with {@code length} entries from {@code start} along an axis. */
        void read(Tensor place, int axis, long start, long length);
    }

    public boolean isSharded() { return shard != null; }

    /** Whether the data is in memory now: the tensor is not sharded, or it is {@linkplain #unshard in use}. */
    public boolean isLoaded() {
        Shard current = shard;
        return current == null || current.isLoaded();
    }

    /**
     * Loads the data until {@link #reshard} has been called as often as this method. No effect if the tensor is not
     * sharded.
     */
    public void unshard() {
        Shard current = shard;
        if (current != null) { current.unshard(); }
    }

    public void reshard() {
        Shard current = shard;
        if (current != null) { current.reshard(); }
    }

    /** Loads the data permanently. No effect if the tensor is not sharded. */
    public void keep() {
        unshard();
        if (shard != null) { shard.close(); }
        shard = null;
    }

    /** Replaces the memory of this tensor. */
    void data(Tensor other, @Nullable Object sharedBlock) {
        raw().set_data(other.raw());
        block = sharedBlock;
        moves++;
    }

    /** How often the memory of this tensor has been replaced. */
    int moves() { return moves; }

    @Nullable
    Object block() { return block; }

    /** This tensor, or a complete copy in the open scope if it is sharded or compact. */
    public Tensor here() { return isSharded() || compact != null ? part(0, 0, size(0)) : this; }

    /** As {@link #narrow}. For a sharded or compact tensor, copies only this part. */
    public Tensor part(int axis, long start, long length) {
        Shard current = shard;
        if (current != null) { return current.part(axis, start, length); }
        return withCompact(values -> axis == 0
                ? rows(values, start, length)
                : rows(values, 0, size(0)).narrow(axis, start, length)).orElseGet(() -> narrow(axis, start, length));
    }

    // shape and device

    public int rank() { return plain instanceof PlainMemory known ? known.shape.length : (int) handle().dim(); }

    /** Negative axes count from the end. */
    public long size(int axis) {
        return plain instanceof PlainMemory known && known.has(axis) ? known.size(axis) : handle().size(axis);
    }

    public long[] shape() {
        long[] shape = new long[rank()];
        Arrays.setAll(shape, this::size);
        return shape;
    }

    /** Number of elements. */
    public long count() { return plain instanceof PlainMemory known ? known.count : handle().numel(); }

    public DType dtype() { return plain instanceof PlainMemory known ? known.dtype : Types.of(handle().scalar_type()); }

    public Device device() {
        if (plain != null) { return Device.CPU; }
        if (!handle().is_cuda()) { return handle().is_meta() ? Device.META : Device.CPU; }
        try (org.bytedeco.pytorch.Device place = raw().device()) {
            return Device.cuda(place.index());
        }
    }

    // elementwise

    public Tensor add(Tensor other) { return Calls.binary(this, "add", other, raw()::add); }

    public Tensor add(double value) { return Calls.scalar(value, raw()::add); }

    public Tensor sub(Tensor other) { return Calls.binary(this, "sub", other, raw()::sub); }

    public Tensor sub(double value) { return Calls.scalar(value, raw()::sub); }

    public Tensor mul(Tensor other) { return Calls.binary(this, "mul", other, raw()::mul); }

    public Tensor mul(double value) { return Calls.scalar(value, raw()::mul); }

    public Tensor div(Tensor other) { return Calls.binary(this, "div", other, raw()::div); }

    public Tensor div(double value) { return Calls.scalar(value, raw()::div); }

    public Tensor neg() { return wrap(raw().neg()); }

    public Tensor exp() { return wrap(raw().exp()); }

    public Tensor erf() { return wrap(raw().erf()); }

    public Tensor expm1() { return wrap(raw().expm1()); }

    public Tensor log() { return wrap(raw().log()); }

    public Tensor sqrt() { return wrap(raw().sqrt()); }

    public Tensor rsqrt() { return wrap(raw().rsqrt()); }

    public Tensor square() { return wrap(raw().square()); }

    public Tensor abs() { return wrap(raw().abs()); }

    public Tensor sign() { return wrap(raw().sign()); }

    public Tensor tanh() { return wrap(raw().tanh()); }

    public Tensor sigmoid() { return wrap(raw().sigmoid()); }

    /** log σ(x), numerically stable. */
    public Tensor logSigmoid() { return MetaOps.serve(this) ? sigmoid().log() : wrap(torch.log_sigmoid(raw())); }

    public Tensor silu() { return wrap(torch.silu(raw())); }

    public Tensor clampMin(double least) { return Calls.scalar(least, raw()::clamp_min); }

    public Tensor clampMax(double most) { return Calls.scalar(most, raw()::clamp_max); }

    public Tensor clamp(double least, double most) { return clampMin(least).clampMax(most); }

    public Tensor minimum(Tensor other) { return Calls.binary(this, "minimum", other, raw()::minimum); }

    public Tensor maximum(Tensor other) { return Calls.binary(this, "maximum", other, raw()::maximum); }

    /** The angle of the point (other, this) in radians, from −π to π. */
    public Tensor atan2(Tensor other) { return Calls.binary(this, "atan2", other, raw()::atan2); }

    /** Elementwise {@code condition ? this : other}. */
    public Tensor where(Tensor condition, Tensor other) {
        return MetaOps.serve(this)
                ? MetaOps.where(condition, this, other)
                : wrap(torch.where(condition.raw(), raw(), other.raw()));
    }

    /** A copy with {@code value} at all positions that the boolean mask selects. */
    public Tensor maskedFill(Tensor mask, double value) {
        return Calls.scalar(value, s -> raw().masked_fill(mask.raw(), s));
    }

    public Tensor eq(Tensor other) { return Calls.binary(this, "eq", other, raw()::eq); }

    public Tensor eq(double value) { return Calls.scalar(value, raw()::eq); }

    public Tensor gt(Tensor other) { return Calls.binary(this, "gt", other, raw()::gt); }

    public Tensor gt(double value) { return Calls.scalar(value, raw()::gt); }

    public Tensor ge(Tensor other) { return Calls.binary(this, "ge", other, raw()::ge); }

    public Tensor lt(Tensor other) { return Calls.binary(this, "lt", other, raw()::lt); }

    public Tensor lt(double value) { return Calls.scalar(value, raw()::lt); }

    public Tensor not() { return MetaOps.serve(this) ? eq(0) : wrap(raw().logical_not()); }

    // reductions

    public Tensor sum() { return wrap(raw().sum()); }

    public Tensor sum(int axis, boolean keepAxis) {
        return wrap(raw().sum(new long[]{axis}, keepAxis, Types.SAME_TYPE));
    }

    public Tensor mean() { return wrap(raw().mean()); }

    public Tensor mean(int axis, boolean keepAxis) {
        return wrap(raw().mean(new long[]{axis}, keepAxis, Types.SAME_TYPE));
    }

    public Tensor max(int axis, boolean keepAxis) { return wrap(raw().amax(new long[]{axis}, keepAxis)); }

    public Tensor max() { return MetaOps.serve(this) ? sum() : wrap(raw().max()); }

    public Tensor min() { return MetaOps.serve(this) ? sum() : wrap(raw().min()); }

    /** Index of the largest element along an axis, int64. */
    public Tensor argmax(int axis) {
        try (LongOptional which = new LongOptional(axis)) {
            return wrap(raw().argmax(which, false));
        }
    }

    public Tensor logSumExp(int axis, boolean keepAxis) {
        return MetaOps.serve(this)
                ? MetaOps.logSumExp(this, axis, keepAxis)
                : wrap(raw().logsumexp(new long[]{axis}, keepAxis));
    }

    public Tensor softmax(int axis) { return wrap(raw().softmax(axis)); }

    public Tensor logSoftmax(int axis) { return wrap(raw().log_softmax(axis)); }

    public Tensor cumsum(int axis) { return wrap(raw().cumsum(axis)); }

    /** Sorted values and their indices along an axis. The order of equal values is preserved. */
    public Sorted sort(int axis, boolean descending) {
        try (BoolOptional stable = new BoolOptional(true); var pair = raw().sort(stable, axis, descending)) {
            return new Sorted(Calls.handle(pair.get0()), Calls.handle(pair.get1()));
        }
    }

    /** The k largest values along the last axis, in descending order. */
    public Sorted topK(long k) {
        try (var pair = raw().topk(k)) {
            return new Sorted(Calls.handle(pair.get0()), Calls.handle(pair.get1()));
        }
    }

    /**
     * Sorted values with their original positions.
     *
     * @param values the sorted values
     * @param indices their int64 positions along the sorted axis before sorting
     */
    public record Sorted(Tensor values, Tensor indices) {}

    // products

    public Tensor matmul(Tensor right) { return Calls.binary(this, "matmul", right, raw()::matmul); }

    /** [B,M,K] × [B,K,N] */
    public Tensor bmm(Tensor right) { return Calls.binary(this, "bmm", right, raw()::bmm); }

    /** This + left × right. */
    public Tensor addMatmul(Tensor left, Tensor right) {
        MetaOps.requireTogether("addMatmul", this, left, right);
        return wrap(raw().addmm(left.raw(), right.raw()));
    }

    // views, indexing and conversion

    public Tensor reshape(long... shape) { return wrap(raw().reshape(shape)); }

    public Tensor view(long... shape) { return wrap(raw().view(shape)); }

    public Tensor transpose(int first, int second) { return wrap(raw().transpose(first, second)); }

    public Tensor t() { return wrap(raw().t()); }

    public Tensor unsqueeze(int axis) { return wrap(raw().unsqueeze(axis)); }

    public Tensor squeeze(int axis) { return wrap(raw().squeeze(axis)); }

    public Tensor expand(long... shape) { return wrap(raw().expand(shape)); }

    public Tensor contiguous() { return wrap(raw().contiguous()); }

    /** A view of {@code length} entries from {@code start} along an axis. */
    public Tensor narrow(int axis, long start, long length) {
        if (start < 0 || length < 0 || start + length > size(axis)) {
            throw new IllegalArgumentException("narrow(axis " + axis + ", start " + start + ", length " + length + ")"
                    + " is out of bounds for the tensor " + describe());
        }
        return wrap(raw().narrow(axis, start, length));
    }

    public Tensor select(int axis, long index) { return wrap(raw().select(axis, index)); }

    /** Selects entries of an axis by int64 indices [N]. */
    public Tensor indexSelect(int axis, Tensor index) {
        Optional<Tensor> rows = axis == 0 ? withCompact(values -> values.select(index.toLongs())) : Optional.empty();
        if (rows.isPresent()) { return Tensors.as(dtype(), rows.get()); }
        MetaOps.requireTogether("indexSelect", this, index);
        return MetaOps.serve(this)
                ? MetaOps.indexSelect(this, axis, index)
                : wrap(raw().index_select(axis, index.raw()));
    }

    public Tensor gather(int axis, Tensor index) {
        MetaOps.requireTogether("gather", this, index);
        return wrap(raw().gather(axis, index.raw()));
    }

    /** A copy with values written at int64 indices of an axis. */
    public Tensor scatter(int axis, Tensor index, Tensor values) {
        MetaOps.requireTogether("scatter", this, index, values);
        return wrap(raw().scatter(axis, index.raw(), values.raw()));
    }

    /** A copy with separate memory. */
    public Tensor copy() { return wrap(raw().clone()); }

    /** Converts the element type. Does not copy if the tensor already has it. */
    public Tensor to(DType dtype) { return wrap(raw().to(Types.of(dtype))); }

    public Tensor to(Device device) {
        MetaOps.moved(this, device);
        return wrap(raw().to(Types.device(device), raw().scalar_type()));
    }

    // in place

    public void addInPlace(Tensor other) { Calls.change(this, "addInPlace", other, raw()::add_); }

    public void addInPlace(Tensor other, double factor) {
        Calls.withScalar(factor, s -> Calls.change(this, "addInPlace", other, right -> raw().add_(right, s)));
    }

    public void mulInPlace(double value) { Calls.withScalar(value, raw()::mul_); }

    public void mulInPlace(Tensor other) { Calls.change(this, "mulInPlace", other, raw()::mul_); }

    public void divInPlace(Tensor other) { Calls.change(this, "divInPlace", other, raw()::div_); }

    public void copyFrom(Tensor source) { Calls.change(this, "copyFrom", source, raw()::copy_); }

    public void fill(double value) { Calls.withScalar(value, raw()::fill_); }

    /** this += left × right */
    public void addMatmulInPlace(Tensor left, Tensor right) { raw().addmm_(left.raw(), right.raw()); }

    /** Adds rows at int64 indices [N] of an axis. Rows with the same index are summed. */
    public void indexAddInPlace(int axis, Tensor index, Tensor rows) {
        MetaOps.requireTogether("indexAddInPlace", this, index, rows);
        raw().index_add_(axis, index.raw(), rows.raw());
    }

    /** Adds values at int64 indices of an axis. */
    public void scatterAddInPlace(int axis, Tensor index, Tensor values) {
        MetaOps.requireTogether("scatterAddInPlace", this, index, values);
        raw().scatter_add_(axis, index.raw(), values.raw());
    }

    /** Writes rows at int64 indices [N] of an axis. The indices must be distinct. */
    public void indexCopyInPlace(int axis, Tensor index, Tensor rows) {
        MetaOps.requireTogether("indexCopyInPlace", this, index, rows);
        raw().index_copy_(axis, index.raw(), rows.raw());
    }

    /** this += value · left · right, elementwise. */
    public void addProductInPlace(Tensor left, Tensor right, double value) {
        MetaOps.requireTogether("addProductInPlace", this, left, right);
        Calls.withScalar(value, s -> raw().addcmul_(left.raw(), right.raw(), s));
    }

    // libtorch's autograd, for objectives and tests; models use Tape

    /** A detached leaf with the same values that collects gradients in libtorch's autograd. */
    public Tensor leaf() {
        Tensor leaf = wrap(raw().detach());
        leaf.raw().set_requires_grad(true);
        return leaf;
    }

    public Tensor detach() { return wrap(raw().detach()); }

    /** Runs libtorch's backward pass from this scalar. */
    public void backward() { raw().backward(); }

    /** Runs libtorch's backward pass with a given gradient of this tensor. */
    public void backward(Tensor gradient) {
        if (!Arrays.equals(shape(), gradient.shape())) {
            throw new IllegalArgumentException(
                    "backward: the gradient is " + gradient.describe() + ", expected the shape of " + describe());
        }
        if (MetaOps.serve(this)) { return; } // gradOrZeros returns the shapes
        try (TensorOptional given = new TensorOptional(gradient.raw());
                TensorVector all = new TensorVector();
                BoolOptional keepGraph = new BoolOptional()) {
            raw()._backward(all, given, keepGraph, false);
        }
    }

    /** The gradient of this leaf after a backward pass. */
    public Tensor grad() {
        return hasGrad().orElseThrow(
                () -> new IllegalStateException("no gradient at " + describe() + ": backward has not reached it"));
    }

    /** The gradient, or zeros if the result did not depend on this tensor. */
    public Tensor gradOrZeros() { return hasGrad().orElseGet(() -> Tensors.zerosLike(this)); }

    private Optional<Tensor> hasGrad() {
        org.bytedeco.pytorch.Tensor gradient = raw().grad(); // a view of this tensor's field, freed with it
        return gradient.defined() ? Optional.of(wrap(new org.bytedeco.pytorch.Tensor(gradient))) : Optional.empty();
    }

    // reading values, one transfer each

    /** The value of a tensor with one element, as a double. */
    public double item() { return raw().item_double(); }

    public float[] toFloats() { return read(DType.FLOAT32, all -> all.toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)); }

    public double[] toDoubles() { return read(DType.FLOAT64, all -> all.toArray(ValueLayout.JAVA_DOUBLE_UNALIGNED)); }

    public long[] toLongs() { return read(DType.INT64, all -> all.toArray(ValueLayout.JAVA_LONG_UNALIGNED)); }

    private <T> T read(DType type, Function<MemorySegment, T> reader) {
        if (dtype() == type && isPlain()) { return reader.apply(memory()); }
        try (Tensor host = hostCopy(type)) {
            return reader.apply(host.memory());
        }
    }

    /** A contiguous copy or view on the CPU in the given type. The caller must close it. */
    public Tensor hostCopy(DType dtype) {
        try (var placed = raw().to(Types.device(Device.CPU), Types.of(dtype)); var detached = placed.detach()) {
            return owned(detached.contiguous());
        }
    }

    /**
     * The bytes of a contiguous CPU tensor, without a copy. Valid until the tensor is closed.
     *
     * @throws IllegalStateException if the tensor is on another device or not contiguous, see {@link #isPlain}
     */
    public MemorySegment memory() {
        if (plain instanceof PlainMemory known) { return known.memory; }
        if (!isPlain()) {
            throw new IllegalStateException("memory() of " + describe() + ": expected a contiguous tensor on the cpu");
        }
        return (plain = new PlainMemory(handle(), dtype(), shape(), requiresGrad(), false)).memory;
    }

    /** Whether libtorch records the ops that read this tensor. */
    public boolean requiresGrad() { return plain instanceof PlainMemory own ? own.grad : handle().requires_grad(); }

    public boolean isPlain() { return plain != null || raw().is_cpu() && raw().is_contiguous(); }

    public String describe() { return dtype() + Arrays.toString(shape()) + " on " + device(); }

    @Override public String toString() { return closed ? "Tensor(closed)" : "Tensor(" + describe() + ")"; }
}
