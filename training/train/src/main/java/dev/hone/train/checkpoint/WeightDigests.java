package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.model.DerivedFolder;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * Identifies the weights of models in memory. The files of a model are read once. The values that can differ from the
 * files are read at each call, so no caller has to report a change.
 */
final class WeightDigests {
    /** A GPU computes results again faster than it copies more bytes than these. */
    private static final long MOST_COPIED = 1L << 30;
    private static final long CHUNK = 1L << 30;

    private final Map<Backbone, String> bases = new IdentityHashMap<>();
    private Optional<Backbone> trained = Optional.empty();
    /** The checksums with which the trained model computes as its files do. */
    private Optional<String> unchanged = Optional.empty();

    /**
     * Names the model whose own weights can change. All others differ from their files only by an adapter.
     *
     * @param asStored whether it now computes as its files do
     */
    void train(Model model, boolean asStored) {
        trained = Optional.of(model.backbone());
        unchanged = asStored ? changes(model) : Optional.empty();
    }

    /** Empty if the model has no folder, or if reading its weights costs more than it saves. */
    Optional<String> of(Model model) {
        Backbone backbone = model.backbone();
        return backbone.config().folder().flatMap(folder -> changes(model).map(changes -> digest(
                bases.computeIfAbsent(backbone, _ -> base(folder, backbone) + quantisation(backbone)),
                isTrained(model) && unchanged.equals(Optional.of(changes)) ? "" : changes)));
    }

    /** The digest that the dense model in a folder has if it is opened with the number type and device of another. */
    static String of(Path folder, Backbone like) { return digest(base(folder, like), ""); }

    private static String digest(String base, String changes) {
        return Sha256.hex((base + " " + changes).getBytes(StandardCharsets.UTF_8));
    }

    private boolean isTrained(Model model) { return trained.equals(Optional.of(model.backbone())); }

    private static String base(Path folder, Backbone model) {
        // The folder of a GGUF file has no weights, but its name identifies the file.
        return HoneVersion.here() + " " + HoneVersion.commit().orElse("") + " " + model.dtype() + " "
                + model.device().kind() + " " + FolderDigests.checksum(folder)
                + (DerivedFolder.isOne(folder) ? folder : "");
    }

    /** The values of one matrix distinguish the formats. */
    private static String quantisation(Backbone model) {
        List<QuantisedWeight> matrices = model.quantised();
        if (matrices.isEmpty()) { return ""; }
        try (Scope scope = Scope.open()) {
            return " " + matrices.stream().mapToLong(QuantisedWeight::bytes).sum() + " "
                    + checksum(matrices.getFirst().part(0, DType.FLOAT32));
        }
    }

    private Optional<String> changes(Model model) {
        Optional<Adapter> adapter = Adapter.of(model);
        boolean newHead = model instanceof RewardModel scorer && !scorer.fresh().isEmpty();
        List<Parameter> changing = adapter.map(Adapter::parameters)
                .orElseGet(() -> isTrained(model) || newHead ? model.parameters() : List.of());
        // A compact matrix is frozen.
        List<Tensor> values = changing.stream().map(Parameter::value)
                .filter(value -> value.withCompact(Tensor.Compact::bytes).isEmpty()).toList();
        boolean costly = !model.backbone().device().isCpu()
                && values.stream().mapToLong(Tensor::residentBytes).sum() > MOST_COPIED;
        if (costly || !model.backbone().sharded().isEmpty()) { return Optional.empty(); }
        return Optional.of(adapter.map(each -> Sha256.hex(each.configFile())).orElse("")
                + values.stream().map(WeightDigests::checksum).collect(Collectors.joining(" ")));
    }

    /** CRC-32C is as fast as reading the memory. */
    private static String checksum(Tensor values) {
        CRC32C checksum = new CRC32C();
        try (Tensor host = values.hostCopy(values.dtype())) {
            MemorySegment bytes = host.memory();
            for (long from = 0; from < bytes.byteSize(); from += CHUNK) {
                checksum.update(bytes.asSlice(from, Math.min(CHUNK, bytes.byteSize() - from)).asByteBuffer());
            }
        }
        return Long.toHexString(checksum.getValue());
    }
}
