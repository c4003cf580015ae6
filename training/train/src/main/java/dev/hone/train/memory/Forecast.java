package dev.hone.train.memory;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.Linear;
import dev.hone.objective.registry.Objectives;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.train.memory.StepMemory.Batch;
import dev.hone.train.memory.StepMemory.Keeping;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.TrainMode;

/**
 * Estimates memory and step time of a run on each device from the configurations of model and run. Memory is listed by
 * part for the moments of a step that can be the peak.
 */
public final class Forecast {
    /** Bytes of an NF4 weight with its share of a float32 scale. */
    private static final double PACKED_CODE = 0.5 + 4.0 / 64;
    /** Bytes per weight in NF4 with block size 64 and double quantisation, arXiv 2305.14314 §3. */
    static final double QUANTISED = (4 + 8.0 / 64 + 32.0 / (64 * 256)) / 8;

    /** Minimum duration of an all-reduce in seconds; {@link ForecastScaling#assumptions} names the source. */
    static final double LATENCY = 40e-6;

    private static final String POLICY = "policy";
    private static final String REFERENCE = "reference";
    private static final String MASK = "mask policy";
    private static final String BRANCH = "critic's own layers";
    private static final String HEADS = "heads for Q and V";

    private final ForecastSettings settings;
    private final ForecastSpeed speed;
    private final ForecastRows rows;
    private final ParameterCount policy;
    private final Optional<ParameterCount> reward;
    private final Optional<ForecastHeads> heads;
    private final ParameterCount speaking;
    private final Optional<ParameterCount> judge;
    private final Optional<ParameterCount> critic;
    private final boolean whole;
    private final boolean taught;
    private final int bytes;
    private final Set<ModelRole> here;
    private final int peers;
    private final RankPart part;
    private final ForecastCut cut;

    /**
     * @param speed of the device
     * @param reward the reward model in the same process, or the teacher
     */
    public Forecast(ForecastSettings settings, ForecastSpeed speed, ParameterCount policy,
            Optional<ParameterCount> reward) {
        this(settings, speed, policy, reward, Optional.empty());
    }

    /** @param critic the initial model of a separate critic; empty if it is the policy's */
    public Forecast(ForecastSettings settings, ForecastSpeed speed, ParameterCount policy,
            Optional<ParameterCount> reward, Optional<ParameterCount> critic) {
        this(settings, speed, policy, reward, critic, 0);
    }

    /** @param neighbour index of the estimated device among the devices that process the same rows */
    private Forecast(ForecastSettings settings, ForecastSpeed speed, ParameterCount policy,
            Optional<ParameterCount> reward, Optional<ParameterCount> critic, int neighbour) {
        this.critic = critic;
        this.here = settings.placed().isEmpty() ? EnumSet.allOf(ModelRole.class) : settings.placed().get(neighbour);
        this.peers = settings.devices() / Math.max(1, settings.placed().size());
        this.settings = settings;
        this.speed = speed;
        this.rows = ForecastRows.of(settings, peers, Objectives.find(settings.objective()).orElseThrow(
                () -> new IllegalArgumentException("objective is " + settings.objective())));
        this.speaking = policy;
        this.judge = reward;
        this.policy = rows.speaks() ? policy : policy.scoring();
        this.taught = Methods.learnsFromTeacher(Objectives.find(settings.objective()).orElseThrow());
        this.whole = settings.trainMode() == TrainMode.FULL;
        this.reward = taught
                ? reward.or(() -> Optional.of(policy).filter(itself -> whole)) // adapter off = teacher
                : reward.map(ParameterCount::scoring);
        this.heads = rows.judges() ? Optional.of(new ForecastHeads(policy)) : Optional.empty();
        this.bytes = settings.computed().bytes();
        new Checks().require(settings.tensorParallelSize() <= writers(), "tensor_parallel_size",
                settings.tensorParallelSize(), "at most " + writers() + " for this model, method and max_staleness",
                "Tensor parallelism splits the key heads of a policy that generates completions.").done();
        new Checks().require(settings.maxStaleness() == 0 || rows.online(), "max_staleness",
                settings.maxStaleness(), "0 for this method",
                "Background generation works only for RL methods.").done();
        this.part = part();
        this.cut = ForecastCut.of(settings, rows, layers(), settings.gradientCheckpointing() || spread(),
                tried -> Math.max(ahead(tried).total(), behind(tried).total()) - StepMemory.PROCESS);
    }

