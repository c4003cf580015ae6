package dev.hone.tensor;

import module java.base;

/**
 * The CUDA graphs of the decode steps on one cache. A step of a new shape runs as usual, which also initialises
 * libraries and tables. The second step of this shape is captured, and all further ones are replayed.
 */
public final class DecodeGraphs implements AutoCloseable {
    private final Device device;
    private final Set<Object> seen = new HashSet<>();
    private final Map<Object, Step> steps = new HashMap<>();
    /** Expired steps. They are closed after the next capture, which takes over their memory. */
    private final List<Step> expired = new ArrayList<>();
    private Optional<String> failure = Optional.empty();

    /** @param input the fixed place of the step's input on the device */
    private record Step(Tensor input, CudaGraph graph) {
        void close() {
            graph.close();
            input.close();
        }
    }

    public DecodeGraphs(Device device) { this.device = device; }

    /**
     * Computes a decode step.
     *
     * @param shape equal for steps that launch the same kernels on the same tensors
     * @param input all values that differ between such steps
     * @param computation reads the input as int64 on the device; must not change any state on the host
     */
    public Tensor run(Object shape, int[] input, UnaryOperator<Tensor> computation) {
        Step step = steps.get(shape);
        if (step != null && !step.graph.isCurrent()) {
            expire();
            step = null;
        }
        if (step == null && failure.isEmpty() && !seen.add(shape)) {
            synchronized (CudaGraph.CAPTURE) {
                // During a capture, libtorch frees no cached memory, so another thread could run out of it.
                if (!CudaStreams.areConcurrent()) { capture(shape, input.length, computation); }
            }
            step = steps.get(shape);
        }
        if (step == null) { return computation.apply(Tensors.indices(input, device)); }
        step.input.copyFrom(Tensors.indices(input));
        return step.graph.replay();
    }

    private void capture(Object shape, int count, UnaryOperator<Tensor> computation) {
        Optional<CudaGraph> other = Stream.concat(steps.values().stream(), expired.stream()).map(Step::graph).findAny();
        Tensor input = Scope.owned(() -> Tensors.empty(DType.INT64, device, count));
        try {
            steps.put(shape, new Step(input, CudaGraph.capture(device, other, () -> computation.apply(input))));
        } catch (RuntimeException | LinkageError e) {
            input.close();
            failure = Optional.of(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        expired.forEach(Step::close);
        expired.clear();
    }

    /** Why steps are no longer captured; empty unless a capture has failed. */
    public Optional<String> failure() { return failure; }

    /** Declares that no earlier shape will occur again. */
    public void expire() {
        expired.addAll(steps.values());
        steps.clear();
        seen.clear();
    }

    @Override public void close() {
        expire();
        if (expired.isEmpty()) { return; }
        expired.forEach(Step::close);
        expired.clear();
        CudaDriver.emptyCache(); // other tensors cannot use the memory of a graph before
    }
}
