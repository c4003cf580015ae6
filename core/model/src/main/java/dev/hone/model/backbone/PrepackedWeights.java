package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;

/**
 * Prepares a decoder's weights for many steps with few rows. Sharded weights are gathered from other ranks if they fit
 * into memory, and dense matrices that train are copied to a faster layout. Quantised and frozen matrices on a CPU need
 * no copy, whatever memory is free. The weights must not change until this object is closed.
 */
public record PrepackedWeights(List<Linear> copied, List<Tensor> here) implements AutoCloseable {
    /** The share of free memory for gathered weights. Caches and activations use the rest. */
    private static final double SHARE = 0.7;

    /**
     * Copies the matrices for steps of {@code rows} rows, if this machine has a faster layout and the copies take at
     * most {@code most} bytes. Existing copies are reused and still belong to their creator. Callers that use a model
     * repeatedly can therefore keep one set of copies open across all calls.
     */
    public static PrepackedWeights of(Decoder model, int rows, long most) {
        return of(model, rows, most, room(model));
    }

    /**
     * As {@link #of(Decoder, int, long)}, but the copies of dense matrices are rounded to 8 bits, which changes the
     * results. Routers stay exact. The copies are made whatever memory is free, so that a run can be repeated.
     */
    public static PrepackedWeights rounded(Decoder model, int rows) {
        List<Tensor> here = model.sharded();
        if (!gather(here, room(model))) { return new PrepackedWeights(List.of(), List.of()); }
        Set<Linear> routers = model.stack().stream().flatMap(Layer::routers).collect(Collectors.toSet());
        List<Linear> all = model.linears().filter(linear -> !linear.isLaidOut() && !routers.contains(linear)).toList();
        all.forEach(linear -> linear.layOutRounded(Math.ceilDiv(rows, Engine.threads())));
        return new PrepackedWeights(all, here);
    }

    private static long room(Decoder model) { return (long) (SHARE * Machine.memoryAvailable(model.device())); }

    /** Gathers sharded weights if they fit, and returns whether they did. */
    private static boolean gather(List<Tensor> sharded, long room) {
        boolean fit = sharded.stream().noneMatch(Tensor::isOffloaded)
                && sharded.stream().mapToLong(each -> each.count() * each.dtype().bytes()).sum() <= room;
        if (fit) { sharded.forEach(Tensor::unshard); }
        return fit;
    }

    /** @param room the bytes available for sharded weights. If they need more, each step fetches them layer by layer */
    static PrepackedWeights of(Decoder model, int rows, long most, long room) {
        List<Tensor> here = model.sharded();
        boolean gathered = gather(here, room);
        boolean onCpu = model.device().isCpu(); // a GPU has a faster layout only for quantised weights
        List<Linear> all = model.linears()
                .filter(linear -> !linear.isLaidOut()
                        && (onCpu || linear.dense().isEmpty() && model.dtype() == DType.BFLOAT16))
                .toList();
        boolean fit = gathered && all.stream().mapToLong(Linear::layoutBytes).sum() <= most;
        List<Linear> prepared = all.stream().filter(linear -> fit || linear.isPacked()).toList();
        prepared.forEach(linear -> linear.layOut(Math.ceilDiv(rows, Engine.threads())));
        return new PrepackedWeights(prepared, gathered ? here : List.of());
    }

    /** Also packs the factors of the active LoRA adapter, which must then not change either. Returns this object. */
    public PrepackedWeights withAdapter() {
        copied.forEach(Linear::layOutAdapter);
        return this;
    }

    @Override public void close() {
        copied.forEach(Linear::forgetLayout);
        here.forEach(Tensor::reshard);
    }
}