    /** Maximum number of devices that can generate the same completions together. */
    int writers() { return rows.online() && settings.maxStaleness() == 0 ? speaking.parts() : 1; }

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

    /** The moment with the highest memory use within a step. */
    Moment stepping() { return most(Forecast::steps); }

    private Moment most(Function<Forecast, List<Moment>> moments) {
        return neighbours().stream().flatMap(each -> moments.apply(each).stream())
                .max(Comparator.comparingDouble(Moment::total)).orElseThrow();
    }

    /** Forecasts for each of the devices that have different models. */
    private List<Forecast> neighbours() {
        return settings.placed().size() < 2
                ? List.of(this)
                : IntStream.range(0, settings.placed().size())
                        .mapToObj(each -> new Forecast(settings, speed, speaking, judge, critic, each)).toList();
    }

    /** Models other than the policy that can be placed on separate devices. */
    Set<ModelRole> companions() {
        return rows.online()
                ? roles().stream().map(Role::model).filter(model -> model != ModelRole.POLICY)
                        .collect(Collectors.toCollection(() -> EnumSet.noneOf(ModelRole.class)))
                : Set.of();
    }

    /**
     * A model of the run.
     *
     * @param model its role for the placement on devices
     */
    record Role(String name, ParameterCount census, boolean trains, ModelRole model) {}

    /**
     * Seconds of a step by phase. Matrix products run at the speed that the device reaches. Decoding is limited by
     * memory bandwidth if that is slower.
     */
    public Map<String, Double> seconds() {
        Map<String, Double> phases = new LinkedHashMap<>();
        List<Forecast> neighbours = neighbours();
        if (rows.online()) {
            phases.put("rollout", time());
            phases.put("experience", roles().size() > 1 ? slowest(neighbours, Forecast::reading) : 0);
        }
        phases.put("optimisation", slowest(neighbours, Forecast::learning));
        if (settings.devices() > 1) {
            phases.put("exchange", slowest(neighbours, each -> each.exchanged() / settings.link()));
        }
        return phases;
    }

    private static double slowest(List<Forecast> neighbours, ToDoubleFunction<Forecast> seconds) {
        return neighbours.stream().mapToDouble(seconds).max().orElseThrow();
    }

    private double tokens(int devices) { return (double) settings.maxLength() * settings.rows() / devices; }

    /**
     * Seconds of one forward pass for the rows of a step: products of layers and head, and causal attention (two
     * products of half the square).
     */
    private double forward(Role role) {
        ParameterCount model = role.census();
        double head = role.model() == ModelRole.POLICY || role.model() == ModelRole.REFERENCE
                ? (double) speaking.vocabulary() * speaking.load().hidden()
                : 0;
        double attention = model.load().state()
                + (model.cachedPerToken() > 0 || model.load().state() == 0
                        ? (double) model.load().layers() * model.load().hidden() * settings.maxLength()
                        : 0);
        double part = role.name().equals(BRANCH)
                ? settings.numValueLayersUnfrozen() / (double) model.load().layers()
                : 1;
        return 2 * tokens(peers) * (part * (model.worked() + attention) + head) / speed.reached();
    }

    /** Seconds of the forward passes over the completions by all models on this device. */
    private double reading() { return own().mapToDouble(this::forward).sum(); }

    private double learning() {
        return own().filter(Role::trains).mapToDouble(role -> {
            // Share of the weights for which backward computes a second product, next to the input's gradient.
            double share = !whole ? 0.5 : role.name().equals(POLICY) ? layers() / (double) policy.load().layers() : 1;
            double again = Math.min(1, 2 * share) * Math.min(1, cut.recomputed() / Math.max(1.0, layers()));
            return (1 + 2 * share + again) * forward(role);
        }).sum() + 2 * tokens(peers) * heads.map(ForecastHeads::products).orElse(0.0) / speed.reached();
    }

