package dev.hone.model.layer;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.model.ModelException;
import dev.hone.model.family.StoredNames;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.QuantisedOps;
import dev.hone.tensor.quantised.PackedCache;
import dev.hone.tensor.quantised.PackedMatrix;
import dev.hone.tensor.quantised.PackedWeight;
import dev.hone.tensor.quantised.Packing;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.TensorInfo;

/**
 * Reads parameters from the weights in a folder. Each tensor is copied once from the mapped file to the model's type
 * and device. The file's memory is released immediately, so that a loading model is never in memory twice. Missing
 * tensors, wrong shapes and unused tensors are collected and reported together. If several ranks will share the model,
 * the layers' matrices can {@linkplain #leaving stay} in the file.
 *
 * <p>On a CPU, matrices are packed as they are read. Dense ones are {@linkplain Tensor#compact compact} tensors until
 * something changes them. In float32, they keep their stored type.
 */
public final class CheckpointSource implements ParameterSource, AutoCloseable {
    private static final int LISTED_PROBLEMS = 12;
    /** The number of values to copy before their file memory is released. */
    private static final long PIECE = 16L << 20;
    /** Packing saves nothing for a dense matrix with fewer values. */
    private static final long LEAST_PACKED = 1 << 16;
    /** Free memory is checked before each tensor with this many values. */
    private static final long LEAST_CHECKED = 1 << 20;
    /** Bytes that must stay free beside the weights. */
    private static final long RESERVE = 128L << 20;
    /** Collects the matrices that stay in their files. */
    private static final ScopedValue<List<Tensor>> LEFT = ScopedValue.newInstance();
    private static final ScopedValue<Boolean> DENSE = ScopedValue.newInstance();

    private final Path where;
    private final StoredTensors stored;
    private final StoredNames names;
    private final Owner owner;
    private final DType dtype;
    private final Device device;
    private final Quantisation quantisation;
    private final Optional<PackedCache> cache = Optional.of(new PackedCache(Hub.made().resolve("packed")));
    private final List<String> problems = new ArrayList<>();
    /** Tensors with NaN or infinite values, which would turn the model's results into NaN. */
    private final List<String> broken = new ArrayList<>();
    private final Set<String> used = new HashSet<>();
    /** Frees all parameters that this source has created. */
    private final List<Runnable> made = new ArrayList<>();
    /** Whether matrices that the files hold in a quantised format stay so. */
    private boolean keepsCodes;
    private boolean readLarge;

    /** The owner of the tensors, with the texts for its error messages. */
    private enum Owner {
        MODEL("config.json says", "config.json and the weights in %s disagree",
                "Check that both come from the same model and that the family in config.json is the right one."),
        ADAPTER("the model and adapter_config.json specify", "the adapter in %s and this model disagree",
                "Give the base model that the adapter was trained on (base_model_name_or_path in"
                        + " adapter_config.json).");

        private final String expected;
        private final String disagree;
        private final String advice;

        Owner(String expected, String disagree, String advice) {
            this.expected = expected;
            this.disagree = disagree;
            this.advice = advice;
        }
    }

    private CheckpointSource(Path where, StoredTensors stored, StoredNames names, Owner owner, DType dtype,
            Device device, Quantisation quantisation) {
        this.where = where;
        this.stored = stored;
        this.names = names;
        this.owner = owner;
        this.dtype = dtype;
        this.device = device;
        this.quantisation = quantisation;
    }

    /**
     * Opens the weights of a model folder.
     *
     * @param quantisation applies to matrices requested through {@link #weight}; {@code source::make} returns dense
     *     ones
     */
    public static CheckpointSource open(Path folder, StoredNames names, DType dtype, Device device,
            Quantisation quantisation) {
        CheckpointSource source = new CheckpointSource(folder,
                ExpertTensors.byExpert(StoredTensors.ofModel(folder), names.experts()), names, Owner.MODEL, dtype,
                device, quantisation);
        source.keepsCodes = quantisation.kind() == Quantisation.Kind.STORED
                || !DENSE.isBound() && QuantisedFormat.of(folder).isPresent();
        return source;
    }

