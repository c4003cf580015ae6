package dev.hone.train.memory;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.registry.MethodKind;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.Device;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.train.memory.StepMemory.Batch;
import dev.hone.train.memory.StepMemory.Keeping;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.TrainMode;

/**
 * Estimates memory and step time of a run on each device from its plan and the configurations of its models. Memory is listed by
 * part for the moments of a step that can be the peak.
 */
public final class Forecast {
    /** Minimum duration of an all-reduce in seconds; {@link ForecastScaling#assumptions} names the source. */
    static final double LATENCY = 40e-6;

    private static final String HEADS = "heads for Q and V";

    private final ForecastRun run;
    private final StepShape shape;
    private final RunPlan plan;
    private final Function<Path, ModelSize> sizes;
    private final List<ModelMemory> models;
    private final ParameterCount policy;
    private final Optional<ForecastHeads> heads;
    private final boolean whole;
    private final int bytes;
    private final Set<ModelRole> here;
    private final int peers;
    /** Training rows of a step, on all devices together. */
    private final int rows;
    private final RankPart part;
    private final List<Part> resident;
    private final ForecastCut cut;

    /** Reads the configurations of the run's models. It leaves out other models than the policy that do not exist. */
    public static Forecast of(RunPlan plan, Hardware hardware, StepShape shape) {
        RunPlan known = plan.keeping(model -> model.named().map(AdapterFolder::weights).map(GpuWeights::isWhole)
                .orElse(true));
        return new Forecast(ForecastRun.of(known, hardware, shape), sizes(Forecast::config), 0);
    }

    /** The forecast for the flags of {@code hone plan}. */
    public static Forecast of(ForecastSettings settings, ForecastSpeed speed) {
        return of(settings, speed, Forecast::config);
    }

    static Forecast of(ForecastSettings settings, ForecastSpeed speed, Function<Path, HubConfig> configs) {
        return new Forecast(ForecastRun.of(RunPlan.of(settings), settings, speed), sizes(configs), 0).checked(settings);
    }

    private static HubConfig config(Path path) {
        return Files.isRegularFile(path) ? HubConfig.readFile(path) : HubConfig.read(AdapterFolder.weights(path));
    }

    private static Function<Path, ModelSize> sizes(Function<Path, HubConfig> configs) {
        Map<Path, ModelSize> known = new HashMap<>();
        return path -> known.computeIfAbsent(path, configs.andThen(ModelSize::of));
    }

    /** The same run with other settings for its devices and for {@code max_staleness}. */
    public Forecast on(ForecastSettings other) {
        RunPlan same = other.maxStaleness() == run.staleness() ? plan : RunPlan.of(other);
        return new Forecast(ForecastRun.of(same, other, speed()), sizes, 0).checked(other);
    }

    /** The same run with other rows. */
    public Forecast with(StepShape other) {
        return new Forecast(new ForecastRun(plan, run.hardware(), other, run.sharding(), run.parallel(), run.placed()),
                sizes, 0);
    }

    /** Refuses flags that the method's command does not have or would refuse. */
    private Forecast checked(ForecastSettings settings) {
        new Checks().require(run.parallel() <= mostParallel(), "tensor_parallel_size", run.parallel(),
                "at most " + mostParallel() + " for this model, method and max_staleness",
                "Tensor parallelism splits the key heads of a policy that generates completions.")
                .require(settings.maxStaleness() == run.staleness(), "max_staleness", settings.maxStaleness(),
                        "0 for this method", "Background generation works only for policy-gradient methods.")
                .done();
        return this;
    }

    /** @param neighbour index of the estimated device among the devices that process the same rows */
    private Forecast(ForecastRun run, Function<Path, ModelSize> sizes, int neighbour) {
        this.run = run;
        this.shape = run.shape();
        this.plan = run.plan();
        this.sizes = sizes;
        this.models = ModelMemory.of(run, sizes);
        this.policy = models.getFirst().count();
        this.heads = plan.kind() == MethodKind.OFFLINE_RL ? Optional.of(new ForecastHeads(policy)) : Optional.empty();
        this.whole = run.trainMode() == TrainMode.FULL;
        this.bytes = run.bytes();
        this.here = run.placed().isEmpty() ? EnumSet.allOf(ModelRole.class) : run.placed().get(neighbour);
        this.peers = run.devices() / Math.max(1, run.placed().size());
        this.rows = plan.trainedRows(shape.rows());
        this.part = part();
        this.resident = residentParts();
        this.cut = ForecastCut.of(run, (long) new Moment("", resident).total(), rowTokens(), rowsHere(), layers(),
                run.training().gradientCheckpointing().always() || spread(),
                tried -> Math.max(ahead(tried).total(), behind(tried).total()) - StepMemory.PROCESS);
    }