    /**
     * Bytes that each device sends in a step, without overlap with computation (arXiv 1910.02054 §7). Gradients are
     * sent twice, to sum them and to distribute the sum. If weights are sharded, layers are gathered for each pass
     * through a model and once for all completions of a step.
     */
    private double exchanged() {
        double learned = own().filter(Role::trains).mapToDouble(this::trained).sum() * bytes;
        double trained = roles().stream().filter(Role::trains).mapToDouble(this::trained).sum() * bytes;
        double all = among(settings.devices());
        if (settings.sharding() != Sharding.ZERO3) { return learned * among(peers) + trained * all; }
        double passes = own().mapToDouble(role -> matrices(role) * (role.trains() ? 2 : 1)).sum();
        double answers = rows.online() ? matrices(roles().getFirst()) * (whole ? written() : 1) : 0;
        return (learned + passes) * among(peers) + answers * all;
    }

    /** The share of a sharded tensor that is on other devices. */
    private static double among(int devices) { return (devices - 1) / (double) devices; }

    /** Decoding steps of the policy for all completions of a step. */
    private double decodeSteps() {
        return Math.ceil(answers() / (double) EngineLimits.SLOTS) * settings.maxCompletionLength();
    }

    /** Completions that a device generates, including the ones it generates with other devices. */
    private int answers() {
        return Math.max(1, (int) ((long) settings.rows() * settings.tensorParallelSize() / settings.devices()));
    }

    /** The largest share of a layer that a device holds during generation. */
    private double written() {
        return Math.ceilDiv(speaking.parts(), settings.tensorParallelSize()) / (double) speaking.parts();
    }

    /** Elements of a sequence in the cache. */
    private static double cached(ParameterCount model, int tokens) {
        return (double) tokens * model.cachedPerToken() + model.load().state();
    }

    private double time() {
        int together = Math.min(answers(), EngineLimits.SLOTS);
        double others = speaking.parameters() - speaking.projected();
        double read = bytes * (others
                + written() * (speaking.projected() + (double) together * cached(speaking, settings.maxLength())));
        double products = 2.0 * together * (others + written() * speaking.worked()) / speed.reached();
        int writers = settings.tensorParallelSize();
        double sum = writers == 1
                ? 0
                : LATENCY + 2.0 * (writers - 1) / writers * together * speaking.load().hidden() * bytes
                        / settings.link();
        return decodeSteps() * (Math.max(read / speed.reading(), products) + 2 * speaking.load().layers() * sum);
    }

    List<Role> roles() {
        List<Role> roles = new ArrayList<>(List.of(new Role(POLICY, policy, true, ModelRole.POLICY)));
        if (rows.values() && settings.critic() == CriticSettings.Kind.SEPARATE) {
            roles.add(new Role("critic", critic.orElse(speaking).scoring(), true, ModelRole.CRITIC));
        }
        if (rows.values() && settings.numValueLayersUnfrozen() > 0) {
            roles.add(new Role(BRANCH, policy, true, ModelRole.POLICY));
        }
        if (rows.reference() && whole) {
            roles.add(new Role(REFERENCE, policy, false, ModelRole.REFERENCE)); // adapter off = reference
        }
        if (rows.masked()) { roles.add(new Role(MASK, policy, false, ModelRole.POLICY)); }
        reward.ifPresent(census -> roles
                .add(new Role(taught ? "teacher" : "reward model", census, false, ModelRole.REWARD)));
        return roles;
    }

    /** The models that this device computes. */
    private Stream<Role> own() { return roles().stream().filter(this::isHere); }

    private boolean isHere(Role role) { return here.contains(role.model()); }

    List<Moment> moments() {
        boolean opens = spread() && settings.trainMode() == TrainMode.QLORA;
        return Stream.concat(opens ? Stream.of(beginning()) : Stream.empty(), steps().stream()).toList();
    }

    private List<Moment> steps() {
        List<Moment> moments = new ArrayList<>();
        if (own().anyMatch(Role::trains)) { moments.addAll(List.of(ahead(cut), behind(cut))); }
        if (rows.online()) { moments.add(writing()); }
        return moments;
    }

    private Moment ahead(ForecastCut cut) {
        List<Part> parts = resident();
        if (several(cut)) { parts.addAll(gradients(cut, Float.BYTES)); }
        addLayer(parts);
        long kept = batch(cut).kept();
        parts.add(new Part("activations of " + batch(cut).tokens() + " tokens", kept));
        parts.add(new Part(rows.speaks() ? "output layer: logits and their gradients" : "work space of one layer",
                batch(cut).ahead(head(cut)) - kept));
        parts.addAll(background());
        return new Moment("at the end of the forward pass", ended(parts, cut));
    }

