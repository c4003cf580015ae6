package dev.hone.rollout;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.rollout.DecodingRules.BatchKey;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;

/**
 * Computes the requests of an engine while a thread drives it, including requests that arrive later. Requests with the
 * same guide and adapter form a {@link RunningBatch}; batches take turns.
 */
final class GenerationRun implements AutoCloseable {
    /** Interval at which an idle first rank sends a command, because the other ranks have a timeout. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Typical number of rows per step in a serving engine. */
    private static final int SERVED = 8;

    private final Decoder model;
    private final EngineLimits limits;
    private final RequestQueue queue;
    private final ParkedSequences parked;
    private final Optional<Drafter> drafter;
    private final EngineLoad.Meter meter;
    private final int version;
    private final Map<BatchKey, RunningBatch> batches = new LinkedHashMap<>();
    private final Optional<Adapter> usual;
    private final Optional<Collective> led;
    private final boolean grows;
    private final boolean int8;
    private Optional<PrepackedWeights> layout = Optional.empty();
    private int opened;
    private long lastCommand = System.nanoTime();

    /**
     * @param led this rank and the ranks that follow its commands; the model is the part of this rank
     * @param int8 whether to compute with a copy of the weights in 8 bits
     * @param grows as in {@link RunningBatch}
     */
    GenerationRun(Decoder model, EngineLimits limits, RequestQueue queue, ParkedSequences parked,
            Optional<Drafter> drafter, EngineLoad.Meter meter, int version, Optional<Collective> led, boolean int8,
            boolean grows) {
        this.grows = grows;
        this.int8 = int8;
        this.led = led;
        this.model = model;
        this.limits = limits;
        this.queue = queue;
        this.parked = parked;
        this.drafter = drafter;
        this.meter = meter;
        this.version = version;
        this.usual = Adapter.of(model);
    }

    void run(BooleanSupplier until) {
        while (!until.getAsBoolean()) {
            queue.take().stream().collect(Collectors.groupingBy(RunningBatch::key, LinkedHashMap::new,
                    Collectors.toList())).forEach(this::assign);
            if (batches.isEmpty()) {
                queue.awaitArrival();
                if (led.isPresent() && System.nanoTime() - lastCommand > PATIENCE.toNanos()) {
                    new RankCommands(led.get(), 0).stay();
                    lastCommand = System.nanoTime();
                }
            } else {
                step();
            }
        }
    }

    private void assign(BatchKey key, List<ActiveRow> rows) {
        RunningBatch running = batches.get(key);
        if (running != null) {
            rows.forEach(running::add);
            return;
        }
        List<ActiveRow> wanted = rows.stream().filter(row -> !row.result().isDone()).toList();
        if (wanted.isEmpty()) { return; }
        try {
            use(key);
            batches.put(key, new RunningBatch(wanted, limits, queue, parked, drafter, version, grows,
                    capacity -> slots(key, capacity), (slots, capacity) -> open(wanted.getFirst(), slots, capacity)));
        } catch (RuntimeException | Error failure) { // e.g. a guide with another vocabulary, or no memory
            wanted.forEach(row -> {
                queue.left(row.result());
                row.result().completeExceptionally(failure);
            });
            if (failure instanceof Error fatal) { throw fatal; }
        }
    }

    private SlotModels open(ActiveRow first, int slots, int capacity) {
        first.rules().requireVocabulary(model.vocabulary());
        SlotModels models = new SlotModels(model, first.rules().batch(), slots, capacity, limits.layoutBytes(),
                led.map(ranks -> new RankCommands(ranks, opened++)));
        if (layout.isEmpty()) {
            int usual = limits.joinsAtOnce() ? Math.max(slots, SERVED) : slots; // more clients usually follow the first
            layout = Optional.of(int8
                    ? PrepackedWeights.rounded(model, usual)
                    : PrepackedWeights.of(model, usual, limits.layoutBytes()));
        }
        // Only the model's own adapter is packed, so that memory and rounding do not depend on the order of requests.
        if (Adapter.of(model).equals(usual)) { layout.ifPresent(PrepackedWeights::withAdapter); }
        return models;
    }

    /** The number of slots that fit into the cache memory, given their capacity and the other batches. */
    private int slots(BatchKey key, int capacity) {
        long others = batches.entrySet().stream().filter(other -> !other.getKey().equals(key))
                .mapToLong(other -> other.getValue().slots() * bytes(other.getKey(), other.getValue().capacity()))
                .sum();
        long affordable = Math.clamp((limits.cacheBytes() - others) / bytes(key, capacity), 1, limits.slots());
        if (led.isPresent() || model.ranks().size() == 1) { return (int) affordable; }
        return (int) least(model.ranks(), affordable); // ranks that generate together need the same number of slots
    }

    /** The smallest value of all ranks. */
    static long least(Collective ranks, long value) {
        try (Scope scope = Scope.open()) {
            return (long) ranks.gather(Tensors.of(new long[]{value}, 1)).min().item();
        }
    }

    private long bytes(BatchKey key, int capacity) {
        return model.cacheBytes(capacity) + key.guide().map(other -> other.cacheBytes(capacity)).orElse(0L);
    }

    /** Runs one step of each batch. */
    private void step() {
        int chosen = 0;
        for (Map.Entry<BatchKey, RunningBatch> each : List.copyOf(batches.entrySet())) {
            use(each.getKey());
            chosen += each.getValue().step();
            if (each.getValue().isIdle()) {
                batches.remove(each.getKey());
                each.getValue().close();
            }
        }
        meter.count(chosen, batches.values().stream().mapToInt(RunningBatch::running).sum());
    }

    /** Activates the adapter of a batch, or the default adapter of the model. */
    private void use(BatchKey key) {
        Optional<Adapter> wanted = key.adapter().or(() -> usual);
        if (wanted.isPresent()) {
            if (!wanted.get().isOn()) { wanted.get().on(); }
        } else {
            Adapter.of(model).ifPresent(Adapter::off);
        }
    }

    /** Frees all memory. Unfinished requests wait for the next run. */
    @Override public void close() {
        List<ActiveRow> unfinished = batches.values().stream().flatMap(batch -> batch.leave().stream()).toList();
        batches.clear();
        parked.forgetRequests();
        layout.ifPresent(PrepackedWeights::close);
        use(BatchKey.PLAIN);
        queue.putBack(unfinished);
        led.ifPresent(ranks -> new RankCommands(ranks, 0).leave());
        meter.count(0, 0);
    }
}
