package dev.hone.train.memory;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.hub.GpuWeights;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.train.memory.StepMemory.Batch;
import dev.hone.train.memory.StepMemory.Keeping;
import dev.hone.train.settings.TrainingSettings;

/**
 * The estimated memory of a step, and the resulting size of micro-batches and number of recomputed layers (gradient
 * checkpointing).
 *
 * @param microbatchTokens maximum tokens per micro-batch
 * @param stepTokens tokens of the largest actual micro-batch
 * @param checkpointedLayers layers that backward recomputes
 * @param fixedBytes weights and optimizer state
 * @param stepBytes peak of gradients and activations with the largest micro-batch
 */
public record MemoryPlan(int microbatchTokens, int stepTokens, int checkpointedLayers, long fixedBytes,
        long stepBytes) {
    private static final int SMALLEST = 512;
    private static final int ROUNDING = 64;
    private static final long QUANTISED_STEP = 3_500_000_000L;
    private static final double SHARE = 0.7;
    /** A GPU has no other users, so its reserve only covers the allocator's fragmentation and errors of the estimate. */
    static final double GPU_SHARE = 0.87;
    /** A run is refused only if the estimate exceeds the free memory by more than its error. */
    private static final double ERROR = 1.1;

    /**
     * The limits for a micro-batch.
     *
     * @param longestRow tokens of the longest row, which cannot be divided
     * @param longestSequence tokens of the longest sequence; a row can contain several
     * @param largestStep tokens of the largest step
     * @param microbatchTokens requested tokens per micro-batch; 0 = chosen by the plan
     * @param ranks that share the rows of a step and the memory of a host
     * @param dropout whether dropout applies
     */
    public record Cut(int longestRow, int longestSequence, long largestStep, int microbatchTokens, Collective ranks,
            boolean dropout) {
        int tokens(int together) { return (int) Math.min(share(), Math.max(longestRow, together)); }

        /** Tokens of a step per rank. */
        long share() {
            return Math.max(Math.min(longestRow, largestStep),
                    Math.ceilDiv(largestStep, ranks.size() / ranks.context().size()));
        }
    }

    /**
     * Creates a plan.
     *
     * @param optimizerBytes moments and master weights in the memory of the model's device
     * @param frozenLayers layers at the bottom that the backward pass never reaches
     */
    public static MemoryPlan of(Model policy, TrainingSettings settings, Cut cut, long optimizerBytes,
            int frozenLayers) {
        long fixed = bytes(policy.parameters())
                + policy.quantised().stream().flatMap(weight -> weight.matrices().stream())
                        .filter(codes -> codes.tensors().stream().noneMatch(Tensor::isSharded))
                        .mapToLong(QuantisedMatrix::bytes).sum()
                + optimizerBytes;
        Device device = policy.backbone().device();
        long free = Machine.memoryAvailable(device);
        long available = device.isCpu()
                ? (long) (SHARE * free / cut.ranks().localSize()) - fixed
                : onGpu(free, fixed, cut.ranks().gpuSharers());
        if (device.isCpu() && !policy.quantised().isEmpty()) { available = Math.min(available, quantisedStep(fixed)); }
        Step step = new Step(policy, settings, cut, frozenLayers);
        int wanted = cut.microbatchTokens() > 0
                ? cut.microbatchTokens()
                : Math.max(cut.longestRow(), step.fitting(available));
        int tokens = cut.tokens(wanted);
        int again = step.again(available, tokens);
        MemoryPlan plan = new MemoryPlan(wanted, tokens, again, fixed, step.bytes(tokens, again));
        if (device.kind() == Device.Kind.CUDA && plan.stepBytes > ERROR * free / cut.ranks().gpuSharers()) {
            throw GpuWeights.refusal(
                    "in addition to weights and optimizer, a micro-batch of " + tokens + " tokens needs",
                    plan.stepBytes, device, free, free + fixed, step.remedy(tokens, again));
        }
        return plan;
    }

    /**
     * Bytes that a step can use on a GPU that already holds weights and optimizer state.
     *
     * @param ranks that share the GPU
     */
    static long onGpu(long free, long fixed, int ranks) {
        return (long) (GPU_SHARE * (free / (double) ranks + fixed)) - fixed;
    }

    /** The most bytes of a step on a CPU with quantised weights. These save memory that activations must not fill again. */
    static long quantisedStep(long fixed) { return Math.max(QUANTISED_STEP, fixed); }

    /** Estimates a step of a model with its critics. */
    private static final class Step {
        private final Model policy;
        private final TrainingSettings settings;
        private final Cut cut;
        private final List<StepMemory> models;
        private final RankPart part;

        Step(Model policy, TrainingSettings settings, Cut cut, int frozen) {
            this.policy = policy;
            this.settings = settings;
            this.cut = cut;
            int layers = policy.backbone().load().layers();
            this.models = Stream.concat(policy.parts().stream()
                    .map(part -> memory(part.model(), cut, part.model().backbone() == policy.backbone() ? frozen : 0)),
                    Stream.of(policy.extraLayers()).filter(count -> count > 0)
                            .map(count -> memory(policy, cut, layers - count)))
                    .toList();
            this.part = part();
        }

        private RankPart part() {
            Set<Parameter> inLayers = Collections.newSetFromMap(new IdentityHashMap<>());
            policy.backbone().layers().forEach(inLayers::addAll);
            return RankPart.of(settings.sharding(), cut.ranks().size(), numbers(each -> !inLayers.contains(each)),
                    numbers(inLayers::contains), 2 * Float.BYTES, policy.dtype().bytes());
        }

        private List<Long> numbers(Predicate<Parameter> which) {
            return policy.parameters().stream().filter(Parameter::trainable).filter(which)
                    .map(each -> each.value().count()).toList();
        }

        private static StepMemory memory(Model model, Cut cut, int frozen) {
            var load = model.backbone().load();
            int bytes = model.dtype().bytes();
            StepMemory.Adapting adapterMemory = Adapter.of(model)
                    .map(adapter -> StepMemory.Adapting.of(adapter.activations(cut.dropout()), load, bytes,
                            adapter.spec() instanceof LoraSpec lora && lora.dropout() > 0 && cut.dropout(),
                            !model.quantised().isEmpty()))
                    .orElse(StepMemory.Adapting.NONE);
            int before = Adapter.of(model).map(Adapter::virtualTokens).orElse(0);
            return new StepMemory(load, adapterMemory, bytes,
                    StepMemory.Sequences.on(model.backbone().device(), model.backbone().spec(),
                            RelativeScores.of(model.backbone().config(), model.backbone().spec()),
                            cut.longestSequence(), false, before),
                    frozen);
        }

        private long head(long tokens, boolean several) {
            if (policy.vocabularyHeads() == 0 || !(policy.backbone() instanceof Decoder decoder)) { return 0; }
            return StepMemory.head(tokens, StepMemory.Table.of(
                    new StepMemory.Table(decoder.vocabulary(), decoder.width(), decoder.dtype().bytes(),
                            decoder.head().weight().trainable(), several, decoder.device().isCpu(),
                            TokenHead.chunkBytes(decoder.device())),
                    policy.vocabularyHeads()));
        }

        long bytes(int tokens, int again) {
            boolean several = tokens < cut.share(); // sums over several micro-batches are float32
            int local = Math.ceilDiv(tokens, settings.contextParallelSize());
            Batch batch = new Batch(models, local, new Keeping(again, settings.gradientCheckpointing().inner(),
                    settings.activationOffloading()));
            long start = policy.adapter().isPresent()
                    ? 0
                    : policy.trainableParameters().stream().map(Parameter::value)
                            .mapToLong(value -> StepMemory.start(value.count(), value.dtype().bytes())).sum();
            double kept = part.kept(several);
            return (part.returns() || !policy.backbone().device().isCpu() ? 0 : batch.gaps(start)) + layer()
                    + policy.backbone().vision().bytes(tokens, cut.longestSequence())
                    + Math.max((several ? (long) (kept * gradients(true)) : 0) + batch.ahead(head(local, several)),
                            (long) (kept * gradients(several || cut.ranks().size() > 1)) + part.moving()
                                    + batch.behind());
        }

        /** Bytes of the current layer, if its matrices are on other ranks. */
        private long layer() {
            return policy.backbone().sharded().stream().mapToLong(each -> each.count() * each.dtype().bytes()).sum()
                    / Math.max(1, policy.backbone().load().layers());
        }

        /**
         * Peak bytes of gradients. If the optimizer steps during backward, only one layer has gradients at a time, in
         * addition to parameters outside the layers.
         */
        private long gradients(boolean wide) {
            List<List<Parameter>> layers = policy.backbone().layers();
            long inLayers = gradients(layers.stream().flatMap(List::stream), wide);
            long all = gradients(policy.parameters().stream(), wide);
            return settings.optimFusedBackward() ? all - inLayers + inLayers / layers.size() : all;
        }

        private static long gradients(Stream<Parameter> parameters, boolean wide) {
            return parameters.filter(Parameter::trainable).map(Parameter::value)
                    .mapToLong(value -> value.count() * (wide ? Float.BYTES : value.dtype().bytes())).sum();
        }

        /** The maximum number of tokens that fit without recomputing layers. */
        int fitting(long available) {
            int tokens = StepMemory.mostTokens(policy.backbone().device()) * settings.contextParallelSize();
            while (tokens > SMALLEST && bytes(cut.tokens(tokens), 0) > available) { tokens -= ROUNDING; }
            return tokens;
        }

        /** The changes that can make a step smaller. */
        String remedy(int tokens, int again) {
            List<String> changes = new ArrayList<>();
            if (again < policy.backbone().load().layers() - models.getFirst().frozen()) {
                changes.add("gradient_checkpointing on");
            }
            changes.add(tokens > Math.max(SMALLEST, cut.longestRow())
                    ? "a smaller microbatch_tokens"
                    : "a smaller max_length");
            changes.add(policy.adapter().isEmpty()
                    ? "train_mode lora, optim adamw_8bit or optim_offload true"
                    : policy.quantised().isEmpty() ? "train_mode qlora" : "a smaller model");
            return "Try " + String.join(", ", changes);
        }

        /** The minimum number of layers to recompute. */
        int again(long available, int tokens) {
            int layers = Math.max(0, policy.backbone().load().layers() - models.getFirst().frozen());
            boolean sharded = !policy.backbone().sharded().isEmpty();
            if (settings.gradientCheckpointing().always() || sharded) { return layers; }
            if (settings.gradientCheckpointingLayers() >= 0) {
                return Math.min(settings.gradientCheckpointingLayers(), layers);
            }
            if (settings.gradientCheckpointing().never() || settings.gradientCheckpointing().inner()) { return 0; }
            int again = 0;
            while (again < layers && bytes(tokens, again) > available) { again++; }
            return again;
        }
    }

    private static long bytes(List<Parameter> parameters) {
        return parameters.stream().map(Parameter::value).filter(value -> !value.isSharded())
                .mapToLong(Tensor::residentBytes).sum();
    }

    /** The same plan with another micro-batch size. */
    public MemoryPlan with(int tokens) {
        return new MemoryPlan(tokens, Math.min(stepTokens, tokens), checkpointedLayers, fixedBytes, stepBytes);
    }

    /** The plan in one line, for the log. */
    public String describe(int layers) {
        return String.format(Locale.ROOT,
                "memory plan: %.2f GB for weights and optimizer, up to %.2f GB for gradients and a micro-batch of %d tokens%s",
                fixedBytes / 1e9, stepBytes / 1e9, stepTokens,
                checkpointedLayers == 0 ? "" : ", " + checkpointedLayers + " of " + layers + " layers recomputed");
    }
}
