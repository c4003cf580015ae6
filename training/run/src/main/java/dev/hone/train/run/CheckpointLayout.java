package dev.hone.train.run;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.IlqlModel;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.WeightLayout;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.loop.Checkpointing;

/** Gives the checkpoints of a run the files of its final model or adapter. */
final class CheckpointLayout implements CheckpointStore.Layout, AutoCloseable {
    private final Model model;
    private final Optional<Adapter> adapter;
    private final Optional<WeightLayout> whole;
    private final List<Parameter> valueHeads;

    CheckpointLayout(Model policy) {
        this.model = policy.parts().getFirst().model();
        this.adapter = Adapter.of(model);
        this.whole = adapter.isPresent() ? Optional.empty() : Optional.of(new WeightLayout(model));
        this.valueHeads = policy instanceof IlqlModel ilql ? ilql.actionValues().parameters().toList() : List.of();
    }

    /** The files without tensors, by name. They are made once, in a temporary folder inside the run's folder. */
    Map<String, byte[]> companions(ModelFiles files, RunFolder run) {
        return run.capture(folder -> {
            adapter.ifPresent(trained -> trained.saveConfig(folder));
            whole.ifPresent(layout -> layout.writeConfig(folder, model.savedConfig(), model.dtype()));
            files.write(model, folder);
        });
    }

    /** The size in bytes of the tensors that this layout adds to a checkpoint. */
    long bytes() {
        return whole.stream().flatMap(layout -> layout.arrange(List.of(), Optional.empty()).stream())
                .mapToLong(SafetensorsEntry::bytes).sum()
                + valueHeads.stream().mapToLong(head -> head.value().count() * Float.BYTES).sum();
    }

    @Override public List<SafetensorsEntry> weights(List<SafetensorsEntry> weights) {
        return adapter.isPresent()
                ? adapter.get().arrange(weights)
                : whole.orElseThrow().arrange(weights, Optional.empty());
    }

    @Override public Map<String, List<SafetensorsEntry>> extraFiles(List<SafetensorsEntry> state) {
        List<SafetensorsEntry> heads = new ArrayList<>();
        for (Parameter head : valueHeads) {
            String name = Checkpointing.stateName(head);
            state.stream().filter(entry -> entry.name().equals(name))
                    .forEach(entry -> heads
                            .add(new SafetensorsEntry(head.name(), entry.dtype(), entry.shape(), entry.source())));
        }
        return heads.isEmpty() ? Map.of() : Map.of(QValueHeads.FILE, heads);
    }

    @Override public void close() { whole.ifPresent(WeightLayout::close); }
}