    /**
     * Opens a separate file of tensors in a model folder.
     *
     * @param unread name prefixes of tensors that the caller will not request
     */
    public static CheckpointSource ofFile(Path file, List<String> unread, DType dtype, Device device) {
        return new CheckpointSource(file, new StoredTensors.Safetensors(SafetensorsFile.open(file)),
                StoredNames.but(unread), Owner.MODEL, dtype,
                device, Quantisation.NONE);
    }

    /** Reads tensors of {@code file} that the caller has opened. Closing the source closes {@code stored}. */
    public static CheckpointSource of(Path file, StoredTensors stored, StoredNames names, DType dtype, Device device) {
        return new CheckpointSource(file, stored, names, Owner.MODEL, dtype, device, Quantisation.NONE);
    }

    /** Like {@link #of}, for the tensors of a saved adapter; {@code unread} as for {@link #ofFile}. */
    public static CheckpointSource adapter(Path folder, StoredTensors stored, List<String> unread, DType dtype,
            Device device) {
        return new CheckpointSource(folder, stored, StoredNames.but(unread), Owner.ADAPTER, dtype, device,
                Quantisation.NONE);
    }

    /**
     * Opens models of which this process will hold only a part. The dense matrices of their layers are
     * {@linkplain Tensor#isSharded sharded}: each is read from its file whenever it is needed, until it gets another
     * source or is {@linkplain Tensor#keep kept}. The file must exist until then.
     *
     * @param left receives these matrices
     */
    public static <T> T leaving(List<Tensor> left, Supplier<T> open) {
        return ScopedValue.where(LEFT, left).call(open::get);
    }

    /** Whether models are being opened by {@link #leaving}. */
    public static boolean isLeaving() { return LEFT.isBound(); }

    /**
     * Opens models with dense matrices, also from a quantised folder. Matrices that {@linkplain #leaving stay in their
     * files} get the values of the requested quantisation whenever they are read.
     */
    public static <T> T dequantising(Supplier<T> open) { return ScopedValue.where(DENSE, true).call(open::get); }

    @Override
    public Parameter make(List<Part> parts, Start start) { return compact(parts).orElseGet(() -> make(parts, dtype)); }

    /** Whether the dense matrices and tables of a frozen model are packed, and so need no copy to generate. */
    public static boolean packsDense(DType computed, Device device) {
        return device.isCpu() && PackedWeight.takesAllRows(computed);
    }

    /** Packs a matrix in its stored type or format. Empty if it should be an ordinary tensor. */
    private Optional<Parameter> compact(List<Part> parts) {
        long[] shape = ParameterSource.joined(parts);
        boolean present = parts.stream().allMatch(part -> Arrays.equals(shape(part.name()).orElse(null), part.shape())
                && stored.info(storedName(part.name()).orElseThrow()).dtype().floating());
        if (owner != Owner.MODEL || DENSE.isBound() || !device.isCpu() || shape.length != 2 || !present) {
            return Optional.empty();
        }
        boolean packsDense = packsDense(dtype, device) && shape[0] * shape[1] >= LEAST_PACKED
                && Math.min(shape[0], shape[1]) >= 16;
        List<PackedMatrix> matrices = new ArrayList<>();
        PackedWeight weight = new PackedWeight(matrices);
        made.add(weight::close);
        for (Part part : parts) { pack(part, packsDense).ifPresent(matrices::add); }
        if (matrices.size() < parts.size() || !areUsable(parts)) {
            weight.close();
            return Optional.empty();
        }
        Parameter parameter = ParameterSource.assemble(parts,
                Scope.owned(() -> Tensor.compact(weight, dtype, shape[0], shape[1])));
        made.add(parameter::close);
        return Optional.of(parameter);
    }

    private Optional<PackedMatrix> pack(Part part, boolean packsDense) {
        boolean keepsBlocks = keepsCodes || quantisation.kind() != Quantisation.Kind.NONE; // tables are not rounded again
        if (!keepsBlocks && !packsDense) { return Optional.empty(); }
        String name = storedName(part.name()).orElseThrow();
        requireMemory(part, keepsBlocks ? Short.BYTES : stored.info(name).dtype().bytes());
        Optional<PackedMatrix> packed;
        try (Scope scope = Scope.open();
                QuantisedMatrix codes = keepsBlocks ? stored.blocks(name, device).orElse(null) : null) {
            packed = codes != null
                    ? Packing.of(codes, cache)
                    : packsDense ? Optional.of(Packing.dense(rounded(stored.read(name)))) : Optional.empty();
        }
        stored.giveBack(name);
        packed.ifPresent(matrix -> checked(part, matrix));
        return packed;
    }