    RunPlan plan() { return plan; }

    /** The model that the run starts from. */
    public ParameterCount base() { return sizes.apply(plan.settings().model().model()).count(); }

    private ForecastSpeed speed() { return run.hardware().speed().get(); }

    /** Maximum number of devices that can generate the same completions together. */
    int mostParallel() { return plan.online().isPresent() && run.staleness() == 0 ? policy.parts() : 1; }

    private int rowsHere() { return Math.max(1, rows / peers); }

    /** Tokens of a training row, whose completions share their prompt. */
    long rowTokens() { return shape.length() + (plan.completionsPerRow() - 1L) * shape.completion(); }

    /** Tokens of a row that the head reads. */
    private long headTokens() {
        return plan.online().isPresent() || plan.completionsPerRow() > 1
                ? (long) plan.completionsPerRow() * shape.completion()
                : shape.length();
    }

    private boolean predictsTokens() { return plan.kind() != MethodKind.REWARD_MODEL; }

    /** A part of the memory, such as the optimizer state of the policy. */
    public record Part(String name, double bytes) {}

    /**
     * A moment of the run and its memory use.
     *
     * @param name completes "the most is needed …"
     */
    public record Moment(String name, List<Part> parts) {
        public double total() { return parts.stream().mapToDouble(Part::bytes).sum(); }
    }

    /** The moment with the highest memory use on any device. */
    public Moment peak() { return most(Forecast::moments); }

    /** Bytes that the fullest device needs with any data: weights, optimizer state and gradients. */
    double leastBytes() {
        return neighbours().stream().mapToDouble(each -> {
            List<Part> parts = each.resident();
            parts.addAll(each.gradients(new ForecastCut(each.rowsHere(), 0), bytes));
            double embedding = whole
                    ? Math.min(models.getFirst().trained(), (double) policy.tables()) * Float.BYTES
                    : 0;
            return new Moment("", parts).total() + embedding; // the embedding's gradient is float32
        }).max().orElseThrow();
    }

    /** Bytes of optimizer state that a rank keeps outside its device. It has master weights for every number type. */
    double offloadedBytes() {
        if (!run.learning().optimOffload()) { return 0; }
        return local().filter(ModelMemory::trains).mapToDouble(ModelMemory::trained).sum() * part.owned()
                * stateBytes(OptimizerKind.of(run.learning().optim()), Short.BYTES);
    }

    /** The size of the policy's update in fp32. */
    public long updateBytes() { return (long) savedWeights(models.getFirst()) * Float.BYTES; }

    /** Full training saves the whole model, and other modes save only the adapter. */
    private double savedWeights(ModelMemory model) { return whole ? allWeights(model) : model.trained(); }

    private static double allWeights(ModelMemory model) {
        return model.isBranch() ? model.trained() : model.count().parameters();
    }

    /** The sizes of a checkpoint and of the saved models. */
    public DiskNeed disk() {
        JobSettings settings = plan.settings();
        double checkpoint = 0;
        double saved = 0;
        for (ModelMemory model : models.stream().filter(ModelMemory::trains).toList()) {
            double weights = savedWeights(model);
            checkpoint += weights * bytes + model.trained() * state();
            saved += weights + (!whole && settings.adapter().mergeAdapter() ? allWeights(model) : 0);
        }
        return new DiskNeed(settings, (long) checkpoint, (long) saved * settings.run().saveDtype().dtype().bytes());
    }

    /** The moment with the highest memory use within a step. */
    Moment stepping() { return most(Forecast::steps); }

    private Moment most(Function<Forecast, List<Moment>> moments) {
        return neighbours().stream().flatMap(each -> moments.apply(each).stream())
                .max(Comparator.comparingDouble(Moment::total)).orElseThrow();
    }

    /** Forecasts for each of the devices that have different models. */
    private List<Forecast> neighbours() {
        return run.placed().size() < 2
                ? List.of(this)
                : IntStream.range(0, run.placed().size())
                        .mapToObj(each -> new Forecast(run, sizes, each)).toList();
    }

    /** Models other than the policy that can be placed on separate devices. */
    Set<ModelRole> companions() {
        Set<ModelRole> others = EnumSet.copyOf(plan.placeable());
        others.remove(ModelRole.POLICY);
        return others;
    }

