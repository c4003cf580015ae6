package dev.hone.model.layer;

import module java.base;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.pickle.TorchFile;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.TensorInfo;

/** The tensors of a file or a folder, by their Hugging Face names. */
public interface StoredTensors extends AutoCloseable {
    Collection<String> names();

    boolean contains(String name);

    TensorInfo info(String name);

    /** Reads a tensor into the open scope. The result may be a view of the file. */
    Tensor read(String name);

    /** Reads a matrix in the file's quantised format. The caller owns it. The result is empty for other tensors. */
    default Optional<QuantisedMatrix> blocks(String name, Device device) { return Optional.empty(); }

    /** Releases the memory that was used to read a tensor. */
    void giveBack(String name);

    @Override void close();

    /** Opens the weights of a model folder. A quantised matrix appears as one tensor of its values. */
    static StoredTensors ofModel(Path folder) {
        Optional<Path> gguf = GgufFolder.weights(folder);
        if (gguf.isPresent()) { return new GgufTensors(HubConfig.read(folder), gguf.get()); }
        Optional<QuantisedFormat> format = QuantisedFormat.of(folder);
        StoredTensors files = PickledTensors.of(folder)
                .orElseGet(() -> new Safetensors(SafetensorsFile.ofModel(folder)));
        try {
            return format.isPresent() ? new QuantisedTensors(folder, files, format.get()).derived() : files;
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    /** One safetensors file, or the shards of a model. */
    record Safetensors(SafetensorsFile file) implements StoredTensors {
        @Override public Collection<String> names() { return file.names(); }

        @Override public boolean contains(String name) { return file.contains(name); }

        @Override public TensorInfo info(String name) { return file.info(name); }

        @Override public Tensor read(String name) {
            TensorInfo info = info(name);
            MemorySegment bytes = file.data(name);
            boolean aligned = bytes.address() % info.dtype().bytes() == 0;
            return aligned
                    ? Tensors.view(bytes, info.dtype(), info.shape())
                    : Tensors.copyOf(bytes, info.dtype(), info.shape());
        }

        @Override public void giveBack(String name) { file.giveBack(name); }

        @Override public void close() { file.close(); }
    }

    /** Tensors of a file that {@code torch.save} wrote. Closing them leaves the file open for its other tensors. */
    record Torch(TorchFile file, Map<String, TorchFile.Entry> entries) implements StoredTensors {
        @Override public Collection<String> names() { return entries.keySet(); }

        @Override public boolean contains(String name) { return entries.containsKey(name); }

        @Override public TensorInfo info(String name) {
            TorchFile.Entry entry = Objects.requireNonNull(entries.get(name), name);
            return new TensorInfo(name, entry.dtype(), entry.shape(), entry.begin(), entry.end());
        }

        @Override
        public Tensor read(String name) { return file.read(Objects.requireNonNull(entries.get(name), name)); }

        @Override public void giveBack(String name) {} // the open scope owns the tensor

        @Override public void close() {}
    }
}