    private Tensor rounded(Tensor matrix) { return dtype == DType.BFLOAT16 ? Tensors.as(dtype, matrix) : matrix; }

    private QuantisedMatrix checked(Part part, QuantisedMatrix matrix) {
        if (matrix instanceof PackedMatrix packed && !packed.isFinite()) { broken.add(part.name()); }
        return matrix;
    }

    /** Refuses the model before the system ends the process for lack of memory. */
    private void requireMemory(Part part, int bytesOfValue) {
        long count = LongStream.of(part.shape()).reduce(1, Math::multiplyExact);
        if (!device.isCpu() || count < LEAST_CHECKED) { return; }
        readLarge = true;
        long left = Machine.memoryLeft();
        if (count * bytesOfValue + RESERVE <= left) { return; }
        made.forEach(Runnable::run);
        throw new ModelException(String.format(Locale.ROOT,
                "the model in %s does not fit into memory: %.1f of %.1f GB are left"
                        + " at %s, after %d of %d tensors. Close other programs, or use a smaller or quantised model"
                        + " (--quantisation nf4 to generate, --train_mode qlora to train)",
                where, left / 1e9,
                Machine.memory(device) / 1e9, part.name(), used.size(), stored.names().size()));
    }

    public Parameter make(List<Part> parts, DType type) {
        try (Scope scope = Scope.open()) {
            if (!areUsable(parts)) { return placeholder(parts, type); }
            parts.forEach(part -> requireMemory(part, type.bytes()));
            Parameter parameter = ParameterSource.assemble(parts,
                    Tensors.empty(type, device, ParameterSource.joined(parts)));
            fill(parameter, parameter.value());
            made.add(parameter::close);
            return parameter;
        }
    }

    /** Creates a matrix that is read from its file when it is needed. */
    private Parameter left(List<Part> parts, boolean inOut) {
        if (!areUsable(parts)) { return placeholder(parts, dtype); }
        long[] shape = ParameterSource.joined(parts);
        Parameter parameter = ParameterSource.assemble(parts,
                Scope.owned(() -> Tensors.empty(dtype, device, shape)));
        parameter.value().shard((place, axis, start, length) -> {
            try (Scope scope = Scope.open();
                    CheckpointSource again = open(where, names, dtype, device, Quantisation.NONE)) {
                Tensor whole = length == shape[axis] ? place : Tensors.empty(dtype, device, shape);
                again.fill(parameter, whole);
                again.requireFinite();
                parameter.slices().forEach(slice -> round(parameter.part(whole, slice), inOut));
                if (whole != place) { place.copyFrom(whole.narrow(axis, start, length)); }
            }
        });
        LEFT.get().add(parameter.value());
        made.add(parameter::close);
        return parameter;
    }

    /** Gives a dense matrix the values that it has after the quantisation. */
    private void round(Tensor stored, boolean inOut) {
        if (quantisation.kind() == Quantisation.Kind.NONE || quantisation.kind() == Quantisation.Kind.STORED) {
            return;
        }
        Tensor values = inOut ? stored.t() : stored;
        try (Scope scope = Scope.open();
                QuantisedMatrix codes = Packing.replace(quantisation.quantise(values, device))) {
            values.copyFrom(QuantisedOps.dequantised(codes, dtype));
        }
    }

    private void fill(Parameter parameter, Tensor whole) {
        parameter.slices().forEach(slice -> fill(parameter.part(whole, slice), slice.name()));
    }

    private void fill(Tensor to, String name) {
        try (Scope scope = Scope.open()) {
            String spelled = storedName(name).orElseThrow();
            copy(stored.read(spelled), to, () -> stored.giveBack(spelled));
            if (!isFinite(to)) { broken.add(name); }
        }
    }

    /** A finite sum needs only one pass. A sum can overflow, so the minimum and the maximum decide otherwise. */
    private static boolean isFinite(Tensor values) {
        return Double.isFinite(values.sum().item())
                || Double.isFinite(values.max().item()) && Double.isFinite(values.min().item());
    }

