package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.model.vision.FeatureCache;
import dev.hone.model.vision.Modules;
import dev.hone.model.vision.Projectors;
import dev.hone.model.vision.Tower;
import dev.hone.model.vision.VisionFamilies;
import dev.hone.model.vision.VisionSpec;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.Pixels;
import dev.hone.text.image.ImageTokens.Tile;
import org.jspecify.annotations.Nullable;

/**
 * The vision tower and the projector of a model. Their weights are read when the first image needs them, so text costs
 * nothing. They are frozen and are not among the model's parameters until {@link #include} adds them. A frozen part
 * runs once for each image.
 */
public final class Vision {
    private final HubConfig config;
    private final DType dtype;
    private final Device device;
    private final Set<Part> included = EnumSet.noneOf(Part.class);
    private final AtomicLong encoded = new AtomicLong();
    private @Nullable VisionSpec spec;
    private @Nullable FeatureCache cache;
    private @Nullable Weights weights;

    /** The parts that can train. */
    public enum Part {
        TOWER, PROJECTOR
    }

    private record Weights(Tower tower, Projectors projectors) {
        Modules of(Part part) { return part == Part.TOWER ? tower.modules() : projectors.modules(); }

        Stream<Parameter> all() { return Stream.of(Part.values()).flatMap(part -> of(part).parameters().stream()); }
    }

    Vision(HubConfig config, DType dtype, Device device) {
        this.config = config;
        this.dtype = dtype;
        this.device = device;
    }

    /** Whether the model has a tower that Hone can compute. */
    public boolean exists() { return VisionFamilies.sees(config); }

    synchronized VisionSpec spec() {
        if (spec == null) { spec = VisionFamilies.spec(config); }
        return spec;
    }

    private Path folder() {
        return config.folder().orElseThrow(() -> new ModelException("a model with random weights has no vision tower"));
    }

    private synchronized FeatureCache cache() {
        if (cache == null) { cache = new FeatureCache(folder(), dtype, device); }
        return cache;
    }

    /**
     * Reads the weights now.
     *
     * @throws ModelException if the model reads only text, or if its folder lacks the tower
     */
    public void load() { weights(); }

    /** Whether the weights are in memory, or the model has read an image. */
    public synchronized boolean isUsed() { return weights != null || cache != null; }

    private synchronized Weights weights() {
        if (weights != null) { return weights; }
        StoredNames names = new StoredNames("model.", List.of(""), List.of(), Map.of()); // skips the text side
        try (CheckpointSource source = CheckpointSource.open(folder(), names, dtype, device, Quantisation.NONE);
                StoredTensors stored = StoredTensors.ofModel(folder())) {
            if (source.shape(spec().patches().name() + ".weight").isEmpty()) {
                throw new ModelException("the weights in " + folder() + " have no vision tower, which images need: use"
                        + " a complete model, such as the folder model of a run");
            }
            Modules.Buffers buffers = (name, count) -> buffer(stored, names.find(name, stored::contains).orElse(name),
                    count);
            Weights read = new Weights(new Tower(spec(), source, buffers, dtype, device),
                    new Projectors(spec(), source, buffers));
            source.finish();
            read.all().forEach(parameter -> parameter.trainable(false));
            weights = read;
            return read;
        }
    }

    private float[] buffer(StoredTensors stored, String name, long count) {
        try (Scope scope = Scope.open()) {
            float[] values = stored.contains(name)
                    ? stored.read(name).to(DType.FLOAT32).reshape(-1).toFloats()
                    : new float[0];
            if (values.length != count) {
                throw new ModelException(
                        "the weights in " + folder() + " have " + values.length + " numbers for " + name
                                + ", expected " + count + ": use the config.json that belongs to them");
            }
            return values;
        }
    }

    /**
     * Adds a part to the modules and parameters of a model, so that it can train or get an adapter. The part then runs
     * in every pass.
     *
     * @param model has this tower
     * @param trainable whether its own weights train
     */
    public synchronized void include(Model model, Part part, boolean trainable) {
        Modules modules = weights().of(part);
        if (included.add(part)) {
            modules.parameters().forEach(parameter -> parameter.trainable(trainable));
            model.modules().include(modules.body(), modules.parameters());
        }
    }

    /** The parameters of a part; empty until the weights are in memory. */
    public synchronized List<Parameter> parameters(Part part) {
        return weights == null ? List.of() : weights.of(part).parameters();
    }

    /** Whether {@link #include} has added a part. */
    public synchronized boolean includes(Part part) { return included.contains(part); }

    /** The number of tiles that this tower has encoded. */
    public long encodedTiles() { return encoded.get(); }

    /**
     * An estimate of the bytes that the tower needs in a pass, besides the parameters of the model: its frozen weights
     * and its activations. It is 0 until the weights are in memory.
     *
     * @param tokens of the pass, which may all be image tokens
     * @param longest the tokens of the longest sequence
     */
    public synchronized long bytes(int tokens, int longest) {
        if (weights == null) { return 0; }
        VisionSpec.Size size = spec().layers().size();
        long members = (long) spec().patches().block() * spec().patches().block();
        long tile = spec().patches().positions().filter(VisionSpec.Positions::fixed)
                .map(table -> (long) table.side() * table.side()).orElse(longest * members);
        long layer = tile * (16L * size.width() + 4L * size.inner());
        int states = includes(Part.TOWER) ? Collections.max(spec().layers().outputs()) + 4 : included.size() * 4;
        long frozen = Stream.of(Part.values()).filter(part -> !includes(part))
                .flatMap(part -> parameters(part).stream()).mapToLong(parameter -> parameter.value().count()).sum();
        return (frozen + (includes(Part.TOWER) ? 2 : 1) * layer + tokens * members * size.width() * states)
                * dtype.bytes();
    }

    /** The rows of each tile, [tokens, projectors · D]. A tile that occurs several times is computed once. */
    List<Tensor> features(Tape tape, List<Tile> tiles) {
        Map<Tile, Tensor> known = new HashMap<>();
        TilePixels pixels = new TilePixels();
        return tiles.stream().map(tile -> known.computeIfAbsent(tile, any -> features(tape, tile, pixels))).toList();
    }

    private Tensor features(Tape tape, Tile tile, TilePixels pixels) {
        Function<Tape, Tensor> tower = on -> {
            encoded.incrementAndGet();
            return weights().tower.encode(on, pixels.of(tile), tile.processor());
        };
        Tensor rows;
        if (includes(Part.TOWER)) {
            rows = weights().projectors.project(tape, tower.apply(tape));
        } else if (includes(Part.PROJECTOR)) {
            rows = weights().projectors.project(tape, cache().of(tile, "tower", () -> tower.apply(Tape.inference())));
        } else {
            rows = cache().of(tile, "projector",
                    () -> weights().projectors.project(Tape.inference(), tower.apply(Tape.inference())));
        }
        if (rows.size(0) != tile.grid().tokens()) {
            throw new ModelException("the tower makes " + rows.size(0) + " rows of an image with "
                    + tile.grid().tokens() + " tokens: encode the image with the processor of this model");
        }
        return rows;
    }

    /** Decodes an image once for all its tiles. */
    private static final class TilePixels {
        private List<Object> latest = List.of();
        private List<Pixels> tiles = List.of();

        Pixels of(Tile tile) {
            if (!latest.equals(List.of(tile.image(), tile.processor()))) {
                tiles = tile.processor().tiles(tile.image().pixels());
                latest = List.of(tile.image(), tile.processor());
            }
            return tiles.get(tile.index());
        }
    }

    synchronized void close() { if (weights != null) { weights.all().forEach(Parameter::close); } }
}