    /**
     * Seconds of a step by phase. Matrix products run at the speed that the device reaches. Decoding is limited by
     * memory bandwidth if that is slower.
     */
    public Map<String, Double> seconds() {
        Map<String, Double> phases = new LinkedHashMap<>();
        List<Forecast> neighbours = neighbours();
        if (plan.generatedShare() > 0) { phases.put("rollout", plan.generatedShare() * (1 + rivals()) * time()); }
        if (plan.generatedShare() > 0 || models.size() > 1) {
            phases.put("experience", models.size() > 1 ? slowest(neighbours, Forecast::reading) : 0);
        }
        phases.put("optimisation", slowest(neighbours, Forecast::learning));
        if (run.devices() > 1) {
            phases.put("exchange", slowest(neighbours, each -> each.exchanged() / run.hardware().link()));
        }
        return phases;
    }

    /** Seconds in which the policy reads the rows of a step without learning. */
    public double forwardSeconds() { return forward(models.getFirst()); }

    private static double slowest(List<Forecast> neighbours, ToDoubleFunction<Forecast> seconds) {
        return neighbours.stream().mapToDouble(seconds).max().orElseThrow();
    }

    /** Tokens of a step on each device. A common beginning of different prompts is not known, and counts each time. */
    private double tokens() { return (double) rowTokens() * rows / peers; }

    /** Decoding passes of a rival for each one of the policy: of the reference, or of both for their mixture. */
    private int rivals() {
        return plan.online().filter(OnlinePlan::rival).map(online -> online.gradient().isPresent() ? 2 : 1).orElse(0);
    }

    /**
     * Seconds of one forward pass for the rows of a step: products of layers and head, and causal attention (two
     * products of half the square).
     */
    private double forward(ModelMemory model) {
        ParameterCount count = model.count();
        double head = model.planned().use().scores() || !predictsTokens()
                ? 0
                : shape.headShare() * count.vocabulary() * count.load().hidden();
        double attention = count.load().state()
                + (count.cachedPerToken() > 0 || count.load().state() == 0
                        ? (double) count.load().layers() * count.load().hidden() * shape.length()
                        : 0);
        double part = model.isBranch()
                ? run.valueLayers() / (double) count.load().layers()
                : 1;
        return 2 * tokens() * (part * (count.worked() + attention) + head) / speed().reached();
    }

    /** Seconds of the forward passes over the completions by all models on this device. */
    private double reading() {
        return local().mapToDouble(model -> plan.readShare(model.planned(), shape.rows()) * forward(model)).sum();
    }

    private double learning() {
        return local().filter(ModelMemory::trains).mapToDouble(model -> {
            double reached = model.isPolicy() ? layers() / (double) policy.load().layers() : 1;
            // Share of the weights for which backward computes a second product, next to the input's gradient.
            double share = whole ? reached : reached / 2;
            double again = Math.min(1, 2 * share) * Math.min(1, cut.recomputed() / Math.max(1.0, layers()));
            double adapter = run.trainMode().ranked() ? 2 * tokens() * model.trained() / speed().reached() : 0;
            return (1 + 2 * share + again) * forward(model) + (3 + again) * adapter;
        }).sum() + 2 * tokens() * heads.map(ForecastHeads::products).orElse(0.0) / speed().reached();
    }

    /**
     * Bytes that each device sends in a step, without overlap with computation (arXiv 1910.02054 §7). Gradients are
     * sent twice, to sum them and to distribute the sum. If weights are sharded, layers are gathered for each pass
     * through a model and once for all completions of a step.
     */
    private double exchanged() {
        double learned = local().filter(ModelMemory::trains).mapToDouble(ModelMemory::trained).sum() * bytes;
        double trained = models.stream().filter(ModelMemory::trains).mapToDouble(ModelMemory::trained).sum() * bytes;
        double all = among(run.devices());
        if (run.sharding() != Sharding.ZERO3) { return learned * among(peers) + trained * all; }
        double passes = local().mapToDouble(model -> model.matrices() * (model.trains() ? 2 : 1)).sum();
        double generation = plan.generatedShare() > 0 ? models.getFirst().matrices() * (whole ? layerShare() : 1) : 0;
        return (learned + passes) * among(peers) + generation * all;
    }

    /** The share of a sharded tensor that is on other devices. */
    private static double among(int devices) { return (devices - 1) / (double) devices; }

    /** Decoding steps of the policy for all completions of a step. */
    private double decodeSteps() {
        return Math.ceil(completions() / (double) slots(limits())) * shape.completion();
    }