    private Moment behind(ForecastCut cut) {
        List<Part> parts = resident();
        parts.addAll(gradients(cut, several(cut) || settings.devices() > 1 ? Float.BYTES : bytes)); // sums are float32
        if (settings.devices() > 1) { parts.add(new Part("gradient buffers for communication", part.moving())); }
        addLayer(parts);
        parts.add(new Part("work space of one layer for " + batch(cut).tokens() + " tokens", batch(cut).behind()));
        parts.addAll(background());
        return new Moment("during the backward pass", ended(parts, cut));
    }

    /** Before the first step: each device loads a quantised base model completely. */
    private Moment beginning() {
        List<Part> parts = resident();
        parts.add(new Part("weights gathered from other devices",
                roles().stream().filter(Role::trains).mapToDouble(this::elsewhere).sum()));
        return new Moment("before the first step, during quantisation", ended(parts, cut));
    }

    /** Adds the current layer, if its matrices are on other devices. */
    private void addLayer(List<Part> parts) {
        if (!spread()) { return; }
        parts.add(new Part("a layer gathered from other devices", roles().stream()
                .mapToDouble(role -> elsewhere(role) / Math.max(1, role.census().load().layers())).max().orElse(0)));
    }

    private Moment writing() {
        List<Part> parts = resident();
        parts.addAll(generation(rows.masked() ? 2 : 1, layoutShare())); // the mask reads the same tokens
        return new Moment("while completions are generated", ended(parts, cut));
    }

    private int layoutShare() { return onHost() ? EngineLimits.LAYOUT_SHARE : EngineLimits.GPU_LAYOUT_SHARE; }

    /** Generations in the background use memory during the whole step. */
    private List<Part> background() {
        int copies = settings.maxStaleness();
        return copies == 0 ? List.of() : generation(copies, 2 * copies * layoutShare());
    }

    /**
     * Memory for generating completions.
     *
     * @param models number of models that generate at the same time
     * @param share the rearranged weights of a model can use the free memory divided by this number
     */
    private List<Part> generation(int models, int share) {
        List<Part> parts = new ArrayList<>();
        double free = (onHost() ? Machine.memoryAvailable() : settings.device().memory())
                - resident().stream().mapToDouble(Part::bytes).sum();
        long slots = Math.min(answers(), EngineLimits.SLOTS);
        int longest = settings.maxLength() + virtual();
        parts.add(new Part("KV cache of " + slots + " completions",
                models * slots * written() * cached(policy, KvCache.room(longest)) * bytes));
        parts.add(settings.tensorParallelSize() == 1
                ? new Part("weights gathered from other devices", models * elsewhere(roles().getFirst()))
                : new Part("this device's shard of every layer", models * written() * policy.projected() * bytes));
        parts.add(new Part("copy of weights arranged for fast generation", models * layout(free / share)));
        long prompts = Math.ceilDiv(slots, rows.answers())
                * (settings.maxLength() - (long) settings.maxCompletionLength());
        parts.add(new Part("work space for prefill and logits", memory(roles().getFirst()).reading(prompts)
                + (double) models * slots * policy.vocabulary() * bytes));
        return parts;
    }

    /**
     * Bytes of the copy that decoding reads on the CPU: of NF4 codes, and in bfloat16 of dense matrices. The copy is not
     * made if it exceeds one sixteenth of the memory that is free when generation starts ({@link EngineLimits}). This
     * is estimated from the memory that is free on this machine now, minus the resident parts.
     */
    private double layout(double most) {
        boolean copied = settings.computed() == DType.BFLOAT16;
        boolean codes = settings.trainMode() == TrainMode.QLORA && settings.tensorParallelSize() == 1;
        if (!onHost()) { // a GPU copies only quantised matrices
            double dequantised = (double) policy.projected() * bytes;
            return copied && codes && dequantised <= most ? dequantised : 0;
        }
        double dense = codes ? 0 : written() * policy.projected();
        double all = (dense + (double) policy.vocabulary() * policy.load().hidden()) * bytes;
        double packed = codes ? PACKED_CODE * policy.projected() : 0;
        return (copied && all <= most ? all : 0)
                + ((double) Linear.CODE_LAYOUT_BYTES * policy.projected() <= most ? packed : 0);
    }

    /**
     * Whether the model is in the memory of the process, together with the C library's heap and copies for checkpoints.
     */
    private boolean onHost() { return settings.device() == ForecastSettings.DeviceKind.CPU; }

