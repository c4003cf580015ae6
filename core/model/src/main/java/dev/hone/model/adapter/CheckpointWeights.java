package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.ExpertTensors;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.SafetensorsFile;

/**
 * The weights of a checkpoint, by the names that they have in memory. They are those of the model's active adapter, or
 * else of the model. The file may have these names, or those of transformers and PEFT.
 */
public final class CheckpointWeights implements AutoCloseable {
    private final Path folder;
    private final StoredNames names;
    private final StoredTensors file;

    /** Opens a checkpoint of this model. */
    public CheckpointWeights(Model model, Path folder) {
        this.folder = folder;
        this.names = Families.of(model.backbone().config()).names().stored();
        Optional<Adapter> adapter = Adapter.of(model);
        this.file = adapter.isPresent()
                ? adapter.get().read(folder)
                : ExpertTensors.byExpert(new StoredTensors.Safetensors(SafetensorsFile.ofModel(folder)),
                        names.experts());
    }

    public Path folder() { return folder; }

    /** Reads a tensor into the open scope. It is valid until this object is closed. */
    public Optional<Tensor> read(String name) { return names.find(name, file::contains).map(file::read); }

    @Override public void close() { file.close(); }
}