    /** Completions that a device generates, including the ones it generates with other devices. */
    private int completions() { return Math.max(1, (int) ((long) shape.rows() * run.parallel() / run.devices())); }

    /** The largest share of a layer that a device holds during generation. */
    private double layerShare() { return Math.ceilDiv(policy.parts(), run.parallel()) / (double) policy.parts(); }

    /** Elements of a sequence in the cache. */
    static double cached(ParameterCount count, int tokens) {
        return (double) tokens * count.cachedPerToken() + count.load().state();
    }

    private double time() {
        int together = slots(limits());
        double others = policy.parameters() - policy.projected();
        double read = bytes * (others
                + layerShare() * (policy.projected() + (double) together * cached(policy, shape.length())));
        double products = 2.0 * together * (others + layerShare() * policy.worked()) / speed().reached();
        int parallel = run.parallel();
        double sum = parallel == 1
                ? 0
                : LATENCY + 2.0 * (parallel - 1) / parallel * together * policy.load().hidden() * bytes
                        / run.hardware().link();
        return decodeSteps() * (Math.max(read / speed().reading(), products) + 2 * policy.load().layers() * sum);
    }

    List<ModelMemory> models() { return models; }

    /** The models that this device computes. */
    private Stream<ModelMemory> local() { return models.stream().filter(this::isHere); }

    private boolean isHere(ModelMemory model) { return here.contains(model.planned().role()); }

    List<Moment> moments() {
        boolean opens = spread() && run.trainMode() == TrainMode.QLORA;
        return Stream.concat(opens ? Stream.of(beginning()) : Stream.empty(), steps().stream()).toList();
    }

    private List<Moment> steps() {
        List<Moment> moments = new ArrayList<>();
        if (local().anyMatch(ModelMemory::trains)) { moments.addAll(List.of(ahead(cut), behind(cut))); }
        if (plan.generatedShare() > 0) { moments.add(generating()); }
        return moments;
    }

    private Moment ahead(ForecastCut cut) {
        List<Part> parts = resident();
        if (several(cut)) { parts.addAll(gradients(cut, Float.BYTES)); }
        addLayer(parts);
        long kept = batch(cut).kept();
        parts.add(new Part("activations of " + batch(cut).tokens() + " tokens", kept));
        parts.add(new Part(predictsTokens() ? "output layer: logits and their gradients" : "work space of one layer",
                batch(cut).ahead(head(cut)) - kept));
        parts.addAll(background());
        return new Moment("at the end of the forward pass", ended(parts, cut, freedByGeneration(cut)));
    }

    private Moment behind(ForecastCut cut) {
        List<Part> parts = resident();
        parts.addAll(gradients(cut, several(cut) || run.devices() > 1 ? Float.BYTES : bytes)); // sums are float32
        if (run.devices() > 1) { parts.add(new Part("gradient buffers for communication", part.moving())); }
        addLayer(parts);
        parts.add(new Part("work space of one layer for " + batch(cut).tokens() + " tokens", batch(cut).behind()));
        parts.addAll(background());
        return new Moment("during the backward pass", ended(parts, cut, freedByGeneration(cut)));
    }

    /** Before the first step: each device loads a quantised base model completely. */
    private Moment beginning() {
        List<Part> parts = resident();
        parts.add(new Part("weights gathered from other devices",
                models.stream().filter(ModelMemory::trains).mapToDouble(this::remoteBytes).sum()));
        return new Moment("before the first step, during quantisation", ended(parts, cut, 0));
    }

    /** Adds the current layer, if its matrices are on other devices. */
    private void addLayer(List<Part> parts) {
        if (!spread()) { return; }
        parts.add(new Part("a layer gathered from other devices", models.stream()
                .mapToDouble(model -> remoteBytes(model) / Math.max(1, model.count().load().layers())).max()
                .orElse(0)));
    }

    private Moment generating() {
        List<Part> parts = resident();
        parts.addAll(generation());
        return new Moment("while completions are generated", ended(parts, cut, 0));
    }

    /** Bytes that generation has freed and that the activations reuse. Their blocks differ in size, which leaves gaps. */
    private long freedByGeneration(ForecastCut cut) {
        if (plan.generatedShare() == 0 || run.staleness() > 0) { return 0; }
        return Math.min(batch(cut).kept(), (long) generation().stream().mapToDouble(Part::bytes).sum());
    }

