package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.jspecify.annotations.Nullable;

/**
 * A weight of a model with its accumulated gradient. Matrices with the same input (query, key and value; gate and up)
 * may share one parameter, so that one product computes all of them. The {@linkplain #slices() slices} map rows to
 * checkpoint names.
 */
public final class Parameter implements AutoCloseable {
    /**
     * From this size in bytes, the C library maps new pages for each block. For the embeddings of a small encoder, that
     * takes 7 % of a step. So gradients of rows keep their memory, up to three times this size.
     */
    private static final long MAPPED = 32L << 20;

    private final List<Slice> slices;
    private final Tensor value;
    private boolean trainable = true;
    private String role = "";
    private @Nullable Tensor gradient;
    private @Nullable Tensor rowGradients;

    /**
     * A named range of rows.
     *
     * @param name the tensor's name in a checkpoint
     * @param start first row
     * @param rows number of rows
     */
    public record Slice(String name, long start, long rows) {}

    /** Takes ownership of the value and closes it with this parameter. */
    public Parameter(List<Slice> slices, Tensor value) {
        this.slices = List.copyOf(slices);
        this.value = Scope.release(value);
    }

    public Parameter(String name, Tensor value) {
        this(List.of(new Slice(name, 0, value.rank() == 0 ? 1 : value.size(0))), value);
    }

    /** A unique name within a run: the role, then the checkpoint name of the first slice. */
    public String name() { return role + slices.getFirst().name(); }

    /** Sets a prefix for runs with several models, such as {@code critic.}. Names in checkpoints do not change. */
    public void role(String prefix) { role = prefix; }

    public List<Slice> slices() { return slices; }

    public Tensor value() { return value; }

    public boolean trainable() { return trainable; }

    /** A frozen parameter collects no gradient. */
    public void trainable(boolean trains) { trainable = trains; }

    /** A view of the rows of a slice. */
    public Tensor view(Slice slice) { return part(value, slice); }

    /** The rows of a slice in another tensor of the same shape, such as the gradient or an optimizer state. */
    public Tensor part(Tensor whole, Slice slice) {
        return slices.size() == 1 ? whole.view(whole.shape()) : whole.narrow(0, slice.start(), slice.rows());
    }

    /** The gradient since the last {@link #clearGradient()}; empty if no backward pass reached this parameter. */
    public Optional<Tensor> gradient() { return Optional.ofNullable(gradient); }

    /**
     * Adds to the gradient. The first contribution keeps its type. Further ones are summed in float32, so that
     * accumulating micro-batches is as precise as one large batch.
     */
    public void accumulate(Tensor contribution) {
        Tensor sum = gradient;
        if (sum == null) {
            gradient = Scope.release(contribution.contiguous());
            return;
        }
        if (sum.dtype() == DType.BFLOAT16 || sum.dtype() == DType.FLOAT16) {
            Tensor wide = Scope.release(sum.to(DType.FLOAT32));
            sum.close();
            sum = wide;
            gradient = wide;
        }
        sum.addInPlace(contribution);
    }

    /**
     * Adds rows to the gradient at int64 indices, which may repeat. Sums are in float32, because a frequent row
     * receives hundreds of contributions.
     *
     * @param rows [N, …], the shape of this parameter except for the first axis
     */
    public void accumulateRows(Tensor index, Tensor rows) {
        Tensor sum = gradient;
        if (sum == null) {
            sum = Scope.release(zeros());
            gradient = sum;
        }
        if (sum.dtype() == DType.BFLOAT16 || sum.dtype() == DType.FLOAT16) {
            if (sum.device().isCpu()) {
                mergeRows(sum, index, rows);
            } else {
                mergeRowsThere(sum, index, rows);
            }
        } else {
            sum.indexAddInPlace(0, index, rows.to(sum.dtype()));
        }
    }

    private Tensor zeros() {
        DType wide = value.dtype().wide();
        long bytes = value.count() * wide.bytes();
        if (!value.device().isCpu() || bytes < MAPPED || bytes > 3 * MAPPED) {
            return Tensors.zeros(wide, value.device(), value.shape());
        }
        if (rowGradients == null) { rowGradients = Scope.release(Tensors.empty(wide, value.device(), value.shape())); }
        rowGradients.fill(0);
        return rowGradients.view(value.shape());
    }

    /** Widens only the affected rows to float32 and rounds each once. */
    static void mergeRows(Tensor sum, Tensor index, Tensor rows) {
        long[] ids = index.toLongs();
        Map<Long, Integer> places = new LinkedHashMap<>();
        int[] placeOf = new int[ids.length];
        for (int i = 0; i < ids.length; i++) { placeOf[i] = places.computeIfAbsent(ids[i], id -> places.size()); }
        try (Scope scope = Scope.open()) {
            Tensor touched = Tensors.of(places.keySet().stream().mapToLong(Long::longValue).toArray()).to(sum.device());
            Tensor wide = sum.indexSelect(0, touched).to(DType.FLOAT32);
            wide.indexAddInPlace(0, Tensors.indices(placeOf, sum.device()), rows.to(DType.FLOAT32));
            sum.indexCopyInPlace(0, touched, wide.to(sum.dtype()));
        }
    }

    /**
     * As {@link #mergeRows}, without reading indices on the host, which would synchronise with the device. A repeated
     * row is written several times with the same sum.
     */
    static void mergeRowsThere(Tensor sum, Tensor index, Tensor rows) {
        try (Scope scope = Scope.open()) {
            long count = index.count();
            Tensor.Sorted sorted = index.sort(0, false);
            Tensor next = sorted.values().narrow(0, 1, count - 1).gt(sorted.values().narrow(0, 0, count - 1));
            Tensor groups = Tensors.cat(List.of(Tensors.zeros(DType.INT64, index.device(), 1), next.to(DType.INT64)), 0)
                    .cumsum(0);
            Tensor groupOf = Tensors.zerosLike(index).scatter(0, sorted.indices(), groups);
            Tensor sums = Tensors.zeros(DType.FLOAT32, sum.device(), rows.shape());
            sums.indexAddInPlace(0, groupOf, rows.to(DType.FLOAT32));
            Tensor all = sums.indexSelect(0, groupOf);
            all.addInPlace(sum.indexSelect(0, index));
            sum.indexCopyInPlace(0, index, all.to(sum.dtype()));
        }
    }

    public void clearGradient() {
        if (gradient != null) {
            gradient.close();
            gradient = null;
        }
    }

    @Override public void close() {
        clearGradient();
        value.close();
        if (rowGradients != null) { rowGradients.close(); }
    }

    @Override
    public String toString() { return name() + Arrays.toString(value.shape()) + (trainable ? "" : " frozen"); }
}