    private List<Part> ended(List<Part> parts, ForecastCut cut) {
        parts.add(new Part("process: Java, libraries, kernels", StepMemory.PROCESS));
        if (!onHost() || part.returns()) { return parts; }
        long start = whole
                ? own().filter(Role::trains)
                        .mapToLong(role -> StepMemory.start((long) trained(role), bytes)).sum()
                : 0;
        parts.add(new Part("process: memory fragmentation", batch(cut).gaps(start)));
        return parts;
    }

    /** Memory in use during the whole run. */
    private List<Part> resident() {
        List<Part> parts = new ArrayList<>();
        double copied = 0;
        for (Role role : roles()) {
            boolean follows = role.trains() || role.name().equals(MASK);
            parts.add(new Part(role.name() + ": weights", weights(role) - elsewhere(role)));
            if (follows && !whole && !role.name().equals(BRANCH)) {
                parts.add(new Part(role.name() + ": adapter", trained(role) * bytes));
            }
            if (!isHere(role)) { continue; }
            if (role.trains()) {
                double optimizer = trained(role) * state() * part.owned();
                parts.add(new Part(role.name() + ": optimizer", optimizer));
                copied += optimizer;
            }
            if (follows) { copied += (whole ? role.census().parameters() : trained(role)) * bytes; }
        }
        if (heads.isPresent()) {
            double weights = heads.get().weights();
            double optimizer = heads.get().trained() * stateBytes(OptimizerKind.of(settings.optim()), Float.BYTES);
            parts.add(new Part(HEADS + ": weights and target copies", weights));
            parts.add(new Part(HEADS + ": optimizer", optimizer));
            copied += weights + optimizer;
        }
        if (settings.maxStaleness() > 0) {
            parts.add(new Part("copies of the policy for generation",
                    settings.maxStaleness() * trained(roles().getFirst()) * bytes));
        }
        if (settings.checkpoints() && onHost()) {
            parts.add(new Part("checkpoint: copy of weights and optimizer", copied));
        }
        return parts;
    }

    private double weights(Role role) { return matrices(role) + (own(role) - projected(role)) * bytes; }

    /** Elements that belong to this model only: a reference model shares the frozen ones. */
    private double own(Role role) {
        return switch (role.name()) {
            case REFERENCE -> thawed();
            case BRANCH -> branched();
            default -> role.census().parameters();
        };
    }

    /** Elements of the critic's separate layers, including a norm. */
    private double branched() { return policy.top(settings.numValueLayersUnfrozen()) - policy.head(); }

    private double projected(Role role) { return Math.min(own(role), role.census().projected()); }

    /** Bytes of the matrices in a model's layers. */
    private double matrices(Role role) {
        boolean quantised = (role.trains() || role.name().equals(MASK)) && !role.name().equals(BRANCH)
                && settings.trainMode() == TrainMode.QLORA;
        boolean frozen = whole ? role.model() == ModelRole.REWARD && judge.isPresent() : !role.name().equals(BRANCH);
        return projected(role) * (frozen ? role.census().frozenBytes(quantised ? QUANTISED : bytes) : bytes);
    }

    /** Bytes of a model's matrices that are on other devices. */
    private double elsewhere(Role role) {
        if (settings.sharding() != Sharding.ZERO3) { return 0; }
        double here = !isHere(role) ? 0 : peers == 1 ? 1 : role.trains() ? part.matrices() : 1.0 / peers;
        return matrices(role) * (1 - here);
    }

    /** Whether layer matrices are sharded over the devices that compute with them. */
    private boolean spread() { return peers > 1 && settings.sharding() == Sharding.ZERO3; }

    /** The part of the device with the highest load among the devices that train the same models. */
    private RankPart part() {
        List<ParameterCount> trained = own().filter(Role::trains).map(Role::census).toList();
        List<Long> tables = trained.stream().flatMap(each -> Stream.of(each.tables(), each.head()))
                .filter(numbers -> numbers > 0).toList();
        int dealing = trained.isEmpty() ? 1 : peers;
        RankPart dealt = RankPart.of(settings.sharding(), dealing, tables,
                trained.stream().flatMap(each -> each.matrices().stream()).toList(), whole ? state() : 0, bytes);
        return whole || dealing == 1
                ? dealt
                : dealt.adapting((long) own().filter(Role::trains).mapToDouble(this::trained).sum(),
                        settings.sharding(), dealing);
    }