    /** Copies a tensor in pieces, because an embedding can be a large part of a model. */
    private static void copy(Tensor from, Tensor to, Runnable afterEach) {
        long rows = from.rank() == 0 ? 1 : from.size(0);
        long step = Math.max(1, rows * PIECE / Math.max(1, from.count()));
        for (long first = 0; first < rows; first += step) {
            try (Scope scope = Scope.open()) {
                boolean whole = step >= rows;
                long count = Math.min(step, rows - first);
                (whole ? to : to.narrow(0, first, count)).copyFrom(whole ? from : from.narrow(0, first, count));
            }
            afterEach.run();
        }
    }

    @Override public WeightStorage weight(List<Part> parts, Start start, boolean inOut) {
        Optional<WeightStorage> codes = keepsCodes ? asStored(parts, inOut) : Optional.empty();
        if (codes.isPresent()) { return codes.get(); }
        if (quantisation.kind() == Quantisation.Kind.NONE || DENSE.isBound()) {
            boolean leaves = LEFT.isBound() && owner == Owner.MODEL && Files.isDirectory(where); // not a separate file
            if (leaves) { return new WeightStorage.Dense(left(parts, inOut)); }
        }
        if (quantisation.kind() == Quantisation.Kind.NONE || quantisation.kind() == Quantisation.Kind.STORED) {
            return new WeightStorage.Dense(inOut ? make(parts, dtype) : make(parts, start));
        }
        if (!areUsable(parts)) { return new WeightStorage.Dense(placeholder(parts, dtype)); }
        parts.forEach(part -> requireMemory(part, Short.BYTES));
        List<QuantisedWeight.Part> quantised = new ArrayList<>();
        for (Part part : parts) {
            try (Scope scope = Scope.open()) {
                String name = storedName(part.name()).orElseThrow();
                Tensor values = inOut ? stored.read(name).t() : stored.read(name);
                quantised.add(new QuantisedWeight.Part(part.name(),
                        Packing.replace(quantisation.quantise(values, device)), inOut));
                stored.giveBack(name);
            } catch (IllegalArgumentException e) {
                problems.add(part.name() + ": " + e.getMessage());
            }
        }
        QuantisedWeight weight = new QuantisedWeight(quantised);
        made.add(weight::close);
        return weight;
    }

    /** Empty unless the files hold all parts in a quantised format. */
    private Optional<WeightStorage> asStored(List<Part> parts, boolean inOut) {
        if (!areUsable(parts)) { return Optional.of(new WeightStorage.Dense(placeholder(parts, dtype))); }
        parts.forEach(part -> requireMemory(part, Short.BYTES));
        List<QuantisedWeight.Part> blocks = new ArrayList<>();
        for (Part part : inOut ? List.<Part>of() : parts) { // codes are matrices [O, I]
            String name = storedName(part.name()).orElseThrow();
            stored.blocks(name, device)
                    .ifPresent(matrix -> blocks
                            .add(new QuantisedWeight.Part(part.name(), checked(part, Packing.replace(matrix, cache)),
                                    false)));
            stored.giveBack(name);
        }
        QuantisedWeight weight = new QuantisedWeight(blocks);
        if (blocks.size() < parts.size()) {
            weight.close();
            return Optional.empty();
        }
        made.add(weight::close);
        return Optional.of(weight);
    }

    /**
     * Replaces an unusable tensor until {@link #finish} rejects the model. One element is enough for a model, but
     * callers compute with an adapter's tensors before that, so these get their full shape.
     */
    private Parameter placeholder(List<Part> parts, DType type) {
        Parameter parameter = owner == Owner.ADAPTER
                ? ParameterSource.assemble(parts,
                        Scope.owned(() -> Tensors.zeros(type, device, ParameterSource.joined(parts))))
                : new Parameter(parts.getFirst().name(), Scope.owned(() -> Tensors.zeros(type, 1)));
        made.add(parameter::close);
        return parameter;
    }

    /** Checks every part, so that all problems are reported. */
    private boolean areUsable(List<Part> parts) {
        return parts.stream().filter(this::isUsable).count() == parts.size();
    }

