package dev.hone.model.layer;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;
import dev.hone.model.family.GgufNames;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.tensor.quantised.BlockMatrix;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.TensorInfo;

/** The tensors of a GGUF file. Stacked experts appear separately, so that each is decoded only once. */
final class GgufTensors implements StoredTensors {
    private final HubConfig config;
    private final GgufArchitecture architecture;
    private final GgufFile file;
    private final Map<String, GgufFile.Entry> entries = new LinkedHashMap<>();

    GgufTensors(HubConfig config, Path path) {
        GgufNames names = new GgufNames(config);
        this.config = config;
        this.architecture = GgufArchitecture.of(config);
        this.file = GgufFile.openWeights(path);
        for (GgufFile.Entry entry : file.tensors()) {
            if (architecture.isOfPredictionLayer(file, entry.name())) { continue; }
            if (names.isStacked(entry.name()) && entry.shape().length > 1) {
                for (int expert = 0; expert < entry.shape()[0]; expert++) {
                    entries.put(names.inModel(entry.name(), expert), entry.select(expert));
                }
            } else if (!GgufNames.isConfiguration(entry.name())) { entries.put(names.inModel(entry.name(), 0), entry); }
        }
    }

    private GgufFile.Entry entry(String name) { return Objects.requireNonNull(entries.get(name), name); }

    @Override public Collection<String> names() { return entries.keySet(); }

    @Override public boolean contains(String name) { return entries.containsKey(name); }

    @Override public TensorInfo info(String name) {
        GgufFile.Entry entry = entry(name);
        return new TensorInfo(name, DType.FLOAT32, GgufArchitecture.shapeInFolder(name, entry.shape()), entry.begin(),
                entry.begin() + entry.bytes());
    }

    @Override
    public Tensor read(String name) { return architecture.fromFile(name, file.values(entry(name)), config); }

    @Override public Optional<QuantisedMatrix> blocks(String name, Device device) {
        GgufFile.Entry entry = entry(name);
        if (!entry.type().isQuantised() || !device.isCpu() || !architecture.keepsRows(name)) {
            return Optional.empty();
        }
        return Optional.of(new BlockMatrix(entry.type(),
                Scope.owned(() -> architecture.fromFile(name, file.blocks(entry), config))));
    }

    @Override public void giveBack(String name) { file.giveBack(entry(name)); }

    @Override public void close() { file.close(); }
}