    /** Layers of the policy that the backward pass reaches. */
    private int layers() {
        int all = policy.load().layers();
        return !whole || settings.numLayersUnfrozen() < 0 ? all : Math.min(all, settings.numLayersUnfrozen());
    }

    /** Elements of the policy that train without an adapter; a reference model has copies of them. */
    private long thawed() { return settings.numLayersUnfrozen() < 0 ? policy.parameters() : policy.top(layers()); }

    private double trained(Role role) {
        if (role.name().equals(BRANCH)) { return branched(); }
        ParameterCount census = role.census();
        return switch (settings.trainMode()) {
            case FULL -> role.name().equals(POLICY) ? thawed() : census.parameters();
            case LORA, QLORA -> census.adapter(settings.loraR());
            case PROMPT_TUNING -> (double) virtual() * census.load().hidden();
            case PREFIX_TUNING -> (double) virtual() * census.cachedPerToken();
            case STATE_TUNING -> census.load().state();
        };
    }

    private int virtual() { return settings.trainMode().virtual() ? settings.numVirtualTokens() : 0; }

    private List<Part> gradients(ForecastCut cut, int wide) {
        List<Part> parts = new ArrayList<>();
        double kept = part.kept(several(cut));
        own().filter(Role::trains)
                .forEach(role -> parts.add(new Part(role.name() + ": gradients", trained(role) * wide * kept)));
        heads.ifPresent(each -> parts.add(new Part(HEADS + ": gradients", each.trained() * ForecastHeads.BYTES)));
        return parts;
    }

    /** Bytes of moments and master weight per trainable element. */
    private double state() { return stateBytes(OptimizerKind.of(settings.optim()), bytes); }

    /** @param bytes per weight */
    static double stateBytes(OptimizerKind optimizer, int bytes) {
        return (bytes == 2 ? Float.BYTES : 0) + switch (optimizer) {
            case ADAMW, ADAM, SCHEDULE_FREE_ADAMW, ADOPT_ATAN2 -> 8;
            case ADAMW_8BIT -> 2.04;
            case MUON, LION, RMSPROP, ADAGRAD -> 4;
            case SGD, ADAFACTOR -> 0.1;
        };
    }

    /** Whether a step has several micro-batches, whose gradients are summed in float32. */
    private boolean several(ForecastCut cut) { return cut.rows() < rows.rows(); }

    private Batch batch(ForecastCut cut) {
        return new Batch(models(), cut.rows() * rows.row(), new Keeping(cut.recomputed(), false, false));
    }

    /** The models whose activations are on the tape together. */
    private List<StepMemory> models() { return own().filter(Role::trains).map(this::memory).toList(); }

    private StepMemory memory(Role role) {
        ParameterCount census = role.census();
        boolean drops = settings.loraDropout() > 0 && settings.objective().equals(Objectives.DEMONSTRATIONS);
        StepMemory.Adapting adapterMemory = settings.trainMode().ranked()
                ? StepMemory.Adapting.of(census.adapterActivations(settings.loraR(), drops), census.load(), bytes,
                        drops, settings.trainMode() == TrainMode.QLORA)
                : StepMemory.Adapting.NONE;
        return new StepMemory(census.load(), adapterMemory, bytes,
                new StepMemory.Sequences(settings.maxLength(), true, virtual(), !onHost()),
                switch (role.name()) {
                    case POLICY -> policy.load().layers() - layers();
                    case BRANCH -> policy.load().layers() - settings.numValueLayersUnfrozen();
                    default -> 0;
                });
    }

    private long head(ForecastCut cut) {
        if (!rows.speaks() || !isHere(roles().getFirst())) { return 0; }
        boolean trains = whole && (settings.numLayersUnfrozen() < 0 || policy.head() > 0); // tied = the embedding
        StepMemory.Table speaking = new StepMemory.Table(policy.vocabulary(), policy.load().hidden(), bytes, trains,
                several(cut), onHost(), onHost()
                        ? TokenHead.chunkBytes(Device.CPU)
                        : TokenHead.chunkBytes((long) settings.device().memory()));
        return StepMemory.head(cut.rows() * rows.read(),
                StepMemory.Table.of(speaking, 1 + heads.map(each -> ForecastHeads.QS).orElse(0)));
    }
}
