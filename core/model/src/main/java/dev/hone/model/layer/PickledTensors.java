package dev.hone.model.layer;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.pickle.TorchFile;
import dev.hone.tensor.pickle.TorchFileException;
import dev.hone.tensor.safetensors.TensorInfo;

/** The weights in a folder's {@code pytorch_model.bin}, or in the shards that its index lists. */
final class PickledTensors implements StoredTensors {
    private final List<TorchFile> files = new ArrayList<>();
    private final Map<String, StoredTensors> shards = new LinkedHashMap<>();

    private PickledTensors() {}

    /** Empty if the folder has safetensors, which have priority, or no pickled weights. */
    static Optional<StoredTensors> of(Path folder) {
        List<Path> paths = HubFolder.pickledWeights(folder);
        if (paths.isEmpty()) { return Optional.empty(); }
        PickledTensors tensors = new PickledTensors();
        try {
            paths.forEach(tensors::add);
            return Optional.of(tensors);
        } catch (RuntimeException e) {
            tensors.close();
            throw e instanceof TorchFileException ? new ModelException(String.valueOf(e.getMessage()), e) : e;
        }
    }

    private void add(Path path) {
        TorchFile file = TorchFile.openWeights(path);
        files.add(file);
        StoredTensors shard = new StoredTensors.Torch(file, file.tensors());
        for (String name : shard.names()) {
            if (shards.put(name, shard) != null) {
                throw new ModelException(path + " repeats a tensor of another shard, expected each tensor once:"
                        + " download or save the model again");
            }
        }
    }

    private StoredTensors shard(String name) { return Objects.requireNonNull(shards.get(name), name); }

    @Override public Collection<String> names() { return shards.keySet(); }

    @Override public boolean contains(String name) { return shards.containsKey(name); }

    @Override public TensorInfo info(String name) { return shard(name).info(name); }

    @Override public Tensor read(String name) { return shard(name).read(name); }

    @Override public void giveBack(String name) {} // the open scope owns the tensor

    @Override public void close() { files.forEach(TorchFile::close); }
}