    /** The limits of an engine in the free memory. The plan lets its cache fill a GPU only if it runs alone. */
    private EngineLimits limits() {
        double used = resident().stream().mapToDouble(Part::bytes).sum();
        EngineLimits least = run.hardware().thrifty().engineLimits(used, 0);
        if (run.staleness() > 0 || decoders() > 1) { return least; }
        return run.hardware().engineLimits(used, StepMemory.PROCESS + shardedWeights() + arrangedWeights(least));
    }

    private double shardedWeights() {
        return run.parallel() == 1 ? remoteBytes(models.getFirst()) : layerShare() * policy.projected() * bytes;
    }

    private double arrangedWeights(EngineLimits limits) {
        double layout = models.getFirst().layoutBytes(layerShare());
        return layout <= limits.layoutBytes() ? layout : 0;
    }

    /** Completions that an engine decodes together. */
    private int slots(EngineLimits limits) {
        int wanted = Math.min(completions(), limits.slots());
        long affordable = (long) (limits.cacheBytes() / cacheBytes());
        return affordable == 0 ? wanted : (int) Math.min(wanted, affordable);
    }

    /** Bytes of one sequence in the cache of a device. */
    private double cacheBytes() {
        return layerShare() * cached(policy, KvCache.room(shape.length() + models.getFirst().virtualTokens()))
                * bytes;
    }

    /** Generations in the background use memory during the whole step. */
    private List<Part> background() {
        int copies = run.staleness();
        return copies == 0 ? List.of() : generation(copies, limits().sharedBy(2 * copies));
    }

    /** The number of models that decode together. A mask or a rival reads the same tokens as the policy. */
    private int decoders() { return plan.model(Use.MASK).isPresent() || rivals() > 1 ? 2 : 1; }

    private List<Part> generation() { return generation(decoders(), limits()); }

    /**
     * Memory for generating completions.
     *
     * @param decoders number of models that generate at the same time
     */
    private List<Part> generation(int decoders, EngineLimits limits) {
        List<Part> parts = new ArrayList<>();
        long slots = slots(limits);
        parts.add(new Part("KV cache of " + slots + " completions", decoders * slots * cacheBytes()));
        parts.add(new Part(
                run.parallel() == 1 ? "weights gathered from other devices" : "this device's shard of every layer",
                decoders * shardedWeights()));
        parts.add(new Part("copy of weights arranged for fast generation", decoders * arrangedWeights(limits)));
        long prompt = shape.length() - shape.completion();
        long read = Math.min(Math.ceilDiv(slots, plan.samples()) * prompt, Math.max(prompt, limits.readTokens()));
        parts.add(new Part("work space for prefill and logits", models.getFirst().step().reading(read)
                + (double) decoders * slots * policy.vocabulary() * bytes));
        return parts;
    }

    /**
     * Whether the model is in the memory of the process, together with the C library's heap and copies for checkpoints.
     */
    private boolean onHost() { return run.hardware().onHost(); }

    /** @param freed bytes that an earlier phase of the step has freed */
    private List<Part> ended(List<Part> parts, ForecastCut cut, long freed) {
        parts.add(new Part("process: Java, libraries, kernels", StepMemory.PROCESS));
        if (!onHost() || part.returns()) { return parts; }
        long start = whole
                ? local().filter(ModelMemory::trains)
                        .mapToLong(model -> StepMemory.start((long) model.trained(), bytes)).sum()
                : 0;
        parts.add(new Part("process: memory fragmentation", batch(cut).gaps(start + freed)));
        return parts;
    }

    /** Memory in use during the whole run. */
    List<Part> resident() { return new ArrayList<>(resident); }

    private List<Part> residentParts() {
        List<Part> parts = new ArrayList<>();
        double copied = 0;
        for (ModelMemory model : models) {
            if (model.weights() > 0) {
                parts.add(new Part(model.name() + ": weights", model.weights() - remoteBytes(model)));
            }
            if (model.adapter() > 0) { parts.add(new Part(model.name() + ": adapter", model.adapter() * bytes)); }
            if (!isHere(model)) { continue; }
            if (model.trains()) {
                double optimizer = run.learning().optimOffload() ? 0 : model.trained() * state() * part.owned();
                parts.add(new Part(model.name() + ": optimizer", optimizer));
                copied += optimizer;
            }
            if (model.changes()) { copied += (whole ? model.count().parameters() : model.trained()) * bytes; }
        }
        if (heads.isPresent()) {
            double weights = heads.get().weights();
            double optimizer = heads.get().trained()
                    * stateBytes(OptimizerKind.of(run.learning().optim()), Float.BYTES);
            parts.add(new Part(HEADS + ": weights and target copies", weights));
            parts.add(new Part(HEADS + ": optimizer", optimizer));
            copied += weights + optimizer;
        }
        if (run.staleness() > 0) {
            parts.add(new Part("copies of the policy for generation",
                    run.staleness() * models.getFirst().trained() * bytes));
        }
        if (run.checkpoints() && onHost()) { parts.add(new Part("checkpoint: copy of weights and optimizer", copied)); }
        return parts;
    }