    private boolean isUsable(Part part) {
        Optional<String> name = storedName(part.name());
        if (name.isEmpty()) {
            problems.add("missing: " + part.name() + " " + Arrays.toString(part.shape()));
            return false;
        }
        used.add(name.get());
        TensorInfo info = stored.info(name.get());
        if (!Arrays.equals(info.shape(), part.shape())) {
            problems.add("shape of " + name.get() + ": found " + Arrays.toString(info.shape()) + ", " + owner.expected
                    + " " + Arrays.toString(part.shape()));
            return false;
        }
        if (!info.dtype().floating()) {
            problems.add("type of " + name.get() + ": found " + info.dtype() + ", expected a floating type");
            return false;
        }
        return true;
    }

    private Optional<String> storedName(String name) { return names.find(name, stored::contains); }

    public Optional<long[]> shape(String name) { return storedName(name).map(spelled -> stored.info(spelled).shape()); }

    /**
     * Returns a source that shares the frozen weights of another model from the same folder. It reads all other weights
     * from this source.
     */
    public ParameterSource sharing(List<Parameter> others, List<QuantisedWeight> codes) {
        Map<List<String>, WeightStorage> frozen = WeightStorage
                .byNames(others.stream().filter(parameter -> !parameter.trainable()), codes.stream());
        return new ParameterSource() {
            @Override public Parameter make(List<Part> parts, Start start) {
                return known(parts).map(ModuleWeight::new).map(ModuleWeight::parameter)
                        .orElseGet(() -> CheckpointSource.this.make(parts, start));
            }

            @Override public WeightStorage weight(List<Part> parts, Start start, boolean inOut) {
                return known(parts).orElseGet(() -> CheckpointSource.this.weight(parts, start, inOut));
            }

            private Optional<WeightStorage> known(List<Part> parts) {
                return Optional.ofNullable(frozen.get(parts.stream().map(Part::name).toList()))
                        .filter(known -> areUsable(parts));
            }
        };
    }

    /** Returns a source that uses {@code other} for parameters that this source lacks. */
    public ParameterSource orElse(ParameterSource other) {
        return (parts, start) -> {
            if (parts.stream().anyMatch(part -> shape(part.name()).isPresent())) { return make(parts, start); }
            Parameter parameter = other.make(parts, start);
            made.add(parameter::close);
            return parameter;
        };
    }

    /** Marks a stored tensor as used if it only duplicates one of the model's tensors. */
    public void skip(String name, Tensor original) {
        if (stored.contains(name) && Arrays.equals(stored.info(name).shape(), original.shape())
                && stored.read(name).to(original.dtype()).to(original.device()).sub(original.here()).abs().max()
                        .item() == 0) {
            used.add(name);
        }
    }

    /**
     * Completes loading after the caller has requested every parameter. If there are problems, it frees all parameters.
     *
     * @throws ModelException with a list of all problems
     */
    public void finish() {
        if (readLarge) { CLibrary.returnFreed(); } // the matrices before packing have left holes
        for (String name : stored.names()) {
            if (!used.contains(name) && !names.mayStay(name) && !isZeroBias(name)) {
                problems.add("not part of this " + owner.name().toLowerCase(Locale.ROOT) + ": " + name + " "
                        + Arrays.toString(stored.info(name).shape()));
            }
        }
        if (problems.isEmpty() && broken.isEmpty()) { return; }
        made.forEach(Runnable::run);
        if (problems.isEmpty()) { requireFinite(); }
        throw new ModelException(owner.disagree.formatted(where) + " in " + problems.size() + " tensors:\n  "
                + String.join("\n  ", problems.subList(0, Math.min(LISTED_PROBLEMS, problems.size())))
                + (problems.size() > LISTED_PROBLEMS ? "\n  …" : "") + "\n" + owner.advice);
    }

    /** Many GPTQ folders store a bias of zeros for every quantised matrix, also if the model has none there. */
    private boolean isZeroBias(String name) {
        if (!name.endsWith(".bias") || !used.contains(ModuleWeight.module(name) + ".weight")
                || QuantisedFormat.of(where).isEmpty()) {
            return false;
        }
        try (Scope scope = Scope.open()) {
            return stored.read(name).to(DType.FLOAT32).abs().sum().item() == 0;
        }
    }

    private void requireFinite() {
        if (broken.isEmpty()) { return; }
        throw new ModelException("the weights in " + where + " hold NaN or infinite numbers in " + broken.size()
                + " tensors, the first " + broken.getFirst() + ": expected finite ones. The training diverged, or the"
                + " file is damaged: use an earlier checkpoint, or download the model again");
    }

    @Override public void close() { stored.close(); }
}