    /** Bytes of a model's matrices that are on other devices. */
    private double remoteBytes(ModelMemory model) {
        if (run.sharding() != Sharding.ZERO3) { return 0; }
        double here = !isHere(model) ? 0 : peers == 1 ? 1 : model.trains() ? part.matrices() : 1.0 / peers;
        return model.matrices() * (1 - here);
    }

    /** Whether layer matrices are sharded over the devices that compute with them. */
    private boolean spread() { return peers > 1 && run.sharding() == Sharding.ZERO3; }

    /** The part of the device with the highest load among the devices that train the same models. */
    private RankPart part() {
        List<ParameterCount> trained = local().filter(ModelMemory::trains).map(ModelMemory::count).toList();
        List<Long> tables = trained.stream().flatMap(each -> Stream.of(each.tables(), each.head()))
                .filter(numbers -> numbers > 0).toList();
        int dealing = trained.isEmpty() ? 1 : peers;
        RankPart dealt = RankPart.of(run.sharding(), dealing, tables,
                trained.stream().flatMap(each -> each.matrices().stream()).toList(), whole ? state() : 0, bytes);
        return whole || dealing == 1
                ? dealt
                : dealt.adapting((long) local().filter(ModelMemory::trains).mapToDouble(ModelMemory::trained).sum(),
                        run.sharding(), dealing);
    }

    /** Layers of the policy that the backward pass reaches. */
    private int layers() { return models.getFirst().trainedLayers(); }

    private List<Part> gradients(ForecastCut cut, int wide) {
        List<Part> parts = new ArrayList<>();
        double kept = run.training().optimFusedBackward() ? 1.0 / Math.max(1, layers()) : part.kept(several(cut));
        local().filter(ModelMemory::trains)
                .forEach(model -> parts.add(new Part(model.name() + ": gradients", model.trained() * wide * kept)));
        heads.ifPresent(each -> parts.add(new Part(HEADS + ": gradients", each.trained() * ForecastHeads.BYTES)));
        return parts;
    }

    /** Bytes of moments and master weight per trainable element. */
    private double state() { return stateBytes(OptimizerKind.of(run.learning().optim()), bytes); }

    /** @param bytes per weight */
    static double stateBytes(OptimizerKind optimizer, int bytes) {
        boolean master = bytes == 2 || optimizer == OptimizerKind.SCHEDULE_FREE_ADAMW; // it averages a copy
        return (master ? Float.BYTES : 0) + switch (optimizer) {
            case ADAMW, ADAM, SCHEDULE_FREE_ADAMW, ADOPT_ATAN2 -> 8;
            case ADAMW_8BIT -> 2.04;
            case MUON, LION, RMSPROP, ADAGRAD -> 4;
            case SGD, ADAFACTOR -> 0.1;
        };
    }

    /** Whether a step has several micro-batches, whose gradients are summed in float32. */
    private boolean several(ForecastCut cut) { return cut.rows() < rowsHere(); }

    private Batch batch(ForecastCut cut) {
        return new Batch(local().filter(ModelMemory::trains).map(ModelMemory::step).toList(), cut.rows() * rowTokens(),
                new Keeping(cut.recomputed(), false, false));
    }

    private long head(ForecastCut cut) {
        if (!predictsTokens() || !isHere(models.getFirst())) { return 0; }
        boolean trains = whole && (run.learning().numLayersUnfrozen() < 0 || policy.head() > 0); // tied = the embedding
        StepMemory.Table table = new StepMemory.Table(policy.vocabulary(), policy.load().hidden(), bytes, trains,
                several(cut), onHost(), onHost()
                        ? TokenHead.chunkBytes(Device.CPU)
                        : TokenHead.chunkBytes((long) run.hardware().memory()));
        return StepMemory.head(cut.rows() * headTokens(),
                StepMemory.Table.of(table, 1 + heads.map(each -> ForecastHeads.QS).orElse(0)));
    }
}
